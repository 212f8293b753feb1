/** Publishes an OfflineAuthority's lists once they have passed the checks, and records them and the roots. */
import { TrustRecord } from "../../../../provider/pki/classes/trust-record";
import type { RecordedTrust } from "../../../../provider/pki/trust-record";
import { compareWithChildren, reportGains } from "../../../shared/access/gains";
import type { Context } from "../../../shared/children/context";
import type { OfflineAuthorityArgs } from "../args";
import { checkTrust } from "./check-trust";
import { type DeclaredTrust, joinRoots } from "./declared-trust";
import { readDeployedTrust, type DeployedTrust } from "./deployed-trust";
import { compareTrust } from "./gains";
import { declareListBucket } from "./list-bucket";

/**
 * `resources` has the record, which depends on all the rest. There is none without `revocation` and a root. `history`
 * has the chains of the last deployment.
 */
export async function publishTrust(context: Context, args: OfflineAuthorityArgs, trust: DeclaredTrust) {
    const { name, parent, guard } = context;
    const { mode, revocation, allowOutage = [] } = args;
    const deployed = await guard(() => readDeployedTrust(context, new Date()));
    const { history } = deployed;
    const lists = mode === "development" ? [] : await checkTrust(context, trust, deployed, allowOutage);
    reportGains(context, compareWithChildren(context, compareTrust(args, trust, deployed)));
    if (revocation === undefined && trust.roots.length === 0) return { lists, history, resources: [] };
    const dependsOn = await guard(() => (revocation ? declareListBucket(context, revocation, lists) : []));
    const inUse = trust.inUse.length === 0 ? undefined : [...trust.inUse];
    const planned = { roots: joinRoots(trust.roots), lists, bucketName: trust.bucketName, inUse };
    // Deleting a record is part of every change, whatever options the component has.
    const options = { parent, dependsOn, protect: false, retainOnDelete: false };
    const resources = planRecords(planned, deployed).map((record) => {
        const suffix = record.revision === undefined ? "" : `-${record.revision}`;
        return new TrustRecord(`${name}-trust${suffix}`, record, options);
    });
    return { lists, history, resources };
}

/** Gives a change a new record, so that the earlier one stays until the deployment has finished (docs/adr/0056). */
function planRecords(
    planned: RecordedTrust,
    { settled: { latest }, roots }: DeployedTrust,
): readonly RecordedTrust[] {
    if (latest === undefined) {
        // Earlier releases had no record for a single root. It is made up for, and the next deployment deletes it.
        const unrecorded = { roots: joinRoots(roots), lists: [] };
        return ["", planned.roots].includes(unrecorded.roots)
            ? [planned]
            : [unrecorded, { ...planned, revision: 2 }];
    }
    const identify = (record: RecordedTrust): string =>
        [record.roots, ...record.lists.map(({ url, der }) => url + der).sort()].join();
    const isChanged = latest.roots !== "" && identify(latest) !== identify(planned);
    return [{ ...planned, revision: isChanged ? (latest.revision ?? 1) + 1 : latest.revision }];
}
