/** Checks the health, the versions and the administrators of the cluster that a VaultInitialization has set up. */
import { z } from "zod";
import type { ExportedResource } from "../../../../provider/engine/exported-state";
import { joinNames } from "../../../../provider/shared/text/join-names";
import type { VaultServer } from "../../../../provider/vault/client/client";
import {
    describeCondition,
    hasKnownLeader,
    isClusterUnavailable,
} from "../../../../provider/vault/client/condition";
import { readSealStatus, type SealStatus } from "../../../../provider/vault/client/node-status";
import {
    buildAdministratorRole,
    getRoleName,
} from "../../../../provider/vault/initialization/administrators";
import { buildNodeRole, hasProperties, NODE_ROLE } from "../../../../provider/vault/initialization/configure";
import { ADMINISTRATOR_POLICY, POLICIES } from "../../../../provider/vault/initialization/policies";
import { untestedVersionWarning } from "../../../../provider/vault/nodes/tested-versions";
import { filterByType, listComponents, parseOutputs } from "../deployed";
import { otherTargetError, REFRESH_REMEDY } from "../probe";
import type { LiveTopic, Probe, Verdict } from "../probe";
import {
    administratorsSchema,
    hasClientCertificate,
    INITIALIZATION_TOKEN,
    readData,
    targetSchema,
    withServer,
    withSession,
} from "./api";
import { Survey } from "./survey";

const clusterSchema = targetSchema.extend({
    clusterId: z.string(),
    product: z.enum(["openbao", "vault"]),
    nodes: z.number(),
});
type Cluster = z.output<typeof clusterSchema> & { readonly resource: ExportedResource };

const rolesSchema = z.object({
    administrators: administratorsSchema,
    node: z.object({ authorityPem: z.string(), dnsNames: z.array(z.string()) }).optional(),
});

const policiesSchema = z.object({ token_policies: z.array(z.string()) });

const autopilotSchema = z.object({
    failure_tolerance: z.number().default(0),
    servers: z.record(
        z.string(),
        z.object({ healthy: z.boolean(), status: z.string(), version: z.string().optional() }),
    ),
});

/** The properties that limit who can use a role. Each must be empty, unless the package sets it. */
const LIMITS = [
    "token_bound_cidrs",
    "allowed_common_names",
    "allowed_dns_sans",
    "allowed_email_sans",
    "allowed_uri_sans",
    "allowed_organizational_units",
    "required_extensions",
];

type Check = (server: VaultServer, status: SealStatus, cluster: Cluster) => Promise<Verdict>;

export function listClusterProbes(resources: readonly ExportedResource[]): readonly Probe[] {
    const initializations = filterByType(resources, INITIALIZATION_TOKEN);
    if (initializations.length === 0)
        return listComponents(resources, "VaultCluster").map(toUninitializedProbe);
    return initializations.flatMap((resource) => {
        const createProbe = (topic: LiveTopic, subject: string, check: Check): Probe => ({
            component: resource.name,
            topic,
            subject,
            run: async (context) => {
                const cluster = { ...parseOutputs(resource, clusterSchema), resource };
                return withServer(cluster, context, async (server) =>
                    check(server, await readStatus(server, cluster), cluster),
                );
            },
        });
        return [
            createProbe("health", "the cluster's health", checkHealth),
            createProbe("version", "the nodes' versions", checkVersions),
            createProbe("drift", "the administrators in Vault", (server) =>
                withSession(server, resource, (session) =>
                    checkAdministrators(resource, new Survey((path) => readData(session, path), resources)),
                ),
            ),
        ];
    });
}

function toUninitializedProbe({ name }: { readonly name: string }): Probe {
    const text = "This stack has no VaultInitialization, so it does not know the cluster's id.";
    const remedy = "Check the status of the stack that initialises the cluster.";
    const run = (): Promise<Verdict> => Promise.resolve({ state: "unknown", text, remedy });
    return { component: name, topic: "health", subject: "the cluster's health", run };
}

/** Throws if the address leads to another cluster. A node that is sealed or has no data reports no cluster id. */
async function readStatus(server: VaultServer, { address, clusterId }: Cluster): Promise<SealStatus> {
    const status = await readSealStatus(server);
    if (status.sealed || status.cluster_id === clusterId) return status;
    throw otherTargetError(
        `The cluster at ${address} (${status.cluster_id ?? "without an id"}) is not the one that this stack initialised (${clusterId}).`,
        "Correct the DNS name or the tunnel that leads there.",
    );
}

async function checkHealth(server: VaultServer, status: SealStatus, cluster: Cluster): Promise<Verdict> {
    const toVerdict = (condition: "uninitialised" | "sealed" | "leaderless"): Verdict => {
        const { problem, remedy } = describeCondition(condition, cluster.address);
        return { state: "attention", text: problem, remedy };
    };
    if (status.sealed) return toVerdict(status.initialized ? "sealed" : "uninitialised");
    if (!(await hasKnownLeader(server))) return toVerdict("leaderless");
    if (!hasClientCertificate()) {
        return {
            state: "unknown",
            text: "The node is unsealed. Only an administrator can see whether the other nodes are up.",
            remedy: "Set VAULT_CLIENT_CERT and VAULT_CLIENT_KEY to the certificate and key of an administrator.",
        };
    }
    // A standby goes on naming an active node that has died. Only a call that it must forward shows that.
    const autopilot = await readAutopilotState(server, cluster).catch((error: unknown) => {
        if (isClusterUnavailable(error)) return undefined;
        throw error;
    });
    if (autopilot === undefined) return toVerdict("leaderless");
    const { servers, failure_tolerance: spareCount } = autopilot;
    const unhealthy = Object.entries(servers).flatMap(([id, { healthy }]) => (healthy ? [] : [id]));
    const voters = Object.values(servers).filter((node) => node.healthy && node.status !== "non-voter");
    const text = `Healthy voters: ${voters.length} of ${cluster.nodes}. Failures that the cluster can survive: ${spareCount}.`;
    if (voters.length >= cluster.nodes && unhealthy.length === 0) return { state: "ok", text };
    return {
        state: "attention",
        text: unhealthy.length === 0 ? text : `${text} Not healthy: ${joinNames(unhealthy)}.`,
        remedy: "If a node is being replaced, wait until the new one has joined. Otherwise read the nodes' logs.",
    };
}

async function checkVersions(server: VaultServer, status: SealStatus, cluster: Cluster): Promise<Verdict> {
    if (status.sealed) return { state: "unknown", text: "The node is sealed, so it cannot list the others." };
    const nodes =
        cluster.nodes === 1 ? [status] : Object.values((await readAutopilotState(server, cluster)).servers);
    const versions = [...new Set(nodes.map(({ version = "" }) => version))].sort();
    if (versions.length === 0 || versions.includes(""))
        return { state: "unknown", text: `One node runs ${status.version}, but not all report a version.` };
    const name = cluster.product === "vault" ? "Vault" : "OpenBao";
    if (versions.length > 1) {
        const remedy = "Finish the upgrade with `pulumi up`, or wait for the one that is running.";
        return { state: "attention", text: `The nodes run ${name} ${joinNames(versions)}.`, remedy };
    }
    const note = untestedVersionWarning(cluster.product, status.version);
    return { state: "ok", text: `All nodes run ${name} ${status.version}. ${note ?? ""}` };
}

function readAutopilotState(
    server: VaultServer,
    { resource }: Cluster,
): Promise<z.output<typeof autopilotSchema>> {
    return withSession(server, resource, async (session) =>
        autopilotSchema.parse(await readData(session, "sys/storage/raft/autopilot/state")),
    );
}

async function checkAdministrators(resource: ExportedResource, survey: Survey): Promise<Verdict> {
    const { read, differences } = survey;
    const { administrators, node } = parseOutputs(resource, rolesSchema);
    const declared = new Map(
        administrators.map((admin) => [getRoleName(admin), buildAdministratorRole(admin)]),
    );
    if (node !== undefined) declared.set(NODE_ROLE, buildNodeRole(node));
    const readRole = (name: string) => read(`auth/cert/certs/${encodeURIComponent(name)}`);
    for (const [name, expected] of declared) {
        const live = await readRole(name);
        if (live === undefined) differences.push(`The role ${name} was deleted.`);
        else {
            const changed = [...new Set([...Object.keys(expected), ...LIMITS])].filter(
                (key) => !hasProperties(live, { [key]: expected[key] }),
            );
            if (changed.length > 0) differences.push(`The role ${name} differs in ${joinNames(changed)}.`);
        }
    }
    for (const name of await survey.list("auth/cert/certs", [...declared.keys()])) {
        if (declared.has(name)) continue;
        const { token_policies: policies } = policiesSchema.parse(await readRole(name));
        if (policies.includes(ADMINISTRATOR_POLICY))
            differences.push(`The role ${name} grants administrator access, but is not in the program.`);
        else if (!survey.isDeclared(`auth/cert/certs/${name}`))
            survey.additions.push(
                `The role auth/cert/certs/${name} has the policies [${policies.join(", ")}].`,
            );
    }
    for (const [name, policy] of Object.entries(POLICIES)) {
        if (!hasProperties(await read(`sys/policies/acl/${name}`), { policy }))
            differences.push(`The policy ${name} was changed.`);
    }
    return survey.toVerdict("The administrators are as deployed.", [
        ...REFRESH_REMEDY,
        "If Pulumi leaves an added role or limit, remove it in Vault, under auth/cert/certs.",
    ]);
}
