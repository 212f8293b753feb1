/** Defines the defaults and limits of CertIssuers' arguments. */
import { z } from "zod";
import { policyArnField, tagsField } from "../../shared/arguments/aws-fields";
import { textField } from "../../shared/arguments/fields";
import { ifKnown, isGiven, knownEntries, refuseIf, rule, type Refuse } from "../../shared/arguments/rules";
import { mapOf, schemaFor, type Settings } from "../../shared/arguments/schema";
import { alertRuleFields, type AlertRuleArgs } from "../alerts";
import { isSubdomain } from "../api/names";
import { readinessFields } from "../readiness";
import { getAcmeIssuerName, getDnsServiceAccount } from "./issuers/acme";
import { createAcmeSchema } from "./issuers/acme-schema";
import type { CertIssuersArgs } from "./args";
import {
    buildChartValues,
    certManagerSchema,
    findConflicts,
    FORBIDDEN_VALUES,
    getControllerAccount,
    getMinor,
    getResourceNamespace,
    setsAmbientFlag,
    type CertManagerArgs,
} from "./cert-manager-settings";
import { getVaultServiceAccount } from "./issuers/vault";
import { createVaultIssuerSchema } from "./issuers/vault-schema";
import { nameArgument, quoteArgument, spellArgument } from "../../../provider/shared/text/naming";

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
        rule(checkAmbientIssuers),
        rule(checkChart),
        rule(checkVersion),
        rule(checkJwtNamespaces),
        rule(({ letsEncrypt, vault }, refuse) => {
            const reason = `${spellArgument("letsEncrypt")} already has an issuer with this name. Use another name.`;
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
            `ListenerSets need both ${spellArgument("enableGatewayApi")} and cert-manager 1.20 or later.`,
        );
    const own = { ...FORBIDDEN_VALUES, ...buildChartValues(minor, enableGatewayApi, enableListenerSets) };
    const reason =
        "CertIssuers sets this Helm value itself, from the chart's version and its other arguments. Remove it.";
    for (const path of findConflicts(certManager.values, own)) refuse(`certManager.values.${path}`, reason);
}

/** For each feature: the first minor version that has it, what earlier ones do, and an alternative to upgrading. */
const FEATURES = {
    alerts: [20, "has no metrics for issuers", "remove it"],
    profile: [18, "has no profiles", "remove it"],
    identity: [15, "does not support service account tokens for Route 53", "use another identity"],
    serverName: [
        18,
        `ignores it, and would expect the host name of ${quoteArgument("address")} in the certificate`,
        "remove it",
    ],
    jwt: [15, "cannot request a token for the role's audience", "appRole"],
    aws: [21, "cannot sign in with aws", `jwt, ${spellArgument("appRole")} or kubernetes`],
    kubernetes: [12, "cannot request tokens of a service account", "appRole"],
    caBundle: [11, "ignores it", "remove it"],
    caBundleSecretRef: [10, "ignores it", "caBundle"],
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
    if (ifKnown(acme, "caBundle") !== undefined) check("letsEncrypt.", acme, "caBundle");
    if (ifKnown(ifKnown(acme, "identity"), "type") === "irsa") check("letsEncrypt.", acme, "identity");
    for (const [name, issuer] of knownEntries(args.vault)) {
        const [path, auth] = [`vault["${name}"].`, ifKnown(issuer, "auth")];
        check(path, issuer, "serverName");
        check(path, issuer, "caBundleSecretRef");
        check(`${path}auth.`, auth, "kubernetes");
        check(`${path}auth.`, auth, "jwt");
        check(`${path}auth.`, auth, "aws");
        if (auth && "kubernetes" in auth) check(`${path}auth.kubernetes.`, auth.kubernetes, "audiences");
    }
}

function checkJwtNamespaces({ vault, certManager }: Values, refuse: Refuse): void {
    for (const [name, { auth, namespace = getResourceNamespace(certManager) }] of knownEntries(vault)) {
        if (!("jwt" in auth)) continue;
        const { jwt } = auth;
        if (jwt.namespace === undefined || jwt.namespace === namespace) continue;
        const reason = `The Vault role is bound to a service account in "${jwt.namespace}", but this issuer's is in "${namespace}". Use the role \`sign\`, and set VaultPki's ${spellArgument("workloads.certManager.namespace")} to "${namespace}".`;
        refuse(`vault["${name}"].auth.jwt.namespace`, reason);
    }
}

/** Lists the arguments with which an Issuer would use the controller's own permissions on AWS. */
export function listAmbientIssuers(args: Pick<IssuersArgs, "letsEncrypt" | "vault">): string[] {
    const { letsEncrypt, vault } = args;
    const properties = knownEntries(vault)
        .filter(
            ([, { auth, namespace }]) =>
                namespace !== undefined && "aws" in auth && !isGiven(auth.aws, "irsa"),
        )
        .map(([name]) => `vault["${name}"].auth.aws`);
    const isAmbient = letsEncrypt?.namespace !== undefined && letsEncrypt.identity.type !== "irsa";
    return isAmbient ? ["letsEncrypt.identity", ...properties] : properties;
}

function checkAmbientIssuers(args: Values, refuse: Refuse): void {
    if (isGiven(args.certManager, "existingVersion") || setsAmbientFlag(args.certManager.values)) return;
    const reason =
        "Without irsa, cert-manager uses its controller's own permissions, and only for ClusterIssuers. Use irsa, or remove namespace.";
    for (const property of listAmbientIssuers(args)) refuse(property, reason);
}

/** The controller's own service account can be used, but not created a second time. */
function checkAccounts(name: string, { letsEncrypt, vault, certManager }: Values, refuse: Refuse): void {
    const resourceNamespace = getResourceNamespace(certManager);
    const isController = (account: string | undefined, namespace: string): boolean =>
        account === getControllerAccount(certManager) && namespace === certManager.namespace;
    const reason = `cert-manager itself has a service account with this name. Use another name, or set ${nameArgument("createServiceAccount", "false")}.`;
    if (letsEncrypt?.identity.type === "irsa") {
        const account = getDnsServiceAccount(name, letsEncrypt, { resourceNamespace });
        if (!isSubdomain(account.name))
            refuse(
                "name",
                "A service account is named after the component. Use lower-case letters, digits and hyphens.",
            );
        if (letsEncrypt.createServiceAccount && isController(account.name, account.namespace))
            refuse("letsEncrypt.serviceAccount", reason);
    }
    for (const [issuer, { auth, namespace = resourceNamespace, createServiceAccount }] of knownEntries(vault))
        if (createServiceAccount && isController(getVaultServiceAccount(auth), namespace))
            refuse(`vault["${issuer}"].auth`, reason);
}
