/** Creates the alias record that points VaultCluster's `serverName` at its load balancer, in a private hosted zone. */
import * as pulumi from "@pulumi/pulumi";
import type { GetZoneResult } from "@pulumi/aws/route53/getZone";
import { z } from "zod";
import { replaceOptions } from "../../../../provider/engine/classes/internals";
import { invalidArgsError } from "../../../../provider/shared/invalid-args";
import { normalizeHostName } from "../../../kubernetes/api/names";
import { ignoreNotFound } from "../../../shared/aws/adoption";
import { valueIfKnown } from "../../../shared/arguments/plain-values";
import { withMockFallback } from "../../../shared/pulumi/mock-fallback";
import { warn, warnNow } from "../../../shared/pulumi/warn";
import { withTransform, type TransformOptions } from "../../vault-pki/transforms";
import { aws } from "../aws";
import { readBalancer, withPermissionHint } from "../aws-lookups";
import type { ClusterContext } from "../context";
import type { ExistingCluster } from "../existing-cluster";
import { locatePage } from "../../../../provider/shared/manual";
import type { Balancer } from "./balancer";
import { quoteArgument } from "../../../../provider/shared/text/naming";
import { findOutputs } from "../../../shared/state/find-deployment";

const RECORD_SUFFIX = "dns";
const ZONE_PERMISSIONS = "route53:ListHostedZones, route53:GetHostedZone and route53:ListTagsForResource";

const storedRecordSchema = z.object({
    zoneId: z.string(),
    name: z.string(),
    aliases: z.tuple([z.object({ name: z.string() })]),
});

interface RecordName {
    readonly zoneId: string;
    readonly serverName: string;
}

interface LiveRecord {
    readonly type: string;
    readonly aliasTarget?: { readonly dnsName?: string };
}

/** Returns the record, or nothing without `privateZoneId`, as a list of dependencies. */
export function createDnsRecords(
    context: ClusterContext,
    existing: pulumi.Output<ExistingCluster>,
    vpcId: pulumi.Output<string>,
    { loadBalancer }: Balancer,
): readonly pulumi.Resource[] {
    const { privateZoneId, serverName } = context.args;
    void context.guard(() => warnIfRecordIsDropped(context));
    if (privateZoneId === undefined) return [];
    const checkedZoneId = pulumi
        .all([withMockFallback(pulumi.output(privateZoneId), ""), existing])
        .apply(([id, cluster]) =>
            context.guard(async () => {
                const record = { zoneId: normalizeZoneId(id), serverName };
                const zoneName = await verifyZone(context, record);
                if (zoneName === undefined) return record.zoneId;
                await assertNameIsFree(context, record, cluster);
                await warnIfNotAssociated(context, record, zoneName, await valueIfKnown(vpcId));
                return record.zoneId;
            }),
        );
    const alias = new (aws("route53/record").Record)(
        `${context.name}-${RECORD_SUFFIX}`,
        {
            zoneId: checkedZoneId,
            name: serverName,
            type: "A",
            // Nodes are unhealthy until they are initialised, which needs this name.
            aliases: [
                { name: loadBalancer.dnsName, zoneId: loadBalancer.zoneId, evaluateTargetHealth: false },
            ],
            // `assertNameIsFree` only lets an alias of this cluster's own balancer pass.
            allowOverwrite: true,
        },
        { parent: context.parent, ...context.protection, ...retainIfTakenOver(context) },
    );
    return [alias];
}

/**
 * Explains what happens to a deployed record that the program no longer declares. The refusal is left to Pulumi's
 * protection, because only the engine knows whether another resource takes the record over with an alias.
 */
async function warnIfRecordIsDropped({ args, parent, protection, readChildren }: ClusterContext) {
    const deployed = (await readChildren()).find(({ suffix }) => suffix === RECORD_SUFFIX);
    const name = deployed?.outputs.name;
    if (deployed === undefined || typeof name !== "string") return;
    if (args.privateZoneId !== undefined && normalizeHostName(name) === args.serverName) {
        const zoneId = await valueIfKnown(pulumi.output(args.privateZoneId));
        if (zoneId === undefined || normalizeZoneId(zoneId) === deployed.outputs.zoneId) return;
    }
    const advice = [
        `VaultCluster: the arguments no longer declare the deployed DNS record of ${name}. Deleting it cuts off every client that resolves the name in that zone.`,
        args.privateZoneId === undefined &&
            `To keep it, declare it yourself with the alias "${deployed.urn}", as "Handing the record over" in ${locatePage("docs/reference/vault-cluster.md")} shows.`,
        protection.protect === true &&
            `To delete it, first deploy with ${quoteArgument("deletionProtection", "false")} and the former ${quoteArgument("privateZoneId")} and ${quoteArgument("serverName")}.`,
    ];
    warnNow(advice.filter((sentence) => sentence !== false).join(" "), parent);
}

/** Returns the zone's name, or undefined in a preview in which the provider's configuration is unknown. */
async function verifyZone(
    context: ClusterContext,
    { zoneId, serverName }: RecordName,
): Promise<string | undefined> {
    const lookup = ignoreNotFound(aws("route53/getZone").getZone({ zoneId }, { parent: context.parent }));
    const zone: Partial<GetZoneResult> | undefined = await withPermissionHint(ZONE_PERMISSIONS, lookup);
    if (zone === undefined) {
        refuse(
            context,
            `The AWS provider's account has no hosted zone ${zoneId}. Correct the id. For a zone in another account, leave this out, and point a record at ${quoteArgument("loadBalancerDnsName")} there.`,
        );
    }
    if (zone.name === undefined) return undefined;
    const zoneName = normalizeHostName(zone.name);
    if (zone.privateZone !== true) {
        refuse(
            context,
            `The zone ${zoneName} is public, and would publish the cluster's private addresses. Give a private hosted zone.`,
        );
    }
    if (!`.${serverName}`.endsWith(`.${zoneName}`)) {
        refuse(
            context,
            `The zone ${zoneName} cannot contain ${serverName}. Give the zone of ${quoteArgument("serverName")}, or choose a name that ends in .${zoneName}.`,
        );
    }
    return zoneName;
}

/** Refuses to take a name from another record. An alias of the cluster's balancer, as after a lost state, is kept. */
async function assertNameIsFree(
    context: ClusterContext,
    { zoneId, serverName }: RecordName,
    { group }: ExistingCluster,
): Promise<void> {
    const { parent } = context;
    const deployed = findOutputs(await context.readChildren(), RECORD_SUFFIX);
    if (deployed?.zoneId === zoneId && deployed.name === serverName) return;
    const record = await findRecord(parent, { zoneId, serverName });
    if (record === undefined) return;
    const balancer = group && (await readBalancer(parent, group));
    if (isAliasOf(record, balancer?.dnsName)) return;
    refuse(
        context,
        `The zone already has ${record.type === "A" ? "an A" : "a CNAME"} record for ${serverName}. If it leads to this cluster, turn it into an alias of the load balancer, as "From a record of your own" in ${locatePage("docs/reference/vault-cluster.md")} shows. Otherwise delete it, or choose another ${quoteArgument("serverName")}.`,
    );
}

async function findRecord(
    parent: pulumi.Resource,
    { zoneId, serverName }: RecordName,
): Promise<LiveRecord | undefined> {
    const query = { zoneId, nameRegex: `^${serverName.replaceAll(".", "\\.")}\\.?$` };
    // The provider leaves out an empty list, and the alias target of other records, although its types have them.
    const found: { readonly resourceRecordSets?: readonly LiveRecord[] } = await withPermissionHint(
        "route53:ListResourceRecordSets",
        aws("route53/getRecords").getRecords(query, { parent }),
    );
    return found.resourceRecordSets?.find(({ type }) => type === "A" || type === "CNAME");
}

function isAliasOf({ type, aliasTarget }: LiveRecord, balancerName: string | undefined): boolean {
    const target = aliasTarget?.dnsName;
    if (type !== "A" || target === undefined || balancerName === undefined) return false;
    return normalizeHostName(target).replace(/^dualstack\./, "") === normalizeHostName(balancerName);
}

/**
 * The provider deletes a record by its name, wherever it leads by then, and `destroy` runs no program. So each update
 * that leaves the record unprotected looks, and retains one that another cluster has taken over.
 */
function retainIfTakenOver(context: ClusterContext): TransformOptions {
    if (context.protection.protect === true) return {};
    const decision = context.guard(() => mayBeTakenOver(context));
    return withTransform(async (child) =>
        (await decision) ? replaceOptions(child, { ...child.opts, retainOnDelete: true }) : undefined,
    );
}

async function mayBeTakenOver({ parent, readChildren }: ClusterContext): Promise<boolean> {
    const stored = storedRecordSchema.safeParse(findOutputs(await readChildren(), RECORD_SUFFIX)).data;
    if (stored === undefined) return false;
    const { zoneId, name, aliases } = stored;
    const problem = await ignoreNotFound(findRecord(parent, { zoneId, serverName: name })).then(
        (record) =>
            record === undefined || isAliasOf(record, aliases[0].name)
                ? undefined
                : "no longer leads to this cluster, so a destroy will leave it. If it should lead here, run `pulumi up --refresh`",
        () =>
            "cannot be read, so a destroy will leave it. Allow route53:ListResourceRecordSets, and run `pulumi up` again",
    );
    if (problem !== undefined) warn(`VaultCluster: the DNS record of ${name} ${problem}.`, parent);
    return problem !== undefined;
}

/** This is only a warning: clients may be in another VPC, or the same deployment may add the association. */
async function warnIfNotAssociated(
    { parent }: ClusterContext,
    { zoneId, serverName }: RecordName,
    zoneName: string,
    vpcId: string | undefined,
): Promise<void> {
    if (vpcId === undefined) return;
    // A lookup by id ignores `vpcId`. A VPC can be associated with only one zone of a name.
    const lookup = aws("route53/getZone").getZone({ name: zoneName, privateZone: true, vpcId }, { parent });
    const associated = await withPermissionHint(ZONE_PERMISSIONS, ignoreNotFound(lookup));
    if (associated?.zoneId === zoneId) return;
    warn(
        `VaultCluster: the zone of ${quoteArgument("privateZoneId")} is not associated with the cluster's VPC, so clients there cannot resolve ${serverName}. Associate it with every VPC that has clients.`,
        parent,
    );
}

function normalizeZoneId(id: string): string {
    return id.replace(/^\/hostedzone\//, "");
}

function refuse({ name }: ClusterContext, reason: string): never {
    throw invalidArgsError("VaultCluster", name, [{ property: "privateZoneId", reason }]);
}
