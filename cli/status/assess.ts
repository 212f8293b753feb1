/** Builds the report of `portcullis status` from a stack's state. */
import type { StateDetails } from "../../provider/engine/exported-state";
import { isFullyKnown, listValidEntries, type Gate } from "../../provider/shared/access/gate";
import { toRow } from "../../provider/shared/access/text";
import { closeExpiredServers } from "./expired-servers";
import { listExpiries } from "./expiries";
import { listFindings } from "./findings";
import { readPrintableAccess } from "./printable-access";
import { findWorstState, type Finding, type GateReport, type Period, type StackReport } from "./report";
import { addUnsettled, findUnsettledGates, reportUnsettled } from "./unsettled";

export type { Period };

/** @param liveFindings what `--live` found out */
export function assessStack(
    details: StateDetails,
    period: Period,
    liveFindings: readonly Finding[] = [],
): StackReport {
    // The order in a state depends on which resource was deployed first.
    const components = readPrintableAccess(details, period.now).toSorted(
        (a, b) => Number(a.name > b.name) - Number(a.name < b.name),
    );
    const unsettled = findUnsettledGates(details);
    return createReport(details.state.stack ?? "(empty)", period, {
        expiries: listExpiries(components, period),
        gates: addUnsettled(closeExpiredServers(components, period.now), unsettled).flatMap(
            ({ name, gates }) => gates.map((gate) => toGateReport(name, gate, period)),
        ),
        findings: [
            ...reportUnsettled(unsettled),
            ...listFindings(details, components, period.now),
            ...liveFindings,
        ],
    });
}

export function createReport(
    stack: string,
    { now, until }: Period,
    parts: Pick<StackReport, "expiries" | "gates" | "findings">,
): StackReport {
    const state = findWorstState([...parts.expiries, ...parts.findings]);
    return { stack, state, at: now.toISOString(), until: until.toISOString(), ...parts };
}

function toGateReport(component: string, gate: Gate, { now }: Period): GateReport {
    const { id, title, unchecked = [], recovery, briefRecovery = recovery } = gate;
    // A caller can have several entries that read the same, such as one for each address.
    const rows = listValidEntries(gate, now).map(toRow);
    const entries = [...new Map(rows.map((row) => [`${row.who}\n${row.how}`, row])).values()];
    return {
        component,
        id,
        title,
        entries,
        isComplete: isFullyKnown(gate),
        unchecked,
        recovery,
        briefRecovery,
    };
}
