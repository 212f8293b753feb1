/** Defines the defaults and limits of CertIssuers' arguments. */
import { z } from "zod";
import { policyArnField, tagsField } from "../../shared/arguments/aws-fields";
import { textField } from "../../shared/arguments/fields";
import { ifKnown, isGiven, knownEntries, refuseIf, rule, type Refuse } from "../../shared/arguments/rules";
import { mapOf, schemaFor, type Settings } from "../../shared/arguments/schema";
import { alertRuleFields, type AlertRuleArgs } from "../alerts";
import { isSubdomain } from "../api/names";
import { readinessFields } from "../readiness";
import { getAcmeIssuerName, getDnsServiceAccount } from "./acme";
import { createAcmeSchema } from "./acme-schema";
import type { CertIssuersArgs } from "./args";
import {
    buildChartValues,
    certManagerSchema,
    findConflicts,
    FORBIDDEN_VALUES,
    getControllerAccount,
    getMinor,
    type CertManagerArgs,
} from "./cert-manager-settings";
import { getVaultServiceAccount } from "./vault";
import { createVaultIssuerSchema } from "./vault-schema";

export type IssuersArgs = Omit<CertIssuersArgs, "certManager"> & { certManager?: CertManagerArgs };
type Values = z.output<ReturnType<typeof createFields>>;
export type ParsedIssuersArgs = Settings<IssuersArgs, typeof createFields>;

const issuerNameField = textField(
    isSubdomain,
    'Invalid issuer name. Use lower-case letters, digits and hyphens, such as "vault".',
);

function createFields(now: Date) {
    return schemaFor<IssuersArgs>().fields({
        certManager: certManagerSchema.prefault({}),
        enableGatewayApi: z.boolean().default(true),
        enableListenerSets: z.boolean().default(false),
        letsEncrypt: createAcmeSchema(now),
        vault: mapOf(issuerNameField, createVaultIssuerSchema(now)).default({}),
        ...readinessFields,
        alerts: schemaFor<AlertRuleArgs>().fields(alertRuleFields),
        permissionsBoundary: policyArnField,
        tags: tagsField,
    });
}

export function createIssuersSchema(name: string, now: Date): z.ZodType<Values> {
    return createFields(now).check(
        refuseIf(
            (args) => args.enableListenerSets && isGiven(args.certManager, "existingVersion"),
            "enableListenerSets",
            "An existing cert-manager has its own settings. Remove enableListenerSets, and set gatewayAPI.enableListenerSet and the feature gate ListenerSets in cert-manager's configuration.",
        ),
        rule(checkChart),
        rule(checkVersion),
        rule(checkJwtNamespaces),
        rule(({ letsEncrypt, vault }, refuse) => {
            const reason = "letsEncrypt already has an issuer with this name. Use another name.";
            for (const issuer of letsEncrypt?.environments.map(getAcmeIssuerName) ?? [])
                if (isGiven(vault, issuer)) refuse(`vault["${issuer}"]`, reason);
        }),
        rule((args, refuse) => {
            checkAccounts(name, args, refuse);
        }),
        // IAM role names have at most 64 characters, of which "-dns-role" and Pulumi's random suffix take 17.
        refuseIf(
            ({ letsEncrypt: acme }) =>
                acme !== undefined &&
                acme.identity.type !== "ambient" &&
                !("roleArn" in acme.identity) &&
                !/^[\w+=,.@-]{1,47}$/.test(name),
            "name",
            "An IAM role is named after the component. Use at most 47 letters, digits and hyphens.",
        ),
        refuseIf(
            (args) => isGiven(args, "alerts") && !isSubdomain(name),
            "name",
            "The PrometheusRule is named after the component. Use lower-case letters, digits and hyphens.",
        ),
    );
}

function checkChart({ certManager, enableGatewayApi, enableListenerSets }: Values, refuse: Refuse): void {
    if (isGiven(certManager, "existingVersion")) return;
    const minor = getMinor(certManager);
    if (enableListenerSets && (!enableGatewayApi || minor < 20))
        refuse(
            "enableListenerSets",
            "ListenerSets need both enableGatewayApi and cert-manager 1.20 or later.",
        );
    const own = { ...FORBIDDEN_VALUES, ...buildChartValues(minor, enableGatewayApi, enableListenerSets) };
    const reason =
        "The component sets this itself, from the chart's version and its other arguments. Remove it.";
    for (const path of findConflicts(certManager.values, own)) refuse(`certManager.values.${path}`, reason);
}

/** For each feature: the first minor version that has it, what earlier ones do, and an alternative to upgrading. */
const FEATURES = {
    alerts: [20, "has no metrics for issuers", "remove it"],
    profile: [18, "has no profiles", "remove it"],
    identity: [15, "does not support service account tokens for Route 53", "another identity"],
    serverName: [
        18,
        "ignores it, and would expect the host name of `address` in the certificate",
        "remove it",
    ],
    jwt: [15, "cannot request a token for the role's audience", "appRole"],
    aws: [21, "cannot sign in with aws", "jwt, appRole or kubernetes"],
    audiences: [15, "ignores it", "remove it"],
} as const;

function checkVersion(args: Values, refuse: Refuse): void {
    const minor = getMinor(args.certManager);
    const check = (prefix: string, owner: object | undefined, feature: keyof typeof FEATURES): void => {
        const [first, problem, alternative] = FEATURES[feature];
        const reason = `cert-manager 1.${minor} ${problem}. Use version 1.${first} or later, or ${alternative}.`;
        if (minor < first && feature in (owner ?? {})) refuse(`${prefix}${feature}`, reason);
    };
    const acme = ifKnown(args, "letsEncrypt");
    check("", args, "alerts");
    check("letsEncrypt.", acme, "profile");
    if (ifKnown(ifKnown(acme, "identity"), "type") === "irsa") check("letsEncrypt.", acme, "identity");
    for (const [name, issuer] of knownEntries(args.vault)) {
        const [path, auth] = [`vault["${name}"].`, ifKnown(issuer, "auth")];
        check(path, issuer, "serverName");
        check(`${path}auth.`, auth, "jwt");
        check(`${path}auth.`, auth, "aws");
        if (auth && "kubernetes" in auth) check(`${path}auth.kubernetes.`, auth.kubernetes, "audiences");
    }
}

function checkJwtNamespaces({ vault, certManager }: Values, refuse: Refuse): void {
    for (const [name, { auth, namespace = certManager.namespace }] of knownEntries(vault)) {
        if (!("jwt" in auth)) continue;
        const { jwt } = auth;
        if (jwt.namespace === undefined || jwt.namespace === namespace) continue;
        const reason = `The role admits a service account in "${jwt.namespace}", but this issuer's is in "${namespace}". Give the role \`sign\`, and set VaultPki's workloads.certManager.namespace to "${namespace}".`;
        refuse(`vault["${name}"].auth.jwt.namespace`, reason);
    }
}

/** Two service accounts with one name would overwrite each other, or make the update fail halfway. */
function checkAccounts(name: string, { letsEncrypt, vault, certManager }: Values, refuse: Refuse): void {
    const owners = new Map([
        [`${certManager.namespace}/${getControllerAccount(certManager)}`, "cert-manager itself"],
    ]);
    if (letsEncrypt?.identity.type === "irsa") {
        const account = getDnsServiceAccount(name, letsEncrypt, certManager);
        const key = `${account.namespace}/${account.name}`;
        if (!isSubdomain(account.name))
            refuse(
                "name",
                "A service account is named after the component. Use lower-case letters, digits and hyphens.",
            );
        if (owners.has(key))
            refuse(
                "letsEncrypt.serviceAccount",
                "cert-manager itself has a service account with this name. Use another name.",
            );
        owners.set(key, "letsEncrypt");
    }
    for (const [issuer, { auth, namespace = certManager.namespace }] of knownEntries(vault)) {
        const account = getVaultServiceAccount(auth);
        if (account === undefined) continue;
        const owner = owners.get(`${namespace}/${account}`);
        owners.set(`${namespace}/${account}`, `vault["${issuer}"]`);
        if (owner === undefined) continue;
        const reason = `Its service account ${JSON.stringify(account)} is also used by ${owner}. Use a separate one for each issuer.`;
        refuse(`vault["${issuer}"].auth`, reason);
    }
}
