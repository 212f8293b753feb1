/** Implements the AccessRecord resource, which stores who gets in at a component's gates. It creates nothing. */
import { z } from "zod";
import { storeInputs } from "../stored-inputs";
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
    check: (inputs) => checkInputs(accessRecordSchema, inputs),
    ...storeInputs<AccessRecordState>("access", PROPERTIES),
};
