/** Publishes an OfflineAuthority's lists once they have passed the checks, and records them and the roots. */
import type * as pulumi from "@pulumi/pulumi";
import { TrustRecord } from "../../../../provider/pki/classes/trust-record";
import type { PublishedList } from "../../../../provider/pki/trust-record";
import type { DeployedContext } from "../../../shared/labels";
import type { OfflineAuthorityArgs } from "../args";
import { checkTrust } from "./check-trust";
import type { DeclaredTrust } from "./declared-trust";
import { declareListBucket } from "./list-bucket";

export interface PublishedTrust {
    readonly lists: PublishedList[];
    /** The record, which depends on all the rest. There is none without `revocation` and other roots. */
    readonly resources: pulumi.Resource[];
}

export async function publishTrust(
    parent: pulumi.Resource,
    deployed: DeployedContext,
    { mode, revocation, allowOutage = [] }: OfflineAuthorityArgs,
    trust: DeclaredTrust,
): Promise<PublishedTrust> {
    const { name, guard } = deployed;
    const lists = mode === "development" ? [] : await checkTrust(parent, deployed, trust, allowOutage);
    if (revocation === undefined && trust.otherRoots === "") return { lists, resources: [] };
    const dependsOn = await guard(() =>
        revocation ? declareListBucket(name, revocation, lists, parent) : [],
    );
    const roots = trust.roots.map(({ x509 }) => x509.toString()).join("");
    const record = { roots, lists, bucketName: trust.bucketName };
    return { lists, resources: [new TrustRecord(`${name}-trust`, record, { parent, dependsOn })] };
}
