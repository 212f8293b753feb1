/** Finds out who made the objects at VaultPki's paths. Only mounts and newer policies bear a mark (docs/adr/0060). */
import { z } from "zod";
import { canaryPath } from "../../../../provider/vault/snapshot/canary-path";
import { readPolicyOwner, type Found } from "../../ownership/decision";
import { buildPolicyName, type DeclaredPolicy } from "../auth/policy-list";
import { deriveIssuerName, type ValidatedIssuer } from "../authority/issuer";
import type { VaultLookups } from "../lookups";
import { APP_ROLE_PROPERTIES } from "../schema";
import type { VaultPkiSettings } from "../settings";
import { buildAppRolePath, buildPolicyPath, buildRolePath, type PkiObjects } from "./objects";

/** Every release has written these descriptions. Those before 0.3.0 did not append the owner. */
export const AUTHORITY_DESCRIPTION = ": issuing authority";
export const CANARY_DESCRIPTION = "Written before each snapshot, and read back after a restore";

/** Settings that every release has given its roles, whatever the arguments. None is Vault's default. */
const ownRoleSchema = z.object({
    key_usage: z.tuple([z.literal("DigitalSignature")]),
    cn_validations: z.tuple([z.literal("hostname")]),
    require_cn: z.literal(false),
    allow_localhost: z.literal(false),
    allow_ip_sans: z.literal(false),
    allowed_domains: z.array(z.string()),
});
const ownAppRoleSchema = z.object({
    token_type: z.literal("batch"),
    token_no_default_policy: z.literal(true),
    token_policies: z.array(z.string()),
});

export interface Survey {
    readonly lookups: VaultLookups;
    readonly settings: VaultPkiSettings;
    /** The issuer in `signed`. */
    readonly issuer: ValidatedIssuer | undefined;
    /** The component's URN. */
    readonly urn: string;
    /** What the state has. */
    readonly stored: PkiObjects;
    /** What the last completed update had. */
    readonly last: PkiObjects;
}

/** Whether a VaultPki has set up the PKI mount. That comes first, so without it no role or policy is a VaultPki's. */
export async function hasAuthority({ lookups, settings: { mount }, stored }: Survey): Promise<boolean> {
    if (stored.mount === mount) return true;
    const found = await lookups.findMount("sys/mounts", mount, "pki");
    if (found === undefined || found.obstacle !== undefined) return false;
    if (found.owner !== undefined) return true;
    const keys = Object.values(await lookups.listKeys(mount));
    if (!keys.some(isOwnKey)) return false;
    return (
        found.description.endsWith(AUTHORITY_DESCRIPTION) || (await listOwnIssuers(lookups, mount)).length > 0
    );
}

export async function findPkiMount(survey: Survey): Promise<Found | undefined> {
    const { lookups, issuer, urn } = survey;
    const { mount } = survey.settings;
    const found = await lookups.findMount("sys/mounts", mount, "pki");
    if (found === undefined || found.obstacle !== undefined || found.owner === urn) return found;
    const foreignContents = await listForeignPkiContents(survey, mount);
    if (issuer === undefined || !(await listOwnIssuers(lookups, mount)).includes(issuer.name))
        return { ...found, isAdoptable: true, foreignContents };
    // It is this very authority. What others have added stays as it is, and must not hold up a rebuild.
    const isAbandoned = foreignContents.length === 0 && (await lookups.list(`${mount}/roles`)).length === 0;
    return { ...found, isAdoptable: true, isRecognized: isAbandoned };
}

export async function findAuthMount(survey: Survey): Promise<Found | undefined> {
    const { lookups, stored, urn } = survey;
    const { authMount } = survey.settings;
    const found = await lookups.findMount("sys/auth", authMount, "approle");
    if (found === undefined || found.obstacle !== undefined || found.owner === urn) return found;
    const foreign = await listForeignAppRoles(survey, authMount);
    const hasOwnRole = (await lookups.list(`auth/${authMount}/role`)).length > foreign.length;
    const foreignContents = found.owner !== undefined && hasOwnRole ? [] : foreign;
    return { ...found, isAdoptable: stored.authMount === undefined, foreignContents };
}

export async function findCanaryMount(survey: Survey, path: string): Promise<Found | undefined> {
    const { lookups, stored, urn } = survey;
    const found = await lookups.findMount("sys/mounts", path, "kv");
    if (found === undefined || found.obstacle !== undefined || found.owner === urn) return found;
    if (found.options?.version === "2") return { obstacle: "is a KV engine of version 2, not 1" };
    const isOwnCanary = found.description.startsWith(CANARY_DESCRIPTION) && (await hasAuthority(survey));
    const foreignContents = isOwnCanary ? [] : describeAll("entry", await lookups.list(path));
    return { ...found, isAdoptable: stored.canaryMount === undefined, foreignContents };
}

export async function findRole(survey: Survey): Promise<Found | undefined> {
    const { lookups, stored } = survey;
    const { mount, role, limits } = survey.settings;
    if (stored.mount !== mount) {
        const found = await lookups.findMount("sys/mounts", mount, "pki");
        if (found === undefined || found.obstacle !== undefined) return undefined;
    }
    const data = await lookups.readListed(`${mount}/roles`, role);
    if (data === undefined) return undefined;
    const domains = ownRoleSchema.safeParse(data).data?.allowed_domains;
    if (domains === undefined || !(await hasAuthority(survey))) return {};
    // Otherwise it is a copy of the component's role, or the work of an update that could not record it.
    return {
        isRecognized: mayHaveLost(survey, buildRolePath(mount, role)),
        isAdoptable: domains.join() === limits.domains.join(),
    };
}

export async function findAppRole(
    survey: Survey,
    authMount: string,
    name: string,
): Promise<Found | undefined> {
    const data = await survey.lookups.readListed(`auth/${authMount}/role`, name.toLowerCase());
    if (data === undefined) return undefined;
    const policy = buildPolicyName(survey.settings.mount, name).toLowerCase();
    const policies = ownAppRoleSchema.safeParse(data).data?.token_policies ?? [];
    // The component writes the policy before the role.
    const isRecognized =
        policies.some((each) => each.toLowerCase() === policy) &&
        (await hasAuthority(survey)) &&
        (await survey.lookups.list("sys/policies/acl")).includes(policy);
    return { isRecognized };
}

export async function findPolicy(
    survey: Survey,
    { name, rules }: DeclaredPolicy,
): Promise<Found | undefined> {
    const text = await survey.lookups.readPolicy(name);
    if (text === undefined) return undefined;
    const owner = readPolicyOwner(text);
    if (owner !== undefined) return { owner, isAdoptable: await hasAuthority(survey) };
    // Releases up to 0.3.0 left no mark. They wrote the PKI role before their policies, and deleted it after them.
    const { mount, role } = survey.settings;
    const isRecognized =
        text === rules &&
        mayHaveLost(survey, buildPolicyPath(name)) &&
        (await isOwnRole(survey, mount, role));
    return { isRecognized };
}

/** Lists the names of the PKI roles that the component did not make. */
export async function listForeignRoles(survey: Survey, mount: string): Promise<readonly string[]> {
    return rejectOwn(await survey.lookups.list(`${mount}/roles`), (name) => isOwnRole(survey, mount, name));
}

export async function listForeignPkiContents(survey: Survey, mount: string): Promise<readonly string[]> {
    const roles = describeAll("role", await listForeignRoles(survey, mount));
    return [...roles, ...(await listForeignAuthorities(survey, mount))];
}

/** Describes others' issuers, and their keys that have no issuer yet. */
export async function listForeignAuthorities(survey: Survey, mount: string): Promise<readonly string[]> {
    const { lookups, stored } = survey;
    const isHandMade = stored.mount !== mount && !(await hasAuthority(survey));
    const keys = Object.entries(await lookups.listKeys(mount)).filter(
        ([, name]) => isHandMade || !isOwnKey(name),
    );
    if (keys.length === 0 && !isHandMade) return [];
    const issuers = (await lookups.listExistingIssuers(mount)).filter(
        ({ key_id }) => isHandMade || keys.some(([id]) => id === key_id),
    );
    const unused = keys.filter(([id]) => !issuers.some(({ key_id }) => key_id === id));
    const issuerNames = issuers.map(({ issuer_name, issuer_id }) => issuer_name || issuer_id);
    const keyNames = unused.map(([id, name]) => name || id);
    return [...describeAll("issuer", issuerNames), ...describeAll("key", keyNames)];
}

export async function listForeignAppRoles(survey: Survey, authMount: string): Promise<readonly string[]> {
    const declared = APP_ROLE_PROPERTIES.map((property) => survey.settings[property]?.name.toLowerCase());
    // A killed update may have written a role that the program no longer declares. The state then has its policy.
    const mayBeOwn = (name: string): boolean =>
        declared.includes(name) ||
        survey.stored.paths.includes(buildPolicyPath(buildPolicyName(survey.settings.mount, name)));
    const isOwn = async (name: string): Promise<boolean> =>
        survey.stored.paths.includes(buildAppRolePath(authMount, name)) ||
        (mayBeOwn(name) && (await findAppRole(survey, authMount, name))?.isRecognized === true);
    return describeAll(
        "AppRole",
        await rejectOwn(await survey.lookups.list(`auth/${authMount}/role`), isOwn),
    );
}

export async function listForeignEntries({ lookups }: Survey, mount: string): Promise<readonly string[]> {
    return describeAll(
        "entry",
        (await lookups.list(mount)).filter((name) => `${mount}/${name}` !== canaryPath(mount)),
    );
}

export function isOwnKey(name: string): boolean {
    return /^generation-\d+$/.test(name);
}

export function describeAll(kind: string, names: readonly string[]): readonly string[] {
    return names.map((name) => `the ${kind} ${JSON.stringify(name)}`);
}

/** Whether the state may have lost an object. It has not if a completed update on the same mount did without it. */
function mayHaveLost({ settings: { mount }, stored, last }: Survey, path: string): boolean {
    return stored.mount !== mount || last.mount !== mount || last.paths.includes(path);
}

async function isOwnRole(survey: Survey, mount: string, name: string): Promise<boolean> {
    const { stored, settings } = survey;
    if (stored.paths.includes(buildRolePath(mount, name))) return true;
    return (
        mount === settings.mount && name === settings.role && (await findRole(survey))?.isRecognized === true
    );
}

/** A VaultPki names each of its issuers after the certificate's fingerprint. */
async function listOwnIssuers(lookups: VaultLookups, mount: string): Promise<readonly string[]> {
    return (await lookups.listExistingIssuers(mount))
        .filter(({ issuer_name, certificate }) => issuer_name === deriveIssuerName(certificate))
        .map(({ issuer_name }) => issuer_name);
}

async function rejectOwn(
    names: readonly string[],
    isOwn: (name: string) => Promise<boolean>,
): Promise<readonly string[]> {
    const answers = await Promise.all(names.map(isOwn));
    return names.filter((_name, index) => answers[index] !== true);
}
