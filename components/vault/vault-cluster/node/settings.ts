/** Defines a Vault node's settings, ports and file paths. */

/** OpenBao's AWS KMS plugin: its path on the machine image or its https:// or s3:// URL, and the program's SHA-256. */
export type SealPlugin =
    | { readonly path: string; readonly sha256: string } // @omissible
    | { readonly url: string; readonly sha256: string };

interface BinaryDetails {
    readonly version?: string; // @omissible
    /**
     * OpenBao's AWS KMS plugin, with the SHA-256 of the binary itself, even if `path` or `url` is the published
     * .tar.gz. Required from OpenBao 2.7 on. Default: the server's built-in seal.
     *
     * @remedy Give the plugin as { path, sha256 } on the image, or { url, sha256 }.
     */
    readonly sealPlugin?: SealPlugin; // @omissible
}

/** A node's settings, written to `/etc/portcullis/node.json` on every node. They contain no secret. */
export interface NodeSettings {
    readonly product: "openbao" | "vault";
    /**
     * The server program: either a path on the image, or an https:// or s3:// URL that is downloaded at boot and checked
     * against its digest. A `url` that ends in `.zip` or `.tar.gz` is an archive that contains the program; the digest is
     * then the archive's.
     */
    readonly binary:
        | ({ readonly path: string } & BinaryDetails) // @omissible
        | ({ readonly url: string; readonly sha256: string } & BinaryDetails); // @omissible
    /** The Auto Scaling group's name, and the value of the tag by which nodes find one another. */
    readonly clusterName: string;
    readonly nodes: 1 | 3 | 5 | 7;
    readonly region: string;
    /** The DNS name in the server certificate. Nodes and clients verify this name, not the address. */
    readonly serverName: string;
    readonly kmsKeyArn: string;
    /** ARN of the Secrets Manager secret with the TLS files. */
    readonly tlsSecretArn: string;
    /** The name of the lifecycle hook that holds a terminating instance until its node has left Raft. */
    readonly lifecycleHook: string;
    /** The name of the lifecycle hook that holds a new instance until its node has joined Raft. */
    readonly joinHook: string;
    /** Whether an upgrade replaces the running nodes one by one. */
    readonly rolling: boolean;
    /** Whether metrics are served on a separate port, without a token. */
    readonly telemetry: boolean;
    /** The audit log's file, and the log group to which the node sends it. Default: it stays on the node. */
    readonly audit?: { readonly logGroup: string; readonly file: string };
    /** Whether the API port also serves the web UI. */
    readonly ui?: boolean;
}

/** A node's settings without the region and the two ARNs, which are only known during deployment. */
export type PlannedSettings = Omit<NodeSettings, "region" | "kmsKeyArn" | "tlsSecretArn">;

/** The ports that a node listens on, only at its private address. */
export const PORTS = {
    /** The server's API. */
    api: 8200,
    /** Raft and forwarded requests, between nodes. */
    cluster: 8201,
    /** Prometheus metrics at `/v1/sys/metrics?format=prometheus`, if telemetry is enabled. */
    telemetry: 8203,
} as const;

export { JOIN_TAG, SETTINGS_FILE } from "../../../../provider/vault/nodes/deployed-settings";

/** The folder on a node for this package's scripts and templates. */
export const LIBRARY_FOLDER = "/usr/local/lib/portcullis";

/** The paths of the server certificate with its intermediates, its key, and the root certificates. */
export interface TlsPaths {
    readonly certificate: string;
    readonly privateKey: string;
    readonly authorities: string;
}

export interface NodePaths {
    readonly program: string;
    /** The seal plugin, if any. It has a separate folder, because the server may run any file in that folder. */
    readonly sealPlugin: string;
    /** The server's configuration file, written at boot. */
    readonly configuration: string;
    /** Raft's data folder. */
    readonly data: string;
    readonly audit: string;
    readonly tls: TlsPaths;
}

/** The names of a product's executable, service and user on a node. */
export interface ProductNames {
    readonly program: "bao" | "vault";
    /** The systemd unit's name. This package's unit overrides a distribution's unit of that name. */
    readonly unit: string;
    /** The system user and group that the server runs as. */
    readonly user: string;
}

export function getProductNames(product: NodeSettings["product"]): ProductNames {
    return { program: product === "openbao" ? "bao" : "vault", unit: `${product}.service`, user: product };
}

export function getNodePaths({ product, binary }: Pick<NodeSettings, "product" | "binary">): NodePaths {
    const tlsFolder = "/etc/portcullis/tls";
    return {
        program: "path" in binary ? binary.path : `/usr/local/bin/${getProductNames(product).program}`,
        sealPlugin: `${LIBRARY_FOLDER}/plugins/kms-aws`,
        configuration: `/etc/${product}/server.hcl`,
        data: `/var/lib/${product}`,
        audit: `/var/log/${product}/audit.log`,
        tls: {
            certificate: `${tlsFolder}/certificate.pem`,
            privateKey: `${tlsFolder}/private-key.pem`,
            authorities: `${tlsFolder}/authorities.pem`,
        },
    };
}
