/** Renders the HCL configuration of a Vault or OpenBao server. Nodes on AWS and in tests share this template. */
import { posix } from "node:path";
import { LISTENER_LIMITS } from "../../../../provider/vault/snapshot/limits";
import { JOIN_TAG, getNodePaths, PORTS, type NodePaths, type NodeSettings } from "./settings";

/** Placeholders that the node's boot script (boot.py) replaces with the instance's address and id. */
export const PLACEHOLDERS = { address: "@ADDRESS@", nodeId: "@NODE_ID@" } as const;

export interface ServerConfiguration {
    readonly product: NodeSettings["product"];
    readonly clusterName: string;
    readonly serverName: string;
    /** The EC2 tag value and API with which a node finds its peers. Undefined for a single-node cluster. */
    readonly join?: { readonly tag: string; readonly region: string; readonly endpoint?: string };
    readonly seal: { readonly region: string; readonly keyArn: string; readonly endpoint?: string };
    /** The SHA-256 of the seal plugin. If undefined, the server uses its built-in seal. */
    readonly sealPluginDigest?: string;
    readonly paths: NodePaths;
    readonly telemetry: boolean;
    readonly ui?: boolean;
}

/** Converts a node's settings into the template's inputs. */
export function toServerConfiguration(settings: NodeSettings): ServerConfiguration {
    const { product, clusterName, serverName, nodes, region, kmsKeyArn, telemetry, binary } = settings;
    return {
        product,
        clusterName,
        serverName,
        ...(nodes > 1 && { join: { tag: clusterName, region, ...getEndpointOverride("ec2", region) } }),
        seal: { region, keyArn: kmsKeyArn, ...getEndpointOverride("kms", region) },
        ...(binary.sealPlugin && { sealPluginDigest: binary.sealPlugin.sha256 }),
        paths: getNodePaths(settings),
        telemetry,
        ui: settings.ui ?? false,
    };
}

/**
 * Overrides the endpoint in the European Sovereign Cloud. OpenBao 2.6's AWS libraries predate that partition, and would
 * look for its services under amazonaws.com. They know all other partitions, including China.
 */
function getEndpointOverride(service: string, region: string): { readonly endpoint?: string } {
    return region.startsWith("eusc-") ? { endpoint: `https://${service}.${region}.amazonaws.eu` } : {};
}

/** An audit device, with the field names of the server's API. */
export interface AuditDevice {
    readonly type: "file";
    /** The device's mount path. */
    readonly path: string;
    readonly options: Readonly<Record<string, string>>;
}

/**
 * Returns two audit devices, because a server refuses all requests unless it can write to at least one. If the disk is
 * full, the systemd journal still works. Neither is a network socket, because a hung device blocks every request.
 */
export function listAuditDevices({ audit }: Pick<NodePaths, "audit">): readonly AuditDevice[] {
    return [
        { type: "file", path: "file", options: { file_path: audit, mode: "0600" } },
        { type: "file", path: "journal", options: { file_path: "stdout" } },
    ];
}

/** Renders the configuration as HCL that still contains `PLACEHOLDERS`. */
export function renderServerConfig(configuration: ServerConfiguration): string {
    const { product, clusterName, seal, sealPluginDigest, paths, telemetry } = configuration;
    const address = PLACEHOLDERS.address;
    const topLevel = renderBlock(undefined, [
        ["cluster_name", clusterName],
        ["api_addr", `https://${address}:${PORTS.api}`],
        ["cluster_addr", `https://${address}:${PORTS.cluster}`],
        ["ui", configuration.ui ?? false],
        ["log_level", "info"],
        ["log_format", "json"],
        // mlock would load Raft's whole memory-mapped store into RAM. Instead, MemorySwapMax=0 in the systemd unit
        // keeps secrets out of swap. OpenBao has no mlock setting.
        ...(product === "vault" ? [["disable_mlock", true] as const] : []),
        // The load balancer also routes to standbys. OpenBao's standbys would serve stale reads from their own copy of
        // the data; Vault's always forward to the active node.
        ...(product === "openbao" ? [["disable_standby_reads", true] as const] : []),
        ...(sealPluginDigest === undefined
            ? []
            : [["plugin_directory", posix.dirname(paths.sealPlugin)] as const]),
    ]);
    const tls = [
        ["tls_cert_file", paths.tls.certificate],
        ["tls_key_file", paths.tls.privateKey],
        ["tls_min_version", "tls12"],
    ] as const;
    const apiListener = renderBlock(
        'listener "tcp"',
        [
            ["address", `${address}:${PORTS.api}`],
            ["cluster_address", `${address}:${PORTS.cluster}`],
            ...tls,
            ...LISTENER_LIMITS,
        ],
        telemetry && product === "openbao" ? [renderBlock("telemetry", [["disallow_metrics", true]])] : [],
    );
    const blocks = [
        topLevel,
        renderStorage(configuration),
        apiListener,
        ...(sealPluginDigest === undefined ? [] : [renderPlugin(paths.sealPlugin, sealPluginDigest)]),
        renderBlock('seal "awskms"', [
            ["region", seal.region],
            ["kms_key_id", seal.keyArn],
            ...(seal.endpoint === undefined ? [] : [["endpoint", seal.endpoint] as const]),
        ]),
        ...(telemetry ? [renderMetricsListener(product, tls)] : []),
        // Vault needs this block even without `telemetry`: its API port serves metrics to tokens with permission.
        ...(telemetry || product === "vault" ? [PROMETHEUS_BLOCK] : []),
        renderRecoveryListener(product, paths),
        // Vault's audit devices are enabled through its API instead.
        ...(product === "openbao" ? listAuditDevices(paths).map(renderAuditDevice) : []),
    ];
    return `${blocks.join("\n\n")}\n`;
}

/** Renders Raft storage. HashiCorp recommends `performance_multiplier = 1` in production, for fast failover. */
function renderStorage({ serverName, join, paths }: ServerConfiguration): string {
    const tlsEntries = [
        ["leader_tls_servername", serverName],
        ["leader_ca_cert_file", paths.tls.authorities],
    ] as const;
    return renderBlock(
        'storage "raft"',
        [
            ["path", paths.data],
            ["node_id", PLACEHOLDERS.nodeId],
            ["performance_multiplier", 1],
        ],
        join === undefined ? [] : [renderBlock("retry_join", [...buildJoinEntries(join), ...tlsEntries])],
    );
}

function buildJoinEntries(join: NonNullable<ServerConfiguration["join"]>): readonly Entry[] {
    const discoveryOptions = [
        "provider=aws",
        `region=${join.region}`,
        `tag_key=${JOIN_TAG}`,
        `tag_value=${join.tag}`,
        "addr_type=private_v4",
        ...(join.endpoint === undefined ? [] : [`endpoint=${join.endpoint}`]),
    ];
    return [
        ["auto_join", discoveryOptions.join(" ")],
        ["auto_join_scheme", "https"],
        ["auto_join_port", PORTS.api],
    ];
}

/** Registers the plugin under the name "awskms", so that it overrides the built-in seal of OpenBao 2.6. */
function renderPlugin(path: string, digest: string): string {
    return renderBlock('plugin "kms" "awskms"', [
        ["command", posix.basename(path)],
        ["sha256sum", digest],
    ]);
}

const PROMETHEUS_BLOCK = renderBlock("telemetry", [
    ["prometheus_retention_time", "24h"],
    ["disable_hostname", true],
]);

/**
 * Renders a separate listener that serves metrics without a token; the security group opens its port only to scrapers.
 * OpenBao serves only metrics there. Vault has no `metrics_only` setting, so it serves its authenticated API there too.
 */
function renderMetricsListener(product: NodeSettings["product"], tls: readonly Entry[]): string {
    const access = renderBlock("telemetry", [
        ["unauthenticated_metrics_access", true],
        ...(product === "openbao" ? [["metrics_only", true] as const] : []),
    ]);
    return renderBlock(
        'listener "tcp"',
        [["address", `${PLACEHOLDERS.address}:${PORTS.telemetry}`], ...tls],
        [access],
    );
}

/** Returns the path of the Unix socket through which `portcullis-recover` calls the server. */
export function getRecoverySocketPath({ data }: Pick<NodePaths, "data">): string {
    return `${data}/recovery.sock`;
}

/**
 * Renders the Unix socket listener. The socket is in the data folder, so only root and the server's user can connect.
 * Recovery calls generate-root without a token. OpenBao allows that call only on this listener (though before 2.7.3, a
 * standby forwards it from any listener). Vault has no setting per listener, so recover.py briefly allows it on all.
 */
function renderRecoveryListener(product: NodeSettings["product"], paths: NodePaths): string {
    return renderBlock('listener "unix"', [
        ["address", getRecoverySocketPath(paths)],
        ...(product === "openbao" ? [["disable_unauthed_generate_root_endpoints", false] as const] : []),
    ]);
}

function renderAuditDevice({ type, path, options }: AuditDevice): string {
    return renderBlock(`audit "${type}" "${path}"`, [], [renderBlock("options", Object.entries(options))]);
}

type Entry = readonly [key: string, value: string | number | boolean];

/** Renders an HCL block, or top-level entries if there is no header. Validated values need no escaping. */
function renderBlock(
    header: string | undefined,
    entries: readonly Entry[],
    nested: readonly string[] = [],
): string {
    const width = Math.max(0, ...entries.map(([key]) => key.length));
    const lines = [
        ...entries.map(([key, value]) => `${key.padEnd(width)} = ${JSON.stringify(value)}`),
        ...nested.flatMap((text) => text.split("\n")),
    ];
    if (header === undefined) return lines.join("\n");
    return [`${header} {`, ...lines.map((line) => `  ${line}`), "}"].join("\n");
}
