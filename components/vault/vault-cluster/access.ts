/** Describes who can reach a VaultCluster's API through its load balancer, and when its TLS certificates expire. */
import * as pulumi from "@pulumi/pulumi";
import { UNKNOWN, type PlannedInputs } from "../../../provider/engine/resource";
import { parseCertificate } from "../../../provider/pki/x509/parsed-certificate";
import type { Access, Entry, Expiry, Gate } from "../../../provider/shared/access/gate";
import { isLoopback } from "../../../provider/shared/https/no-proxy";
import { nameArgument, quoteArgument } from "../../../provider/shared/text/naming";
import { listChainToRoot } from "../../../provider/vault/nodes/tls-files";
import type { DeployerLookup } from "../../shared/access/deployer";
import { resolvePlanned } from "../../shared/arguments/planned-values";
import type { DeployedChild } from "../../shared/state/find-deployment";
import { BOUNDARY, type Setting } from "../../shared/access/gains";
import {
    parseCertificates,
    readAuthorities,
    readList,
    readNames,
    readText,
} from "../../shared/access/setting-values";
import type { StoredAccess } from "../../shared/access/stored-access";
import type { ClusterSettings } from "./schema";

export interface AccessInputs {
    readonly cidrs: readonly string[];
    readonly securityGroups: Readonly<Record<string, string>>;
    readonly enableSsm: boolean;
    readonly certificate: string;
    readonly authorities: string;
}

/** The name suffixes of the clients' rules begin with this. A range, a number or a security group's label follows. */
export const CLIENT_RULE_PREFIX = "balancer-from-";
const TUNNEL_RULES = ["node-tunnel-to-balancer", "balancer-tunnel-from-node"];
/** The children that carry a connection from the load balancer to a node. Without one of them, nobody gets in. */
const PATH_TO_NODES = ["listener", "balancer-to-node", "node-api-from-balancer"];

/**
 * A condition that no caller meets. Each entry has it for the attribute that its rule does not use, so that a range
 * never makes up for a security group, or the reverse: nothing here knows which addresses a group's members have.
 */
const NONE = { equals: "" } as const;

export function describeClusterAccess(name: string, inputs: PlannedInputs<AccessInputs>): Access {
    const { certificate, authorities } = inputs;
    const isTlsKnown = typeof certificate === "string" && typeof authorities === "string";
    return {
        gates: [describeNetwork(name, inputs)],
        expiries: isTlsKnown ? listExpiries(name, listChainToRoot(certificate, authorities)) : [],
    };
}

/** Reconstructs the gate from the deployed rules. */
export function readDeployedNetwork(name: string, children: readonly DeployedChild[]): readonly Gate[] {
    const isDeployed = (suffix: string): boolean => children.some((child) => child.suffix === suffix);
    if (!PATH_TO_NODES.every(isDeployed)) return [];
    const cidrs: string[] = [];
    const securityGroups: [label: string, id: string][] = [];
    for (const { suffix, outputs } of children) {
        if (!suffix.startsWith(CLIENT_RULE_PREFIX)) continue;
        const { cidrIpv4: cidr, referencedSecurityGroupId: id } = outputs;
        if (typeof cidr === "string" && cidr !== "") cidrs.push(cidr);
        else if (typeof id === "string") securityGroups.push([suffix.slice(CLIENT_RULE_PREFIX.length), id]);
    }
    const enableSsm = TUNNEL_RULES.every(isDeployed);
    return [describeNetwork(name, { cidrs, securityGroups: Object.fromEntries(securityGroups), enableSsm })];
}

function describeNetwork(
    name: string,
    inputs: PlannedInputs<Pick<AccessInputs, "cidrs" | "securityGroups" | "enableSsm">>,
): Gate {
    const ranges: readonly unknown[] = Array.isArray(inputs.cidrs) ? inputs.cidrs : [UNKNOWN];
    const cidrs = ranges.filter((cidr) => typeof cidr === "string");
    const groups = inputs.securityGroups === UNKNOWN ? [] : Object.entries(inputs.securityGroups);
    groups.sort(([a], [b]) => (a < b ? -1 : 1));
    return {
        id: "clients",
        title: `the network of Vault "${name}"`,
        entries: [
            ...cidrs.toSorted().map(describeRange),
            ...groups.flatMap(([label, id]) => (typeof id === "string" ? describeGroup(label, id) : [])),
            ...(inputs.enableSsm === true ? [TUNNELS] : []),
        ],
        protectBy: ["address", "securityGroup"],
        unknown: [
            ...(cidrs.length < ranges.length ? [quoteArgument("clients.cidrs")] : []),
            ...groups.flatMap(([label, id]) =>
                id === UNKNOWN ? quoteArgument(`clients.securityGroups.${label}`) : [],
            ),
        ],
        unchecked: [
            ...(groups.length === 0 ? [] : ["which addresses the security groups' members have"]),
            "whether the clients' own routes and rules let them reach the load balancer",
        ],
        fix: `keep today's range or security group in ${quoteArgument("clients")}, add the new one, and deploy. Remove the old one in a later deployment, once clients connect from the new one`,
        briefRecovery: `Fix ${quoteArgument("clients")}; run \`pulumi up --target '**-balancer-from-**'\`.`,
        recovery: `Add the former range or group to ${quoteArgument("clients")}, and run \`pulumi up --target '**-balancer-from-**'\`, which changes only the rules on AWS.`,
    };
}

function describeRange(cidr: string): Entry {
    const conditions = { address: { within: cidr }, securityGroup: NONE };
    return { who: cidr, how: [["by address", "address"]], conditions };
}

function describeGroup(label: string, id: string): Entry {
    const conditions = { address: NONE, securityGroup: { equals: id } };
    return { who: label, how: [[`as members of ${id}`, "securityGroup", "address"]], conditions };
}

const TUNNELS: Entry = {
    who: "tunnels",
    isAuxiliary: true,
    how: [["through a node"], ["with Session Manager"]],
    conditions: { address: NONE, securityGroup: { equals: "the nodes' own" } },
};

/** The cluster is not on this machine, so an address on this machine is the near end of a tunnel. */
export function createTunnelLookup(address: unknown): DeployerLookup {
    return {
        identify: ({ who, isAuxiliary }) => (isAuxiliary === true ? who : undefined),
        source: quoteArgument("address"),
        fix: `keep ${nameArgument("enableSsm")} until \`pulumi up\` has worked without the tunnel: add your network to ${quoteArgument("clients")}, and remove ${quoteArgument("address")}`,
        async findCurrent() {
            const { all: url } = await resolvePlanned(address);
            const isTunnel = typeof url === "string" && URL.canParse(url) && isLoopback(new URL(url));
            return { current: isTunnel ? TUNNELS.who : undefined };
        },
    };
}

/** @param chain the server's certificate, its intermediates, and its root */
function listExpiries(name: string, chain: readonly string[]): Expiry[] {
    return chain.map((pem, index) => {
        const { commonNames, notAfter, x509 } = parseCertificate(pem);
        const certificate = { mentions: name, at: notAfter.toISOString(), fingerprint: x509.fingerprint256 };
        const deploy = "and run `pulumi up`. Nodes load it within ten minutes.";
        if (index === 0) {
            const renewal = `Have its issuer renew it, put the new certificate in ${nameArgument("tls.certificate")}, ${deploy}`;
            return { what: `the server certificate of Vault "${name}"`, renewal, ...certificate };
        }
        const subject = commonNames[0] === undefined ? "" : ` "${commonNames[0]}"`;
        const suffix = `${subject} above the server certificate of Vault "${name}"`;
        if (index < chain.length - 1) {
            const renewal = `Have its issuer renew it, replace its certificate in ${quoteArgument("tls")}, ${deploy}`;
            return { what: `the intermediate${suffix}`, renewal, ...certificate };
        }
        const renewal = `Create a new root, and give it to every client. Then put it and a chain below it in ${quoteArgument("tls")}, ${deploy}`;
        return { what: `the root${suffix}`, renewal, ...certificate };
    });
}

export const EGRESS_RULE_PREFIX = "node-https-to-";
export const METRICS_RULE_PREFIX = "node-metrics-from-";

const SEAL = { read: readList(), may: "use the seal key, which decrypts the snapshots" };
const METRICS = { read: readList(), may: "reach the nodes' port for metrics" };
const EGRESS = {
    read: readList(),
    so: "the nodes reach more networks",
    fix: "keep one of today's ranges. Confirm the change once the others reach AWS's services, and the issuers of all who sign in",
};

export function listClusterSettings(
    args: ClusterSettings,
    { children, settings, record, recorded }: StoredAccess,
): (Setting | undefined)[] {
    const { serverName, tls } = args;
    const readPeers = (prefix: string) => {
        const rules = children.filter(({ suffix }) => suffix.startsWith(prefix));
        const value = rules.map(({ outputs }) =>
            [outputs.cidrIpv4, outputs.referencedSecurityGroupId].filter(Boolean),
        );
        const isSecret = rules.some(({ secretNames = [] }) => secretNames.length > 0);
        // Correcting a first deployment that failed is no lock-out.
        return recorded && children.length > 0 ? { value, isSecret, childType: rules[0]?.type } : undefined;
    };
    const rootEnd = record?.access.expiries.at(-1)?.at;
    const hasExpired = rootEnd !== undefined && new Date(rootEnd) <= new Date();
    const lastRoots = hasExpired ? undefined : settings["tls.authorities"];
    const lastName = settings.serverName?.value === serverName ? undefined : settings.serverName;
    const files = pulumi.all([tls.certificate, tls.authorities]);
    const [certificate, authorities] = [nameArgument("tls.certificate"), nameArgument("tls.authorities")];
    const keepsRoot = {
        read: readNames,
        fix: `keep today's certificate, add the new root to ${authorities}, and deploy. Change ${certificate} in a later deployment, once every client trusts both roots`,
        hasKeys: true,
    };
    const keepsName = {
        read: readNames,
        fix: `give ${certificate} both names, and deploy. Drop the old one in a later deployment, once clients use the new one`,
    };
    return [
        [
            "tls.authorities",
            "recorded",
            tls.authorities,
            { read: readAuthorities, so: "the nodes trust another CA" },
        ],
        ["serverName", "recorded", serverName, { read: readText() }],
        // Clients only accept a certificate for the name that they use, from a root that they have been given.
        lastRoots && [
            "tls.authorities",
            lastRoots,
            files.apply((pems) => readServerRoot(...pems)),
            keepsRoot,
        ],
        lastName && ["serverName", lastName, files.apply(([pem]) => listServerNames(pem)), keepsName],
        ["egressCidrs", readPeers(EGRESS_RULE_PREFIX), args.egressCidrs, EGRESS],
        ["permissionsBoundary", "recorded", args.permissionsBoundary, BOUNDARY],
        ["telemetry", readPeers(METRICS_RULE_PREFIX), args.telemetry, METRICS],
        ["sealUsers", "recorded", args.sealUsers, SEAL],
        ["seal.recoveryAccounts", "recorded", args.seal?.recoveryAccounts, SEAL],
    ];
}

function readServerRoot(certificate: unknown, authorities: unknown): unknown {
    const [, ...issuers] = listChainToRoot(String(certificate), String(authorities));
    // `TlsFilesCheck` reports files without a chain.
    return issuers.length === 0 ? undefined : readAuthorities(issuers.at(-1)).value;
}

function listServerNames(pem: unknown): string[] {
    return parseCertificates(pem)
        .flatMap(({ x509 }) => x509.subjectAltName?.toLowerCase().split(", ") ?? [])
        .map((name) => name.replace(/^dns:/, ""));
}
