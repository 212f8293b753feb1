/** Describes which security groups reach an HsmCluster's HSMs, and when the cluster's certificates expire. */
import { UNKNOWN, type Planned } from "../../../provider/engine/resource";
import { parseCertificate, type ParsedCertificate } from "../../../provider/pki/x509/parsed-certificate";
import type { Access, Entry, Expiry, Gate } from "../../../provider/shared/access/gate";
import type { DeployedChild } from "../../shared/state/find-deployment";
import type { SignedCluster } from "./args";
import { parseAuthorityChain } from "./authority-chain";
import type { Setting } from "../../shared/access/gains";
import { readList } from "../../shared/access/setting-values";
import { readSingleCertificate } from "../../../provider/pki/x509/file-formats";
import { nameArgument } from "../../../provider/shared/text/naming";

/** What precedes a client's label in the name of its rule. */
export const CLIENT_PREFIX = "client-";

/** @param clients the IDs of security groups, by their labels */
export function describeClusterAccess(
    name: string,
    clients: Planned<Readonly<Record<string, string>>>,
    signed: SignedCluster<Planned<string>> | undefined,
): Access {
    const groups = clients === UNKNOWN ? [] : Object.entries(clients).sort(([a], [b]) => (a < b ? -1 : 1));
    const entries = groups.flatMap(([label, id]) => (id === UNKNOWN ? [] : [buildEntry(label, id)]));
    const unknown = groups
        .filter(([, id]) => id === UNKNOWN)
        .map(([label]) => `clientSecurityGroupIds["${label}"]`);
    return {
        gates: [{ ...buildGate(name, entries), unknown }],
        expiries: signed === undefined ? [] : listExpiries(name, signed),
    };
}

/** Reconstructs the gate from the deployed rules of the cluster's own security group. */
export function readDeployedClients(name: string, children: readonly DeployedChild[]): readonly Gate[] {
    const cluster = children.find(({ suffix }) => suffix === "cluster");
    if (cluster === undefined) return [];
    const entries = children.flatMap(
        ({ suffix, outputs: { securityGroupId, referencedSecurityGroupId: id } }) =>
            suffix.startsWith(CLIENT_PREFIX) &&
            securityGroupId === cluster.outputs.securityGroupId &&
            typeof id === "string"
                ? [buildEntry(suffix.slice(CLIENT_PREFIX.length), id)]
                : [],
    );
    return [buildGate(name, entries)];
}

function buildGate(name: string, entries: Entry[]): Gate {
    return {
        id: "clients",
        title: `the network of HsmCluster "${name}"`,
        entries,
        protectBy: ["securityGroup"],
        unchecked: ["who is in these security groups, or in the cluster's own, which gets in too"],
        fix: "add the new security group under another label, deploy, and remove the old one once the machines have moved",
        briefRecovery: `Add the group to ${nameArgument("clientSecurityGroupIds")}, and run \`pulumi up\`.`,
        recovery: `Add the security group to ${nameArgument("clientSecurityGroupIds")} again, and run \`pulumi up\`: the rules need only AWS's API, not the HSMs.`,
    };
}

function buildEntry(label: string, id: string): Entry {
    return {
        who: label,
        how: [[`from the security group ${id}`, "securityGroup"]],
        conditions: { securityGroup: { equals: id } },
    };
}

function listExpiries(name: string, { cluster, authority }: SignedCluster<Planned<string>>): Expiry[] {
    const describe = (what: string, { notAfter, x509 }: ParsedCertificate): Expiry => ({
        what: `${what} of HsmCluster "${name}"`,
        mentions: name,
        at: notAfter.toISOString(),
        renewal:
            "Declare a new HsmCluster, and move the keys and clients to it: AWS cannot replace a cluster's certificates.",
        fingerprint: x509.fingerprint256,
        hasOwnStep: true,
    });
    return [
        ...(cluster === UNKNOWN
            ? []
            : [describe("the certificate", parseCertificate(readSingleCertificate(cluster)))]),
        ...parseAuthorityChain(authority).certificates.map((certificate) =>
            describe(
                `the authority ${JSON.stringify(certificate.commonNames[0] ?? certificate.x509.subject)}`,
                certificate,
            ),
        ),
    ];
}

export function compareKeyStore(children: readonly DeployedChild[], isPlanned: boolean): Setting {
    const listUsers = (hasStore: boolean): string[] => (hasStore ? ["AWS KMS"] : []);
    const hasStore = children.some(({ type }) => type.endsWith(":CustomKeyStore"));
    const deployed = children.length === 0 ? undefined : { value: listUsers(hasStore) };
    return [
        "customKeyStore",
        deployed,
        listUsers(isPlanned),
        { read: readList(), may: "use the HSMs as kmsuser" },
    ];
}
