/** Reports the status of a stack on the real engine, from its export with the secrets encrypted. */
import assert from "node:assert/strict";
import { assessStack } from "../../../cli/status/assess";
import type { StackReport } from "../../../cli/status/report";
import { formatReport } from "../../../cli/status/text";
import { parseStateDetails } from "../../../provider/engine/state/exported-state";
import type { EngineStack } from "../../../tools/pulumi/engine";

export interface StackStatus extends StackReport {
    /** The default output, on one line. */
    readonly screen: string;
}

/** Asserts that the status needs none of the secrets. */
export async function readStatus(stack: EngineStack): Promise<StackStatus> {
    const now = new Date();
    const details = parseStateDetails(await stack.command(["stack", "export"]), "the export");
    const report = assessStack(details, { now, until: new Date(now.getTime() + 30 * 86_400_000) });
    const screen = formatReport(report);
    assert.deepEqual(
        report.findings.filter(({ state }) => state !== "ok"),
        [],
        screen,
    );
    return { ...report, screen: screen.replaceAll(/\s+/g, " ") };
}
