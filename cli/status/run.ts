/** Runs `portcullis status`: reads the state, prints the report, and sets the exit code. */
import { parseStateDetails } from "../../provider/engine/state/exported-state";
import { LIMITS } from "../../provider/shared/input/limits";
import { parseAtOption } from "../outscale/access/at-option";
import { readText } from "../shared/files";
import { assessStack, type Period } from "./assess";
import type { StackStatusFlags, StatusFlags } from "./options";
import { formatMetrics } from "./prometheus";
import { chooseExitCode, type StackReport } from "./report";
import { printJson } from "../shared/json";
import { formatReport } from "./text";

export async function runStatus(flags: StackStatusFlags): Promise<void> {
    const period = choosePeriod(flags);
    const text = await readText(flags.state, "--state", LIMITS.state);
    const { live: isLive = false, profile, allowPlainHttp = false } = flags;
    const details = parseStateDetails(text, flags.state === "-" ? "standard input" : flags.state);
    const liveOptions = {
        now: period.now,
        allowPlainHttp,
        outscale: profile === undefined ? {} : { profile },
    };
    const liveFindings = isLive
        ? await (await import("./live/findings.js")).listLiveFindings(details, liveOptions)
        : [];
    const report = assessStack(details, period, liveFindings);
    printReports([report], flags, { json: report, formatText: () => formatReport(report, flags) });
    // A request that ran out of time may still be retrying, so exit as soon as the report is written.
    if (isLive) process.stdout.write("", () => process.exit());
}

export function choosePeriod({ at, within }: StatusFlags): Period {
    const now = at === undefined ? new Date() : parseAtOption(at);
    return { now, until: new Date(now.getTime() + within) };
}

/** Prints in the format that the flags ask for, and sets the exit code. */
export function printReports(
    reports: readonly StackReport[],
    flags: StatusFlags,
    { json, formatText }: { readonly json: object; readonly formatText: () => string },
): void {
    // With metrics the exit code stays 0, so that a job publishes them also when they matter most.
    if (flags.prometheus === true) {
        process.stdout.write(formatMetrics(reports));
        return;
    }
    if (flags.json === true) printJson(json);
    else process.stdout.write(formatText());
    process.exitCode = chooseExitCode(reports, flags.allowUnknown);
}
