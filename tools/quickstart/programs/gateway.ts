/** Declares a Gateway for a shop. cert-manager gets its certificate from Vault, whose root CA stays offline. */
import * as pulumi from "@pulumi/pulumi";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { CertIssuers, GatewayTls, type GatewayTlsArgs } from "pulumi-portcullis/kubernetes";
import { VaultAccess, VaultPki } from "pulumi-portcullis/vault";

const config = new pulumi.Config();
const ports = config.requireObject<{ http: number; https: number }>("ports");
const pathOf = (name: string): string => join(config.require("folder"), `${name}.pem`);
const readPem = (name: string): string => readFileSync(pathOf(name), "utf8");

function declareGateway(issuer: GatewayTlsArgs["issuer"]): GatewayTls {
    return new GatewayTls("shop", {
        namespace: "default",
        gatewayClassName: "traefik",
        issuer,
        listeners: [{ name: "shop", hostname: "shop.internal.example.org", port: ports.https }],
        certificates: { "shop-tls": { validity: "720h" } },
        routes: { shop: { listener: "shop", rules: [{ service: "shop", port: 8080 }] } },
        redirectHttp: { port: ports.http, httpsPort: ports.https },
        waitForReady: config.requireBoolean("hasController"),
    });
}

function declareWithVault(address: string): VaultPki {
    // issuer.pem exists once the offline intermediate CA has signed Vault's CSR.
    const signed = existsSync(pathOf("issuer"))
        ? { issuer: readPem("issuer"), intermediate: readPem("intermediate"), root: readPem("root") }
        : undefined;
    const pki = new VaultPki("pki", {
        address,
        commonName: "Example Vault Issuer",
        organization: "Example",
        country: "FR",
        domains: ["internal.example.org"],
        workloads: {},
        signed,
    });
    const cluster = config.requireObject<{ issuer: string; caBundle: string }>("cluster");
    const workloads = { main: { ...cluster, roles: pki.workloadRoles } };
    const access = new VaultAccess(
        "access",
        { address, workloads, deletionProtection: false },
        { dependsOn: pki },
    );
    const vault = {
        address,
        caBundle: config.require("caBundle"),
        path: pki.signPath,
        limits: pki.limits,
        auth: { jwt: access.workloads.main.roles.sign },
    };
    const { issuers } = new CertIssuers(
        "certs",
        { certManager: config.requireObject("certManager"), vault: signed && { vault } },
        { transformations: [skipWaitForPods] },
    );
    pki.whenSigned(() => declareGateway(issuers.vault));
    return pki;
}

/** Only for the quickstart's cluster, which has no nodes. */
function skipWaitForPods({ type, props, opts }: pulumi.ResourceTransformationArgs) {
    return type.endsWith(":Release") ? { props: { ...props, skipAwait: true }, opts } : undefined;
}

const address = config.get("address");
// On a machine that cannot run Vault, the quickstart has created this issuer.
if (address === undefined) declareGateway({ kind: "ClusterIssuer", name: "company" });
export const request = address === undefined ? undefined : declareWithVault(address).request;
