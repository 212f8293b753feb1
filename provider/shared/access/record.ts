/** Implements the AccessRecord resource, which stores who gets in at a component's gates. It creates nothing. */
import { z } from "zod";
import { storeInputs } from "../stored-inputs";
import { HINTS_INPUT } from "../../engine/engine-names";
import { checkInputs } from "../../engine/inputs";
import type { ResourceType } from "../../engine/resource";
import { accessSchema } from "./gate";

export const accessRecordSchema = z.object({
    componentType: z.string(),
    componentName: z.string(),
    access: accessSchema,
    secretAccess: accessSchema.optional(),
    secretRevision: z.number().optional(),
    attempt: z.number().optional(),
    history: z.string().optional(),
    protectedCount: z.number(),
});
export type AccessRecordState = z.output<typeof accessRecordSchema>;

const PROPERTIES = accessRecordSchema.keyof().options;

export const accessRecord: ResourceType<AccessRecordState, AccessRecordState, undefined> = {
    token: "shared:AccessRecord",
    schema: accessRecordSchema,
    check(inputs) {
        const checked = checkInputs(accessRecordSchema, inputs);
        // Pulumi checks no record in a refresh, or outside `--target`. Such a run deletes none of the record's grants.
        const refusal: unknown = Reflect.get(Object(inputs), HINTS_INPUT);
        if (typeof refusal !== "string") return checked;
        return { ...checked, failures: [{ property: "access", reason: refusal }] };
    },
    ...storeInputs<AccessRecordState>("access", PROPERTIES),
};
