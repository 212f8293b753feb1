/** Defines the VaultPki component: an issuing CA in Vault that is signed offline, and the policies of its clients. */
import * as pulumi from "@pulumi/pulumi";
import type * as Vault from "@pulumi/vault";
import type { IssuerLimits } from "../../kubernetes/api/issuer";
import { ResourceChain, waitForCheck } from "../../shared/pulumi/chain";
import { checkStillSigned } from "../../pki/keep-signed";
import type { SignIssuer } from "../../pki/offline-authority/development";
import { tieToCluster } from "../cluster-contents";
import { registerNamespace } from "../namespaces";
import { declareAppRoleAccess, listSecretIdExpiries } from "./access-check";
import type { AppRoleAccess } from "./auth/app-role";
import type { VaultPkiArgs } from "./args";
import { createClients, explainMissing } from "./auth/clients";
import { createAuthority } from "./authority/authority";
import { checkNewChain } from "./authority/check-chain";
import { formatSigningStep, validateIssuer } from "./authority/issuer";
import type { PkiContext } from "./context";
import { readLastUpdate } from "./last-update";
import { VaultLookups } from "./lookups";
import { lookUpNamespace } from "./namespace";
import { checkExistingObjects } from "./existing/check";
import type { PkiWorkloadRoles } from "./auth/workload-roles";
import { resolvePkiSettings, type VaultPkiSettings } from "./settings";
import type { SnapshotAccess } from "./auth/snapshot-role";
import { loadVault } from "./vault";
import { listUnwiseSettings } from "./warnings";
import { inform, warn, warnNow } from "../../shared/pulumi/warn";
import { lookUpInVault } from "../ownership/look-up-grants";
import { GateComponent } from "../../shared/gate-component";
import { pkiSchema, type ParsedPkiArgs } from "./schema";
import { resolvePlanned } from "../../shared/arguments/planned-values";
import { resolveUrn } from "../../shared/arguments/plain-values";
import { createPolicy } from "./takeover";

/** The argument that creates each of `workloadRoles`. */
const ROLE_ARGUMENTS = { sign: "workloads", snapshot: "workloads.backup", drill: "workloads.backup" };

/** The credentials of the clients that request certificates, take snapshots, and check test restores (drills). */
export interface AppRoles {
    /** Only present with the `certManager` argument. */
    readonly certManager: AppRoleAccess;
    /** Undefined without the `snapshot` argument. */
    readonly snapshot: SnapshotAccess | undefined;
    /** Undefined without the `drill` argument. */
    readonly drill: AppRoleAccess | undefined;
}

/**
 * An issuing CA in Vault or OpenBao, whose private key never leaves Vault. The CA's CSR is signed offline, for example
 * by OfflineAuthority's intermediate CA. Until then, everything but the issuer exists. A PKI role limits the
 * certificates that the CA issues, and cert-manager may request certificates only through that role.
 */
export class VaultPki extends GateComponent {
    /** The CA's stage: "requests" while its CSR waits to be signed, and "signed" once the `signed` argument is set. */
    public readonly stage: "requests" | "signed";
    /** Path for cert-manager's Vault issuer: `<mount>/sign/<role>`. */
    public readonly signPath: pulumi.Output<string>;
    /** Path of the issuer, `<mount>/issuer/<id>`; undefined until it is signed. */
    public readonly issuerPath: pulumi.Output<string | undefined>;
    /** The Vault namespace of all paths, or "" for the root. */
    public readonly namespace: pulumi.Output<string>;
    /** Name of the PKI role. */
    public readonly roleName: pulumi.Output<string>;
    /** The CSR for the issuer's newest key, PEM. */
    public readonly request: pulumi.Output<string>;
    /** Name of the policy for people who inspect the CA, revoke certificates, and issue new secret ids. */
    public readonly adminPolicy: pulumi.Output<string>;
    /** The credentials with which clients of AppRoles sign in. */
    public readonly approles: AppRoles;
    /** The roles of the `workloads` argument. Give them to VaultAccess, as `workloads.<label>.roles`. */
    public readonly workloadRoles: PkiWorkloadRoles;
    /** Path of the canary's mount, for VaultBackup's `vault.canaryMount`; undefined if no client takes snapshots. */
    public readonly canaryMount: string | undefined;
    /** The role's limits on certificates. Pass them to CertIssuers, so that GatewayTls's certificates follow the role. */
    public readonly limits: IssuerLimits;
    /**
     * The child that depends on all others. Pulumi exports no property that begins with two underscores.
     * @internal
     */
    public readonly __lastChild: pulumi.Resource;

    /**
     * @param signIssuer only for DevelopmentVault, which signs the issuer in the same deployment
     * @param handIn only for ProductionVault: what to do with the signed file
     */
    constructor(
        name: string,
        args: VaultPkiArgs,
        opts?: pulumi.ComponentResourceOptions,
        signIssuer?: SignIssuer,
        handIn?: string,
    ) {
        super(
            { type: "portcullis:index:VaultPki", services: { vault: lookUpInVault } },
            name,
            tieToCluster(args, opts),
        );
        const parsed = this.parseArgs(args, pkiSchema);
        const { pkisecret } = loadVault();
        const settings = resolvePkiSettings(parsed);
        this.stage = parsed.signed === undefined && signIssuer === undefined ? "requests" : "signed";
        const context = this.checkChanges(parsed, settings, opts?.dependsOn, handIn);
        const ca = createAuthority(context, signIssuer);
        const role = context.chain.create(
            pkisecret.SecretBackendRole,
            `${name}-role`,
            buildRoleArgs(settings),
        );
        const adminPolicy = createPolicy(context, "admin-policy");
        const { approles, workloadRoles, afterRelease } = createClients(context, parsed);
        const expiries = listSecretIdExpiries(name, settings, approles);
        this.__lastChild = context.chain.finish(this.recordAccess.bind(this), { expiries });

        this.approles = explainMissing<AppRoles>("approles", approles, { certManager: "certManager" });
        this.workloadRoles = explainMissing<PkiWorkloadRoles>("workloadRoles", workloadRoles, ROLE_ARGUMENTS);
        this.canaryMount = settings.canaryMount;
        this.signPath = pulumi.interpolate`${settings.mount}/sign/${role.name}`;
        registerNamespace(this.signPath, context.namespace.path);
        this.issuerPath = ca.issuer?.path ?? pulumi.output(undefined);
        this.namespace = ca.namespace;
        this.roleName = role.name;
        this.request = ca.request;
        this.adminPolicy = adminPolicy.name;
        this.limits = settings.limits;
        this.registerOutputs({
            ...this.collectOutputs(),
            // Waiting here keeps the program running until `releaseAuthMount` has declared its resource.
            stage: afterRelease(this.stage),
            keepOnDestroy: settings.keepOnDestroy,
            issuerChains: ca.issuer?.chains,
            approles,
            secretIds: context.secretIds,
            workloadRoles,
        });
    }

    /**
     * Runs the callback immediately if the `signed` argument is set, and otherwise not at all. Use it to declare
     * resources that request certificates. An unsigned CA refuses such requests, and cert-manager then waits an hour or
     * more to retry.
     *
     * @returns the callback's result; undefined if it did not run
     */
    public whenSigned<T>(declare: () => T): T | undefined {
        return this.stage === "signed" ? declare() : undefined;
    }

    /** Checks the certificates, the objects in Vault, and who loses access. Returns the context that waits for that. */
    private checkChanges(
        args: ParsedPkiArgs,
        settings: VaultPkiSettings,
        dependsOn: pulumi.ResourceOptions["dependsOn"],
        handIn: string | undefined,
    ): PkiContext {
        const [lookups, lastUpdate] = [new VaultLookups(this), readLastUpdate(this)];
        const deployed = this.createChildContext(args);
        const { name, guard } = deployed;
        const namespace = lookUpNamespace(this, lookups, lastUpdate);
        const limits = { domains: settings.limits.domains, leafLifetime: settings.leafLifetime };
        const issuer = args.signed && validateIssuer(args.signed, limits, new Date());
        const stillSigned = checkStillSigned(deployed, "certificates", args).then(() => {
            if (this.stage === "requests")
                inform(`${name}: ${formatSigningStep(handIn)}`, this, { isStanding: true });
        });
        const chainCheck = issuer && checkNewChain(deployed, issuer);
        const checks = Promise.all([stillSigned, chainCheck, resolvePlanned(args.reservedNames)]);
        const warnWithName = (message: string, { isNow = false } = {}): void => {
            (isNow ? warnNow : warn)(`${name}: ${message}`, this);
        };
        const context = { ...deployed, settings, issuer, lookups, lastUpdate, namespace, warn: warnWithName };
        for (const warning of listUnwiseSettings(settings)) context.warn(warning);
        const takeover = checks.then(() => guard(() => checkExistingObjects(context)));
        const found = takeover.then(() => ({ ...lookups.objects }));
        // `checks` reports a failure.
        const hasUntrustedRoot = chainCheck?.catch(() => false);
        const declaration = declareAppRoleAccess(
            context,
            args,
            buildRoleArgs(settings),
            found,
            hasUntrustedRoot,
        );
        const chain = new ResourceChain(
            this,
            waitForCheck(this.startAccessCheck(deployed, declaration), dependsOn),
        );
        return { ...context, chain, takeover, owner: resolveUrn(this.urn), secretIds: {} };
    }
}

/** Sets every input of the PKI role: the Vault provider's defaults allow localhost, wildcards and IP addresses. */
function buildRoleArgs(settings: VaultPkiSettings): Vault.pkisecret.SecretBackendRoleArgs {
    const lifetime = String(settings.leafLifetime);
    return {
        backend: settings.mount,
        name: settings.role,
        issuerRef: "default",
        ttl: lifetime,
        maxTtl: lifetime,
        organizations: [settings.organization],
        countries: [settings.country],
        allowedDomains: [...settings.limits.domains],
        allowSubdomains: settings.limits.allowSubdomains,
        allowBareDomains: settings.limits.allowBareDomains,
        allowWildcardCertificates: settings.limits.allowWildcards,
        allowAnyName: false,
        allowGlobDomains: false,
        allowedDomainsTemplate: false,
        allowLocalhost: false,
        allowIpSans: settings.limits.allowIpSans,
        enforceHostnames: true,
        cnValidations: ["hostname"],
        requireCn: settings.limits.requireCommonName,
        useCsrCommonName: true,
        useCsrSans: true,
        keyType: settings.limits.keyType,
        keyBits: settings.limits.keyBits,
        // Enough for TLS 1.2 and 1.3 with every kind of key.
        keyUsages: ["DigitalSignature"],
        serverFlag: true,
        clientFlag: settings.allowClientAuth,
        codeSigningFlag: false,
        emailProtectionFlag: false,
        // A certificate must be stored to be revocable by its serial number.
        noStore: false,
        generateLease: false,
    };
}
