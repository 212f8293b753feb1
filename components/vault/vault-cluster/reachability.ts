/** Checks that a VaultCluster's nodes reach what they boot from, and that its clients' ranges fit the VPC (docs/adr/0061). */
import * as pulumi from "@pulumi/pulumi";
import { canRunProviders } from "../../../provider/engine/classes/engine";
import { listDeclared } from "../../../provider/engine/classes/internals";
import type { CheckFailure } from "../../../provider/engine/resource";
import { throwIfFailures } from "../../../provider/shared/invalid-args";
import {
    coversAllRanges,
    coversRange,
    isRange,
    parseRange,
    type AddressRange,
} from "../../../provider/shared/ranges";
import { nameArgument, spellArgument } from "../../../provider/shared/text/naming";
import { resolvePlanned } from "../../shared/arguments/planned-values";
import { valueIfKnown } from "../../shared/arguments/plain-values";
import { findDependencies } from "../../shared/pulumi/output-dependencies";
import type { DeployedChild } from "../../shared/state/find-deployment";
import { findObstacle, type Obstacle } from "../../shared/aws/vpc-egress";
import { NetworkReader } from "../../shared/aws/vpc-lookups";
import {
    EVERY_ADDRESS,
    formatAcceptance,
    formatDestinations,
    type Destination,
    type Network,
} from "../../shared/aws/vpc-network";
import { isOutside, lacksPath, listRouteWarnings } from "../../shared/aws/vpc-routes";
import { warn } from "../../shared/pulumi/warn";
import { locateDownload } from "../download-hosts";
import { sendsAuditLog } from "./audit/schema";
import { aws } from "./aws";
import { parseSettings } from "./aws-lookups";
import type { ClusterContext } from "./context";
import { EGRESS_RULE_PREFIX } from "./access";
import type { ClusterSettings } from "./schema";
import type { Placement } from "./subnets";

type Download = { readonly path: string } | { readonly url: string };

interface WayOut {
    readonly egress: readonly AddressRange[];
    readonly destinations: readonly Destination[];
}

interface Source {
    readonly property: string;
    readonly cidr: string;
}

const toService = (name: string, property?: string): Destination => ({
    kind: "service",
    name,
    ...(property !== undefined && { property }),
});
const LOG_SERVICE = toService("logs", "audit");
/** Nodes boot without these. */
const TUNNEL_SERVICES = ["ssm", "ssmmessages"].map((name) => toService(name, "enableSsm"));
const METRICS_SERVICE = toService("monitoring", "alarms");
/** Nodes boot without the log service too, so nothing else would stop a deployment that loses the audit log. */
function describeLostLog(): CheckFailure {
    return {
        property: "audit",
        reason: `Nodes could not reach CloudWatch Logs, so their audit log would be lost. The VPC has no interface endpoint with private DNS for "logs", and ${nameArgument("egressCidrs")} or the subnets' routes allow no way to the internet. Deploy that endpoint, or set ${nameArgument("audit", `{ ${spellArgument("enabled")}: false }`)} to keep no log. If this update creates the endpoint, or nodes have another path, ${formatAcceptance([LOG_SERVICE])}`,
    };
}

const UNFINISHED_NOTE =
    " If this deployment is still creating the network, the next preview checks it again.";

/** Resolves once the check has passed. */
export async function checkReachability(context: ClusterContext, placement: Placement): Promise<void> {
    if (!canRunProviders()) return;
    const { name, args, parent, guard } = context;
    const [subnets, vpcId, cidrs, sources, children] = await Promise.all([
        valueIfKnown(placement.subnets),
        valueIfKnown(placement.vpcId),
        valueIfKnown(pulumi.output(args.egressCidrs)),
        listSources(args),
        context.readChildren(),
    ]);
    const egress = cidrs?.map(parseRange) ?? [EVERY_ADDRESS];
    const destinations = [
        ...listBootDestinations(args.binary, sendsAuditLog(args)),
        ...(args.enableSsm ? TUNNEL_SERVICES : []),
        ...(args.alarms ? [METRICS_SERVICE] : []),
    ].filter((destination) => !args.assumeReachable.includes(destination.name));
    if (destinations.length + sources.length === 0) return;
    await guard(async () => {
        const reader = new NetworkReader(aws, { parent });
        const isEgressLimited = !coversRange(egress, EVERY_ADDRESS);
        const network = await reader.read({
            subnetIds: subnets?.map(({ id }) => id),
            vpcId,
            destinations,
            isEgressLimited,
        });
        const deployed = readDeployedWayOut(children);
        const isUnfinished = deployed === undefined && (await isNetworkDeclared(context));
        const unchanged = deployed && coversAllRanges(egress, deployed.egress) ? deployed.destinations : [];
        const startsLog = destinations.includes(LOG_SERVICE) && !unchanged.includes(LOG_SERVICE);
        const lacksLog = startsLog && lacksPath(egress, "logs", network);
        // A network that the program is still creating has no path to the other services either.
        const losesLog = lacksLog && !(isUnfinished && lacksPath(egress, "kms", network));
        const others = destinations.filter((destination) => !losesLog || destination !== LOG_SERVICE);
        const { failures, doubts } = reviewEgress(
            { egress, destinations: others },
            network,
            unchanged,
            isUnfinished,
        );
        const warnings = [
            ...doubts,
            ...listRouteWarnings(network, others, "nodes"),
            ...listSourceWarnings(network, sources),
        ];
        const unread = reader.listWarnings();
        const mayLoseLog = startsLog && !lacksLog && lacksPath(egress, "logs", network, unread.length > 0);
        if (mayLoseLog && !pulumi.runtime.isDryRun())
            failures.push({
                property: "audit",
                reason: `If nodes cannot reach CloudWatch Logs, their audit log is lost. ${unread.join(" ")} Correct that and run again. If you know that nodes can connect, ${formatAcceptance([LOG_SERVICE])}`,
            });
        else for (const text of unread) warn(text, parent);
        for (const text of warnings) warn(isUnfinished ? text + UNFINISHED_NOTE : text, parent);
        throwIfFailures("VaultCluster", name, losesLog ? [...failures, describeLostLog()] : failures);
    });
}

function listBootDestinations(
    binary: Download & { readonly sealPlugin?: Download },
    hasAuditLog: boolean,
): Destination[] {
    const getUrl = (file?: Download) => (file && "url" in file ? file.url : undefined);
    return [
        ...["kms", "secretsmanager", "ec2", "autoscaling"].map((name) => toService(name)),
        ...(hasAuditLog ? [LOG_SERVICE] : []),
        ...locateDownload("binary.url", getUrl(binary)),
        ...locateDownload("binary.sealPlugin.url", getUrl(binary.sealPlugin)),
    ];
}

/**
 * Refuses only what this deployment would break. A cluster that already runs like this may have a way that is not
 * visible here, such as a rule that the program adds to the nodes' security group.
 */
function reviewEgress(
    { egress, destinations }: WayOut,
    network: Network,
    unchanged: readonly Destination[],
    isUnfinished: boolean,
) {
    const [refused, doubtful] = [new Map<Obstacle, Destination[]>(), new Map<Obstacle, Destination[]>()];
    for (const destination of destinations) {
        const obstacle = findObstacle(egress, destination, network);
        // The update checks what an unknown network leaves open.
        if (obstacle === undefined || (network.isUnknown === true && !obstacle.isCertain)) continue;
        const isExempt =
            [...unchanged, ...TUNNEL_SERVICES, METRICS_SERVICE].some(
                ({ name, port }) => name === destination.name && port === destination.port,
            ) ||
            (isUnfinished && obstacle.lacksEndpoint === true);
        const group = obstacle.isCertain && !isExempt ? refused : doubtful;
        group.set(obstacle, [...(group.get(obstacle) ?? []), destination]);
    }
    return {
        failures: [...refused].map(([{ text }, missed]): CheckFailure => ({
            property: missed.find(({ port }) => port !== undefined)?.property ?? "egressCidrs",
            reason: `Nodes could not reach ${formatDestinations(missed)}, which every new node needs. ${text} If nodes have another path, such as a security group rule of your own, ${formatAcceptance(missed)}`,
        })),
        doubts: [...doubtful].map(
            ([{ text }, missed]) =>
                `Within ${nameArgument("egressCidrs")}, nodes may not reach ${formatDestinations(missed)}. ${text} If you know that nodes can connect, ${formatAcceptance(missed)}`,
        ),
    };
}

/** Returns undefined for a new cluster. */
function readDeployedWayOut(children: readonly DeployedChild[]): WayOut | undefined {
    const userData = children.find(({ type }) => type.endsWith(":LaunchTemplate"))?.outputs.userData;
    const settings = typeof userData === "string" ? parseSettings(userData) : undefined;
    const egress = children
        .filter(({ suffix }) => suffix.startsWith(EGRESS_RULE_PREFIX))
        .map(({ outputs: { cidrIpv4 } }) =>
            typeof cidrIpv4 === "string" && isRange(cidrIpv4) ? parseRange(cidrIpv4) : EVERY_ADDRESS,
        );
    return settings && { egress, destinations: listBootDestinations(settings.binary, "audit" in settings) };
}

/** Returns whether the program declares the subnets or an endpoint. Lookups may then come before the rest exists. */
async function isNetworkDeclared({ parent, args }: ClusterContext): Promise<boolean> {
    const sources = await findDependencies([args.subnets, args.subnetIds]);
    return (
        sources.some((source) => !(source instanceof pulumi.StackReference)) ||
        listDeclared(parent, "aws:ec2/vpcEndpoint:VpcEndpoint").length > 0
    );
}

/** Lists the known ranges of clients and scrapers that `assumeReachable` does not cover. */
async function listSources({ clients, telemetry, assumeReachable }: ClusterSettings): Promise<Source[]> {
    const accepted = assumeReachable.filter(isRange).map(parseRange);
    const lists = Object.entries({ clients, telemetry }).map(async ([argument, sources]) => {
        const { all } = await resolvePlanned(sources?.cidrs);
        const cidrs: readonly unknown[] = Array.isArray(all) ? all : [];
        return cidrs.flatMap((cidr, index) =>
            typeof cidr === "string" && !coversRange(accepted, parseRange(cidr))
                ? [{ property: `${argument}.cidrs[${index}]`, cidr }]
                : [],
        );
    });
    return (await Promise.all(lists)).flat();
}

function listSourceWarnings(network: Network, sources: readonly Source[]): string[] {
    return sources
        .filter(({ cidr }) => isOutside(network, parseRange(cidr)))
        .map(
            ({ property, cidr }) =>
                `${nameArgument(property)}: ${cidr} is outside the VPC (${network.cidrs?.join(", ") ?? ""}), and no route to it was found, so probably nobody can connect from there. Correct the range, or add a route. If it is connected in another way, such as by a prefix list or a route that a VPN propagates, ${formatAcceptance([{ name: cidr }])}`,
        );
}
