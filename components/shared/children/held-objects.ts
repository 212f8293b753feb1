/** Names the objects that a resource holds, so that resources of different types can be compared. */
import { memoize } from "../../../provider/shared/memo";

/** For each pattern of types: the kind of object, and the properties that name it, as inputs and as outputs. */
const IDENTITIES: readonly (readonly [types: RegExp, kind: string, ...properties: string[]])[] = [
    [/^aws:iam.*:Role$/, "role", "name"],
    [/^aws-native:iam:Role$/, "role", "roleName"],
    [/^aws(-native)?:iam.*:SamlProvider$/, "SAML provider", "name"],
    [/^aws(-native)?:iam.*:(OpenIdConnect|Oidc)Provider$/, "OIDC provider", "url"],
    [/^aws:.*:(Group|LogGroup|Secret|MetricAlarm)$/, "", "name"],
    [/^aws:iam.*:RolePolicy$/, "", "role", "name"],
    [/^aws:iam.*:RolePolicyAttachment$/, "attachment", "role", "policyArn"],
    [/^aws:iam.*:PolicyAttachment$/, "attachment", "roles", "policyArn"],
    [/^aws:organizations.*:PolicyAttachment$/, "", "policyId", "targetId"],
    [/^aws:s3.*:BucketObject(v2)?$/, "", "bucket", "key"],
    [/^aws:s3\/bucket/, "", "bucket"],
    [/^vault:.*:AuthBackend$/, "auth method", "path"],
    [/^vault:.*:Mount$/, "", "path"],
    [/^vault:.*:AuthBackendRole$/, "", "backend", "roleName"],
    [/^vault:.*:SecretBackendRole$/, "", "backend", "name"],
    [/^vault:.*:(Policy|Group)$/, "", "name"],
    [/^vault:.*:GroupAlias$/, "", "mountAccessor", "name"],
];

/** An empty kind stands for the type itself. S3's types have twins that end in "V2". */
export const getIdentity = memoize((type) => {
    const [, kind = "", ...properties] = IDENTITIES.find(([types]) => types.test(type)) ?? [];
    return { kind: kind || type.replaceAll(/v2\b/gi, ""), properties };
});

/**
 * Returns a key for each name and id. IAM and Vault ignore the case of most names, and IAM stores an issuer without
 * its scheme.
 * @param names the values of the type's identifying properties. A name that Pulumi generates has none, and no key.
 */
export function listKeys(type: string, names: readonly unknown[], ids: readonly unknown[]): string[] {
    const [first, ...rest] = names;
    return [...[first].flat().map((each) => [each, ...rest]), ...ids.map((id) => [id])]
        .filter((parts) => parts.every((part) => typeof part === "string"))
        .map((parts) => parts.map((part) => part.replaceAll(/^https:\/\/|\/$/g, "")))
        .map((parts) => [getIdentity(type).kind, ...parts].join("\n").toLowerCase());
}

/** Returns the keys under which a resource is found as a policy of IAM roles. Most resources have none. */
export function listPolicyKeys(type: string, { role, roles }: Readonly<Record<string, unknown>>): string[] {
    const names = /^aws:iam.*:(RolePolicy|(Role)?PolicyAttachment)$/.test(type) ? [role ?? roles].flat() : [];
    return names.flatMap((name) => (typeof name === "string" ? `policies\n${name.toLowerCase()}` : []));
}
