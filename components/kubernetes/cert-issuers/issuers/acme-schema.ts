/** Defines the defaults and limits of CertIssuers' `letsEncrypt`. */
import { z } from "zod";
import { oidcProviderArnField, regionField, roleArnField } from "../../../shared/arguments/aws-fields";
import { checkedText, textField } from "../../../shared/arguments/fields";
import { isGiven, refuseIf, rule } from "../../../shared/arguments/rules";
import { schemaFor } from "../../../shared/arguments/schema";
import { createCaBundleField } from "../../../vault/connection-validation";
import { durationField, eksClusterField, namespaceField, serviceAccountField } from "../../api/fields";
import { isHostName, isWildcard } from "../../api/names";
import type { DnsIdentityArgs, LetsEncryptArgs } from "../args";
import { findProfileProblem, isLetsEncrypt } from "../profiles";
import { nameArgument, spellArgument } from "../../../../provider/shared/text/naming";

/** Matches reserved domains, which receive no email (RFC 2606, RFC 6761). */
const RESERVED_DOMAIN = /(^|\.)(example\.(com|net|org)|example|invalid|localhost|local|test)$/;

function parseEmailHost(email: string): string {
    return /^[A-Za-z0-9.!#$%&'*+/=?^_`{|}~-]{1,64}@([^@]+)$/.exec(email)?.[1] ?? "";
}

function isDomain(text: string): boolean {
    return isHostName(text) && !isWildcard(text);
}

const zoneField = checkedText((zone) =>
    isDomain(zone)
        ? undefined
        : `Invalid DNS zone ${JSON.stringify(zone.slice(0, 255))}. Use at least two labels in lower case, without "*", such as "example.org".`,
);
const serverField = textField(
    (text) => URL.canParse(text) && new URL(text).protocol === "https:" && !text.includes("@"),
    "Invalid directory URL. Use a URL that begins with https://.",
);

const identitySchema = schemaFor<DnsIdentityArgs>().fields({
    clusterName: eksClusterField,
    roleArn: roleArnField,
    oidcProviderArn: oidcProviderArnField,
});

export function createAcmeSchema(now: Date) {
    return schemaFor<LetsEncryptArgs>()
        .fields({
            email: textField(
                (email) => isDomain(parseEmailHost(email)),
                "Invalid email address. Use a single address, without a display name, with its host in lower case.",
            ),
            zones: z
                .array(zoneField)
                .min(1, 'No zone is listed, so nothing could be issued. Add a zone such as "example.org".'),
            hostedZoneId: textField(
                /^Z[A-Z0-9]{1,31}$/,
                'Invalid hosted zone ID. Use the ID from Route 53, without "/hostedzone/", such as "Z0123456789ABCDEFGHIJ".',
            ),
            region: regionField,
            environments: z
                .array(z.string())
                .refine(
                    (list) => list.length > 0 && new Set(list).size === list.length,
                    'Use "staging", "production", or both, each once.',
                )
                .default(["staging", "production"]),
            servers: schemaFor<NonNullable<LetsEncryptArgs["servers"]>>()
                .fields({ staging: serverField, production: serverField })
                .prefault({}),
            caBundle: createCaBundleField(now, { allowsLeaves: true }),
            leafLifetime: durationField("90d"),
            namespace: namespaceField,
            profile: textField(/^\S+$/, 'Invalid profile name. Use a name such as "tlsserver".'),
            serviceAccount: serviceAccountField,
            createServiceAccount: z.boolean().default(true),
            identity: identitySchema,
        })
        .check(
            rule(({ email, environments, servers }, refuse) => {
                const host = parseEmailHost(email);
                const reason = `Let's Encrypt creates no account for the reserved domain "${host}". Use an address that somebody reads.`;
                if (RESERVED_DOMAIN.test(host) && environments.some((name) => isLetsEncrypt(servers[name])))
                    refuse("email", reason);
            }),
            refuseIf(
                (acme) =>
                    acme.caBundle !== undefined &&
                    !acme.environments.some((name) => isGiven(acme.servers, name)),
                "caBundle",
                `${spellArgument("caBundle")} only applies to custom ACME servers, not to Let's Encrypt. Set servers, or remove ${spellArgument("caBundle")}.`,
            ),
            rule((acme, refuse) => {
                if (!acme.environments.some((name) => isLetsEncrypt(acme.servers[name]))) return;
                const problem = findProfileProblem(acme);
                if (problem !== undefined) refuse("profile", problem);
            }),
            refuseIf(
                (acme) => isGiven(acme, "serviceAccount") && acme.identity.type !== "irsa",
                "serviceAccount",
                `Only the identity "irsa" uses a separate service account. Remove ${spellArgument("serviceAccount")}.`,
            ),
            refuseIf(
                (acme) =>
                    !acme.createServiceAccount &&
                    acme.identity.type === "irsa" &&
                    !isGiven(acme, "serviceAccount"),
                "serviceAccount",
                `${spellArgument("serviceAccount")} is required with ${nameArgument("createServiceAccount", "false")}. Give the name of the existing service account.`,
            ),
        );
}
