/** Defines SshCertificates, which replaces SSH keys with short-lived certificates that KMS or Vault signs. */
import * as pulumi from "@pulumi/pulumi";
import type { TrustedAuthority } from "../../../workloads/ssh/certificates/settings";
import { buildSignPath, formatVaultSigner } from "../../../workloads/ssh/certificates/vault-signer";
import { ResourceChain } from "../../shared/pulumi/chain";
import { resolvePlanned } from "../../shared/arguments/planned-values";
import { createInputGate } from "../../shared/pulumi/guard";
import { getArnScope } from "../../shared/aws/arn-scope";
import { subscribeToInstances } from "../instance-events";
import { createFunctionPrerequisites, grantToRoles, scheduleReconciliation } from "../packaged-function";
import { chooseWorkerTag, type SshWorkerTag } from "../worker-tag";
import { describeAccess, listSigningSettings, readDeployedGates } from "./access";
import type { SshCertificatesArgs } from "./args";
import { aws } from "./aws";
import { findExtensionWarnings } from "./extension-warnings";
import { createKmsAuthorities } from "./kms-authorities";
import { createKmsSigner } from "./kms-signer";
import { checkAuthoritiesNotMoved } from "./moved-authorities";
import { resolveCertificatesConfig } from "./config";
import { buildCallerPolicy, buildVaultSigningPolicy } from "./policies";
import { checkFunctionNetwork } from "../function-network";
import { createCertificatesSchema } from "./schema";
import { createTrustResources, type TrustResources } from "./trust";
import { createVaultAuthorities, createVaultRoles } from "./vault-authorities";
import { loadPulumiVault } from "./vault";
import { checkVaultClaims } from "./vault-claims";
import { warn } from "../../shared/pulumi/warn";
import { lookUpInAws } from "../../aws/look-up-grants";
import { lookUpInVault } from "../../vault/ownership/look-up-grants";
import { GateComponent } from "../../shared/gate-component";

/** The paths and the policy that users need to get certificates from Vault. */
export interface VaultSigning {
    /** The path at which each CA signs, by its name: `<mount>/sign/<role>`, for `vault write` and `bao write`. */
    readonly signPaths: pulumi.Output<Record<string, string>>;
    /** A Vault policy in HCL that allows getting certificates, and nothing else. It also covers future CAs. */
    readonly policy: string;
}

/**
 * Lets IAM roles log in with SSH certificates that expire within minutes. The certificates work on the workers: the
 * machines that carry the component's tag. The signer, a Lambda function, issues a certificate to anyone who may invoke
 * it. Nobody else can sign, because the CA's key is in KMS. Workers only hold public keys.
 *
 * With `vault`, the SSH engine of Vault or OpenBao signs instead, and Vault's policies decide who gets certificates.
 * There is then no signer function, and no key in KMS.
 *
 * A CA is replaced without downtime in two deployments: `["2026", "2027"]`, then `["2027"]`. The second fails,
 * without affecting logins, until the new CA is verified on the workers. With KMS, it is verified by a test
 * login. With Vault, it is verified by checking that sshd uses the file of trusted CAs, and that the file lists it.
 *
 * Workers need the SSM agent and OpenSSH. With KMS, they must allow the test logins on sshd's port.
 * `destroy` removes the CAs from the workers, so make sure that you can log in some other way.
 */
export class SshCertificates extends GateComponent {
    /** The signer for `portcullis ssh`: with KMS, a function's ARN. It stays the same when CAs change. */
    public readonly signer: pulumi.Output<string>;
    /** The paths and the policy for getting certificates from Vault. Undefined without the argument `vault`. */
    public readonly vault: VaultSigning | undefined;
    /** Each CA's public key, by name: a line for `TrustedUserCAKeys` on machines that you manage yourself. */
    public readonly publicKeys: pulumi.Output<Record<string, string>>;
    /** The tag that the workers must have. */
    public readonly workerTag: pulumi.Output<SshWorkerTag>;
    /** The DynamoDB table with each worker's address, and whether it trusts the newest CA. */
    public readonly tableName: pulumi.Output<string>;
    /** The log of the function that installs the CAs on workers. It explains why an installation failed. */
    public readonly logGroupName: pulumi.Output<string>;
    /** The AWS permissions that are needed to log in, as JSON: for roles that are not in `callers`. */
    public readonly callPolicy: pulumi.Output<string>;

    /** @throws PortcullisError InvalidInput that lists all problems with the arguments, and their remedies */
    constructor(name: string, args: SshCertificatesArgs, opts?: pulumi.ComponentResourceOptions) {
        super(
            {
                type: "portcullis:index:SshCertificates",
                services: { aws: lookUpInAws, vault: lookUpInVault },
            },
            name,
            opts,
        );
        const parsed = this.parseArgs(args, createCertificatesSchema(name));
        const config = resolveCertificatesConfig(name, parsed);
        for (const warning of findExtensionWarnings(config.rules.extensions)) warn(warning, this);
        const { mounts: vaultMountsPath, logRetentionDays } = config;
        if (vaultMountsPath !== undefined) loadPulumiVault();
        const { vpc, callers, command, principals, sourceAddresses } = parsed;
        const context = this.createChildContext(parsed);
        const workerTag = chooseWorkerTag(context, parsed.workerTag, "TrustSSHCertificates");
        const validated = Promise.all([
            resolvePlanned({ vpc, command }),
            checkFunctionNetwork(aws, this, parsed, vaultMountsPath === undefined ? ["kms"] : []),
            checkAuthoritiesNotMoved(context, vaultMountsPath, parsed.vault?.mounts === undefined),
        ]);
        const retained = validated.then(() =>
            vaultMountsPath === undefined
                ? new Set<string>()
                : context.guard(() => checkVaultClaims(context, vaultMountsPath, config.authorities)),
        );
        const scope = getArnScope(aws, this);
        const passed = this.startAccessCheck(context, {
            args: parsed,
            // An invalid argument is reported as such, and not as a lock-out.
            inputs: {
                roles: retained.then(() => callers),
                scope,
                principals,
                sourceAddresses,
                tag: workerTag,
            },
            listSettings: () => (read, children) =>
                listSigningSettings(read, children, config, parsed.permissionsBoundary),
            describe: (planned) => describeAccess(name, config, planned),
            described: ["role", "allowedUsers", "defaultCriticalOptions", "environment", "maxTtl"],
            readDeployed: ({ recorded, children }) => recorded ?? readDeployedGates(name, children),
        });
        const afterChecks = createInputGate(passed);
        const createPrerequisites = (suffix: string) =>
            createFunctionPrerequisites(
                aws,
                { ...context, name: `${name}-${suffix}` },
                logRetentionDays,
                parsed.permissionsBoundary,
            );
        // The "trust" function installs the authorities' public keys on the workers.
        const trustPrerequisites = createPrerequisites("trust");
        const installOnWorkers = (authorities: pulumi.Output<TrustedAuthority[]>): TrustResources =>
            createTrustResources(context, config, scope, authorities, trustPrerequisites, {
                vpc,
                workerTag,
                afterChecks,
                declareLater: this.declareLater.bind(this),
            });

        let authorities: pulumi.Output<TrustedAuthority[]>;
        let trustResources: TrustResources;
        const finalResources: pulumi.Resource[] = [];
        let callerPolicy: pulumi.Output<ReturnType<typeof buildCallerPolicy>>;
        if (vaultMountsPath === undefined) {
            const signerPrerequisites = createPrerequisites("signer");
            const signingRoleArns = afterChecks([signerPrerequisites.role.arn, trustPrerequisites.role.arn]);
            const kmsKeys = createKmsAuthorities(context, config, scope, signingRoleArns);
            trustResources = installOnWorkers(kmsKeys);
            const signer = createKmsSigner(context, config, signerPrerequisites, kmsKeys, trustResources);
            finalResources.push(signer);
            [authorities, this.signer] = [kmsKeys, signer.arn];
            callerPolicy = pulumi
                .output({ signerArn: signer.arn, tableArn: trustResources.table.arn })
                .apply(buildCallerPolicy);
        } else {
            const chain = new ResourceChain(this, opts?.dependsOn);
            const vaultAuthorities = createVaultAuthorities(
                name,
                config,
                vaultMountsPath,
                chain,
                afterChecks,
                retained,
            );
            authorities = vaultAuthorities.authorities;
            trustResources = installOnWorkers(authorities);
            const afterTrust = new ResourceChain(this, [trustResources.verified]);
            const roles = createVaultRoles(name, config, vaultAuthorities, afterTrust);
            finalResources.push(...roles);
            // These outputs resolve only after the roles exist, and so after the workers trust the authorities.
            const rolesReady = pulumi.all(roles.map(({ urn }) => urn));
            this.signer = pulumi
                .all([trustResources.table.arn, rolesReady])
                .apply(([tableArn]) => formatVaultSigner({ mounts: vaultMountsPath, tableArn }));
            const paths = config.authorities.map((ca) => [ca, buildSignPath(vaultMountsPath, ca)] as const);
            const signPaths = rolesReady.apply(() => Object.fromEntries(paths));
            this.vault = { signPaths, policy: buildVaultSigningPolicy(vaultMountsPath) };
            callerPolicy = trustResources.table.arn.apply((tableArn) => buildCallerPolicy({ tableArn }));
        }
        finalResources.push(...grantToRoles(aws, context, "caller", callers, callerPolicy, afterChecks));
        const events = subscribeToInstances(aws, context, {
            lambda: trustResources.lambda,
            role: trustPrerequisites.role,
            tag: workerTag,
            after: [trustResources.verified],
        });
        // The schedule has Pulumi's `protect` option and depends on all other resources, so `destroy` stops before deleting
        // any of them. The CAs' keys cannot have `protect` themselves, because replacing a CA must delete its key.
        scheduleReconciliation(aws, context, trustResources.lambda, {
            description: "Has workers that were away, or are new, trust the SSH authorities",
            everySeconds: config.reconcileSeconds,
            after: [trustResources.verified, ...trustResources.networkPolicies, ...finalResources, ...events],
        });
        this.recordAccess({ after: [trustResources.verified, ...finalResources] });

        this.publicKeys = authorities.apply((list) =>
            Object.fromEntries(list.map((authority) => [authority.name, authority.publicKey])),
        );
        this.workerTag = pulumi.output(workerTag);
        this.tableName = trustResources.table.name;
        this.logGroupName = trustPrerequisites.logGroup.name;
        this.callPolicy = pulumi.jsonStringify(callerPolicy);
        this.registerOutputs(this.collectOutputs());
    }
}
