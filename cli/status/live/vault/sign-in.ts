/** Compares the auth methods, roles and groups of VaultAccess with those in Vault. */
import { createHash, createPublicKey } from "node:crypto";
import { z } from "zod";
import type { ExportedResource } from "../../../../provider/engine/state/exported-state";
import { listValues, type Entry } from "../../../../provider/shared/access/gate";
import { CA_DIGEST, computeCaDigest } from "../../../../provider/shared/access/record";
import { storedRecordSchema, upgradeRecord } from "../../../../provider/shared/access/stored/record";
import { filterByType, parseAll, parseOutputs } from "../deployed";
import {
    added,
    changed,
    describeSetChange,
    formatCommand,
    type Observation,
    type Observations,
} from "../drift";
import type { Verdict } from "../probe";
import { AUTH_MOUNT_TYPE, GROUP_TYPE, mountSchema, type Survey } from "./survey";

export const JWT_ROLE_TYPE = "vault:jwt/authBackendRole:AuthBackendRole";

/** Vault and its provider give a set of values as a list, as one value, or not at all. */
const valuesSchema = z
    .union([z.array(z.string()), z.string()])
    .nullish()
    .transform((values) => [values ?? []].flat().filter((value) => value !== ""));
const roleSchema = z.object({ backend: z.string(), roleName: z.string() });
const groupSchema = z.object({
    name: z.string(),
    policies: valuesSchema,
    metadata: z.object({ group: z.string() }),
});
const liveGroupSchema = z.object({
    id: z.string().optional(),
    policies: valuesSchema,
    alias: z.object({ name: valuesSchema, mount_accessor: z.string().optional() }).nullish(),
    parent_group_ids: valuesSchema,
});
const aliasSchema = z.object({ name: z.string(), mount_accessor: z.string(), canonical_id: z.string() });
const aliasesSchema = z.object({ key_info: z.record(z.string(), aliasSchema) }).optional();

export async function checkSignIn(children: readonly ExportedResource[], survey: Survey): Promise<Verdict> {
    const deletedMounts = await survey.findDeletedMounts("sys/auth", children);
    const mounts = parseAll(children, AUTH_MOUNT_TYPE, mountSchema);
    const accessors = mounts.map(({ accessor }) => accessor);
    const roles = filterByType(children, JWT_ROLE_TYPE).map((resource) => ({
        ...parseOutputs(resource, roleSchema),
        resource,
    }));
    const findRoles = async ({ path }: { readonly path: string }): Promise<Observations> => {
        const declared = roles.filter(({ backend }) => backend === path).map(({ roleName }) => roleName);
        const others = await survey.listUndeclared(`auth/${path}/role`, declared);
        return others.map((other) => survey.reportAdded("The role", other));
    };
    return survey.judge(
        [
            deletedMounts,
            survey.findFormerAuthMounts(children),
            ...mounts.map(({ path }) => compareConfig(path, children, survey)),
            ...mounts.map(findRoles),
            findAliases(children, accessors, survey),
            ...roles.map((role) =>
                survey.compareRole(`auth/${role.backend}/role/${role.roleName}`, role.resource),
            ),
            ...filterByType(children, GROUP_TYPE).map((group) => compareGroup(group, accessors, survey)),
        ],
        "The sign-in of people and workloads is as deployed.",
    );
}

/** Names the group and not its alias: without the alias, members who are signed in would keep the group's policies. */
async function findAliases(
    children: readonly ExportedResource[],
    accessors: readonly string[],
    survey: Survey,
): Promise<Observations> {
    const declared = filterByType(children, "vault:identity/groupAlias:GroupAlias").flatMap(
        ({ id }) => id ?? [],
    );
    // Only the people's role has a claim with groups.
    if (declared.length === 0) return [];
    // An added alias may repeat the name of a group, so this fails if one is a secret.
    parseAll(children, GROUP_TYPE, groupSchema);
    const folder = "identity/group-alias/id";
    const aliases = aliasesSchema.parse(await survey.read(`${folder}?list=true`))?.key_info ?? {};
    survey.expectListed(folder, Object.keys(aliases), declared);
    return Object.entries(aliases).flatMap(
        ([id, { name, mount_accessor: accessor, canonical_id: groupId }]) => {
            const isOfOwnGroup = children.some((child) => child.id === groupId);
            if (survey.isDeclared(id) || !(isOfOwnGroup || accessors.includes(accessor))) return [];
            const [subject, path] = survey.isDeclared(groupId)
                ? ["The alias", `${folder}/${id}`]
                : ["The group", `identity/group/id/${groupId}`];
            return { ...survey.reportAdded(subject, path, `, for members of "${name}",`), path };
        },
    );
}

async function compareConfig(
    path: string,
    children: readonly ExportedResource[],
    survey: Survey,
): Promise<Observations> {
    const live = await survey.read(`auth/${path}/config`);
    if (live === undefined) return [changed(`The auth method ${path} was deleted.`)];
    const readValue = ({ conditions }: Entry, attribute: string): string[] =>
        listValues(conditions[attribute]);
    // The configurations are encrypted in the state, but the record has what they admit.
    const own = parseAll(children, "shared:AccessRecord", storedRecordSchema)
        .flatMap((record) => upgradeRecord(record).access.gates.flatMap((gate) => gate.entries))
        .filter((entry) => readValue(entry, "authMount").includes(path));
    // The record leaves out entries that depend on a secret argument.
    if (own.length === 0) {
        const text = `The issuer and keys of auth/${path}: the state has no readable record of them.`;
        return [{ kind: "unchecked", text }];
    }
    const listDeployed = (attribute: string): string[] => own.flatMap((entry) => readValue(entry, attribute));
    const pairs =
        z
            .array(z.object({ jwks_url: z.string() }))
            .nullish()
            .parse(live.jwks_pairs) ?? [];
    const issuers = [
        live.bound_issuer,
        live.oidc_discovery_url,
        live.jwks_url,
        pairs.map((pair) => pair.jwks_url),
    ];
    const config = children.find(({ outputs }) => outputs.path === `auth/${path}/config`);
    const digest = config?.outputs[CA_DIGEST];
    // A refresh reads only the fields that the program has.
    const undo = config && `Run \`${formatCommand("pulumi", "up", "--refresh", "--replace", config.urn)}\`.`;
    const subject = `The auth method ${path}`;
    const changes = describeChanges(subject, {
        "its issuer": [listDeployed("issuer"), issuers.flatMap((url) => valuesSchema.parse(url))],
        oidc_client_id: [listDeployed("clientId"), valuesSchema.parse(live.oidc_client_id)],
        jwt_validation_pubkeys: [
            listDeployed("key"),
            valuesSchema.parse(live.jwt_validation_pubkeys).map(computeKeyId),
        ],
    });
    if (digest !== undefined && digest !== computeCaDigest(live))
        changes.push(`${subject} trusts other CAs for its issuer's server.`);
    return changes.map((text) => changed(text, undo));
}

function computeKeyId(pem: string): string {
    const der = createPublicKey(pem).export({ type: "spki", format: "der" });
    return createHash("sha256").update(der).digest("base64url");
}

async function compareGroup(
    group: ExportedResource,
    accessors: readonly string[],
    survey: Survey,
): Promise<Observations> {
    const { name, policies, metadata } = parseOutputs(group, groupSchema);
    const live = liveGroupSchema.optional().parse(await survey.read(`identity/group/name/${name}`));
    if (live === undefined) return [changed(`The group ${name} was deleted.`)];
    const { name: aliases = [], mount_accessor: accessor } = live.alias ?? {};
    const origin = accessor === undefined || accessors.includes(accessor) ? "" : ` of ${accessor}`;
    const changes = describeChanges(`The group ${name}`, {
        policies: [policies, live.policies],
        "its alias": [[metadata.group], aliases.map((alias) => alias + origin)],
    });
    const describeParent = async (id: string): Promise<Observation> => {
        const path = `identity/group/id/${id}`;
        const members = valuesSchema.parse((await survey.read(path))?.member_group_ids);
        const rest = members.filter((member) => member !== live.id).join(",");
        return added(
            `The group ${name} also has the policies of its parent, ${path}.`,
            survey.formatCommand("write", path, `member_group_ids=${rest}`),
        );
    };
    const isDeclaredParent = (id: string): boolean =>
        survey.stack.some(
            ({ outputs, ...other }) =>
                !other.isExternal &&
                (other.id === id || outputs.groupId === id) &&
                [outputs.memberGroupIds].flat().includes(group.id),
        );
    const parents = live.parent_group_ids.filter((id) => !isDeclaredParent(id)).map(describeParent);
    return [...changes.map((text) => changed(text)), ...(await Promise.all(parents))];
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
