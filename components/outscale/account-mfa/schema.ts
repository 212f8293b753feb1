/** Defines the defaults and limits of AccountMfa's arguments. Most limits are those of the children that get them. */
import { z } from "zod";
import { canRunProviders } from "../../../provider/engine/classes/engine";
import { UNKNOWN } from "../../../provider/engine/resource";
import { checkAccessKey } from "../../../provider/outscale/access-key/inputs";
import { checkKeyAudit } from "../../../provider/outscale/access-key/key-audit-inputs";
import { sdkProfileSchema } from "../../../provider/outscale/profile/inputs";
import { searchCriteriaSchema } from "../../../provider/outscale/rule/recorded-rule";
import {
    callerFields,
    clientCertificateSchema,
    ipRangeSchema,
    pemSchema,
} from "../../../provider/outscale/schemas";
import { certificateAuthority } from "../../../provider/pki/certificate-authority";
import { clientCertificate } from "../../../provider/pki/client-certificate";
import { pkcs12Bundle } from "../../../provider/pki/pkcs12-bundle";
import { tryParseDuration } from "../../../provider/shared/duration";
import { collectFailures } from "../../../provider/shared/invalid-args";
import { childRule, findChildFailures } from "../../shared/arguments/child-checks";
import { checkedText, generationField } from "../../shared/arguments/fields";
import {
    ifKnown,
    isGiven,
    knownEntries,
    refuseAll,
    refuseIf,
    rule,
    type Refuse,
} from "../../shared/arguments/rules";
import { allowNoValue, limitList, schemaFor, type Settings } from "../../shared/arguments/schema";
import type { AccountMfaArgs, CertificateRuleArgs } from "./args";
import { findIssuer, listGenerations } from "./authority";
import { findAccessKey, findClient, findClientWithKey, findOperator, isProtectedClient } from "./references";
import { nameArgument } from "../../../provider/shared/text/naming";

type Args = Required<AccountMfaArgs>;

/** Tests with Pulumi's usual mocks may use placeholders for PEM text. */
function findPemProblem(text: string | undefined): string | undefined {
    return canRunProviders() ? pemSchema.optional().safeParse(text).error?.issues[0]?.message : undefined;
}
const pemField = checkedText(findPemProblem);

// With `certificates`, the user supplies the authorities. Otherwise the component creates them.
const authoritySchema = schemaFor<Args["authority"]>()
    .fields({ certificates: z.record(z.string(), pemField), generation: generationField })
    .check(
        rule((authority, refuse) => {
            if ("certificates" in authority) return;
            const commonName = ifKnown(authority, "commonName") ?? UNKNOWN;
            const changes = { commonName, generation: undefined, keepPrevious: undefined };
            refuseAll(refuse, findChildFailures(certificateAuthority, authority, changes));
        }),
        refuseIf(
            (authority) =>
                !("certificates" in authority) &&
                authority.privateKeyFile?.path.includes("{generation}") === false,
            "privateKeyFile.path",
            'The path of the CA\'s key file is the same for every generation, so a rotation would keep the key. Add "{generation}" to the path, for example "keys/authority-{generation}.pem".',
        ),
    );

const ruleSchema = schemaFor<CertificateRuleArgs>()
    .fields({
        cns: limitList(z.string()),
        ipRanges: limitList(z.string()),
        description: z.string(),
    })
    .check(childRule(z.object({ ...callerFields, description: z.string() })));

const profilesSchema = z.record(z.string(), z.looseObject({})).check(
    rule((profiles, refuse) => {
        for (const [profile, value] of knownEntries(profiles)) {
            const changes = { profile, holder: undefined, accessKey: undefined };
            refuseAll(refuse, findChildFailures(sdkProfileSchema, value, changes), `["${profile}"]`);
        }
    }),
);

const DEFAULT_RULES = { certificate: {} };
const rangesSchema = z
    .array(ipRangeSchema)
    .min(1, "The list is empty. Give an address or a range, or leave the argument out.");
const keyPolicySchema = schemaFor<Args["trustedSession"]>().fields({ expire: allowNoValue(z.unknown()) });

const argsSchema = schemaFor<AccountMfaArgs>().fields({
    authority: authoritySchema.prefault({}),
    rules: z.record(z.string(), ruleSchema).prefault(DEFAULT_RULES),
    backupIpRanges: rangesSchema,
    addresses: z.record(z.string(), rangesSchema).default({}),
    protect: z.array(
        schemaFor<Args["protect"][number]>().fields({
            sourceIp: ipRangeSchema,
            certificatePem: pemField,
            authorityPems: z.array(pemField),
        }),
    ),
    keepDefaultRule: z.boolean().default(false),
    keepCockpitRule: z.boolean().default(false),
    defaultRule: z.looseObject({}).check(childRule(searchCriteriaSchema)),
    accessKeys: z
        .record(z.string(), z.looseObject({}).check(childRule({ check: checkAccessKey })))
        .default({}),
    trustedSession: keyPolicySchema,
    expiringKeys: keyPolicySchema,
    profiles: profilesSchema.default({}),
    bundles: z
        .record(
            z.string(),
            z
                .looseObject({})
                .check(childRule(pkcs12Bundle, { certificatePem: UNKNOWN, privateKeyPem: UNKNOWN })),
        )
        .default({}),
});
type Values = z.output<typeof argsSchema>;

export const accountSchema = argsSchema.check(
    rule(checkWayIn),
    rule(checkLabels),
    rule(checkIssuedClients),
    rule(checkGivenCertificates),
    rule(checkReferences),
    rule(checkModes),
    rule(checkKeyPolicy),
);
export type AccountSettings = Settings<AccountMfaArgs, typeof accountSchema>;

function checkWayIn(args: Values, refuse: Refuse): void {
    if (isGiven(args, "clients")) return;
    if (Object.keys(args.addresses).length === 0 && !args.keepDefaultRule)
        refuse(
            "clients",
            `Say who gets in: ${nameArgument("clients", "{ ada: {} }")} with certificates, or ${nameArgument("addresses", '{ office: ["…"] }')} without.`,
        );
    const isSet = {
        authority: Object.keys(args.authority).length > 0,
        rules: JSON.stringify(args.rules) !== JSON.stringify(DEFAULT_RULES),
        operator: isGiven(args, "operator"),
    };
    for (const [name] of Object.entries(isSet).filter(([, value]) => value))
        refuse(
            name,
            `${nameArgument(name)} is for certificates, and the program has no ${nameArgument("clients")}. Remove it.`,
        );
}

function checkLabels({ authority, rules, addresses }: Values, refuse: Refuse): void {
    const labels =
        "certificates" in authority
            ? Object.keys(authority.certificates)
            : listGenerations(authority).map(String);
    // Names can collide: rule `ops` with authority `eu-1`, and rule `ops-eu` with authority `1`.
    const names = Object.keys(rules).flatMap((name) => labels.map((label) => `${name}-${label}`));
    const duplicate = names.find((name, index) => names.indexOf(name) !== index);
    if (duplicate !== undefined)
        refuse(
            "rules",
            `Two combinations of rule and CA would have the same name, "${duplicate}". Choose other names in ${nameArgument("rules")}, or other labels in ${nameArgument("authority.certificates")}.`,
        );
    for (const label of Object.keys(addresses))
        if ([...names, "backup", "default-rule", "cockpit-rule"].includes(label))
            refuse(
                `addresses["${label}"]`,
                `The name "${label}" is that of another rule of the component. Choose another.`,
            );
    if ("certificates" in authority)
        findIssuer(
            labels.map((label) => ({ label })),
            authority,
        );
}

function checkIssuedClients(args: Values, refuse: Refuse): void {
    const authority = ifKnown(args, "authority") ?? {};
    const canIssue =
        !("certificates" in authority) ||
        isGiven(authority, "privateKeyPem") ||
        isGiven(authority, "privateKeyFile");
    for (const [name, client] of knownEntries(args.clients)) {
        if ("certificatePem" in client) continue;
        const property = `clients["${name}"]`;
        if (!canIssue)
            refuse(
                property,
                `Cannot issue a certificate for the client "${name}": the CA has no private key. Set ${nameArgument("authority.privateKeyPem")} or ${nameArgument("authority.privateKeyFile")}, or the client's own ${nameArgument("certificatePem")}.`,
            );
        const changes = {
            ...(!isGiven(client, "commonName") && { commonName: name }),
            ...(isGiven(client, "csrPem") && !canRunProviders() && { csrPem: UNKNOWN }),
            authorityCertificatePem: UNKNOWN,
            authorityPrivateKeyPem: UNKNOWN,
        };
        refuseAll(refuse, findChildFailures(clientCertificate, client, changes), property);
    }
}

function checkGivenCertificates(args: Values, refuse: Refuse): void {
    for (const [name, client] of knownEntries(args.clients)) {
        if (!("certificatePem" in client) || !isProtectedClient(name, args.protect)) continue;
        const problem = findPemProblem(ifKnown(client, "certificatePem"));
        if (problem !== undefined) refuse(`clients["${name}"].certificatePem`, problem);
    }
    const { operator } = args;
    if (typeof operator === "object" && canRunProviders())
        refuseAll(refuse, findChildFailures(z.object({ operator: clientCertificateSchema }), { operator }));
}

/** Checks that the clients and access keys that other arguments name exist. */
function checkReferences(args: Values, refuse: Refuse): void {
    const clients = Object.entries(args.clients ?? {}).map(([name, client]) => {
        const hasKey =
            "certificatePem" in client ? isGiven(client, "privateKeyPem") : !isGiven(client, "csrPem");
        return { name, ...(hasKey && { privateKeyPem: UNKNOWN }) };
    });
    const operator = ifKnown(args, "operator");
    const failures = collectFailures(
        () => typeof operator === "string" && findOperator(operator, clients),
        ...knownEntries(ifKnown(args, "protect")).map(
            ([, entry]) =>
                () =>
                    "client" in entry && findClient(entry.client, clients, "protect"),
        ),
        ...Object.keys(args.bundles).map((client) => () => findClientWithKey(client, clients, "bundles")),
        ...knownEntries(args.profiles).flatMap(([profile, { holder, accessKey }]) => [
            () => findClientWithKey(holder, clients, `profiles["${profile}"]`),
            () =>
                typeof accessKey === "string" &&
                findAccessKey(accessKey, new Map(Object.entries(args.accessKeys)), `profiles["${profile}"]`),
        ]),
    );
    refuseAll(refuse, failures);
}

function checkModes(args: Values, refuse: Refuse): void {
    const [hasSession, hasKeys] = [isGiven(args, "trustedSession"), isGiven(args, "expiringKeys")];
    if (hasSession && hasKeys)
        refuse(
            "expiringKeys",
            `${nameArgument("trustedSession")} makes the keys expire too. Remove one of the two.`,
        );
    if (ifKnown(args, "secureMode") === true) {
        if (!hasSession && !hasKeys)
            refuse(
                "secureMode",
                `The secure mode needs a maximum lifetime of access keys. Set ${nameArgument("expiringKeys.maxAccessKeyExpiration")}, for example to "90d".`,
            );
        return;
    }
    const addressRule = isGiven(args, "backupIpRanges")
        ? "backupIpRanges"
        : Object.keys(args.addresses).length > 0
          ? "addresses"
          : (["keepDefaultRule", "keepCockpitRule"] as const).find((key) => ifKnown(args, key));
    if (hasSession && addressRule !== undefined)
        refuse(
            addressRule,
            `${nameArgument(addressRule)} requires a rule that only checks the address, but in a trusted session every rule must name a CA. Remove ${nameArgument(addressRule)}, or first deploy ${nameArgument("expiringKeys")} in place of ${nameArgument("trustedSession")}.`,
        );
}

function checkKeyPolicy(args: Values, refuse: Refuse): void {
    const argument = isGiven(args, "trustedSession") ? "trustedSession" : "expiringKeys";
    if (!isGiven(args, argument)) return;
    const session = ifKnown(args, argument);
    const maximum = ifKnown(session, "maxAccessKeyExpiration");
    const audit = {
        maxAccessKeyExpiration: maximum,
        expire: ifKnown(session, "expire") ?? {},
        remove: ifKnown(session, "remove") ?? [],
    };
    refuseAll(refuse, findChildFailures({ check: checkKeyAudit }, audit), argument);
    for (const [name, key] of knownEntries(args.accessKeys)) {
        const lifetime = ifKnown(key, "lifetime") ?? "";
        if (!isGiven(key, "lifetime") && !isGiven(key, "expirationDate"))
            refuse(
                `accessKeys["${name}"]`,
                `The access key "${name}" would never expire, but with ${nameArgument(argument)} every key must. Set its ${nameArgument("lifetime")} or ${nameArgument("expirationDate")}.`,
            );
        if (
            maximum !== undefined &&
            (tryParseDuration(lifetime) ?? 0) >= (tryParseDuration(maximum) ?? Infinity)
        )
            refuse(
                `accessKeys["${name}"].lifetime`,
                `The access key "${name}" would last ${lifetime}, but every key must expire within the maximum of ${maximum}. Shorten ${nameArgument("lifetime")}, or lengthen ${nameArgument(`${argument}.maxAccessKeyExpiration`)}.`,
            );
    }
}
