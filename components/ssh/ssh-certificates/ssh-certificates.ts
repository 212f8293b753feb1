/** Defines SshCertificates, which replaces SSH keys with short-lived certificates that KMS or Vault signs. */
import * as pulumi from "@pulumi/pulumi";
import { resolvePlanned } from "../../shared/arguments/planned-values";
import { createInputGate } from "../../shared/pulumi/guard";
import { getArnScope } from "../../shared/aws/arn-scope";
import { createFunctionPrerequisites, grantToRoles } from "../packaged-function";
import { chooseWorkerTag, type SshWorkerTag } from "../worker-tag";
import { describeAccess, listSigningSettings, readDeployedGates } from "./access";
import type { SshCertificatesArgs } from "./args";
import { findExtensionWarnings } from "./extension-warnings";
import { checkAuthoritiesNotMoved } from "./moved-authorities";
import { resolveCertificatesConfig, type CertificatesConfig } from "./config";
import { checkFunctionNetwork } from "../function-network";
import { createCertificatesSchema } from "./schema";
import { createTriggers } from "./trust";
import { checkVaultClaims } from "./vault-claims";
import { warn } from "../../shared/pulumi/warn";
import { lookUpInAws } from "../../aws/look-up-grants";
import { lookUpInVault } from "../../vault/ownership/look-up-grants";
import { GateComponent } from "../../shared/gate-component";
import { createAwsLoader } from "../../shared/pulumi/aws";
import type { Settings } from "../../shared/arguments/schema";
import { loadPulumiVault, createVaultSigning } from "./vault-authorities";
import { createKmsSigning } from "./kms-signer";

const aws = createAwsLoader("SshCertificates");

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
        if (config.mounts !== undefined) loadPulumiVault();
        const context = this.checkLogins(parsed, config);
        // The "trust" function installs the authorities' public keys on the workers.
        const trustBase = createFunctionPrerequisites({ ...context, name: `${name}-trust` });
        const signing =
            config.mounts === undefined
                ? createKmsSigning(context, config, trustBase)
                : createVaultSigning(context, config, trustBase, config.mounts, opts?.dependsOn);
        const callerPolicies = grantToRoles(context, "caller", parsed.callers, signing.callerPolicy);
        const grants = [...signing.resources, ...callerPolicies];
        createTriggers(context, config, signing.trust, grants);
        this.recordAccess({ after: [signing.trust.verified, ...grants] });

        this.signer = signing.signer;
        this.vault = signing.vault;
        this.publicKeys = signing.trust.publicKeys;
        this.workerTag = pulumi.output(context.tag);
        this.tableName = signing.trust.table.name;
        this.logGroupName = trustBase.logGroup.name;
        this.callPolicy = pulumi.jsonStringify(signing.callerPolicy);
        this.registerOutputs(this.collectOutputs());
    }

    /**
     * Starts the check of who gains and loses access. Returns the context with which the children wait for it. Its
     * `retained` has the authorities that `destroy` must leave in Vault.
     */
    private checkLogins(
        args: Settings<SshCertificatesArgs, typeof createCertificatesSchema>,
        config: CertificatesConfig,
    ) {
        const { vpc, callers, command, principals, sourceAddresses } = args;
        const { mounts } = config;
        const context = this.createChildContext(args);
        const { name, guard } = context;
        const tag = chooseWorkerTag(context, args.workerTag, "TrustSSHCertificates");
        const retained = Promise.all([
            resolvePlanned({ vpc, command }),
            checkFunctionNetwork(aws, this, args, mounts === undefined ? ["kms"] : []),
            checkAuthoritiesNotMoved(context, mounts, args.vault?.mounts === undefined),
        ]).then(() =>
            mounts === undefined
                ? new Set<string>()
                : guard(() => checkVaultClaims(context, mounts, config.authorities)),
        );
        const scope = getArnScope(aws, this);
        const passed = this.startAccessCheck(context, {
            args,
            // An invalid argument is reported as such, and not as a lock-out.
            inputs: { roles: retained.then(() => callers), scope, principals, sourceAddresses, tag },
            listSettings: () => (read, children) =>
                listSigningSettings(read, children, config, args.permissionsBoundary),
            describe: (planned) => describeAccess(name, config, planned),
            described: ["role", "allowedUsers", "defaultCriticalOptions", "environment", "maxTtl"],
            readDeployed: ({ recorded, children }) => recorded ?? readDeployedGates(name, children),
        });
        const [afterChecks, declareLater] = [createInputGate(passed), this.declareLater.bind(this)];
        return { ...context, aws, args, scope, tag, afterChecks, declareLater, retained };
    }
}
