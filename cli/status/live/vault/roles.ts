/** Compares the roles and policies of VaultPki, VaultAccess and SshCertificates with those in Vault. */
import { z } from "zod";
import type { ExportedResource } from "../../../../provider/engine/exported-state";
import { joinNames } from "../../../../provider/shared/text/join-names";
import { classifyTransport } from "../../../../provider/vault/client/plain-http";
import type { Session } from "../../../../provider/vault/client/session";
import { prefixNamespace } from "../../../../provider/vault/snapshot/login";
import { readVaultToken } from "../../../ssh/access/vault-signer";
import { readVaultTarget, readVaultNamespace } from "../../../vault/snapshot/settings";
import { filterByType, listComponents, parseAll, parseOutputs } from "../deployed";
import { describeSetChange, otherTargetError, toDriftVerdict } from "../probe";
import type { Probe, ProbeContext, Verdict } from "../probe";
import {
    hasClientCertificate,
    INITIALIZATION_TOKEN,
    readData,
    targetSchema,
    withServer,
    withSession,
    type Read,
} from "./api";
import { checkSignIn, JWT_ROLE_TYPE } from "./sign-in";

const APP_ROLE_TYPE = "vault:appRole/authBackendRole:AuthBackendRole";
const POLICY_TYPE = "vault:index/policy:Policy";
const SSH_ROLE_TYPE = "vault:ssh/secretBackendRole:SecretBackendRole";

const listSchema = z
    .array(z.string())
    .nullish()
    .transform((items) => items ?? []);
const appRoleSchema = z.object({
    backend: z.string(),
    roleName: z.string(),
    roleId: z.string(),
    bindSecretId: z.boolean(),
    secretIdBoundCidrs: listSchema,
    tokenBoundCidrs: listSchema,
    tokenPolicies: listSchema,
});
const sshRoleSchema = z.object({ backend: z.string(), name: z.string(), allowedUsers: z.string() });
const policySchema = z.object({ name: z.string(), policy: z.string() });
const mountSchema = z.object({ path: z.string(), accessor: z.string() });

export function listRoleProbes(resources: readonly ExportedResource[]): readonly Probe[] {
    const components = ["VaultPki", "VaultAccess", "SshCertificates"].flatMap((type) =>
        listComponents(resources, type),
    );
    return components.flatMap(({ name, children }) => {
        const role = children.find(({ type }) =>
            [APP_ROLE_TYPE, JWT_ROLE_TYPE, SSH_ROLE_TYPE, POLICY_TYPE].includes(type),
        );
        if (role === undefined) return [];
        const isSignIn = role.type === JWT_ROLE_TYPE;
        const compare = isSignIn ? checkSignIn : checkRoles;
        const check = (session: Session): Promise<Verdict> => {
            const namespace = findNamespace(role, resources);
            return compare(children, (path) => readData(session, prefixNamespace(namespace, path)));
        };
        return {
            component: name,
            topic: "drift",
            subject: isSignIn ? "the sign-in to Vault" : "the roles in Vault",
            run: (context) => withAnySession(resources, context, check),
        };
    });
}

/**
 * Uses VAULT_ADDR, or else the address of the stack's VaultInitialization. The user's token is sent only to VAULT_ADDR,
 * never to an address from a state.
 */
async function withAnySession(
    stack: readonly ExportedResource[],
    context: ProbeContext,
    work: (session: Session) => Promise<Verdict>,
): Promise<Verdict> {
    const { VAULT_ADDR = "", BAO_ADDR = "" } = process.env;
    const [initialization] = filterByType(stack, INITIALIZATION_TOKEN);
    const isFromState = initialization !== undefined && VAULT_ADDR + BAO_ADDR === "";
    const target = isFromState
        ? parseOutputs(initialization, targetSchema)
        : readVaultTarget(context, process.env);
    // A client certificate can only be presented over TLS.
    const hasTls = classifyTransport(target.address) === "tls";
    return withServer(target, context, (server) =>
        isFromState || (hasTls && hasClientCertificate())
            ? withSession(server, initialization, work)
            : work({ server, token: readVaultToken(process.env) }),
    );
}

/** Returns the namespace that the role's provider uses, or else VAULT_NAMESPACE. */
function findNamespace(role: ExportedResource, stack: readonly ExportedResource[]): string | undefined {
    const provider = filterByType(stack, "pulumi:providers:vault").find(({ name }) => name === role.provider);
    const { namespace } = provider === undefined ? {} : parseOutputs(provider, namespaceSchema);
    return readVaultNamespace(namespace ? { VAULT_NAMESPACE: namespace } : process.env);
}

const namespaceSchema = z.object({ namespace: z.string().nullish() });

async function checkRoles(children: readonly ExportedResource[], read: Read): Promise<Verdict> {
    await assertSameCluster(children, read);
    const differences: string[] = [];
    for (const role of parseAll(children, APP_ROLE_TYPE, appRoleSchema))
        differences.push(...(await compareAppRole(role, read)));
    for (const { name, policy } of parseAll(children, POLICY_TYPE, policySchema)) {
        const live = (await read(`sys/policies/acl/${name}`))?.policy;
        if (typeof live !== "string") differences.push(`The policy ${name} was deleted.`);
        else if (live.trim() !== policy.trim()) differences.push(`The policy ${name} was changed.`);
    }
    for (const { backend, name, allowedUsers } of parseAll(children, SSH_ROLE_TYPE, sshRoleSchema)) {
        const path = `${backend}/roles/${name}`;
        const live = (await read(path))?.allowed_users;
        const change =
            typeof live === "string"
                ? describeSetChange(allowedUsers.split(","), live.split(","))
                : "was deleted";
        if (change !== undefined) differences.push(`The role ${path} ${change}.`);
    }
    return toDriftVerdict(differences, "The roles in Vault are as deployed.");
}

/** Recognises the cluster by the accessor of one of the component's mounts, which Vault chose at random. */
async function assertSameCluster(children: readonly ExportedResource[], read: Read): Promise<void> {
    const mounts = parseAll(children, "vault:index/mount:Mount", mountSchema);
    const liveMounts = (await read("sys/mounts")) ?? {};
    const accessors = Object.values(liveMounts).map(
        (mount) => mountSchema.pick({ accessor: true }).safeParse(mount).data?.accessor,
    );
    if (mounts.some(({ accessor }) => accessors.includes(accessor))) return;
    throw otherTargetError(
        `This Vault does not have the mounts that the stack created (${joinNames(mounts.map(({ path }) => path))}), so it may be another cluster.`,
        "Set VAULT_ADDR and VAULT_NAMESPACE to those of the stack. If they are right, the mounts were deleted.",
    );
}

async function compareAppRole(role: z.output<typeof appRoleSchema>, read: Read): Promise<readonly string[]> {
    const path = `auth/${role.backend}/role/${role.roleName}`;
    const live = await read(path);
    if (live === undefined) return [`The AppRole ${role.roleName} was deleted.`];
    const properties = {
        secret_id_bound_cidrs: role.secretIdBoundCidrs,
        token_bound_cidrs: role.tokenBoundCidrs,
        token_policies: role.tokenPolicies,
    };
    const changes = Object.entries(properties).flatMap(([property, deployed]) => {
        const change = describeSetChange(deployed, listSchema.parse(live[property]));
        return change === undefined ? [] : [`${change} in ${property}`];
    });
    if (live.bind_secret_id !== role.bindSecretId) changes.push("no longer needs a secret id");
    if ((await read(`${path}/role-id`))?.role_id !== role.roleId) changes.push("has another role id");
    return changes.map((change) => `The AppRole ${role.roleName} ${change}.`);
}
