/** Reads the access review from an exported state, and marks values in one as secret. */
import { assessStack } from "../../../cli/status/assess";
import { formatMetrics } from "../../../cli/status/prometheus";
import type { AccessReport } from "../../../cli/status/report";
import { formatReport } from "../../../cli/status/text";
import { parseStateDetails } from "../../../provider/engine/state/exported-state";

const SECRET = { "4dabf18193072939515e22adb298388d": "1b47061264138c4ac30d75fd1eb44270" };

export const ENCRYPTED = { ...SECRET, ciphertext: "v1:AAAA" };

/** Returns a secret as `--show-secrets` exports it. */
export function reveal(value: unknown): object {
    return { ...SECRET, plaintext: JSON.stringify(value) };
}

export function review(state: object | string, now = new Date("2027-01-04")) {
    const text = typeof state === "string" ? state : JSON.stringify(state);
    const report = assessStack(parseStateDetails(text, "state.json"), { now, until: now });
    const [screen, details] = [formatReport(report), formatReport(report, { details: true })];
    const metrics = formatMetrics([report]);
    const find = (id: string, component?: string): AccessReport | undefined =>
        [...report.gates, ...report.otherAccess].find(
            (each) => each.id === id && each.component === (component ?? each.component),
        );
    return {
        report,
        screen,
        details,
        metrics,
        /** All formats. */
        printed: [screen, details, metrics, JSON.stringify(report)].join("\n"),
        find,
        listRows: (id: string) => find(id)?.entries.map(({ who, how }) => `${who}: ${how}`),
        readUnchecked: (id: string, component?: string) => find(id, component)?.unchecked.join("; "),
    };
}
