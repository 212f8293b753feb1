/** Decides which objects of an interrupted update nothing manages, and says how to delete them (docs/adr/0003). */
import { parseUrn } from "../engine-names";
import type { PendingCreate } from "./stack-export";
import { PortcullisError } from "../../shared/errors";
import { shellQuote } from "../../shared/text/shell-quote";

/** A resource of the state or of the program. A property is null if it is secret, or not known yet. */
export type Holder = Pick<PendingCreate, "type" | "inputs"> & { readonly name: string };

interface Kind {
    /** The inputs that tell one object from another. */
    readonly properties: readonly string[];
    /** Whether a second create fails, so that no update can take the object over. */
    readonly isUnique?: true;
    /** Returns the shell command that deletes the object. */
    readonly remove: (get: (property: string) => string, has: (property: string) => boolean) => string;
}

const SECRET = "SECRET";

/** Only the lost answer had the object's id, so this looks it up. It does nothing if there is no such object. */
function removeById(list: string, query: string, remove: string): string {
    return `for id in $(aws ${list} --query ${shellQuote(query)} --output text); do aws ${remove} "$id"; done`;
}

function describeIdentityProvider(kind: string, list: string, property: string): Kind {
    return {
        properties: [property],
        isUnique: true,
        remove(get) {
            const query = `${list}[?ends_with(Arn, \`"/${get(property)}"\`)].Arn`;
            const remove = `iam delete-${kind}-provider --${kind}-provider-arn`;
            return removeById(`iam list-${kind}-providers`, query, remove);
        },
    };
}

function describeRule(direction: "ingress" | "egress"): Kind {
    return {
        properties: [
            "securityGroupId",
            "ipProtocol",
            "fromPort",
            "toPort",
            "cidrIpv4",
            "referencedSecurityGroupId",
        ],
        isUnique: true,
        remove(get, has) {
            const group = shellQuote(get("securityGroupId"));
            const equals = (field: string, value: unknown) => `${field}==\`${JSON.stringify(value)}\``;
            const tests = [
                equals("IsEgress", direction === "egress"),
                equals("IpProtocol", get("ipProtocol")),
                ...(has("fromPort")
                    ? [equals("FromPort", Number(get("fromPort"))), equals("ToPort", Number(get("toPort")))]
                    : []),
                has("cidrIpv4")
                    ? equals("CidrIpv4", get("cidrIpv4"))
                    : equals("ReferencedGroupInfo.GroupId", get("referencedSecurityGroupId")),
            ];
            return removeById(
                `ec2 describe-security-group-rules --filters Name=group-id,Values=${group}`,
                `SecurityGroupRules[?${tests.join(" && ")}].SecurityGroupRuleId`,
                `ec2 revoke-security-group-${direction} --group-id ${group} --security-group-rule-ids`,
            );
        },
    };
}

/** @param flags the property for each flag */
function describeIam(command: string, flags: Readonly<Record<string, string>>): Kind {
    const entries = Object.entries(flags);
    return {
        properties: Object.values(flags),
        remove: (get) =>
            `aws iam ${command} ${entries.map(([flag, property]) => `--${flag} ${shellQuote(get(property))}`).join(" ")}`,
    };
}

/** @param path has each property in braces */
function describeVault(path: string, ...others: string[]): Kind {
    return {
        properties: [...Array.from(path.matchAll(/\{(\w+)\}/g), ([, name = ""]) => name), ...others],
        remove: (get) =>
            `bao delete ${shellQuote(path.replaceAll(/\{(\w+)\}/g, (_all, name: string) => get(name)))}`,
    };
}

const KINDS: Readonly<Record<string, Kind>> = {
    "aws:iam/role:Role": { ...describeIam("delete-role", { "role-name": "name" }), isUnique: true },
    "aws:iam/rolePolicy:RolePolicy": describeIam("delete-role-policy", {
        "role-name": "role",
        "policy-name": "name",
    }),
    "aws:iam/rolePolicyAttachment:RolePolicyAttachment": describeIam("detach-role-policy", {
        "role-name": "role",
        "policy-arn": "policyArn",
    }),
    "aws:iam/openIdConnectProvider:OpenIdConnectProvider": describeIdentityProvider(
        "open-id-connect",
        "OpenIDConnectProviderList",
        "url",
    ),
    "aws:iam/samlProvider:SamlProvider": describeIdentityProvider("saml", "SAMLProviderList", "name"),
    "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule": describeRule("ingress"),
    "aws:vpc/securityGroupEgressRule:SecurityGroupEgressRule": describeRule("egress"),
    "aws:eks/podIdentityAssociation:PodIdentityAssociation": {
        properties: ["clusterName", "namespace", "serviceAccount"],
        isUnique: true,
        remove(get) {
            const cluster = `--cluster-name ${shellQuote(get("clusterName"))}`;
            const account = `--namespace ${shellQuote(get("namespace"))} --service-account ${shellQuote(get("serviceAccount"))}`;
            return removeById(
                `eks list-pod-identity-associations ${cluster} ${account}`,
                "associations[].associationId",
                `eks delete-pod-identity-association ${cluster} --association-id`,
            );
        },
    },
    "kubernetes:rbac.authorization.k8s.io/v1:RoleBinding": {
        properties: ["metadata.name", "metadata.namespace"],
        remove: (get) =>
            `kubectl delete rolebinding ${shellQuote(get("metadata.name"))} --namespace ${shellQuote(get("metadata.namespace"))}`,
    },
    "vault:appRole/authBackendRole:AuthBackendRole": describeVault("auth/{backend}/role/{roleName}"),
    "vault:identity/group:Group": describeVault("identity/group/name/{name}"),
    // Only the lost answer had the alias's id. The alias goes with its group, which an update creates again.
    "vault:identity/groupAlias:GroupAlias": describeVault("identity/group/id/{canonicalId}", "name"),
    "vault:index/authBackend:AuthBackend": describeVault("sys/auth/{path}"),
    "vault:index/policy:Policy": describeVault("sys/policies/acl/{name}"),
    "vault:jwt/authBackendRole:AuthBackendRole": describeVault("auth/{backend}/role/{roleName}"),
    "vault:pkiSecret/secretBackendRole:SecretBackendRole": describeVault("{backend}/roles/{name}"),
    "vault:ssh/secretBackendRole:SecretBackendRole": describeVault("{backend}/roles/{name}"),
};

export function listIdentifyingProperties(type: string): readonly string[] {
    return KINDS[type]?.properties ?? [];
}

/** An identity provider admits nobody without a role, and the lock-out check may wait for it. */
export function givesAccess(type: string): boolean {
    return type in KINDS && !type.endsWith("Provider");
}

export function canBeTakenOver({ type }: PendingCreate): boolean {
    return KINDS[type]?.isUnique !== true;
}

/** Returns the pending creates of objects that give access, and that none of these resources holds. */
export function findLeftovers(
    pending: readonly PendingCreate[],
    holders: readonly Holder[],
): PendingCreate[] {
    return pending.filter(
        (create) => create.type in KINDS && !holders.some((holder) => holds(holder, create)),
    );
}

function holds(holder: Holder, { type, urn, inputs }: PendingCreate): boolean {
    const isSame = (property: string): boolean =>
        [pick(holder.inputs, property), pick(inputs, property)].includes(null)
            ? holder.name === parseUrn(urn).name
            : toText(pick(holder.inputs, property)) === toText(pick(inputs, property));
    return holder.type === type && listIdentifyingProperties(type).every(isSame);
}

/** @param path a property, or a dotted path. All that is inside a secret is null. */
function pick(inputs: unknown, path: string): unknown {
    return path.split(".").reduce((value, key): unknown => value && Reflect.get(Object(value), key), inputs);
}

/** IAM stores an issuer without its scheme. */
function toText(value: unknown): string {
    if (value === null) return SECRET;
    return typeof value === "string" || typeof value === "number"
        ? String(value).replace(/^https:\/\//, "")
        : "";
}

export function leftoversError(leftovers: readonly PendingCreate[], stack: string): PortcullisError {
    const lines = leftovers.map(({ type, urn, inputs }) => {
        const get = (property: string): string => toText(pick(inputs, property));
        const has = (property: string): boolean => get(property) !== "";
        const [variable, place] = type.startsWith("aws:")
            ? ["AWS_REGION", "region"]
            : ["VAULT_NAMESPACE", "namespace"];
        const command = KINDS[type]?.remove(get, has) ?? "";
        // A subshell, because a command may contain another.
        const placed = has(place) ? `(export ${variable}=${shellQuote(get(place))}; ${command})` : command;
        return `  ${placed}  # ${parseUrn(urn).name}`;
    });
    const hasSecret = leftovers.some(({ type, inputs }) =>
        listIdentifyingProperties(type).some((property) => pick(inputs, property) === null),
    );
    return new PortcullisError({
        code: "InvalidConfiguration",
        problem:
            "An update was interrupted while it created objects that give access. They may exist, but Pulumi does not manage them, and no refresh finds them.",
        remedy: [
            "Delete each with the stack's credentials, region or cluster, unless it is older than that update. Skip one that is not found. Then clear them from the state, and run the update again:",
            ...new Set(lines),
            `  pulumi refresh --clear-pending-creates --yes --stack ${shellQuote(stack)}`,
            ...(leftovers.some(({ type }) => type.startsWith("vault:"))
                ? ["With HashiCorp's Vault, type `vault` for `bao`."]
                : []),
            ...(hasSecret ? [`In place of ${SECRET}, give that update's secret value.`] : []),
        ].join("\n"),
    });
}
