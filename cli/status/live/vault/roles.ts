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
import { describeSetChange, otherTargetError } from "../probe";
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
import { AUTH_MOUNT_TYPE, mountsSchema, Survey } from "./survey";

const APP_ROLE_TYPE = "vault:appRole/authBackendRole:AuthBackendRole";
const SECRET_ID_TYPE = "vault:appRole/authBackendRoleSecretId:AuthBackendRoleSecretId";
const PKI_ROLE_TYPE = "vault:pkiSecret/secretBackendRole:SecretBackendRole";
const POLICY_TYPE = "vault:index/policy:Policy";
const SSH_ROLE_TYPE = "vault:ssh/secretBackendRole:SecretBackendRole";

const listSchema = z
    .array(z.string())
    .nullish()
    .transform((items) => items ?? []);
const appRoleSchema = z.looseObject({
    backend: z.string(),
    roleName: z.string(),
    roleId: z.string(),
    bindSecretId: z.boolean(),
    secretIdBoundCidrs: listSchema,
    tokenBoundCidrs: listSchema,
    tokenPolicies: listSchema,
});
const secretIdSchema = appRoleSchema
    .pick({ backend: true, roleName: true })
    .extend({ wrappingAccessor: z.string() });
const pkiRoleSchema = z.looseObject({ backend: z.string(), name: z.string() });
const sshRoleSchema = pkiRoleSchema.extend({ allowedUsers: z.string() });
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
            const read: Read = (path) => readData(session, prefixNamespace(namespace, path));
            return compare(children, new Survey(read, resources));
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

async function checkRoles(children: readonly ExportedResource[], survey: Survey): Promise<Verdict> {
    const { read, differences } = survey;
    await compareMounts(children, survey);
    for (const { backend, name, ...limits } of parseAll(children, PKI_ROLE_TYPE, pkiRoleSchema)) {
        await survey.ifAllowed("The PKI role", async () => {
            const path = `${backend}/roles/${name}`;
            const live = await read(path);
            if (live === undefined) differences.push(`The role ${path} was deleted.`);
            else survey.compareLimits(path, limits, live);
        });
        await survey.ifAllowed("Auth methods that the program lacks", async () => {
            survey.compareAuthMounts(children, mountsSchema.parse(await read("sys/auth")));
        });
        await survey.ifAllowed("AppRoles that the program lacks", () =>
            findAppRoles(children, backend, survey),
        );
        await survey.ifAllowed("PKI roles that the program lacks", async () => {
            for (const other of await survey.listUndeclared(`${backend}/roles`, [name]))
                survey.additions.push(`The role ${backend}/roles/${other} issues certificates too.`);
        });
    }
    const listed: [string, readonly string[]][] = [];
    for (const secretId of parseAll(children, SECRET_ID_TYPE, secretIdSchema))
        await survey.ifAllowed(`The secret ids of ${secretId.roleName}`, async () => {
            listed.push(await compareSecretIds(secretId, survey));
        });
    for (const role of parseAll(children, APP_ROLE_TYPE, appRoleSchema))
        differences.push(...(await compareAppRole(role, survey)));
    for (const { name, policy } of parseAll(children, POLICY_TYPE, policySchema)) {
        const live = (await read(`sys/policies/acl/${name}`))?.policy;
        if (typeof live !== "string") differences.push(`The policy ${name} was deleted.`);
        else if (live.trim() !== policy.trim()) differences.push(`The policy ${name} was changed.`);
    }
    for (const { backend, name, allowedUsers, ...limits } of parseAll(
        children,
        SSH_ROLE_TYPE,
        sshRoleSchema,
    )) {
        const path = `${backend}/roles/${name}`;
        const role = await read(path);
        if (role !== undefined) survey.compareLimits(path, limits, role);
        const live = role?.allowed_users;
        const change =
            typeof live === "string"
                ? describeSetChange(allowedUsers.split(","), live.split(","))
                : "was deleted";
        if (change !== undefined) differences.push(`The role ${path} ${change}.`);
        await survey.ifAllowed("Signing roles that the program lacks", async () => {
            for (const other of await survey.listUndeclared(`${backend}/roles`, [name]))
                differences.push(`The role ${backend}/roles/${other} is not in the program.`);
        });
    }
    const verdict = survey.toVerdict("The roles in Vault are as deployed.");
    return { ...verdict, ...(listed.length > 0 && { secretIds: Object.fromEntries(listed) }) };
}

/** Others may share the auth method. A restored AppRole is still recognised, because its policy comes back with it. */
async function findAppRoles(
    children: readonly ExportedResource[],
    pkiMount: string,
    survey: Survey,
): Promise<void> {
    const roles = parseAll(children, APP_ROLE_TYPE, appRoleSchema);
    const [mount] = filterByType(children, AUTH_MOUNT_TYPE);
    const backend = roles[0]?.backend ?? (mount && parseOutputs(mount, mountSchema).path);
    if (backend === undefined) return;
    const others = await survey.listUndeclared(
        `auth/${backend}/role`,
        roles.map(({ roleName }) => roleName),
    );
    // A mount is retained if the last update found others' roles in it, or no longer manages it.
    const isShared = mount === undefined || mount.isRetained;
    const prefix = `${pkiMount.replaceAll("/", "-").toLowerCase()}-`;
    const policies = isShared && others.length > 0 ? await survey.list("sys/policies/acl", ["default"]) : [];
    for (const name of others) {
        const text = `The AppRole auth/${backend}/role/${name} is not in the program.`;
        if (!isShared || policies.includes(prefix + name)) survey.differences.push(text);
        else if (mount !== undefined) survey.additions.push(text);
    }
}

async function compareSecretIds(
    { backend, roleName, wrappingAccessor: newest }: z.output<typeof secretIdSchema>,
    survey: Survey,
): Promise<[path: string, accessors: readonly string[]]> {
    const path = `auth/${backend}/role/${roleName}`;
    const accessors = await survey.list(`${path}/secret-id`);
    if (!accessors.includes(newest))
        survey.differences.push(
            `The newest secret id of the AppRole ${roleName} is gone, so its clients need a new one.`,
        );
    const others = accessors.filter((accessor) => accessor !== newest).sort();
    if (others.length > 0)
        survey.additions.push(
            `The AppRole ${roleName} admits ${others.length} other secret id${others.length === 1 ? "" : "s"} than its newest. Accessors: ${others.join(", ")}. To end one, run \`bao write ${path}/secret-id-accessor/destroy secret_id_accessor=<accessor>\`.`,
        );
    return [path, accessors];
}

/** Recognises the cluster by the accessor of one of the component's mounts, which Vault chose at random. */
async function compareMounts(
    children: readonly ExportedResource[],
    { read, differences }: Survey,
): Promise<void> {
    const mounts = parseAll(children, "vault:index/mount:Mount", mountSchema);
    const live = Object.values(mountsSchema.parse((await read("sys/mounts")) ?? {}));
    const missing = mounts.filter((mount) => !live.some(({ accessor }) => accessor === mount.accessor));
    differences.push(...missing.map(({ path }) => `The mount ${path} was deleted.`));
    if (missing.length < mounts.length) return;
    throw otherTargetError(
        `This Vault does not have the mounts that the stack created (${joinNames(mounts.map(({ path }) => path))}), so it may be another cluster.`,
        "Set VAULT_ADDR and VAULT_NAMESPACE to those of the stack. If they are right, the mounts were deleted.",
    );
}

async function compareAppRole(
    role: z.output<typeof appRoleSchema>,
    survey: Survey,
): Promise<readonly string[]> {
    const { read } = survey;
    const path = `auth/${role.backend}/role/${role.roleName}`;
    const live = await read(path);
    if (live === undefined) return [`The AppRole ${role.roleName} was deleted.`];
    survey.compareLimits(path, role, live);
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
