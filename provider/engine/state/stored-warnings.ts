/** Reads what a component's last update has warned of about the program (docs/adr/0116). */
import { z } from "zod";
import { tryParseJson } from "../../shared/json";
import { IDENTITY_OUTPUT } from "../engine-names";

const schema = z.object({ warnings: z.string().transform(tryParseJson).pipe(z.array(z.string())) });

/** Releases up to 0.7.0 stored none. */
export function readStoredWarnings(outputs: Readonly<Record<string, unknown>>): readonly string[] {
    return schema.safeParse(outputs[IDENTITY_OUTPUT]).data?.warnings ?? [];
}
