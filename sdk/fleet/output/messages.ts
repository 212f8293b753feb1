/** Finds the tables of who gains and loses access, and the warnings, among the events of a Pulumi run. */
import type { DiagnosticEvent, EngineEvent } from "@pulumi/pulumi/automation";
import { parseResourceName } from "../../../provider/engine/state/exported-state";
import { isRefusalMessage, toViolation, MACHINE_WARNING } from "../../../provider/review/messages";
import { readEvents, removeColorCodes } from "../../../provider/review/plan-text";
import { reviewPlan } from "../../../provider/review/review-plan";
import { formatUnread } from "../../../provider/review/verdict";
import { HAND_OUT } from "../../../provider/shared/text/log-entries";

/** Reviews a run that has succeeded. */
export function reviewRun(events: readonly EngineEvent[]) {
    const { tables, notes, unread, openings } = reviewPlan({ ...readEvents(events), summary: {} });
    const handovers = notes.filter((note) => note.includes(HAND_OUT));
    return {
        tables: [...tables.map(({ text }) => text), ...handovers, ...formatUnread(unread)],
        accountLines: tables.flatMap(({ accountLine }) => accountLine ?? []),
        openings,
    };
}

/** Returns each warning once, after the name of its component. */
export function findWarnings(events: readonly DiagnosticEvent[]): readonly string[] {
    const warnings = events.flatMap(({ severity, message, urn }) => {
        const text = removeColorCodes(message).trim();
        if (severity !== "warning" || MACHINE_WARNING.test(text)) return [];
        // The stack's own name differs in every account, and would keep equal warnings apart.
        const hasName = urn !== undefined && urn !== "" && !urn.includes("::pulumi:pulumi:Stack::");
        return hasName ? `${parseResourceName(urn)}: ${text}` : text;
    });
    return [...new Set(warnings)];
}

export function isRefusalEvent({ policyEvent, diagnosticEvent }: EngineEvent): boolean {
    const { severity = "", message: text = "", urn = "" } = diagnosticEvent ?? {};
    return toViolation({ ...policyEvent }).level === "mandatory" || isRefusalMessage({ severity, text, urn });
}
