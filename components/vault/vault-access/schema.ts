/** Defines the defaults and limits of VaultAccess's arguments. */
import { z } from "zod";
import { parseDuration } from "../../../provider/shared/duration";
import { NODE_POLICY } from "../../../provider/vault/initialization/policies";
import { namespaceField, objectNameField } from "../../kubernetes/api/fields";
import {
    protectField,
    checkedText,
    durationBetween,
    parsedText,
    textField,
} from "../../shared/arguments/fields";
import {
    ifKnown,
    isGiven,
    knownEntries,
    refuseDuplicates,
    refuseIf,
    rule,
} from "../../shared/arguments/rules";
import { mapOf, schemaFor } from "../../shared/arguments/schema";
import { boundCidrsField, originField } from "../fields";
import type {
    VaultAccessArgs,
    VaultGroupArgs,
    VaultMfaArgs,
    VaultOidcArgs,
    VaultWorkloadRoleArgs,
    VaultWorkloadsArgs,
} from "./args";
import { isMistakenEksIssuer } from "./eks";
import { parseSigningKeys } from "./public-keys";
import { withoutTrustedBlocks } from "../../../provider/pki/x509/file-formats";
import { checkTrustedRoots } from "../../../provider/pki/chains/trusted-roots";
import { nameArgument, quoteArgument, spellArgument } from "../../../provider/shared/text/naming";

const RESERVED_MOUNTS = new Map([
    ["cert", "Administrators and nodes sign in there with their certificates."],
    ["token", "Vault reserves it."],
    ["approle", `It is the default of VaultPki's ${quoteArgument("authMount")}.`],
]);
/** Values that identity providers send after a password alone. Keycloak's `acr` is "0" or "1" then. */
const SINGLE_FACTOR_VALUES = new Map([
    ["amr", ["pwd"]],
    ["acr", ["0", "1", "urn:okta:loa:1fa:any", "urn:okta:loa:1fa:pwd"]],
]);
const LABEL = /^[A-Za-z0-9][\w-]{0,62}$/;
const INVALID_LABEL = 'Invalid label. Use 1 to 63 letters, digits, "_" and "-".';
const INVALID_ISSUER = `Invalid issuer. Give the ${quoteArgument("issuer")} of its discovery document: an https URL without "/.well-known/…", a query or credentials.`;

const pathField = textField(
    /^[a-z0-9][a-z0-9_-]{0,69}$/,
    'Invalid name. Use lower-case letters, digits, "_" and "-".',
);
const wordField = textField(/^[^\s\p{C}]+$/u, "Give one word, without spaces and line breaks.");
/** The Vault provider splits bound claims at commas, and trims the parts. Each part would then be admitted. */
const claimValueField = textField(
    /^(?!\s)[^,\p{C}]+(?<!\s)$/u,
    "Give one value as the token has it, without spaces at either end. The Vault provider only takes values without commas: in place of a distinguished name, have the identity provider send a plain name or an id.",
);
const patternsField = z
    .array(
        claimValueField.refine(
            (text) => !text.includes("?"),
            'Vault\'s only wildcard is "*". Use that in place of "?".',
        ),
    )
    .min(1, "No token would match. Give at least one value.");
const claimField = wordField.superRefine((claim, context) => {
    const mistake = findClaimMistake(claim);
    if (mistake !== undefined) context.addIssue(mistake);
});
const mountField = checkedText((mount) => {
    const parts = mount.split("/");
    if (/^(auth|v1)\//.test(mount) || !parts.every((part) => pathField.safeParse(part).success))
        return 'Invalid path. Use lower-case letters, digits, "_" and "-", with "/" between the parts, and without "auth/".';
    const [first = ""] = parts;
    const owner = RESERVED_MOUNTS.get(first);
    return owner && `"${first}" is taken. ${owner} Use another path.`;
});
const lifetimeField = durationBetween("1m", "3650d");
const policyField = checkedText((name) => {
    if (name.toLowerCase() === "root")
        return `Vault never grants the "root" policy at sign-in. Name a policy for administrators instead or, with VaultInitialization, give a group ${quoteArgument("administrators", "true")}.`;
    if (name.toLowerCase() === NODE_POLICY)
        return `"${NODE_POLICY}" is for the cluster's nodes. Leave it out.`;
    return /^[^\s,\p{C}]+$/u.test(name) ? undefined : "Give the name of one policy, not its text.";
});
const caBundleField = parsedText((bundle) =>
    checkTrustedRoots(withoutTrustedBlocks(bundle), new Date(), { allowsLeaves: true }),
);

const mfaSchema = schemaFor<VaultMfaArgs>()
    .fields({
        claim: claimField.default("amr"),
        values: z
            .array(claimValueField)
            .min(1, 'Nobody could sign in. Give at least one value, for example "mfa".'),
    })
    .check(
        rule(({ claim, values }, refuse) => {
            for (const [, value] of knownEntries(values))
                if (SINGLE_FACTOR_VALUES.get(claim)?.includes(value) === true)
                    refuse(
                        "values",
                        `A password alone gives "${value}", and one listed value is enough to sign in. Remove "${value}".`,
                    );
        }),
    );

const oidcSchema = schemaFor<VaultOidcArgs>()
    .fields({
        issuer: textField(isIssuerUrl, INVALID_ISSUER),
        clientId: wordField,
        clientSecret: textField(
            (secret) => secret !== "" && secret.trim() === secret,
            "The secret is empty, or begins or ends with a space or line break. Give it exactly as the identity provider shows it.",
        ),
        caBundle: caBundleField,
        groupsClaim: claimField.default("groups"),
        scopes: z.array(wordField).default([]),
        mfa: mfaSchema,
        tokenTtl: durationBetween("5m", "32d").default("1h"),
        mount: mountField.default("oidc"),
    })
    .check(
        refuseIf(
            ({ mfa, groupsClaim }) => mfa?.claim === groupsClaim,
            "mfa.claim",
            `This claim is also ${quoteArgument("groupsClaim")}. Give another, such as "amr".`,
        ),
    );

const groupSchema = schemaFor<VaultGroupArgs>()
    .fields({
        name: claimValueField,
        administrators: z.boolean().default(false),
        policies: z.array(policyField).default([]),
    })
    .check(
        refuseIf(
            ({ administrators, policies }) => !administrators && policies.length === 0,
            "",
            `The group grants nothing. Give ${quoteArgument("policies")}, or ${quoteArgument("administrators", "true")}.`,
        ),
    );

/** Takes a name, or a pattern that some name matches. */
function allowPattern(field: z.ZodType<string>): z.ZodString {
    return checkedText((text) => field.safeParse(text.replaceAll("*", "a")).error?.issues[0]?.message);
}

const roleSchema = schemaFor<VaultWorkloadRoleArgs>()
    .fields({
        namespace: allowPattern(namespaceField),
        namespaces: z
            .array(allowPattern(namespaceField))
            .min(1, "Nobody could sign in. Give at least one namespace."),
        serviceAccount: allowPattern(objectNameField),
        serviceAccounts: z
            .array(allowPattern(objectNameField))
            .min(1, "Nobody could sign in. Give at least one service account."),
        subjects: patternsField,
        claims: mapOf(
            claimField.refine(
                (claim) => !/^\/?sub$/.test(claim),
                `Give the subject in ${quoteArgument("subjects")}.`,
            ),
            patternsField,
        ),
        audience: claimValueField.default("vault"),
        policies: z
            .array(policyField)
            .min(1, "The role's tokens could do nothing. Give at least one policy."),
        boundCidrs: boundCidrsField,
        tokenTtl: lifetimeField,
        tokenMaxTtl: lifetimeField,
    })
    .check(
        rule((role, refuse) => {
            const given = (["namespace", "namespaces", "subjects"] as const).filter((key) =>
                isGiven(role, key),
            );
            const accounts = (["serviceAccount", "serviceAccounts"] as const).filter((key) =>
                isGiven(role, key),
            );
            if (given.length + accounts.length === 0 && isGiven(role, "claims"))
                refuse(
                    "subjects",
                    `It is missing. If only the claims decide, as for a pipeline, give ${quoteArgument("subjects", '["*"]')}. For a service account, give ${quoteArgument("namespace")} and ${quoteArgument("serviceAccount")}.`,
                );
            else if (given.length !== 1)
                refuse(
                    given[1] ?? "namespace",
                    `Give exactly one of ${quoteArgument("namespace")}, ${quoteArgument("namespaces")} and, for a pipeline, ${quoteArgument("subjects")}.`,
                );
            else if (accounts.length !== (isGiven(role, "subjects") ? 0 : 1))
                refuse(
                    accounts.at(-1) ?? "serviceAccount",
                    `With a namespace, give either ${quoteArgument("serviceAccount")}, which is "*" for any, or ${quoteArgument("serviceAccounts")}. With ${quoteArgument("subjects")}, give neither.`,
                );
        }),
        refuseIf(
            ({ tokenTtl, tokenMaxTtl }) =>
                tokenTtl !== undefined &&
                tokenMaxTtl !== undefined &&
                parseDuration(tokenTtl) > parseDuration(tokenMaxTtl),
            "tokenMaxTtl",
            `Vault refuses a limit below ${quoteArgument("tokenTtl")}. Give at least that.`,
        ),
    );

const clusterSchema = schemaFor<VaultWorkloadsArgs>()
    .fields({
        issuer: wordField.refine(
            (issuer) => !isMistakenEksIssuer(issuer),
            "No EKS token has this issuer. Give what `aws eks describe-cluster --name CLUSTER --query cluster.identity.oidc.issuer` prints.",
        ),
        caBundle: caBundleField,
        publicKeys: z
            .array(parsedText((text) => parseSigningKeys(text, "publicKeys")))
            .min(1, "The list is empty. Give a key, or leave the list out so that Vault fetches the keys."),
        roles: mapOf(pathField, roleSchema),
        mount: mountField,
    })
    .check(
        refuseIf(
            (cluster) => !isGiven(cluster, "publicKeys") && !isIssuerUrl(cluster.issuer),
            "issuer",
            INVALID_ISSUER,
        ),
        refuseIf(
            (cluster) => isGiven(cluster, "publicKeys") && cluster.caBundle !== undefined,
            "caBundle",
            `With ${quoteArgument("publicKeys")}, Vault does not connect to the issuer. Leave one of them out.`,
        ),
    );

export const accessSchema = schemaFor<VaultAccessArgs>()
    .fields({
        address: originField,
        oidc: oidcSchema,
        groups: mapOf(
            textField(LABEL, `${INVALID_LABEL} Give the group's own name as ${quoteArgument("name")}.`),
            groupSchema,
        ).default({}),
        workloads: mapOf(textField(LABEL, INVALID_LABEL), clusterSchema).default({}),
        protect: protectField,
    })
    .check(
        rule(({ oidc, groups }, refuse) => {
            const hasGroups = Object.keys(groups).length > 0;
            if (!oidc && hasGroups)
                refuse(
                    "oidc",
                    `It is missing. Give the identity provider that has the ${nameArgument("groups")}.`,
                );
            if (oidc && !hasGroups)
                refuse(
                    "groups",
                    `Nobody could sign in. Give at least one group, for example { platform: { ${spellArgument("administrators")}: true } }.`,
                );
        }),
        rule(({ groups }, refuse) => {
            const names = knownEntries(groups).map(([label, group]) => {
                const name = isGiven(group, "name") ? ifKnown(group, "name") : label;
                return [`groups["${label}"].name`, name?.toLowerCase()] as const;
            });
            refuseDuplicates(
                refuse,
                names,
                "Vault ignores case. List each group once, with all its policies.",
            );
        }),
        rule(({ oidc, workloads }, refuse) => {
            const mounts = knownEntries(workloads).map(
                ([label, { mount }]) => [`workloads["${label}"].mount`, mount ?? deriveMount(label)] as const,
            );
            const all = [["oidc.mount", oidc?.mount] as const, ...mounts];
            refuseDuplicates(refuse, all, "Use a path only once.");
            for (const [property, mount] of all) {
                const [outer] = all.find(([, other]) => other && mount?.startsWith(`${other}/`)) ?? [];
                if (outer)
                    refuse(
                        property,
                        `It is below ${outer}, and Vault cannot nest auth methods. Use another path.`,
                    );
            }
        }),
    );

/** Returns the default path of a cluster's auth method. */
export function deriveMount(label: string): string {
    return `jwt-${label.toLowerCase()}`;
}

/** A name with a slash or a colon is a pointer, a URL or a URN, whose dots are its own. */
export function isDottedClaim(claim: string): boolean {
    return /^[^/:]+\.[^/:]+$/.test(claim);
}

/** Kubernetes nests its claims under the key "kubernetes.io". Only the flat claims of its legacy tokens begin alike. */
function findClaimMistake(claim: string): string | undefined {
    const [, path] = /^\/?kubernetes[./]io[./](.+)$/.exec(claim) ?? [];
    const isLegacy = /^kubernetes\.io\/serviceaccount\/(namespace|(secret|service-account)\.\w+)$/.test(
        claim,
    );
    if (path !== undefined && !isLegacy) {
        const pointer = `/kubernetes.io/${path.replaceAll(".", "/")}`;
        return claim === pointer
            ? undefined
            : `Kubernetes nests this claim under the key "kubernetes.io", so nobody could sign in. Write "${pointer}".`;
    }
    return isDottedClaim(claim)
        ? `Vault does not read a dot as a step into a nested claim, so nobody could sign in. Write "/${claim.replaceAll(".", "/")}", with a slash only where the token nests: a dot in a key's own name stays, as in "/${claim}".`
        : undefined;
}

function isIssuerUrl(text: string): boolean {
    return (
        /^https:\/\/[^\s/?#@]+(\/[^\s?#]*)?$/.test(text) &&
        URL.canParse(text) &&
        !text.includes("/.well-known")
    );
}
