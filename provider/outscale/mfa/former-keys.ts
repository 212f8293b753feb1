/** Decides which of Pulumi's replaced private keys AccountMfa's plan must keep, in case the deployment fails. */
import { readValidityPeriod } from "../../pki/x509/chain";
import { coversAllRanges } from "../../shared/ranges";
import type { ClientCertificate } from "../api/client";
import { decideAccess } from "../lockout/access-decision";
import { toAccountAccess } from "../lockout/account-access";
import type { PlanSnapshot } from "./access-change";

/**
 * Keeps a key only if the account, as it is before the deployment, admits it from somewhere that it does not admit the
 * current certificate. If no client has a key any more, `canForgetFormerKeys` decides.
 */
export function filterNeededKeys<Key extends ClientCertificate>(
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
