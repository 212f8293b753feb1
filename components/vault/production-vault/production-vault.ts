/** Defines the ProductionVault component: three deployments, from an empty stack to a Vault below an offline root. */
import * as pulumi from "@pulumi/pulumi";
import type { PublishedList } from "../../../provider/pki/trust-record";
import { toReadablePem } from "../../../provider/pki/x509/file-formats";
import { invalidInput } from "../../../provider/shared/errors";
import { throwIfFailures } from "../../../provider/shared/invalid-args";
import type { VaultFormerShares, VaultShareChange } from "../../../provider/vault/classes/initialization";
import { getRoleName } from "../../../provider/vault/initialization/administrators";
import type { IssuerLimits } from "../../kubernetes/api/issuer";
import type { AuthorityCertificate } from "../../pki/offline-authority/valid-certificates";
import { resolvePlanned } from "../../shared/arguments/planned-values";
import { parseArgs } from "../../shared/arguments/parse-args";
import { Component } from "../../shared/component";
import type { WorkloadRoleAccess, WorkloadsAccess } from "../vault-access/workloads";
import { PORTS } from "../vault-cluster/node/settings";
import { loadVault } from "../vault-pki/vault";
import type { AppRoles } from "../vault-pki/vault-pki";
import type { ProductionAdministratorArgs, ProductionSettings, ProductionVaultArgs } from "./args";
import { declareParts, type ProductionParts } from "./assemble";
import { buildEmptyAppRoles, buildEmptyWorkloads, orEmpty } from "./empty-outputs";
import { findSwappedFiles } from "./file-checks";
import { readFolder, type Folder } from "./folder";
import { findMisplaced } from "./misplaced";
import { createPartsRule } from "./part-checks";
import { buildInitializationArgs } from "./parts";
import { productionSchema } from "./schema";
import { quoteArgument } from "../../../provider/shared/text/naming";
import { createInputGate } from "../../shared/pulumi/guard";

/**
 * A Vault cluster whose root CA's key stays offline. It composes OfflineAuthority, VaultCluster,
 * VaultInitialization, a Vault provider, VaultPki and VaultAccess, and needs no Kubernetes.
 *
 * Setup takes three runs of `pulumi up`, and each names the next step. The first run makes the CSRs. The second,
 * once their certificates are in `folder`, starts and initialises the cluster. The third, with issuer.pem, lets Vault
 * issue certificates. An output is empty until the run that creates it.
 */
export class ProductionVault extends Component {
    /** "signed" from the third run on, when Vault issues certificates; before that, "requests". */
    public readonly stage: "requests" | "signed";
    /** "signed" from the second run on, when Vault is initialised; before that, and with `rebuild: "nodes"`, "requests". */
    public readonly clusterStage: "requests" | "signed";
    /** The CSRs of the first run, PEM. Export them as a stack output. */
    public readonly requests: pulumi.Output<Record<"intermediate" | "server", string>>;
    /** The issuer's CSR of the second run, PEM. Export it as a stack output. */
    public readonly issuerRequest: pulumi.Output<string>;
    /** `https://<serverName>:8200`. */
    public readonly url: pulumi.Output<string>;
    /** The load balancer's DNS name. Without `privateZoneId`, point `serverName` at it in the same program. */
    public readonly loadBalancerDnsName: pulumi.Output<string>;
    /** The roots, PEM, that verify the server and every certificate that it issues: both during a change of root. */
    public readonly caBundle: pulumi.Output<string>;
    /** Every certificate of OfflineAuthority that was deployed and has not expired, including replaced and revoked ones. */
    public readonly validCertificates: pulumi.Output<AuthorityCertificate[]>;
    /** The checked CRLs, for a web server of your own. */
    public readonly publishedLists: pulumi.Output<PublishedList[]>;
    /** The recovery shares in the order of `shareHolders`, each encrypted to its holder, in base64. Secret. */
    public readonly shares: pulumi.Output<string[]>;
    /** What the holders need while their shares are being replaced; otherwise empty. Secret. */
    public readonly shareChange: pulumi.Output<Partial<VaultShareChange>>;
    /** The shares that were replaced, oldest first, for use with older snapshots. Secret. */
    public readonly formerShares: pulumi.Output<VaultFormerShares[]>;
    /** ARN of the seal key, for VaultBackup's `drill.seal`. */
    public readonly kmsKeyArn: pulumi.Output<string>;
    /** ARNs of the seal key's replicas, by region. Keep them where you can read them while the first region is down. */
    public readonly kmsReplicaArns: pulumi.Output<Record<string, string>>;
    /** The path that signs CSRs, for CertIssuers: `<mount>/sign/<role>`. */
    public readonly signPath: pulumi.Output<string>;
    /** The limits on certificates, for CertIssuers. */
    public readonly limits: IssuerLimits;
    /** The roles of each cluster in `access.workloads`. Give one to CertIssuers or VaultBackup as `auth: { jwt }`. */
    public readonly workloads: Record<string, WorkloadsAccess>;
    /** The credentials of the AppRoles that `issuer` declares. */
    public readonly approles: Partial<AppRoles>;
    /** The number of nodes, for VaultMonitoring. */
    public readonly nodes: number;
    /** The certificates of the CAs, the server and the administrators, PEM, for VaultMonitoring. */
    public readonly certificates: Record<string, pulumi.Output<string>>;
    /** The CRLs by file name, for VaultMonitoring. */
    public readonly revocationLists: Record<string, string>;
    /** The `address` for a Vault provider of your own. A preview does not know it until Vault is initialised. */
    public readonly providerAddress: pulumi.Output<string>;

    // Pulumi leaves out properties that begin with two underscores if a program exports the whole component.
    /** @internal */
    private readonly __parts: ProductionParts | undefined;

    /** @throws PortcullisError `InvalidInput` that lists the invalid arguments and files, each with its remedy */
    constructor(name: string, args: ProductionVaultArgs, opts?: pulumi.ComponentResourceOptions) {
        super({ type: "portcullis:index:ProductionVault" }, name, opts);
        throwIfFailures("ProductionVault", name, findMisplaced(args));
        const typed: ProductionSettings = this.parseArgs(args, productionSchema);
        const context = this.createChildContext(typed);
        const folder = readFolder(name, typed);
        throwIfFailures(context.kind, name, findSwappedFiles(folder, new Date()));
        const parsed = parseArgs(context, typed, productionSchema.check(createPartsRule(name, folder)));
        loadVault(context.kind);

        const { authority, cluster, running, providerAddress } = declareParts(context, parsed, folder);
        const { initialization, issuer, access } = running ?? {};
        this.__parts = running;
        this.stage = issuer?.stage ?? "requests";
        this.clusterStage = running === undefined ? "requests" : "signed";
        this.requests = authority.requests;
        this.issuerRequest = orEmpty(issuer?.request, "");
        this.url = orEmpty(cluster?.url, `https://${parsed.serverName}:${PORTS.api}`);
        this.loadBalancerDnsName = orEmpty(cluster?.loadBalancerDnsName, "");
        this.caBundle = authority.roots;
        this.validCertificates = authority.validCertificates;
        this.publishedLists = authority.revocationLists;
        this.shares = orEmpty(initialization?.encryptedShares, []);
        this.shareChange = orEmpty<Partial<VaultShareChange>>(initialization?.shareChange, {});
        this.formerShares = orEmpty(initialization?.formerShares, []);
        this.kmsKeyArn = orEmpty(cluster?.kmsKeyArn, "");
        this.kmsReplicaArns = orEmpty(cluster?.kmsReplicaArns, {});
        this.signPath = orEmpty(issuer?.signPath, "");
        this.limits = issuer?.limits ?? {};
        this.workloads = access?.workloads ?? buildEmptyWorkloads(parsed);
        this.approles = { ...(issuer?.approles ?? buildEmptyAppRoles(parsed)) };
        this.nodes = Number(cluster?.initialization.nodes ?? 0);
        this.certificates = running === undefined ? {} : listCertificates(parsed, folder);
        this.revocationLists = parsed.authority?.revocation === undefined ? {} : folder.lists;
        this.providerAddress = orEmpty(providerAddress, "");
        // The gate keeps the program running until the arguments of later runs are checked too.
        const afterArguments = createInputGate(resolvePlanned(parsed));
        this.registerOutputs({ ...this.collectOutputs(), stage: afterArguments(this.stage) });
    }

    /**
     * Runs the callback immediately from the second run on, once Vault is initialised. Use it for backups, monitoring,
     * and whatever else you declare in Vault with `provider`.
     *
     * @returns the callback's result; undefined if it did not run
     */
    public whenRunning<T>(declare: (parts: ProductionParts) => T): T | undefined {
        return this.__parts && declare(this.__parts);
    }

    /**
     * Runs the callback immediately from the third run on. Use it for what requests certificates, such as CertIssuers.
     *
     * @returns the callback's result; undefined if it did not run
     */
    public whenSigned<T>(declare: (parts: ProductionParts) => T): T | undefined {
        return this.stage === "signed" ? this.whenRunning(declare) : undefined;
    }

    /**
     * Returns one of the roles in `workloads`, for `auth: { jwt }`. Call it within `whenRunning` or `whenSigned`.
     *
     * @throws PortcullisError `InvalidInput` if there is no such role
     */
    public getRole(cluster: string, name: string): WorkloadRoleAccess {
        const role = this.__parts?.access.workloads[cluster]?.roles[name];
        if (role !== undefined) return role;
        throw invalidInput(
            `workloads["${cluster}"].roles["${name}"]`,
            "This ProductionVault does not have that role.",
            this.__parts === undefined
                ? "Roles exist from the second run on: use them within `whenRunning`."
                : `Declare the cluster in ${quoteArgument("access.workloads")}. The roles "snapshot" and "drill" also need ${quoteArgument("issuer.workloads.backup")}.`,
        );
    }
}

function listCertificates(args: ProductionSettings, folder: Folder): Record<string, pulumi.Output<string>> {
    const signed = Object.entries(folder.signed).map(([tier, { content }]) => [tier, content] as const);
    const administrators = buildInitializationArgs(args, folder, "").administrators.map(
        (each: ProductionAdministratorArgs) =>
            [getRoleName(each), each.certificatePem ?? each.authorityPem] as const,
    );
    return Object.fromEntries(
        [...signed, ...administrators].flatMap(([label, pem]) =>
            pem === undefined ? [] : [[label, pulumi.output(pem).apply(toReadablePem)]],
        ),
    );
}
