/** Wires the parts of a ProductionVault by hand, from the guide's files and the arguments that people edit. */
import * as vault from "@pulumi/vault";
import {
    OfflineAuthority,
    VaultCluster,
    VaultInitialization,
    VaultPki,
    type AuthorityTls,
} from "../../../../sdk/vault";
import { HOLDER_A, HOLDER_B, HOLDER_C } from "../../pki/pgp-keys";
import { PASSPHRASE_VARIABLE, type Folder } from "./folder";
import { SERVER_NAME } from "./server";

/** Servers outside the stack get their certificates from people. */
export type Servers = "VaultCluster" | "outside";

export class Arguments {
    readonly generations = { intermediate: 1, server: 1, issuer: 1 };
    /** Certificates by name. */
    readonly administrators = new Map<string, string>();
    readonly protect = new Set(["nodes"]);
    allowOutage: string[] = [];
    inUse: string[] = [];
    servers: Servers | "none" = "none";
}

export function declarePlatform(folder: Folder, args: Arguments): object {
    const [root, intermediate, server, issuer, trustedRoots] = [
        "root-ca",
        "intermediate-ca",
        "vault",
        "issuer",
        "trusted-roots",
    ].map((name) => folder.readIfExists(`${name}.pem`));
    const authority = new OfflineAuthority("authority", {
        intermediate: {
            commonName: "Example Intermediate CA",
            privateKeyFile: {
                path: folder.resolve("intermediate-ca-key.pem"),
                passphraseVariable: PASSPHRASE_VARIABLE,
            },
            permittedDnsDomains: ["apps.example.org", SERVER_NAME],
            generation: args.generations.intermediate,
        },
        server: { dnsNames: [SERVER_NAME], generation: args.generations.server },
        signed: { ...(root && { root }), ...(intermediate && { intermediate }), ...(server && { server }) },
        revocation: {
            url: "http://example-lists.s3.eu-west-3.amazonaws.com",
            bucketName: "example-lists",
            lists: Object.fromEntries(folder.list(".crl").map((name) => [name, folder.read(name)])),
        },
        trustedRoots: trustedRoots === undefined ? [] : [trustedRoots],
        allowOutage: args.allowOutage,
        inUse: args.inUse,
    });
    const { requests, roots, validCertificates } = authority;
    const issuerRequest = authority.whenSigned((_files, tls) => {
        if (args.servers === "none") return undefined;
        const cluster = args.servers === "VaultCluster" ? declareCluster(tls) : undefined;
        const address = cluster?.url ?? `https://${SERVER_NAME}:8200`;
        const initialization = new VaultInitialization(
            "vault",
            {
                ...cluster?.initialization,
                address,
                caCertificatePem: roots,
                pgpKeys: [HOLDER_A, HOLDER_B, HOLDER_C].map(({ armored }) => armored),
                administrators: [...args.administrators].map(([name, certificatePem]) => ({
                    name,
                    certificatePem,
                })),
                node: { authorityPem: roots, dnsNames: [SERVER_NAME] },
                protect: [...args.protect],
            },
            { dependsOn: cluster ?? [] },
        );
        return new VaultPki(
            "pki",
            {
                address,
                commonName: "Example Vault Issuer",
                organization: "Example",
                country: "FR",
                domains: ["apps.example.org"],
                certManager: { boundCidrs: ["10.0.0.0/16"] },
                generation: args.generations.issuer,
                ...(issuer && intermediate && root && { signed: { issuer, intermediate, root } }),
            },
            { provider: new vault.Provider("vault", { address }), dependsOn: initialization },
        ).request;
    });
    return { requests, roots, validCertificates, issuerRequest, tls: authority.tls };
}

function declareCluster(tls: AuthorityTls): VaultCluster {
    return new VaultCluster("cluster", {
        mode: "ha",
        binary: { path: "/usr/bin/bao" },
        serverName: SERVER_NAME,
        vpcId: "vpc-0a1b2c3d4e5f60718",
        subnets: ["a", "b", "c"].map((zone) => ({
            id: `subnet-${zone}`,
            availabilityZone: `eu-west-3${zone}`,
        })),
        clients: { cidrs: ["10.0.0.0/16"] },
        instanceTypes: ["m7i-flex.large", "m6i.large", "m6a.large", "m5.large"],
        image: { owner: "123456789012", name: "*hardened-ubuntu-*" },
        tls,
    });
}
