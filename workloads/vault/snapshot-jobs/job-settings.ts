/** Reads the settings of `portcullis snapshot` from a deployed CronJob. */
import { z } from "zod";

export const containerSchema = z.object({
    name: z.string(),
    env: z.array(z.object({ name: z.string(), value: z.string().optional() })),
});
const podSchema = z.object({ spec: z.object({ containers: z.array(containerSchema) }) });
const specSchema = z.object({ jobTemplate: z.object({ spec: z.object({ template: podSchema }) }) });

/** Returns the variable `PORTCULLIS_SNAPSHOT_<name>` of a CronJob's spec, or undefined if it has none. */
export function readJobSetting(spec: unknown, name: string): string | undefined {
    const [container] = specSchema.safeParse(spec).data?.jobTemplate.spec.template.spec.containers ?? [];
    return container?.env.find((variable) => variable.name === `PORTCULLIS_SNAPSHOT_${name}`)?.value;
}
