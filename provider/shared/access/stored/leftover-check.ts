/** Lets Pulumi refresh and delete the LeftoverCheck that release 0.7.0 gave a component. Nothing declares one. */
import { z } from "zod";
import { checkInputs } from "../../../engine/inputs";
import type { ResourceType } from "../../../engine/resource";
import { storeInputs } from "../../stored-inputs";

const schema = z.object({ stack: z.string() });
type Inputs = z.infer<typeof schema>;

export const leftoverCheck: ResourceType<Inputs, Inputs, undefined> = {
    token: "shared:LeftoverCheck",
    schema,
    check: (inputs) => checkInputs(schema, inputs),
    ...storeInputs<Inputs>("check", ["stack"]),
};
