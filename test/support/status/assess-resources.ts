/** Runs `portcullis status` on a few resources, without a stack around them. */
import { assessStack } from "../../../cli/status/assess";
import type { StackReport } from "../../../cli/status/report";
import { parseStateDetails } from "../../../provider/engine/state/exported-state";

export type Stored = readonly [token: string, name: string, outputs: unknown];

export function assessResources(stored: readonly Stored[], now: Date, withinDays = 30): StackReport {
    const resources = stored.map(([token, name, outputs]) => {
        const type = `portcullis:${token}`;
        return { urn: `urn:pulumi:prod::platform::${type}::${name}`, type, custom: true, outputs };
    });
    const details = parseStateDetails(JSON.stringify({ deployment: { resources } }), "state.json");
    return assessStack(details, { now, until: new Date(now.getTime() + withinDays * 86_400_000) });
}
