/** Lists the objects in Vault that an update of VaultAccess would write for the first time, redirect or delete. */
import { z } from "zod";
import { ATTEMPT_TYPE } from "../../../provider/engine/engine-names";
import { hasUnknown } from "../../../provider/engine/inputs";
import { UNKNOWN } from "../../../provider/engine/resource";
import { parseAttempt, type Attempt } from "../../../provider/shared/access/attempt";
import { nameArgument, spellArgument } from "../../../provider/shared/text/naming";
import { RECORD_SUFFIX, type DeployedChild } from "../../shared/state/find-deployment";
import type { Claim } from "../ownership/claims";
import { formatContents } from "../ownership/decision";
import type { VaultReader } from "../ownership/reader";
import { findDeletionObstacle } from "../ownership/retention";
import {
    listDeployedGroups,
    listDeployedMounts,
    readDeployedTrust,
    trustSchema,
    type Trust,
} from "./deployed";
import { listKnown, type PlannedCluster, type PlannedPeople, type PlannedSettings } from "./planned";
import { listKeyPems } from "./public-keys";
import { deriveGroupName, PEOPLE_ROLE } from "./settings";

export interface AccessClaim extends Claim {
    /** The ids under which to import the object if it is ours, by the suffixes of the children's names. */
    readonly listImports?: () => Promise<Readonly<Record<string, string | undefined>>>;
}

/** What the state and Vault have before the update. */
export interface Existing {
    readonly reader: VaultReader;
    readonly children: readonly DeployedChild[];
    /** The paths of the stack's JWT roles, including those that the program declares beside the component. */
    readonly stackRoles: readonly string[];
}

export interface Method extends Pick<PlannedCluster, "mount" | "issuer" | "publicKeys"> {
    readonly type: "jwt" | "oidc";
    /** The argument that declares it. */
    readonly argument: string;
    readonly clientId: PlannedPeople["clientId"];
    readonly roles: readonly string[];
}

/** A role cannot carry a mark. These are settings that every release writes, and that are not Vault's defaults. */
const OWN_ROLES = {
    jwt: z.object({ user_claim: z.literal("sub"), token_type: z.enum(["service", "batch"]) }).and(
        z.union([
            z.object({ bound_subject: z.string().startsWith("system:serviceaccount:") }),
            z.object({
                bound_claims_type: z.literal("glob"),
                bound_claims: z.object({ sub: z.unknown().nonoptional() }),
            }),
        ]),
    ),
    oidc: z.object({
        user_claim: z.literal("sub"),
        claim_mappings: z.object({ preferred_username: z.literal("username") }),
        token_type: z.literal("service"),
    }),
};

const groupSchema = z.object({
    id: z.string(),
    metadata: z.record(z.string(), z.string()).nullish(),
    alias: z.object({ id: z.string().optional() }).nullish(),
});

export function listMethods({ people, clusters }: PlannedSettings): readonly Method[] {
    const methods = clusters.map((cluster): Method => ({
        ...cluster,
        type: "jwt",
        argument: `workloads["${cluster.label}"]`,
        clientId: "",
        roles: cluster.roles.map(({ role }) => role),
    }));
    return people
        ? [...methods, { ...people, type: "oidc", argument: "oidc", roles: [PEOPLE_ROLE] }]
        : methods;
}

/** An update that changes no name and no issuer has no claims. */
export function listMethodClaims(existing: Existing, methods: readonly Method[]): readonly AccessClaim[] {
    const deployed = listDeployedMounts(existing.children);
    const removed = deployed.filter((path) => methods.every(({ mount }) => mount !== path));
    return [
        ...methods.flatMap((method) => [
            ...(deployed.includes(method.mount)
                ? claimRedirection(existing, method)
                : [claimMount(existing, method)]),
            ...method.roles.flatMap((role) => claimRole(existing, method, role)),
        ]),
        ...removed.map((mount) => claimRemoval(existing, mount)),
    ];
}

/** Names the roles in an auth method that are neither declared nor in the state. */
export async function listForeignRoles(
    { reader, stackRoles }: Existing,
    { mount, roles }: Pick<Method, "mount" | "roles">,
): Promise<readonly string[]> {
    return (await reader.list(`auth/${mount}/role`))
        .filter((role) => !roles.includes(role) && !stackRoles.includes(`auth/${mount}/role/${role}`))
        .map((role) => `the role "${role}"`);
}

async function readTrust({ reader }: Existing, mount: string): Promise<Trust | undefined> {
    return trustSchema.optional().parse(await reader.readOptional(`auth/${mount}/config`));
}

function claimMount(existing: Existing, method: Method): AccessClaim {
    const { mount, type, argument } = method;
    return {
        what: `The auth method "${mount}"`,
        property: `${argument}.mount`,
        listImports: () => Promise.resolve({ [`auth-${mount}`]: mount }),
        async find() {
            const found = await existing.reader.findMount("sys/auth", mount, type);
            if (found === undefined || found.obstacle !== undefined) return found;
            if (found.owner === undefined) {
                const roles = await listForeignRoles({ ...existing, stackRoles: [] }, { mount, roles: [] });
                const config = (await readTrust(existing, mount)) === undefined ? [] : ["a configuration"];
                return { isAdoptable: true, foreignContents: [...roles, ...config] };
            }
            const others = await listForeignRoles(existing, method);
            const isRedirected = changesIssuer(await readTrust(existing, mount), method) && others.length > 0;
            return {
                ...found,
                isAdoptable: true,
                obstacle: isRedirected ? describeRedirection(others) : undefined,
            };
        },
    };
}

function claimRedirection(existing: Existing, method: Method): AccessClaim[] {
    const { mount, argument } = method;
    const stored = readDeployedTrust(existing.children, mount);
    if (stored !== undefined && !changesIssuer(stored, method)) return [];
    const find = async () => {
        // An update that failed may have imported the auth method, and left its configuration as it was.
        if (!changesIssuer(stored ?? (await readTrust(existing, mount)), method)) return undefined;
        const others = await listForeignRoles(existing, method);
        return others.length === 0 ? undefined : { obstacle: describeRedirection(others) };
    };
    const alternative = `restore ${nameArgument(argument)}, or first ${describeMove(mount)}`;
    return [{ what: `The auth method "${mount}"`, property: argument, alternative, find }];
}

function claimRemoval(existing: Existing, mount: string): AccessClaim {
    return {
        what: `The auth method "${mount}"`,
        property: "mount",
        alternative: `keep it in the program, or first ${describeMove(mount)}`,
        find: async () => findDeletionObstacle(await listForeignRoles(existing, { mount, roles: [] })),
    };
}

function describeRedirection(roles: readonly string[]): string {
    return `this update would give another issuer, client or set of keys to ${formatContents(roles)}`;
}

function describeMove(mount: string): string {
    return `copy each such role to another auth method, and run \`bao delete auth/${mount}/role/NAME\``;
}

/** Clusters often share an issuer's name, so a set of keys without any of today's is another issuer too. */
function changesIssuer(trust: Trust | undefined, { issuer, clientId, publicKeys }: Method): boolean {
    if (trust === undefined) return false;
    if (issuer !== UNKNOWN && issuer !== (trust.bound_issuer || trust.oidc_discovery_url)) return true;
    if (clientId !== UNKNOWN && clientId !== trust.oidc_client_id) return true;
    const deployedKeys = trust.jwt_validation_pubkeys;
    if (publicKeys === undefined || hasUnknown(publicKeys) || deployedKeys.length === 0) return false;
    return !listKeyPems(listKnown(publicKeys)).some((key) => deployedKeys.includes(key));
}

function claimRole(
    { reader, children }: Existing,
    { mount, type, argument }: Method,
    role: string,
): AccessClaim[] {
    const [suffix, path] = [`role-${mount}.${role}`, `auth/${mount}/role/${role}`];
    if (children.some((child) => child.suffix === suffix || child.outputs.id === path)) return [];
    const isMountDeployed = listDeployedMounts(children).includes(mount);
    const find = async () => {
        if (!isMountDeployed) {
            // The claim of an unmarked auth method names its roles.
            const found = await reader.findMount("sys/auth", mount, type);
            if (found?.owner === undefined || found.obstacle !== undefined) return undefined;
        }
        const data = await reader.readListed(`auth/${mount}/role`, role);
        if (data === undefined) return undefined;
        const isAdoptable = OWN_ROLES[type].safeParse(data).success;
        return {
            isAdoptable,
            isRecognized: isAdoptable && (!isMountDeployed || wasAttempted(children, suffix)),
        };
    };
    const rename =
        type === "jwt"
            ? `give yours another name in ${nameArgument(`${argument}.roles`)}`
            : `set another ${nameArgument("oidc.mount")}`;
    return [
        {
            what: `The role "${path}"`,
            property: argument,
            alternative: `${rename}, or delete that role if nobody uses it`,
            listImports: () => Promise.resolve({ [suffix]: path }),
            find,
        },
    ];
}

export function readAttempt(children: readonly DeployedChild[]): Attempt | undefined {
    const attempt = children.find((child) => child.type === ATTEMPT_TYPE && child.suffix === "attempt");
    return parseAttempt(attempt?.outputs ?? {});
}

/** Whether an update that passed this check may have written the child, and ended before Pulumi stored it. */
function wasAttempted(children: readonly DeployedChild[], suffix: string): boolean {
    const grants = readAttempt(children)?.grants;
    return grants?.includes(suffix) ?? children.every((child) => child.suffix !== RECORD_SUFFIX);
}

/** @param isSecret whether the group's name at the identity provider, from which Vault's is derived, is a secret */
export function listGroupClaims(
    { reader, children }: Existing,
    mount: string,
    { label, name: claimValue }: PlannedPeople["groups"][number],
    isSecret: boolean,
): readonly AccessClaim[] {
    if (claimValue === UNKNOWN) return [];
    const name = deriveGroupName(mount, claimValue);
    const isStored = (id: string | undefined) =>
        children.some(({ outputs }) => id !== undefined && outputs.id === id);
    const deployed = listDeployedGroups(children).find((group) => group.name === name);
    if (deployed !== undefined && children.some(({ outputs }) => outputs.canonicalId === deployed.id))
        return [];
    const hideName = (error: unknown): never => {
        throw isSecret ? new Error(String(error).replaceAll(name, "[secret]")) : error;
    };
    const readGroup = async () => {
        // Vault ignores the case of groups' names.
        const names = await reader.list("identity/group/name");
        if (!names.some((each) => each.toLowerCase() === name)) return undefined;
        return groupSchema.parse(await reader.readExisting(`identity/group/name/${name}`).catch(hideName));
    };
    const groupClaim: AccessClaim = {
        what: `The Vault group ${isSecret ? "" : `"${name}" `}for ${spellArgument(`groups["${label}"]`)}`,
        property: "oidc.mount",
        alternative: `rename that group, or set another ${nameArgument("oidc.mount")}, which is the prefix of its name`,
        async find() {
            const group = await readGroup();
            const owner = group?.metadata?.owner?.match(/^urn:pulumi:.*/s)?.[0];
            return (
                group && { owner, isAdoptable: owner !== undefined, isRecognized: group.id === deployed?.id }
            );
        },
        async listImports() {
            const group = await readGroup();
            const ids = { [`group-${label}`]: group?.id, [`members-${label}`]: group?.alias?.id };
            return Object.fromEntries(Object.entries(ids).filter(([, id]) => !isStored(id)));
        },
    };
    const aliasClaim: AccessClaim = {
        what: `The group alias for ${spellArgument(`groups["${label}"]`)} in "${mount}"`,
        property: "oidc.mount",
        alternative: "leave the group out, or delete that alias: Vault allows only one",
        async find() {
            const accessor = (await reader.findMount("sys/auth", mount, "oidc"))?.accessor;
            const holder =
                accessor === undefined ? undefined : await reader.findAliasGroup(accessor, claimValue);
            if (holder === undefined || holder.groupName === name || isStored(holder.groupId))
                return undefined;
            return { obstacle: `belongs to the group "${isSecret ? holder.groupId : holder.groupName}"` };
        },
    };
    return [groupClaim, aliasClaim];
}
