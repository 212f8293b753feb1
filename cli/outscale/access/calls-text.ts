/** Words the part of the access report that says what the rules mean for the callers in the API log. */
import { joinNamesTruncated } from "../../../provider/shared/text/join-names";
import { toShortLine } from "../../../provider/shared/text/one-line";
import type { CallerReport, RecentCallsReport } from "../explain/report";
import { HOUR_MS } from "../../../provider/shared/duration";

const MAX_USER_AGENTS = 5;
const LABELS = ["warning", "unchanged", "ok"] as const;

export const CALL_LOG_NOTE =
    "The API log does not show certificates: a caller who needs one may already present it. The log also lacks calls that " +
    "were refused, and calls to the AWS-compatible APIs, to which the rules apply too.";

/**
 * Returns rows of a label and a sentence: whether the log is incomplete, then the warnings, then the other callers.
 * @param maxCallers how many callers to list with each label
 */
export function buildCallerRows(
    { since, until, cut, callers }: RecentCallsReport,
    formatRuleIds: (ids: readonly string[]) => string,
    maxCallers: number,
): readonly (readonly [label: string, text: string])[] {
    const period = formatPeriod(Date.parse(until) - Date.parse(since));
    const buildRows = (label: string, group: readonly CallerReport[]): (readonly [string, string])[] => {
        const texts = group.slice(0, maxCallers).map((caller) => {
            const count = `${cut === null ? "" : "at least "}${caller.calls} ${caller.calls === 1 ? "call" : "calls"}`;
            const outcome = describeOutcome(caller, formatRuleIds(caller.by));
            return `${caller.address ?? "An unknown address"} made ${count} in ${period}, and ${outcome}. ${describeCaller(caller)}`;
        });
        if (group.length > maxCallers) texts.push(`and ${group.length - maxCallers} more: see --details`);
        return texts.map((text) => [label, text]);
    };
    const rows = LABELS.flatMap((label) =>
        buildRows(
            label,
            callers.filter((caller) => chooseLabel(caller) === label),
        ),
    );
    if (cut === null) return rows.length === 0 ? [["none", `The API log has no call in ${period}.`]] : rows;
    return [
        ["incomplete", `Callers from before ${cut.completeSince} may be missing. ${cut.reason}`],
        ...rows,
    ];
}

/** A caller who needs a certificate today too is not "ok": its calls may be older than that rule. */
function chooseLabel({ isWarning, verdict }: CallerReport): (typeof LABELS)[number] {
    if (isWarning) return "warning";
    return verdict === "admitted" ? "ok" : "unchanged";
}

function formatPeriod(milliseconds: number): string {
    const hours = milliseconds / HOUR_MS;
    if (hours === 24) return "the last day";
    if (hours % 24 === 0) return `the last ${hours / 24} days`;
    return hours > 1 && Number.isInteger(hours)
        ? `the last ${hours} hours`
        : `the last ${milliseconds / 1_000} s`;
}

function describeOutcome({ verdict, today, address }: CallerReport, rules: string): string {
    switch (verdict) {
        case "admitted":
            return `is admitted without a certificate (${rules})`;
        case "needsCertificate":
            if (today === verdict) return `needs a certificate (${rules}), as it does today`;
            return `would ${today === null ? "" : "now "}need a certificate (${rules})`;
        case "refused":
            return `${today === verdict ? "is now" : "would be"} refused, even with a certificate`;
        case "undetermined":
            if (address === null) return "cannot be checked";
            return `might ${rules === "-" ? "be refused" : `need a certificate (${rules})`}: that depends on a rule or an address that cannot be read`;
    }
}

function describeCaller({ accessKey, owner, userAgent, otherUserAgents, lastCallAt }: CallerReport): string {
    const ownerText =
        owner === null ? "" : ` of ${owner.user === null ? "the root user" : `EIM user ${owner.user}`}`;
    const key = accessKey === null ? "No access key" : `Key ${accessKey}${ownerText}`;
    const program = userAgent === null ? "" : ` with "${toShortLine(userAgent)}"`;
    const others = otherUserAgents.map((agent) => `"${toShortLine(agent)}"`);
    const earlier =
        others.length === 0 ? "" : `, earlier with ${joinNamesTruncated(others, MAX_USER_AGENTS)}`;
    return `${key}, last on ${lastCallAt.slice(0, 10)}${program}${earlier}.`;
}
