/** Validates VaultAccess's arguments, and reports all faults at once. Values that are not known yet are skipped. */
import { X509Certificate } from "node:crypto";
import { UNKNOWN, type CheckFailure, type Planned } from "../../../provider/engine/resource";
import { assertNoPrivateKey, findCertificateBlocks } from "../../../provider/pki/x509/pem";
import { invalidInput } from "../../../provider/shared/errors";
import { collectFailures, throwIfFailures } from "../../../provider/shared/invalid-args";
import { ADMINISTRATOR_POLICY, NODE_POLICY } from "../../../provider/vault/initialization/policies";
import { normalizeBoundCidrs } from "../vault-pki/auth/cidrs";
import { parseOrigin, parseSeconds } from "../vault-pki/settings";
import type { VaultAccessArgs } from "./args";
import { checkEksIssuer } from "./eks";
import {
    listKnown,
    planImmediately,
    type PlannedCluster,
    type PlannedPeople,
    type PlannedRole,
    type PlannedSettings,
} from "./planned";
import { parseSigningKeys } from "./public-keys";
import { normalizePolicies, resolveAccessSettings } from "./settings";

type Failures = readonly CheckFailure[];

/** What a text must look like, and the advice if it does not. */
type Format = readonly [pattern: RegExp, remedy: string];

const LABEL: Format = [/^[A-Za-z0-9][\w-]{0,62}$/, 'Use 1 to 63 letters, digits, "_" and "-".'];
const PATH: Format = [/^[a-z0-9][a-z0-9_-]{0,69}$/, 'Use lower-case letters, digits, "_" and "-".'];
const WORD: Format = [/^[^\s\p{C}]+$/u, "Give it without spaces and line breaks."];
/** The Vault provider splits bound claims at commas, and trims the parts. Each part would then be admitted. */
const CLAIM_VALUE: Format = [
    /^(?!\s)[^,\p{C}]+(?<!\s)$/u,
    "Give one value as the token has it, without spaces at either end. The Vault provider only takes values without commas: in place of a distinguished name, have the identity provider send a plain name or an id.",
];
const POLICY: Format = [/^[^\s,\p{C}]+$/u, "Give the name of one policy, not its text."];
const NAMESPACE: Format = [
    /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/,
    "Give the name of one Kubernetes namespace.",
];
const ACCOUNT: Format = [/^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$/, "Give the name of one service account."];

const RESERVED_MOUNTS = new Map([
    ["cert", "Administrators and nodes sign in there with their certificates."],
    ["token", "Vault reserves it."],
    ["approle", "It is the default of VaultPki's `authMount`."],
]);
/** Values that identity providers send after a password alone. Keycloak's `acr` is "0" or "1" then. */
const SINGLE_FACTOR_VALUES = new Map([
    ["amr", ["pwd"]],
    ["acr", ["0", "1", "urn:okta:loa:1fa:any", "urn:okta:loa:1fa:pwd"]],
]);

/** @throws PortcullisError `InvalidInput` that lists the faults of all arguments that are plain values */
export function validatePlainArgs(name: string, args: VaultAccessArgs): void {
    const { oidc, groups = {} } = args;
    const hasGroups = Object.keys(groups).length > 0;
    throwIfFailures("VaultAccess", name, [
        ...failIf(
            oidc === undefined && hasGroups,
            "oidc",
            "It is missing. Give the identity provider that has the `groups`.",
        ),
        ...failIf(
            oidc !== undefined && !hasGroups,
            "groups",
            "Nobody could sign in. Give at least one, for example { platform: { administrators: true } }.",
        ),
        ...collectFailures(
            () => typeof oidc?.clientSecret === "string" && checkClientSecret(oidc.clientSecret),
        ),
        ...findFailures(planImmediately(resolveAccessSettings(args)), ""),
    ]);
}

/**
 * @param namespace the Vault provider's namespace, "" for the root
 * @throws PortcullisError `InvalidInput` that lists the faults of all known values
 */
export function validateSettings(name: string, settings: PlannedSettings, namespace: string): void {
    throwIfFailures("VaultAccess", name, findFailures(settings, namespace));
}

/** Returns the secret. The error does not quote it. */
export function checkClientSecret(secret: unknown): string {
    if (typeof secret === "string" && secret !== "" && secret.trim() === secret) return secret;
    throw invalidInput(
        "oidc.clientSecret",
        "It is empty, is not text, or begins or ends with a space or line break.",
        "Give the secret exactly as the identity provider shows it.",
    );
}

function findFailures({ address, people, clusters }: PlannedSettings, namespace: string): Failures {
    const mounts = [
        ...(people ? [{ property: "oidc.mount", value: people.mount }] : []),
        ...clusters.map(({ label, mount }) => ({ property: `workloads["${label}"].mount`, value: mount })),
    ];
    return [
        ...collectFailures(() => address !== UNKNOWN && parseOrigin(address)),
        ...mounts.flatMap(({ property, value }) => checkMount(value, property)),
        ...findDuplicates(mounts, "Give each its own path."),
        ...(people ? [...checkClient(people), ...checkGroups(people, namespace)] : []),
        ...clusters.flatMap((cluster) => checkCluster(cluster, namespace)),
    ];
}

function checkMount(mount: string, property: string): Failures {
    const owner = RESERVED_MOUNTS.get(mount);
    return [
        ...checkFormat(mount, property, PATH),
        ...failIf(owner !== undefined, property, `"${mount}" is taken. ${owner ?? ""} Use another path.`),
    ];
}

function checkClient(people: PlannedPeople): Failures {
    const { issuer, clientId, caBundle, groupsClaim, scopes, mfa, tokenTtl } = people;
    return [
        ...checkIssuerUrl(issuer, "oidc.issuer"),
        ...checkFormat(clientId, "oidc.clientId", WORD),
        ...checkCaBundle(caBundle, "oidc.caBundle"),
        ...checkFormat(groupsClaim, "oidc.groupsClaim", WORD),
        ...scopes.flatMap((scope) => checkFormat(scope, "oidc.scopes", WORD)),
        ...(mfa ? checkMfa(mfa, groupsClaim) : []),
        ...collectFailures(() => parseSeconds(tokenTtl, "oidc.tokenTtl", "5m", "12h")),
    ];
}

function checkMfa({ claim, values }: NonNullable<PlannedPeople["mfa"]>, groupsClaim: string): Failures {
    const property = "oidc.mfa.values";
    const weak = values.find((value) => SINGLE_FACTOR_VALUES.get(claim)?.includes(value));
    return [
        ...checkFormat(claim, "oidc.mfa.claim", WORD),
        ...failIf(
            claim === groupsClaim,
            "oidc.mfa.claim",
            'It is the claim of the groups. Give another, such as "amr".',
        ),
        ...failIf(
            values.length === 0,
            property,
            'Nobody could sign in. Give at least one, for example "mfa".',
        ),
        ...values.flatMap((value) => checkFormat(value, property, CLAIM_VALUE)),
        ...failIf(
            weak !== undefined,
            property,
            `A password alone gives "${weak ?? ""}", and one listed value is enough to sign in. Leave it out.`,
        ),
    ];
}

function checkGroups({ groups }: PlannedPeople, namespace: string): Failures {
    const names = groups.flatMap(({ label, name }) =>
        typeof name === "string" ? [{ property: `groups["${label}"].name`, value: name }] : [],
    );
    return [
        ...groups.flatMap(({ label, name, administrators, policies }) => {
            const property = `groups["${label}"]`;
            const grantsNothing = !administrators && policies !== UNKNOWN && policies.length === 0;
            return [
                ...checkFormat(label, property, [
                    LABEL[0],
                    `${LABEL[1]} Give the group's own name as \`name\`.`,
                ]),
                ...(name === label ? [] : checkFormat(name, `${property}.name`, CLAIM_VALUE)),
                ...failIf(
                    grantsNothing,
                    property,
                    "It grants nothing. Give `policies`, or `administrators: true`.",
                ),
                ...checkList(policies, `${property}.policies`),
                ...checkPolicies(listKnown(policies), `${property}.policies`, namespace),
                ...checkPolicies(
                    normalizePolicies([], administrators),
                    `${property}.administrators`,
                    namespace,
                ),
            ];
        }),
        ...findDuplicates(names, "Vault ignores case. List each group once, with all its policies."),
    ];
}

function checkCluster(cluster: PlannedCluster, namespace: string): Failures {
    const { label, issuer, caBundle, publicKeys, roles } = cluster;
    const property = `workloads["${label}"]`;
    const keyFailures =
        publicKeys === undefined
            ? [
                  ...checkIssuerUrl(issuer, `${property}.issuer`),
                  ...checkCaBundle(caBundle, `${property}.caBundle`),
              ]
            : [
                  ...checkFormat(issuer, `${property}.issuer`, WORD),
                  ...failIf(
                      caBundle !== undefined,
                      `${property}.caBundle`,
                      "With `publicKeys`, Vault does not connect to the issuer. Leave one of them out.",
                  ),
                  ...failIf(
                      isEmpty(publicKeys),
                      `${property}.publicKeys`,
                      "It is empty. Give a key, or leave it out so that Vault fetches the keys.",
                  ),
                  ...checkList(publicKeys, `${property}.publicKeys`),
                  ...listKnown(publicKeys).flatMap((text: unknown) =>
                      collectFailures(() => parseSigningKeys(String(text), `${property}.publicKeys`)),
                  ),
              ];
    return [
        ...checkFormat(label, property, LABEL),
        ...checkEksIssuer(issuer, `${property}.issuer`),
        ...keyFailures,
        ...roles.flatMap((role) => checkRole(role, `${property}.roles["${role.role}"]`, namespace)),
    ];
}

function checkRole(role: PlannedRole, property: string, vaultNamespace: string): Failures {
    const { policies, boundCidrs, tokenTtl } = role;
    const cidrLists = isEmpty(boundCidrs)
        ? [[]]
        : listKnown(boundCidrs).map((cidr: unknown) => [String(cidr)]);
    return [
        ...checkFormat(role.role, property, PATH),
        ...checkFormat(role.namespace, `${property}.namespace`, NAMESPACE),
        ...checkFormat(role.serviceAccount, `${property}.serviceAccount`, ACCOUNT),
        ...checkFormat(role.audience, `${property}.audience`, CLAIM_VALUE),
        ...failIf(
            isEmpty(policies),
            `${property}.policies`,
            "Its tokens could do nothing. Give at least one.",
        ),
        ...checkList(policies, `${property}.policies`),
        ...checkList(boundCidrs ?? [], `${property}.boundCidrs`),
        ...checkPolicies(listKnown(policies), `${property}.policies`, vaultNamespace),
        ...cidrLists.flatMap((cidrs) =>
            collectFailures(() => normalizeBoundCidrs(cidrs, `${property}.boundCidrs`)),
        ),
        ...collectFailures(() => parseSeconds(tokenTtl, `${property}.tokenTtl`, "1m", "1h")),
    ];
}

function checkPolicies(policies: readonly string[], property: string, namespace: string): Failures {
    const malformed = policies.flatMap((policy) => checkFormat(policy, property, POLICY));
    if (malformed.length > 0) return malformed;
    const names = normalizePolicies(policies);
    return [
        ...failIf(
            names.includes("root"),
            property,
            'Vault grants "root" at no sign-in. Give a group `administrators: true` instead.',
        ),
        ...failIf(
            names.includes(NODE_POLICY),
            property,
            `"${NODE_POLICY}" is for the cluster's nodes. Leave it out.`,
        ),
        ...failIf(
            namespace !== "" && names.includes(ADMINISTRATOR_POLICY),
            property,
            `The administrators' policy is in the root namespace, but the provider works in "${namespace}". Name a policy of that namespace instead.`,
        ),
    ];
}

function checkIssuerUrl(issuer: Planned<string>, property: string): Failures {
    if (issuer === UNKNOWN) return [];
    const isUrl = /^https:\/\/[^\s/?#@]+(\/[^\s?#]*)?$/.test(issuer) && URL.canParse(issuer);
    return failIf(
        !isUrl || issuer.includes("/.well-known"),
        property,
        'Invalid issuer. Give the `issuer` of its discovery document: an https URL without "/.well-known/…", a query or credentials.',
    );
}

function checkCaBundle(bundle: Planned<string> | undefined, property: string): Failures {
    if (typeof bundle !== "string") return [];
    const isCertificate = (pem: string): boolean => {
        try {
            return new X509Certificate(pem).raw.length > 0;
        } catch {
            return false;
        }
    };
    return collectFailures(() => {
        assertNoPrivateKey(bundle, property);
        const blocks = findCertificateBlocks(bundle);
        if (blocks.length > 0 && blocks.every(isCertificate)) return;
        throw invalidInput(
            property,
            "It is not a list of certificates.",
            "Give the PEM text, not a file's name or base64.",
        );
    });
}

/** Refuses values that differ at most in case from an earlier one. */
function findDuplicates(items: readonly { property: string; value: string }[], remedy: string): Failures {
    const firstUses = new Map<string, string>();
    return items.flatMap(({ property, value }) => {
        const first = firstUses.get(value.toLowerCase());
        if (first === undefined) firstUses.set(value.toLowerCase(), property);
        return failIf(first !== undefined, property, `It is the same as ${first ?? ""}. ${remedy}`);
    });
}

/** Also refuses an output that resolves to something other than text. */
function checkFormat(text: unknown, property: string, [pattern, remedy]: Format): Failures {
    if (text === UNKNOWN) return [];
    if (typeof text !== "string")
        return [
            {
                property,
                reason: `It is not text. ${typeof text === "number" ? "Put it in quotes." : remedy}`,
            },
        ];
    return failIf(!pattern.test(text), property, `${JSON.stringify(text)} is not valid. ${remedy}`);
}

/** Refuses an output that resolves to something other than a list. */
function checkList(list: unknown, property: string): Failures {
    return failIf(
        list !== UNKNOWN && !Array.isArray(list),
        property,
        "It is not a list. Give a list, even of one item.",
    );
}

function isEmpty(list: Planned<string[]> | undefined): boolean {
    return list !== UNKNOWN && list?.length === 0;
}

function failIf(isFaulty: boolean, property: string, reason: string): Failures {
    return isFaulty ? [{ property, reason }] : [];
}
