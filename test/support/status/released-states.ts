/** Returns the states that past releases left on the real engine, as `pulumi stack export` prints them. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { releaseOf } from "../shared/releases/releases";

const resourceSchema = z.looseObject({
    urn: z.string(),
    type: z.string(),
    outputs: z.record(z.string(), z.unknown()).default({}),
});
const exportSchema = z.looseObject({ deployment: z.looseObject({ resources: z.array(resourceSchema) }) });

export type StackExport = z.output<typeof exportSchema>;
export type ExportEntry = z.output<typeof resourceSchema>;

/** A time shortly after all of these stacks were deployed. */
export const AFTER_RELEASES = "2027-01-01";

export function readReleasedState(stack: string, release = "0.2.0"): StackExport {
    const text = readFileSync(join(releaseOf(release).folder, "stacks", stack, "stack.json"), "utf8");
    return z.object({ stack: exportSchema }).parse(JSON.parse(text)).stack;
}

export function findEntry({ deployment }: StackExport, name: string): ExportEntry {
    const entry = deployment.resources.find(({ urn }) => urn.endsWith(`::${name}`));
    if (entry === undefined) throw new Error(`The state has no resource ${name}.`);
    return entry;
}
