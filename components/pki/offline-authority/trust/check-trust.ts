/** Compares an OfflineAuthority's roots and lists with the last deployment, and refuses what would cause an outage. */
import type { PublishedList } from "../../../../provider/pki/trust-record";
import { throwIfFailures } from "../../../../provider/shared/invalid-args";
import { nameArgument, nameProperty } from "../../../../provider/shared/text/naming";
import type { Context } from "../../../shared/children/context";
import { inform, warn, warnNow } from "../../../shared/pulumi/warn";
import { listRegisteredTrust } from "../../stack-trust";
import type { DeclaredTrust } from "./declared-trust";
import { planHistory, type DeployedTrust } from "./deployed-trust";
import { checkLists, findConflicts } from "./lists";
import { listNotices } from "./notices";
import { findOutages } from "./outages";
import { listRootWarnings } from "../../../../provider/pki/chains/trusted-roots";
import { parseBundle } from "../../../../provider/pki/x509/issuance";

/** Resolves to the lists to publish, once the change has passed. */
export function checkTrust(
    { kind, name, parent: component, guard }: Context,
    declared: DeclaredTrust,
    deployed: DeployedTrust,
    allowOutage: readonly string[],
): Promise<PublishedList[]> {
    return guard(() => {
        const now = new Date();
        const others = listRegisteredTrust().filter((other) => other.lists !== declared.lists);
        const { lists, failures, warnings, dateWarnings } = checkLists(declared, deployed, now);
        throwIfFailures(kind, name, [...failures, ...findConflicts(lists, others)]);
        const outages = findOutages({ declared, lists, deployed });
        const refusals = outages
            .filter(({ token, isDeployed = false }) => !isDeployed && !allowOutage.includes(token))
            .map(({ property, problem, remedy, token }) => ({
                property,
                reason: `${problem} ${remedy} If you mean it, add "${token}" to ${nameArgument("allowOutage")}.`,
            }));
        throwIfFailures(kind, name, refusals);
        for (const warning of dateWarnings) warnNow(warning, component);
        for (const warning of warnings) warn(warning, component);
        for (const { message } of listRootWarnings(parseBundle(declared.otherRoots), now, {
            isForAnyClient: true,
        }))
            warn(`${nameProperty("trustedRoots")}: ${message}`, component);
        for (const { property, problem, remedy, isDeployed = false } of outages)
            (isDeployed ? warn : warnNow)(
                `${nameProperty(property)}: ${problem} ${isDeployed ? remedy : `${nameArgument("allowOutage")} confirms this.`}`,
                component,
            );
        for (const unused of allowOutage.filter((token) => !outages.some((outage) => outage.token === token)))
            warn(
                `${nameProperty("allowOutage")}: ${JSON.stringify(unused)} matches no change of this component. Remove it after this deployment.`,
                component,
            );
        const history = planHistory(deployed.history, declared.certificates, now);
        const notices = listNotices({ declared, deployed, history, now });
        for (const warning of notices.warnings) warn(warning, component);
        for (const note of notices.notes) inform(note, component);
        return lists.map(({ label, url, der, nextUpdate }) => ({
            label,
            url,
            der: der.toString("base64"),
            nextUpdate: nextUpdate.toISOString(),
        }));
    });
}
