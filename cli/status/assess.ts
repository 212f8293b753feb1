/** Builds the report of `portcullis status` from a stack's state. */
import type {
    ExportedResource,
    ExportedState,
    StateDetails,
} from "../../provider/engine/state/exported-state";
import { parseUrn } from "../../provider/engine/engine-names";
import { readStoredWarnings } from "../../provider/engine/state/stored-warnings";
import { findAttached } from "../../provider/aws/access/attached";
import { closeExpiredServers } from "./expired-servers";
import { listExpiries } from "./expiries";
import { checkSubjects, listFindings } from "./findings";
import { findFormerSecretIds } from "./former-secret-ids";
import { reportGate } from "./gates";
import { groupBy, sortBy } from "../../provider/shared/group-by";
import { listOtherAccess } from "./other-access";
import { readPrintableAccess } from "./printable-access";
import { chooseRecoveries } from "./recoveries";
import { findWorstState, type Finding, type Period, type StackReport } from "./report";
import { addUnsettled, findUnsettledGates, reportUnsettled } from "./unsettled";

export type { Period };

/** @param liveFindings what `--live` found out */
export function assessStack(
    unsorted: StateDetails,
    period: Period,
    liveFindings: readonly Finding[] = [],
): StackReport {
    const details = prepareDetails(unsorted, liveFindings);
    const components = chooseRecoveries(
        sortBy(readPrintableAccess(details, period.now), ({ name, id }) => [name, id]),
        period.now,
    );
    const unsettled = findUnsettledGates(details);
    const owners = addUnsettled(closeExpiredServers(components, period.now), unsettled);
    const byParent = groupBy(details.state.resources, ({ parent }) => parent);
    const listChildren = (urn: string) => byParent.get(urn) ?? [];
    const listAttached = findAttached(details.state.resources);
    const warnings = [
        ...details.components.map((urn) => [urn, details.outputs.get(urn)] as const),
        ...details.state.resources.map(({ urn, inputs }) => [urn, inputs] as const),
    ].flatMap(([urn, stored]) =>
        readStoredWarnings(stored).map((text) => ({ component: parseUrn(urn).name, text })),
    );
    return createReport(details.state.stack ?? "(empty)", period, {
        ...(warnings.length > 0 && { warnings }),
        expiries: listExpiries(components, period),
        gates: owners.flatMap((owner) =>
            owner.gates.map((gate) => reportGate(owner, gate, { listChildren, listAttached }, period.now)),
        ),
        otherAccess: listOtherAccess(details, components),
        findings: [
            ...reportUnsettled(unsettled),
            ...checkSubjects(details, owners, listChildren),
            ...listFindings(details, components, listChildren, period.now),
            ...findFormerSecretIds(details, listChildren, liveFindings, period.now),
            ...sortBy(liveFindings, ({ component, topic, text }) => [component, topic, text]).map(
                ({ secretIds: _listed, modes: _modes, ...finding }) => ({
                    ...finding,
                    differences: finding.differences?.toSorted(),
                    additions: finding.additions?.toSorted(),
                    unchecked: finding.unchecked?.toSorted(),
                }),
            ),
        ],
    });
}

/** Sorts a state, whose order depends on which resource was deployed first, and adds the accounts' live modes. */
function prepareDetails(details: StateDetails, liveFindings: readonly Finding[]): StateDetails {
    const modes = new Map(
        liveFindings
            .flatMap(({ modes: own = [] }) => own)
            .flatMap(({ urns, ...mode }) => urns.map((urn) => [urn, mode] as const)),
    );
    const addMode = (resource: ExportedResource): ExportedResource => {
        const liveMode = modes.get(resource.urn);
        return liveMode ? { ...resource, outputs: { ...resource.outputs, liveMode } } : resource;
    };
    const sortState = <State extends ExportedState>(state: State): State => ({
        ...state,
        // With the tilde, AccountMfa's last audit, `-keys`, stays behind its first, `-keys-found`.
        resources: sortBy(state.resources.map(addMode), ({ urn, id }) => [`${urn}~`, id]),
        interrupted: state.interrupted.toSorted(),
    });
    return {
        ...details,
        state: sortState(details.state),
        ...(details.revealed && { revealed: sortState(details.revealed) }),
        components: details.components.toSorted(),
        uninitialized: details.uninitialized.toSorted(),
        attempts: sortBy(details.attempts, ({ parent }) => [parent]),
    };
}

export function createReport(
    stack: string,
    { now, until }: Period,
    parts: Pick<StackReport, "expiries" | "gates" | "otherAccess" | "findings" | "warnings">,
): StackReport {
    const state = findWorstState([...parts.expiries, ...parts.findings]);
    return { stack, state, at: now.toISOString(), until: until.toISOString(), ...parts };
}
