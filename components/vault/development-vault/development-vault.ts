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
        const { serverName, folder } = parsed;
        loadVault("DevelopmentVault");

        const hierarchy = createDevelopmentHierarchy(
            name,
            { intermediate: {}, server: { dnsNames: [serverName] } },
            { parent: this, kind: "DevelopmentVault", subjectPrefix: "Portcullis" },
        );
        const tls = buildAuthorityTls(
            hierarchy.signed,
            buildAuthorityFiles(hierarchy.signed, hierarchy.privateKey),
        );
        const cluster = new VaultCluster(name, buildClusterArgs(parsed, tls), { parent: this });
        const address = pulumi.output(parsed.address ?? cluster.url);
        const administrator = createAdministrator(name, this);
        const context = this.createChildContext({ deletionProtection: false });
        const files = writeSignInFiles(
            resolve(folder, pulumi.getStack(), name),
            tls.authorities,
            administrator,
            context.guard,
        );
        const { initialization, provider } = initializeVault(
            context,
            cluster,
            {
                address,
                caCertificatePem: tls.authorities,
                administrators: [{ name: ADMINISTRATOR, certificatePem: administrator.certificatePem }],
                development: administrator,
            },
            {
                caCertFile: files.caCertFile,
                authLoginCert: {
                    name: `administrator-${ADMINISTRATOR}`,
                    certFile: files.certFile,
                    keyFile: files.keyFile,
                },
            },
        );
        const pki = new VaultPki(
            `${name}-pki`,
            buildPkiArgs(parsed, cluster.url),
            // What is inside Vault goes with its node, so a destroy works even if the node is gone.
            { parent: this, provider, dependsOn: initialization, deletedWith: this },
            hierarchy.signIssuer,
        );
        inform(
            `For development only: the keys of the root CA and of the administrator are in the state, and one node has the only copy of the data. To sign in, run the output ${quoteArgument("environment")} in your shell, then \`bao login -method=cert\`.`,
            this,
            { isStanding: true },
        );

        this.url = cluster.url;
        this.loadBalancerDnsName = cluster.loadBalancerDnsName;
        this.caBundle = tls.authorities;
        this.signPath = pki.signPath;
        this.environment = pulumi
            .all([address, files])
            .apply(([url, paths]) => formatEnvironment(url, serverName, paths));
        this.registerOutputs(this.collectOutputs());
    }
}
