/** Generates the configuration of the temporary Vault server for a drill (a test restore): one node on loopback. */
import { basename, dirname, join } from "node:path";
import { LISTENER_LIMITS } from "../../../../provider/vault/snapshot/limits";
import { formatSealBlock, type SealBlock } from "./seal-block";
import type { PluginFile } from "./seal-plugin";

export interface NodeSettings {
    /** Absolute path of the folder for all of the server's files. */
    readonly folder: string;
    readonly seal: SealBlock;
    /** The KMS plugin that implements the seal, if the seal is not built in. */
    readonly plugin?: PluginFile | undefined;
    /** Ports on 127.0.0.1. */
    readonly ports: { readonly api: number; readonly cluster: number };
}

export function getNodePaths(folder: string) {
    return {
        config: join(folder, "server.hcl"),
        authorities: join(folder, "authorities.pem"),
        data: join(folder, "data"),
        certificate: join(folder, "tls.pem"),
        privateKey: join(folder, "tls.key"),
    };
}

/** Returns HCL. It disables mlock, which containers may forbid. The snapshot supplies the audit devices. */
export function formatNodeConfig({ folder, seal, plugin, ports }: NodeSettings): string {
    const paths = getNodePaths(folder);
    return `disable_mlock = true
ui            = false
log_level     = "info"
log_format    = "standard"
api_addr      = "https://127.0.0.1:${ports.api}"
cluster_addr  = "https://127.0.0.1:${ports.cluster}"
listener "tcp" {
  address         = "127.0.0.1:${ports.api}"
  cluster_address = "127.0.0.1:${ports.cluster}"
  tls_cert_file   = ${JSON.stringify(paths.certificate)}
  tls_key_file    = ${JSON.stringify(paths.privateKey)}
  tls_min_version = "tls12"
${LISTENER_LIMITS.map(([name, value]) => `  ${name} = "${value}"`).join("\n")}
}
storage "raft" {
  path                   = ${JSON.stringify(paths.data)}
  node_id                = "drill"
  performance_multiplier = 1
}
${formatSealBlock(seal)}
${plugin === undefined ? "" : formatPluginBlock(seal, plugin)}`;
}

function formatPluginBlock({ type }: SealBlock, { path, sha256 }: PluginFile): string {
    return `plugin_directory = ${JSON.stringify(dirname(path))}
plugin "kms" "${type}" {
  command   = ${JSON.stringify(basename(path))}
  sha256sum = "${sha256}"
}
`;
}
