/** Finds the tables of who gains and loses access, and the warnings, among the messages of a Pulumi run. */
import type { DiagnosticEvent, EngineEvent } from "@pulumi/pulumi/automation";
import { parseResourceName } from "../../../provider/engine/state/exported-state";
import { removeMark, splitMark, type Mark } from "../../../provider/shared/text/marks";
import { removeColorCodes } from "../failures";

/** Matches a warning about the setup of the machine that runs Pulumi. It says nothing about the change. */
export const MACHINE_WARNING =
    /^(using pulumi-\S+ from \$PATH at |A new version of Pulumi |You are running a very old version )/;

/** Returns each table, and the line of it that names the account, if it has one. */
export function findAccessTables(
    events: readonly DiagnosticEvent[],
): readonly { readonly table: string; readonly accountLine: string | undefined }[] {
    return events.flatMap(({ severity, message }) => {
        const [first = "", ...lines] = removeColorCodes(message).trimEnd().split("\n");
        const { text, mark } = splitMark(first);
        if (severity !== "info" || text !== "" || mark?.lines === undefined) return [];
        return { table: lines.join("\n"), accountLine: lines[(mark.account ?? 0) - 1] };
    });
}

/** Returns each warning once, after the name of its component. */
export function findWarnings(events: readonly DiagnosticEvent[]): readonly string[] {
    const warnings = events.flatMap(({ severity, message, urn }) => {
        const text = removeMark(removeColorCodes(message).trim());
        if (severity !== "warning" || MACHINE_WARNING.test(text)) return [];
        // The stack's own name differs in every account, and would keep equal warnings apart.
        const hasName = urn !== undefined && urn !== "" && !urn.includes("::pulumi:pulumi:Stack::");
        return hasName ? `${parseResourceName(urn)}: ${text}` : text;
    });
    return [...new Set(warnings)];
}

export function isRefusalEvent(event: EngineEvent): boolean {
    return event.policyEvent?.enforcementLevel === "mandatory" || readMark(event)?.refused !== undefined;
}

export function readMark({ diagnosticEvent }: EngineEvent): Mark | undefined {
    const [first = ""] = removeColorCodes(diagnosticEvent?.message ?? "").split("\n");
    return splitMark(first).mark;
}
