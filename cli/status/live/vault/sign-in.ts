/** Compares the auth methods, roles and groups of VaultAccess with those in Vault. */
import { createHash, createPublicKey } from "node:crypto";
import { z } from "zod";
import type { ExportedResource } from "../../../../provider/engine/exported-state";
import { listValues, type Entry } from "../../../../provider/shared/access/gate";
import { storedRecordSchema, upgradeRecord } from "../../../../provider/shared/access/stored/record";
import { joinNames } from "../../../../provider/shared/text/join-names";
import { filterByType, parseAll } from "../deployed";
import { describeSetChange, otherTargetError, type Verdict } from "../probe";
import { AUTH_MOUNT_TYPE, mountsSchema, type Survey } from "./survey";

export const JWT_ROLE_TYPE = "vault:jwt/authBackendRole:AuthBackendRole";

/** Vault and its provider give a set of values as a list, as one value, or not at all. */
const valuesSchema = z
    .union([z.array(z.string()), z.string()])
    .nullish()
    .transform((values) => [values ?? []].flat().filter((value) => value !== ""));
const claimsSchema = z
    .record(z.string(), valuesSchema)
    .nullish()
    .transform((claims) =>
        Object.entries(claims ?? {}).flatMap(([claim, values]) =>
            values.flatMap((value) => value.split(",")).map((value) => `${claim}=${value}`),
        ),
    );
const mountSchema = z.object({ path: z.string(), accessor: z.string() });
const roleSchema = z.looseObject({
    backend: z.string(),
    roleName: z.string(),
    boundSubject: valuesSchema,
    boundAudiences: valuesSchema,
    boundClaims: claimsSchema,
    groupsClaim: valuesSchema,
    allowedRedirectUris: valuesSchema,
    tokenBoundCidrs: valuesSchema,
    tokenPolicies: valuesSchema,
});
const groupSchema = z.object({
    name: z.string(),
    policies: valuesSchema,
    metadata: z.object({ group: z.string() }),
});
const liveGroupSchema = z.object({
    policies: valuesSchema,
    alias: z.object({ name: valuesSchema }).nullish(),
    parent_group_ids: valuesSchema,
});
const aliasSchema = z.object({ name: z.string(), mount_accessor: z.string(), canonical_id: z.string() });
const aliasesSchema = z.object({ key_info: z.record(z.string(), aliasSchema) }).optional();

export async function checkSignIn(children: readonly ExportedResource[], survey: Survey): Promise<Verdict> {
    const { read, differences } = survey;
    const mounts = parseAll(children, AUTH_MOUNT_TYPE, mountSchema);
    const liveMounts = mountsSchema.parse((await read("sys/auth")) ?? {});
    // Vault chose the accessors at random, so one of them identifies the cluster.
    if (!mounts.some(({ path, accessor }) => liveMounts[`${path}/`]?.accessor === accessor))
        throw otherTargetError(
            `This Vault does not have the auth methods that the stack created (${joinNames(mounts.map(({ path }) => path))}), so it may be another cluster.`,
            "Set VAULT_ADDR and VAULT_NAMESPACE to those of the stack. If they are right, the auth methods were deleted.",
        );
    survey.compareAuthMounts(children, liveMounts);
    const roles = parseAll(children, JWT_ROLE_TYPE, roleSchema);
    // The configurations are encrypted in the state, but the record has what they admit.
    const entries = parseAll(children, "shared:AccessRecord", storedRecordSchema).flatMap((record) =>
        upgradeRecord(record).access.gates.flatMap((gate) => gate.entries),
    );
    for (const { path } of mounts) {
        differences.push(...(await compareConfig(path, entries, survey)));
        const declared = roles.filter(({ backend }) => backend === path).map(({ roleName }) => roleName);
        for (const name of await survey.listUndeclared(`auth/${path}/role`, declared))
            differences.push(`The role auth/${path}/role/${name} is not in the program.`);
    }
    const accessors = mounts.map(({ path }) => liveMounts[`${path}/`]?.accessor);
    await survey.ifAllowed("Groups that the program lacks", () =>
        compareAliases(children, accessors, survey),
    );
    for (const role of roles) differences.push(...(await compareRole(role, survey)));
    for (const group of parseAll(children, "vault:identity/group:Group", groupSchema))
        differences.push(...(await compareGroup(group, survey)));
    return survey.toVerdict("The sign-in of people and workloads is as deployed.");
}

/** Names the group and not its alias: without the alias, members who are signed in would keep the group's policies. */
async function compareAliases(
    children: readonly ExportedResource[],
    accessors: readonly (string | undefined)[],
    survey: Survey,
): Promise<void> {
    const declared = filterByType(children, "vault:identity/groupAlias:GroupAlias").flatMap(
        ({ id }) => id ?? [],
    );
    // Only the people's role has a claim with groups.
    if (declared.length === 0) return;
    const folder = "identity/group-alias/id";
    const aliases = aliasesSchema.parse(await survey.read(`${folder}?list=true`))?.key_info ?? {};
    survey.expectListed(folder, Object.keys(aliases), declared);
    for (const [id, { name, mount_accessor: accessor, canonical_id: groupId }] of Object.entries(aliases)) {
        if (!accessors.includes(accessor) || survey.isDeclared(id)) continue;
        const [kind, path] = survey.isDeclared(groupId)
            ? ["alias", `${folder}/${id}`]
            : ["group", `identity/group/id/${groupId}`];
        survey.strayPaths.push(path);
        survey.differences.push(`The ${kind} ${path}, for members of "${name}", is not in the program.`);
    }
}

async function compareConfig(path: string, entries: readonly Entry[], survey: Survey): Promise<string[]> {
    const live = await survey.read(`auth/${path}/config`);
    if (live === undefined) return [`The auth method ${path} was deleted.`];
    const readValue = ({ conditions }: Entry, attribute: string): string[] =>
        listValues(conditions[attribute]);
    const own = entries.filter((entry) => readValue(entry, "authMount").includes(path));
    // The record leaves out entries that depend on a secret argument.
    if (own.length === 0) {
        survey.unchecked.push(
            `The issuer and keys of auth/${path}: the state has no readable record of them.`,
        );
        return [];
    }
    const listDeployed = (attribute: string): string[] => own.flatMap((entry) => readValue(entry, attribute));
    const issuers = [live.bound_issuer, live.oidc_discovery_url, live.jwks_url];
    return describeChanges(`The auth method ${path}`, {
        "its issuer": [listDeployed("issuer"), issuers.flatMap((url) => valuesSchema.parse(url))],
        oidc_client_id: [listDeployed("clientId"), valuesSchema.parse(live.oidc_client_id)],
        jwt_validation_pubkeys: [
            listDeployed("key"),
            valuesSchema.parse(live.jwt_validation_pubkeys).map(computeKeyId),
        ],
    });
}

function computeKeyId(pem: string): string {
    const der = createPublicKey(pem).export({ type: "spki", format: "der" });
    return createHash("sha256").update(der).digest("base64url");
}

async function compareRole(role: z.output<typeof roleSchema>, survey: Survey): Promise<string[]> {
    const path = `auth/${role.backend}/role/${role.roleName}`;
    const live = await survey.read(path);
    if (live === undefined) return [`The role ${path} was deleted.`];
    survey.compareLimits(path, role, live);
    return describeChanges(`The role ${path}`, {
        bound_subject: [role.boundSubject, valuesSchema.parse(live.bound_subject)],
        bound_audiences: [role.boundAudiences, valuesSchema.parse(live.bound_audiences)],
        bound_claims: [role.boundClaims, claimsSchema.parse(live.bound_claims)],
        groups_claim: [role.groupsClaim, valuesSchema.parse(live.groups_claim)],
        allowed_redirect_uris: [role.allowedRedirectUris, valuesSchema.parse(live.allowed_redirect_uris)],
        token_bound_cidrs: [role.tokenBoundCidrs, valuesSchema.parse(live.token_bound_cidrs)],
        token_policies: [role.tokenPolicies, valuesSchema.parse(live.token_policies)],
    });
}

async function compareGroup(
    { name, policies, metadata }: z.output<typeof groupSchema>,
    { read, additions }: Survey,
): Promise<string[]> {
    const live = liveGroupSchema.optional().parse(await read(`identity/group/name/${name}`));
    if (live === undefined) return [`The group ${name} was deleted.`];
    for (const id of live.parent_group_ids)
        additions.push(`The group ${name} also has the policies of its parent, identity/group/id/${id}.`);
    return describeChanges(`The group ${name}`, {
        policies: [policies, live.policies],
        "its alias": [[metadata.group], live.alias?.name ?? []],
    });
}

function describeChanges(
    subject: string,
    properties: Readonly<Record<string, [deployed: string[], live: string[]]>>,
): string[] {
    return Object.entries(properties).flatMap(([property, [deployed, live]]) => {
        const change = describeSetChange(deployed, live);
        return change === undefined ? [] : [`${subject} ${change} in ${property}.`];
    });
}
