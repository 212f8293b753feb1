/** Defines the CertIssuers component, which installs cert-manager and creates Let's Encrypt and Vault issuers. */
import * as pulumi from "@pulumi/pulumi";
import type { CertificateDefaults } from "../api/issuer";
import { compareWithChildren, refuseSwaps, reportGains } from "../../shared/access/gains";
import { resolvePlanned } from "../../shared/arguments/planned-values";
import { createInputGate } from "../../shared/pulumi/guard";
import { isRenderingYaml } from "../../shared/kubernetes/rendering";
import { buildPrometheusRule, type AlertRuleArgs } from "../alerts";
import { buildAcmeIssuer, type Environment } from "./issuers/acme";
import { buildIssuerAlerts } from "./alerts";
import type { CertIssuersArgs, VaultIssuerArgs } from "./args";
import { dependOnInstallation, type BaseContext, type Installation, type IssuersContext } from "./context";
import { compareIssuers, listCaBundles } from "./gains";
import {
    DNS_ACCOUNT_SUFFIX,
    createDnsIdentity,
    rejectServiceAccountRename,
    type DnsIdentity,
} from "./identity";
import { installCertManager, rejectReleaseRemoval } from "./installation";
import { declareIssuer, type IssuerHandle, type IssuerDefinition } from "./issuer";
import { kubernetes } from "./kubernetes";
import { resolveCertManager } from "./cert-manager-settings";
import { createIssuersSchema, type IssuersArgs, type ParsedIssuersArgs } from "./schema";
import { getAcmeCertificateDefaults, getAcmeLimits } from "./profiles";
import { declareTokenAccounts, type TokenAccount } from "./token-accounts";
import { getVaultServiceAccount, buildVaultIssuer } from "./issuers/vault";
import type { VaultIssuerSettings } from "./issuers/vault-schema";
import { Component } from "../../shared/component";
import type { Context } from "../../shared/children/context";
import { warnAboutIssuers, warnAboutZones } from "./warnings";

export type { IssuerHandle };

/** The warning for a user who sets `retainOnDelete` on the component. */
const RETAINED_ISSUER_WARNING =
    "an issuer that is taken out of the program stays in the cluster, and may still issue certificates. Delete it with kubectl.";

/** What a default Vault role requires. Programs read it from an issuer without `limits`, for their own Certificates. */
const VAULT_ROLE_DEFAULTS: CertificateDefaults = { keyAlgorithm: "RSA-2048", commonName: true };

/** Issuers by name. The Let's Encrypt issuers are present only if they are configured. */
export type IssuerHandles<VaultIssuer extends string = string> = Readonly<
    Partial<Record<`letsencrypt-${Environment}`, IssuerHandle>> & Record<VaultIssuer, IssuerHandle>
>;

/**
 * Installs cert-manager with its Helm chart, or uses an existing one, and creates issuers. Let's Encrypt issuers use
 * DNS challenges in one Route 53 hosted zone; Vault and OpenBao issuers use a signing role. The component refuses
 * mistakes that cert-manager would only report in an object's status, or retry forever. If all arguments are known in
 * the preview, the preview already fails.
 */
export class CertIssuers<VaultIssuer extends string = string> extends Component {
    /** The issuers by name: `letsencrypt-staging`, `letsencrypt-production`, and those in `vault`. */
    public readonly issuers: IssuerHandles<VaultIssuer>;
    /** The namespace for the secrets of ClusterIssuers, usually cert-manager's. Resources that use it are created after the chart. */
    public readonly namespace: pulumi.Output<string>;
    /** The ARN of the role for DNS challenges. Undefined if the controller uses its own permissions. */
    public readonly dnsRoleArn: pulumi.Output<string | undefined>;
    /**
     * The subject of cert-manager's service account tokens, for the trust policy of `identity.roleArn`. Undefined
     * unless `identity.type` is "irsa".
     */
    public readonly dnsSubject: pulumi.Output<string | undefined>;

    private readonly installation: Installation | undefined;

    /** @throws PortcullisError InvalidInput listing every invalid argument, each with its remedy */
    constructor(name: string, args: CertIssuersArgs<VaultIssuer>, opts?: pulumi.ComponentResourceOptions) {
        super({ type: "portcullis:index:CertIssuers", retainWarning: RETAINED_ISSUER_WARNING }, name, opts);
        const given: IssuersArgs = args;
        const parsed = this.parseArgs(given, createIssuersSchema(name, new Date()));
        warnAboutIssuers(this, parsed);
        const checked = checkChanges(this.createChildContext(parsed), parsed);
        const identity = parsed.letsEncrypt && createDnsIdentity(checked, parsed.letsEncrypt);
        const context = { ...checked, installation: installCertManager(checked, parsed, identity) };
        this.installation = context.installation;
        const definitions = defineIssuers(context, parsed, given, identity);
        const gains = compareWithChildren(
            context,
            compareIssuers(parsed, definitions, identity?.trustPolicy),
        );
        reportGains(context, context.caBundles, gains);
        const issuers = declareIssuers(context, parsed, definitions);
        if (parsed.alerts !== undefined) declareAlerts(context, definitions, parsed.alerts);

        // The cast is safe: the keys are the names in `vault` and those from `getAcmeIssuerName`.
        this.issuers = issuers as unknown as IssuerHandles<VaultIssuer>;
        this.namespace = getInstalledNamespace(context);
        this.dnsRoleArn = identity?.roleArn ?? pulumi.output(undefined);
        this.dnsSubject = pulumi.output(identity?.subject);
        this.registerOutputs({ ...this.collectOutputs(), installation: undefined });
    }

    /** Waits until cert-manager is declared. Pulumi awaits this method before it lists children for a `dependsOn`. */
    protected override async initialize(): Promise<void> {
        // `super` calls this method, so yield until the rest of the constructor has run.
        await Promise.resolve();
        await Promise.allSettled([this.installation]);
    }
}

/** Starts the checks. Returns the context whose `gate` holds an input back until they have passed. */
function checkChanges(context: Context<BaseContext["tags"]>, args: ParsedIssuersArgs) {
    const caBundles = compareWithChildren(context, (read) => listCaBundles(args, read));
    const swaps = refuseSwaps(context, caBundles, args.allowLockout);
    const manager = resolveCertManager(args.certManager);
    const passed = Promise.all([resolvePlanned({ ...args, tags: undefined }), swaps]).then(async () => {
        await warnAboutZones(context.parent, args);
        await rejectServiceAccountRename(context, args.letsEncrypt);
        await rejectReleaseRemoval(context, manager);
    });
    const [gate, isRendering] = [createInputGate(passed), isRenderingYaml(context.parent)];
    return {
        ...context,
        manager,
        gate,
        isRendering,
        caBundles,
        permissionsBoundary: args.permissionsBoundary,
    };
}

/** The output is derived from URNs, so that every resource that uses it waits for the installation. */
function getInstalledNamespace({ installation, manager }: IssuersContext): pulumi.Output<string> {
    const urns = Promise.resolve(installation).then((resources) => resources.map(({ urn }) => urn));
    return pulumi.output(urns).apply(() => manager.resourceNamespace);
}

function declareIssuers(
    context: IssuersContext,
    args: ParsedIssuersArgs,
    issuers: readonly IssuerDefinition[],
) {
    return Object.fromEntries(
        issuers.map((each) => [each.object.metadata.name, declareIssuer(context, args, each)]),
    );
}

/** Declares the issuers' service accounts, and returns a definition of each issuer. */
function defineIssuers(
    context: IssuersContext,
    { letsEncrypt, vault }: ParsedIssuersArgs,
    given: IssuersArgs,
    identity: DnsIdentity | undefined,
): readonly IssuerDefinition[] {
    const accounts = new Map<string, TokenAccount>();
    if (identity?.account !== undefined) {
        const isExisting = letsEncrypt?.createServiceAccount === false;
        accounts.set(DNS_ACCOUNT_SUFFIX, { ...identity.account, isExisting });
    }
    for (const [issuer, args] of Object.entries(vault)) {
        const name = getVaultServiceAccount(args.auth);
        const namespace = args.namespace ?? context.manager.resourceNamespace;
        if (name !== undefined)
            accounts.set(`${issuer}-vault`, { name, namespace, isExisting: !args.createServiceAccount });
    }
    const getAccountResources = declareTokenAccounts(context, accounts);
    return [
        ...(letsEncrypt && identity
            ? defineAcmeIssuers(context, letsEncrypt, identity, getAccountResources(DNS_ACCOUNT_SUFFIX))
            : []),
        ...Object.entries(vault).map(([issuer, args]) =>
            defineVaultIssuer(issuer, args, given.vault?.[issuer], getAccountResources(`${issuer}-vault`)),
        ),
    ];
}

function defineAcmeIssuers(
    { manager }: IssuersContext,
    args: NonNullable<ParsedIssuersArgs["letsEncrypt"]>,
    { token, dependencies }: DnsIdentity,
    accountResources: readonly pulumi.Resource[],
): readonly IssuerDefinition[] {
    return args.environments.map((environment) => {
        const limits = getAcmeLimits(args, args.servers[environment]);
        return {
            object: buildAcmeIssuer(args, { environment, token }),
            dependencies: [...accountResources, ...dependencies],
            limits,
            certificateDefaults: getAcmeCertificateDefaults(limits, manager),
            waitsByDefault: true,
            // With Pod Identity, a controller that started before the association cannot issue until it restarts.
            issuesWhenReady: args.identity.type !== "podIdentity",
        };
    });
}

function defineVaultIssuer(
    name: string,
    args: VaultIssuerSettings,
    given: VaultIssuerArgs | undefined,
    dependencies: readonly pulumi.Resource[],
): IssuerDefinition {
    const { caBundleSecretRef, auth, limits, certificateDefaults } = args;
    return {
        object: buildVaultIssuer(name, args, given),
        dependencies,
        limits,
        certificateDefaults: certificateDefaults ?? (limits === undefined ? VAULT_ROLE_DEFAULTS : undefined),
        // An AppRole or a CA bundle reference needs a Secret that may only be created after the deployment.
        waitsByDefault: !("appRole" in auth) && caBundleSecretRef === undefined,
        issuesWhenReady: true,
    };
}

function declareAlerts(context: IssuersContext, issuers: readonly IssuerDefinition[], alerts: AlertRuleArgs) {
    const { name, manager, parent, gate } = context;
    const monitored = issuers.map(({ object }) => object.metadata);
    const metadata = { name: `${name}-issuers`, namespace: manager.namespace };
    const rule = buildPrometheusRule(metadata, alerts, buildIssuerAlerts(monitored, alerts));
    new (kubernetes("apiextensions/customResource").CustomResource)(
        `${name}-alerts`,
        { ...rule, spec: gate(rule.spec) },
        { parent, dependsOn: dependOnInstallation(context) },
    );
}
