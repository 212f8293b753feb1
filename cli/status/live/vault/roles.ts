/** Compares the roles and policies of VaultPki, VaultAccess and SshCertificates with those in Vault. */
import { posix } from "node:path";
import { z } from "zod";
import type { ExportedResource } from "../../../../provider/engine/state/exported-state";
import type { Session } from "../../../../provider/vault/client/calls";
import { readSealStatus } from "../../../../provider/vault/client/node-status";
import { classifyTransport } from "../../../../provider/vault/client/plain-http";
import { prefixNamespace } from "../../../../provider/vault/snapshot/login";
import { readVaultToken } from "../../../ssh/access/vault-signer";
import { readVaultTarget, readVaultNamespace } from "../../../vault/snapshot/settings";
import { filterByType, listComponents, parseAll, parseOutputs } from "../deployed";
import { changed, type Observation, type Observations } from "../drift";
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
import { AUTH_MOUNT_TYPE, mountSchema, Survey } from "./survey";

const APP_ROLE_TYPE = "vault:appRole/authBackendRole:AuthBackendRole";
const SECRET_ID_TYPE = "vault:appRole/authBackendRoleSecretId:AuthBackendRoleSecretId";
const PKI_ROLE_TYPE = "vault:pkiSecret/secretBackendRole:SecretBackendRole";
const POLICY_TYPE = "vault:index/policy:Policy";
const SSH_ROLE_TYPE = "vault:ssh/secretBackendRole:SecretBackendRole";

const listSchema = z
    .array(z.string())
    .nullish()
    .transform((items) => items ?? []);
const appRoleSchema = z.object({ backend: z.string(), roleName: z.string() });
const secretIdSchema = appRoleSchema.extend({ wrappingAccessor: z.string() });
const roleSchema = z.object({ backend: z.string(), name: z.string() });
const policySchema = z.object({ name: z.string(), policy: z.string() });
const providerSchema = z.object({ namespace: z.string().nullish() });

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
        const check = (session: Session, address: string): Promise<Verdict> => {
            const provider = filterByType(resources, "pulumi:providers:vault").find(
                (each) => each.name === role.provider,
            );
            const own = provider && parseOutputs(provider, providerSchema).namespace;
            const namespace = readVaultNamespace(own ? { VAULT_NAMESPACE: own } : process.env);
            const read: Read = (path) => readData(session, prefixNamespace(namespace, path));
            const isStacks = async (): Promise<boolean> => {
                const ids = filterByType(resources, INITIALIZATION_TOKEN).map(
                    ({ outputs }) => outputs.clusterId,
                );
                if (ids.length === 0) return provider?.outputs.address === address;
                return ids.includes((await readSealStatus(session.server)).cluster_id);
            };
            return compare(children, new Survey(read, resources, { namespace, isStacks }));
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
    work: (session: Session, address: string) => Promise<Verdict>,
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
            ? withSession(server, initialization, (session) => work(session, target.address))
            : work({ server, token: readVaultToken(process.env) }, target.address),
    );
}

async function checkRoles(children: readonly ExportedResource[], survey: Survey): Promise<Verdict> {
    const deletedMounts = await survey.findDeletedMounts("sys/mounts", children);
    const secretIds: Record<string, readonly string[]> = {};
    const compare = <T>(
        type: string,
        schema: z.ZodType<T>,
        ...checks: ((outputs: T, resource: ExportedResource) => Promise<Observations>)[]
    ) =>
        filterByType(children, type).flatMap((resource) =>
            checks.map(async (check) => check(parseOutputs(resource, schema), resource)),
        );
    const compareRole = ({ backend, name }: z.output<typeof roleSchema>, role: ExportedResource) =>
        survey.compareRole(`${backend}/roles/${name}`, role);
    const parts = [
        deletedMounts,
        ...compare(
            PKI_ROLE_TYPE,
            roleSchema,
            compareRole,
            (role, resource) => findPkiRoles(role, resource, survey),
            ({ backend }) => findAppRoles(children, backend, survey),
            () => survey.findFormerAuthMounts(children),
        ),
        ...compare(SSH_ROLE_TYPE, roleSchema, compareRole, async ({ backend, name }) =>
            (await survey.listUndeclared(`${backend}/roles`, [name])).map((path) =>
                survey.reportAdded("The role", path),
            ),
        ),
        ...compare(
            APP_ROLE_TYPE,
            appRoleSchema,
            (role, resource) => survey.compareRole(toPath(role), resource),
            (role, resource) => compareRoleId(toPath(role), resource, survey),
        ),
        ...compare(SECRET_ID_TYPE, secretIdSchema, async (secretId) => {
            const path = toPath(secretId);
            // Vault refuses to list the secret ids of a role that is gone.
            if ((await survey.read(path)) === undefined) return [changed(`The role ${path} was deleted.`)];
            secretIds[path] = await survey.list(`${path}/secret-id`);
            return compareSecretIds(secretId, secretIds[path], survey);
        }),
        ...compare(POLICY_TYPE, policySchema, async ({ name, policy }) => {
            const live = (await survey.read(`sys/policies/acl/${name}`))?.policy;
            if (typeof live !== "string") return [changed(`The policy ${name} was deleted.`)];
            return live.trim() === policy.trim() ? [] : [changed(`The policy ${name} was changed.`)];
        }),
    ];
    const verdict = await survey.judge(parts, "The roles in Vault are as deployed.");
    return { ...verdict, ...(Object.keys(secretIds).length > 0 && { secretIds }) };
}

function toPath({ backend, roleName }: z.output<typeof appRoleSchema>): string {
    return `auth/${backend}/role/${roleName}`;
}

/** Others may have roles on the mount for their own names, but not for the component's. */
async function findPkiRoles(
    { backend, name }: z.output<typeof roleSchema>,
    role: ExportedResource,
    survey: Survey,
): Promise<Observations> {
    const namesSchema = z.object({ allow_any_name: z.boolean(), allowed_domains: listSchema });
    const isWithin = (domain: string, parent: string) => `.${domain}`.endsWith(`.${parent}`);
    const describe = async (path: string): Promise<Observation> => {
        const live = namesSchema.parse(await survey.read(path));
        const own = parseOutputs(role, z.object({ allowedDomains: listSchema })).allowedDomains;
        // Only the end of a glob or a template is certain.
        const others = live.allowed_domains.map((each) => each.toLowerCase().replace(/^.*[*}][^.]*\.?/, ""));
        const overlaps = others.some(
            (other) =>
                other === "" || own.some((domain) => isWithin(domain, other) || isWithin(other, domain)),
        );
        return live.allow_any_name || overlaps
            ? survey.reportAdded("The role", path, ", which issues for the component's domains,")
            : { kind: "beside", text: `The role ${path} issues certificates for other domains.` };
    };
    return Promise.all((await survey.listUndeclared(`${backend}/roles`, [name])).map(describe));
}

/** Others may share the auth method, but not the component's policies. A restored AppRole comes back with its own. */
async function findAppRoles(
    children: readonly ExportedResource[],
    pkiMount: string,
    survey: Survey,
): Promise<Observations> {
    const roles = parseAll(children, APP_ROLE_TYPE, appRoleSchema);
    const [mount] = filterByType(children, AUTH_MOUNT_TYPE);
    const backend = roles[0]?.backend ?? (mount && parseOutputs(mount, mountSchema).path);
    if (backend === undefined) return [];
    const others = await survey.listUndeclared(
        `auth/${backend}/role`,
        roles.map(({ roleName }) => roleName),
    );
    // A mount is retained if the last update found others' roles in it, or no longer manages it.
    const isShared = mount === undefined || mount.isRetained;
    const own = parseAll(children, POLICY_TYPE, policySchema.pick({ name: true })).map(({ name }) => name);
    const prefix = `${pkiMount.replaceAll("/", "-").toLowerCase()}-`;
    const describe = async (path: string): Promise<Observation> => {
        const isOwn = (policy: string) => own.includes(policy) || policy === prefix + posix.basename(path);
        const policiesSchema = z.object({ token_policies: listSchema });
        return !isShared || policiesSchema.parse(await survey.read(path)).token_policies.some(isOwn)
            ? survey.reportAdded("The AppRole", path)
            : { kind: "beside", text: `The AppRole ${path} has none of the component's policies.` };
    };
    return Promise.all(others.map(describe));
}

async function compareRoleId(path: string, role: ExportedResource, survey: Survey): Promise<Observations> {
    const { roleId } = parseOutputs(role, z.object({ roleId: z.string() }));
    const live = await survey.read(`${path}/role-id`);
    if (live === undefined) return [changed(`The role ${path} was deleted.`)];
    // Vault chose the id, so an update would keep the other one, which no client has.
    const command = survey.formatCommand("write", `${path}/role-id`, `role_id=${roleId}`);
    return live.role_id === roleId
        ? []
        : [changed(`The role ${path} has another role id.`, `Run \`${command}\`.`)];
}

function compareSecretIds(
    secretId: z.output<typeof secretIdSchema>,
    accessors: readonly string[],
    survey: Survey,
): Observations {
    const { roleName, wrappingAccessor: newest } = secretId;
    const others = accessors
        .filter((accessor) => accessor !== newest)
        .map((accessor): Observation => {
            const path = `${toPath(secretId)}/secret-id-accessor/destroy`;
            return {
                kind: "added",
                text: `The AppRole ${roleName} admits another secret id than its newest, with the accessor ${accessor}.`,
                undo: `Once its clients have the newest, run \`${survey.formatCommand("write", path, `secret_id_accessor=${accessor}`)}\`.`,
            };
        });
    if (accessors.includes(newest)) return others;
    return [
        ...others,
        changed(`The newest secret id of the AppRole ${roleName} is gone, so its clients need a new one.`),
    ];
}
