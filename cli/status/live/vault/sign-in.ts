/** Compares the auth methods, roles and groups of VaultAccess with those in Vault. */
import { createHash, createPublicKey } from "node:crypto";
import { z } from "zod";
import type { ExportedResource } from "../../../../provider/engine/exported-state";
import { accessSchema, readCondition, type Entry } from "../../../../provider/shared/access/gate";
import { joinNames } from "../../../../provider/shared/text/join-names";
import { parseAll } from "../deployed";
import { describeSetChange, otherTargetError, toDriftVerdict, type Verdict } from "../probe";
import type { Read } from "./api";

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
const roleSchema = z.object({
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
});

export async function checkSignIn(children: readonly ExportedResource[], read: Read): Promise<Verdict> {
    const mounts = parseAll(children, "vault:index/authBackend:AuthBackend", mountSchema);
    await assertSameCluster(mounts, read);
    const roles = parseAll(children, JWT_ROLE_TYPE, roleSchema);
    // The configurations are encrypted in the state, but the record has what they admit.
    const entries = parseAll(children, "shared:AccessRecord", z.object({ access: accessSchema })).flatMap(
        ({ access }) => access.gates.flatMap((gate) => gate.entries),
    );
    const differences: string[] = [];
    for (const { path } of mounts) {
        differences.push(...compareConfig(path, entries, await read(`auth/${path}/config`)));
        const names = valuesSchema.parse((await read(`auth/${path}/role?list=true`))?.keys);
        for (const name of names)
            if (!roles.some(({ backend, roleName }) => backend === path && roleName === name))
                differences.push(`The role auth/${path}/role/${name} is not in the program.`);
    }
    for (const role of roles) differences.push(...(await compareRole(role, read)));
    for (const group of parseAll(children, "vault:identity/group:Group", groupSchema))
        differences.push(...(await compareGroup(group, read)));
    return toDriftVerdict(
        differences,
        "The sign-in of people and workloads is as deployed.",
        "To undo a change, run `pulumi up --refresh`. Delete a role that is not in the program with `bao delete` and its path.",
    );
}

/** Recognises the cluster by the accessor of one of the component's auth methods, which Vault chose at random. */
async function assertSameCluster(mounts: readonly z.output<typeof mountSchema>[], read: Read): Promise<void> {
    const live = (await read("sys/auth")) ?? {};
    const readAccessor = (path: string) =>
        mountSchema.pick({ accessor: true }).safeParse(live[`${path}/`]).data?.accessor;
    if (mounts.some(({ path, accessor }) => readAccessor(path) === accessor)) return;
    throw otherTargetError(
        `This Vault does not have the auth methods that the stack created (${joinNames(mounts.map(({ path }) => path))}), so it may be another cluster.`,
        "Set VAULT_ADDR and VAULT_NAMESPACE to those of the stack. If they are right, the auth methods were deleted.",
    );
}

function compareConfig(path: string, entries: readonly Entry[], live: Awaited<ReturnType<Read>>): string[] {
    if (live === undefined) return [`The auth method ${path} was deleted.`];
    const readValue = ({ conditions }: Entry, attribute: string): string[] =>
        [readCondition(conditions[attribute]) ?? []].flat();
    const own = entries.filter((entry) => readValue(entry, "authMount").includes(path));
    // The record leaves out entries that depend on a secret argument.
    if (own.length === 0) return [];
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

async function compareRole(role: z.output<typeof roleSchema>, read: Read): Promise<string[]> {
    const path = `auth/${role.backend}/role/${role.roleName}`;
    const live = await read(path);
    if (live === undefined) return [`The role ${path} was deleted.`];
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
    read: Read,
): Promise<string[]> {
    const live = liveGroupSchema.optional().parse(await read(`identity/group/name/${name}`));
    if (live === undefined) return [`The group ${name} was deleted.`];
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
