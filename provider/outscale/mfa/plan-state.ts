/** Defines what AccountMfa's plan stores, and when its list of certificates needs an update of the resource. */
import { findChangedProperties } from "../../engine/changes";
import { isKnown } from "../../engine/inputs";
import type { PlannedInputs } from "../../engine/resource";
import { listReplaced } from "../../pki/clients/client-run";
import type { CertificateList } from "../../pki/clients/history";
import { readValidityPeriod } from "../../pki/x509/chain";
import { coversAllRanges } from "../../shared/ranges";
import type { ClientCertificate } from "../api/client";
import { decideAccess } from "../lockout/access-decision";
import { toAccountAccess, type ApiContext } from "../lockout/account-access";
import type { ApiAccessPlanInputs, ApiAccessPlanState } from "../plan/api-access-plan";
import { isListImplied } from "../upgrade-state";
import type { PlanSnapshot } from "./access-change";
import { getComponentRun } from "./component-run";

export interface AccountMfaPlanInputs extends ApiAccessPlanInputs {
    /** Whether the rules admit only the common names of the declared clients. */
    readonly onlyClients?: boolean | undefined;
    /** An input, so that a stack that has no account id yet records it even if nothing else changes. */
    readonly accountId?: string | undefined;
    /** The access summary, if the plain one is masked because of secret arguments. */
    readonly secretSummary?: object | undefined;
    readonly component?: string | undefined;
    /** Every certificate of a client that may still be valid (docs/adr/0055). */
    readonly certificateList?: CertificateList | undefined;
}

export interface AccountMfaPlanState extends AccountMfaPlanInputs, ApiAccessPlanState {
    /** When the rules stopped accepting each refused certificate of the list, by serial number. */
    readonly refusedSince?: Readonly<Record<string, string>> | undefined;
}

export function hasListChanged(
    state: AccountMfaPlanState,
    inputs: PlannedInputs<AccountMfaPlanInputs>,
): boolean {
    const list = inputs.certificateList;
    if (list === undefined || state.certificateList !== undefined || !isKnown<CertificateList>(list))
        return findChangedProperties(state, inputs, ["certificateList"]).length > 0;
    return !isListImplied(state, list);
}

/** Adds what depends on the clock or on the account, and so cannot be an input. */
export function completePlanState(
    next: AccountMfaPlanState,
    before: AccountMfaPlanState | undefined,
    context: ApiContext,
): AccountMfaPlanState {
    const snapshot =
        next.component === undefined ? undefined : getComponentRun(next.component, context).planSnapshot;
    if (snapshot === undefined) return next;
    const { formerCertificates = [], ...rest } = next;
    const [operator] = next.clientCertificates ?? [];
    // A client that becomes the operator during a rotation gets in only with the key that this run has replaced.
    const replaced = listReplaced(operator?.certificatePem ?? "", context.declared)
        .filter(
            ({ certificatePem }) =>
                !formerCertificates.some((former) => former.certificatePem === certificatePem),
        )
        .map(({ certificatePem, privateKeyPem }) => ({ certificatePem, privateKeyPem }));
    const needed = filterNeededKeys([...replaced, ...formerCertificates], operator, snapshot);
    const refused = (next.certificateList ?? []).filter(({ isRefused }) => isRefused === true);
    const times = refused.map(
        ({ serialNumber }) =>
            [serialNumber, before?.refusedSince?.[serialNumber] ?? snapshot.now.toISOString()] as const,
    );
    return {
        ...rest,
        ...(needed.length > 0 && { formerCertificates: needed }),
        ...(times.length > 0 && { refusedSince: Object.fromEntries(times) }),
    };
}

/**
 * Keeps a key only if the account, as it is before the deployment, admits it from somewhere that it does not admit the
 * current certificate. If no client has a key any more, `canForgetFormerKeys` decides.
 */
function filterNeededKeys<Key extends ClientCertificate>(
    former: readonly Key[],
    current: ClientCertificate | undefined,
    { live, savedOutputs, now }: PlanSnapshot,
): Key[] {
    const unexpired = former.filter(
        ({ certificatePem }) => readValidityPeriod(certificatePem).notAfter > now,
    );
    if (current === undefined || live === undefined || savedOutputs === undefined) return unexpired;
    const { rules } = toAccountAccess(live.rules, live.cas, savedOutputs.authorityPems);
    const decide = ({ certificatePem }: ClientCertificate) =>
        decideAccess(rules, { name: "Pulumi", certificatePem }, now);
    const hasWorked =
        savedOutputs.lastDeployment.clientCertificates[0]?.certificatePem === current.certificatePem;
    const { admitted } = decide(current);
    const isAsDeployed = Object.values(savedOutputs.ruleIds).every((own) =>
        rules.some(({ id }) => id === own),
    );
    if (hasWorked && admitted.length > 0 && isAsDeployed) return [];
    return unexpired.filter((key) => !coversAllRanges(admitted, decide(key).possible));
}
