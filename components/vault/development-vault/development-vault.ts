/** Defines the DevelopmentVault component: one deployment, from an empty stack to a Vault that issues certificates. */
import { resolve } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { createDevelopmentHierarchy } from "../../pki/offline-authority/development";
import { buildAuthorityFiles, buildAuthorityTls } from "../../pki/offline-authority/files";
import { inform } from "../../shared/pulumi/warn";
import { initializeVault } from "../initialized-vault";
import { VaultCluster } from "../vault-cluster/vault-cluster";
import { loadVault } from "../vault-pki/vault";
import { VaultPki } from "../vault-pki/vault-pki";
import { ADMINISTRATOR, createAdministrator, formatEnvironment, writeSignInFiles } from "./administrator";
import type { DevelopmentVaultArgs } from "./args";
import { buildClusterArgs, buildPkiArgs } from "./parts";
import { createDevelopmentSchema } from "./schema";
import { Component } from "../../shared/component";
import { quoteArgument } from "../../../provider/shared/text/naming";
import type { Context } from "../../shared/children/context";
import { withMockFallback } from "../../shared/pulumi/mock-fallback";
import type { Settings } from "../../shared/arguments/schema";

/**
 * A Vault to try things out, which one `pulumi up` deploys from a machine that reaches the VPC. It has one on-demand
 * node, a root CA, an administrator, and a signed issuer for `domains`.
 *
 * It cannot become a production cluster. The keys of the root CA and of the administrator are in the stack's state,
 * encrypted. There are no recovery shares, no backups and no deletion protection. If the node is lost, so is the data:
 * run `pulumi destroy`, which does not need to reach Vault, and then `pulumi up`.
 */
export class DevelopmentVault extends Component {
    /** `https://<serverName>:8200`. */
    public readonly url: pulumi.Output<string>;
    /** The load balancer's DNS name. Without `privateZoneId`, point `serverName` at it in the same program. */
    public readonly loadBalancerDnsName: pulumi.Output<string>;
    /** The root's certificate, PEM, which verifies the server and every certificate that it issues. */
    public readonly caBundle: pulumi.Output<string>;
    /** The path that signs CSRs: `<mount>/sign/<role>`. */
    public readonly signPath: pulumi.Output<string>;
    /**
     * A shell command that exports the variables with which `bao login -method=cert` signs in as the administrator. It
     * has the paths of the files in `folder`, and no secret.
     */
    public readonly environment: pulumi.Output<string>;

    constructor(name: string, args: DevelopmentVaultArgs, opts?: pulumi.ComponentResourceOptions) {
        super({ type: "portcullis:index:DevelopmentVault" }, name, opts);
        const parsed = this.parseArgs(args, createDevelopmentSchema(name));
        loadVault("DevelopmentVault");
        const context = this.createChildContext({ deletionProtection: false });
        const { tls, signIssuer } = createAuthority(context, parsed.serverName);
        const cluster = new VaultCluster(name, buildClusterArgs(parsed, tls), { parent: this });
        const { initialization, provider, environment } = initializeCluster(
            context,
            parsed,
            cluster,
            tls.authorities,
        );
        // What is inside Vault goes with its node, so a destroy works even if the node is gone.
        const inVault = { parent: this, provider, dependsOn: initialization, deletedWith: this };
        const pki = new VaultPki(`${name}-pki`, buildPkiArgs(parsed, cluster.url), inVault, signIssuer);
        inform(
            `For development only: the keys of the root CA and of the administrator are in the state, and one node has the only copy of the data. To sign in, run the output ${quoteArgument("environment")} in your shell, then \`bao login -method=cert\`.`,
            this,
            { isStanding: true },
        );

        this.url = cluster.url;
        this.loadBalancerDnsName = cluster.loadBalancerDnsName;
        this.caBundle = tls.authorities;
        this.signPath = pki.signPath;
        this.environment = environment;
        this.registerOutputs(this.collectOutputs());
    }
}

function createAuthority({ kind, name, parent }: Context, serverName: string) {
    const args = { intermediate: {}, server: { dnsNames: [serverName] } };
    const owner = { parent, kind, subjectPrefix: "Portcullis" };
    const { signed, privateKey, signIssuer } = createDevelopmentHierarchy(name, args, owner);
    const certificates = withMockFallback(signed.certificates, {});
    return {
        tls: buildAuthorityTls(certificates, buildAuthorityFiles(certificates, privateKey)),
        signIssuer,
    };
}

/** Creates the administrator, and the Vault provider that signs in with the administrator's files. */
function initializeCluster(
    context: Context,
    args: Settings<DevelopmentVaultArgs, typeof createDevelopmentSchema>,
    cluster: VaultCluster,
    roots: pulumi.Output<string>,
) {
    const address = pulumi.output(args.address ?? cluster.url);
    const development = createAdministrator(context.name, context.parent);
    const folder = resolve(args.folder, pulumi.getStack(), context.name);
    const files = writeSignInFiles(folder, roots, development, context.guard);
    const administrators = [{ name: ADMINISTRATOR, certificatePem: development.certificatePem }];
    const { caCertFile, certFile, keyFile } = files;
    const vault = initializeVault(
        context,
        cluster,
        { address, caCertificatePem: roots, administrators, development },
        { caCertFile, authLoginCert: { name: `administrator-${ADMINISTRATOR}`, certFile, keyFile } },
    );
    const environment = pulumi
        .all([address, files])
        .apply(([url, paths]) => formatEnvironment(url, args.serverName, paths));
    return { ...vault, environment };
}
