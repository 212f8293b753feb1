/** Runs the live checks of `portcullis status` in a given environment, and asserts on their findings. */
import assert from "node:assert/strict";
import { checkLive, type LiveFinding, type LiveOptions } from "../../../cli/status/live/check-live";
import type { ExportedResource } from "../../../provider/engine/state/exported-state";
import { withEnvironment } from "../shared/environment";

/** The findings by `<component> <topic>`. */
export type Findings = ReadonlyMap<string, LiveFinding>;

/** Blanks the settings of this machine that would lead a check to a real service. */
const BLANKED = Object.keys(process.env).filter((name) =>
    /^(AWS|VAULT|BAO|OSC|OUTSCALE|PORTCULLIS)_/.test(name),
);
export const ISOLATED = {
    ...Object.fromEntries(BLANKED.map((name) => [name, ""])),
    HOME: "/nonexistent",
    AWS_EC2_METADATA_DISABLED: "true",
};

export async function runChecks(
    resources: readonly ExportedResource[],
    environment: Readonly<Record<string, string>>,
    options: LiveOptions = {},
): Promise<Findings> {
    // A busy machine must not turn a finding into "unknown".
    const findings = await withEnvironment({ ...ISOLATED, ...environment }, () =>
        checkLive(resources, { timeoutMs: 120_000, ...options }),
    );
    return new Map(findings.map((finding) => [`${finding.component} ${finding.topic}`, finding]));
}

export function assertFinding(
    findings: Findings,
    key: string,
    state: LiveFinding["state"],
    ...texts: RegExp[]
): void {
    const finding = findings.get(key);
    assert.equal(finding?.state, state, `${key}: ${JSON.stringify(finding)}`);
    for (const text of texts) assert.match(`${finding.text} ${finding.remedy ?? ""}`, text);
}
