/** Checks the health, the versions and the administrators of the cluster that a VaultInitialization has set up. */
import { z } from "zod";
import type { ExportedResource } from "../../../../provider/engine/state/exported-state";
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
import { POLICIES } from "../../../../provider/vault/initialization/policies";
import { untestedVersionWarning } from "../../../../provider/vault/nodes/tested-versions";
import { filterByType, listComponents, parseOutputs } from "../deployed";
import { changed, type Observations } from "../drift";
import { otherTargetError, type LiveTopic, type Probe, type Verdict } from "../probe";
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

const ROLES = "auth/cert/certs";

const policiesSchema = z.object({ token_policies: z.array(z.string()) });

const autopilotSchema = z.object({
    failure_tolerance: z.number().default(0),
    servers: z.record(
        z.string(),
        z.object({ healthy: z.boolean(), status: z.string(), version: z.string().optional() }),
    ),
});

/** The properties that limit who can use a role, or for how long. Each must be empty, unless the package sets it. */
const LIMITS = [
    "token_period",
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
    const { administrators, node } = parseOutputs(resource, rolesSchema);
    const declared = new Map(
        administrators.map((admin) => [getRoleName(admin), buildAdministratorRole(admin)]),
    );
    if (node !== undefined) declared.set(NODE_ROLE, buildNodeRole(node));
    const comparePolicy = async ([name, policy]: [string, string]): Promise<Observations> => {
        const live = await survey.read(`sys/policies/acl/${name}`);
        if (hasProperties(live, { policy })) return [];
        return [changed(`The policy ${name} was ${live ? "changed" : "deleted"}.`)];
    };
    return survey.judge(
        [
            ...[...declared].map(([name, expected]) => compareRole(name, expected, survey)),
            ...Object.entries(POLICIES).map(comparePolicy),
            findOtherRoles([...declared.keys()], survey),
        ],
        "The administrators are as deployed.",
    );
}

async function compareRole(
    name: string,
    expected: Readonly<Record<string, unknown>>,
    survey: Survey,
): Promise<Observations> {
    const path = `${ROLES}/${name}`;
    const live = await survey.read(encodeURI(path));
    if (live === undefined) return [changed(`The role ${name} was deleted.`)];
    return [...new Set([...Object.keys(expected), ...LIMITS])]
        .filter(
            (key) => !hasProperties(live, { [key]: expected[key] }) && (key in expected || live[key] !== 0),
        )
        .map((key) => {
            // An update writes only the properties that the package sets.
            const command = survey.formatCommand("write", path, `${key}=${key === "token_period" ? 0 : ""}`);
            return changed(
                `The role ${name} differs in ${key}.`,
                key in expected ? undefined : `Run \`${command}\`.`,
            );
        });
}

/** Others may use the auth method, but not the package's policies. */
async function findOtherRoles(declared: readonly string[], survey: Survey): Promise<Observations> {
    const describe = async (path: string) => {
        const { token_policies: policies } = policiesSchema.parse(await survey.read(encodeURI(path)));
        const list = `[${policies.join(", ")}]`;
        return policies.some((policy) => policy in POLICIES)
            ? survey.reportAdded("The role", path, `, with the policies ${list},`)
            : ({ kind: "beside", text: `The role ${path} has the policies ${list}.` } as const);
    };
    return Promise.all((await survey.listUndeclared(ROLES, declared)).map(describe));
}
