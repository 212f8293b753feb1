/** Reads what the last update has warned of about the program (docs/adr/0116). */
import { z } from "zod";
import { tryParseJson } from "../../shared/json";
import { IDENTITY_OUTPUT, WARNINGS_INPUT } from "../engine-names";
import { getProperty } from "../inputs";

const schema = z.string().transform(tryParseJson).pipe(z.array(z.string())).catch([]);

/** @param stored a component's outputs, or a resource's inputs. Releases up to 0.7.0 stored no warnings */
export function readStoredWarnings(stored: unknown): readonly string[] {
    const ofComponent = getProperty(getProperty(stored, IDENTITY_OUTPUT), "warnings");
    return schema.parse(ofComponent ?? getProperty(stored, WARNINGS_INPUT));
}
