/** Pushes the metrics of a successful snapshot command to a Prometheus Pushgateway, replacing the previous metrics. */
import { PortcullisError } from "../../../provider/shared/errors";
import { createAgent } from "../../../provider/shared/https/agent";
import { sendHttpRequest } from "../../../provider/shared/https/send-request";
import { explainFailure } from "../../../provider/shared/https/explain";
import { toTransportFailure } from "../../../provider/shared/https/failure";
import { findProxy } from "../../../provider/shared/https/proxy";
import type { Manifest } from "../../../provider/vault/snapshot/manifest";
import { parsePushgatewayUrl } from "../../../workloads/vault/snapshot-jobs/pushgateway";
import type { Reporter } from "../../shared/terminal/report";
import { toSnapshotLocation, type MetricsFlags } from "./settings";

export interface CommandMetrics {
    /** "drill" is a test restore of a snapshot. */
    readonly command: "save" | "verify" | "copy" | "drill";
    /** The time at which the command finished, in Unix seconds. */
    readonly at: number;
    /** The size of the snapshot archive. */
    readonly bytes: number;
    /** The duration of the command. */
    readonly seconds: number;
}

/**
 * Formats the metrics in Prometheus exposition format 0.0.4. The gateway keeps the last value of each gauge, so a
 * failing job shows up as an old timestamp.
 */
export function formatMetrics({ command, at, bytes, seconds }: CommandMetrics): string {
    const gauges = [
        ["last_success_timestamp_seconds", `When the last ${command} ended well, in Unix time.`, at],
        ["size_bytes", `Bytes of the archive of the last good ${command}.`, bytes],
        ["duration_seconds", `How long the last good ${command} took.`, seconds],
    ] as const;
    return gauges
        .map(([name, help, value]) => {
            const metricName = `portcullis_snapshot_${command}_${name}`;
            return `# HELP ${metricName} ${help}\n# TYPE ${metricName} gauge\n${metricName} ${value}\n`;
        })
        .join("");
}

/**
 * Builds the URL of the metrics group for this command and cluster.
 * @param gatewayAddress the Pushgateway's address, such as "http://pushgateway.monitoring:9091"
 * @param source tells apart the clusters of one name: the backup's name, or else Vault's address
 * @throws PortcullisError `InvalidConfiguration`, which never quotes the URL
 */
export function buildMetricsUrl(
    gatewayAddress: string,
    command: CommandMetrics["command"],
    cluster: string,
    source?: string,
): URL {
    const url = parsePushgatewayUrl(gatewayAddress);
    const basePath = url.pathname.replace(/\/+$/, "");
    const group = `job/portcullis-snapshot-${command}/cluster/${encodeURIComponent(cluster)}`;
    // The gateway takes a value with slashes only in base64.
    const label = source === undefined ? "" : `/source@base64/${Buffer.from(source).toString("base64url")}`;
    return new URL(`${basePath}/metrics/${group}${label}`, url.origin);
}

/** Timeout for the entire push, so that metrics never hold up a job. */
const TIMEOUT_MS = 10_000;

/** Sends the metrics. Never rejects: returns the reason for a failure, or undefined on success. */
export async function pushMetrics(
    url: URL,
    text: string,
    timeoutMs = TIMEOUT_MS,
): Promise<string | undefined> {
    try {
        const { status } = await sendHttpRequest({
            url,
            method: "PUT",
            headers: { "Content-Type": "text/plain; version=0.0.4; charset=utf-8" },
            body: text,
            agent: createAgent(url),
            timeoutMs,
        });
        // A redirect counts as a failure and is not followed: metrics go only to the configured address.
        if (status >= 200 && status <= 299) return undefined;
        const proxy = findProxy(url);
        return `HTTP ${status}${proxy === undefined ? "" : `, through the proxy ${proxy.name.origin}`}`;
    } catch (error) {
        if (error instanceof PortcullisError) return error.problem;
        const failure = toTransportFailure(error, true, undefined);
        return explainFailure(failure, url.host, (reason) => ({ why: reason, remedy: "" })).why;
    }
}

/**
 * Starts timing a command. Returns a function that pushes its metrics, if there is `--push-metrics`, and returns its
 * duration. A failed push is only a warning, because the command itself succeeded.
 * @throws PortcullisError `InvalidConfiguration` for an invalid address, before the command does any work
 */
export function startMetrics(flags: MetricsFlags, command: CommandMetrics["command"], report: Reporter) {
    const { pushMetrics: gatewayAddress } = flags;
    const { cluster, savedBy: backup } = toSnapshotLocation(flags);
    if (gatewayAddress !== undefined) parsePushgatewayUrl(gatewayAddress);
    const started = performance.now();
    return async (...manifests: Manifest[]): Promise<number> => {
        const durationMs = Math.round(performance.now() - started);
        if (gatewayAddress === undefined) return durationMs;
        for (const { size: bytes, savedBy, address } of manifests) {
            const url = buildMetricsUrl(gatewayAddress, command, cluster, backup ?? savedBy ?? address);
            const body = formatMetrics({
                command,
                at: Date.now() / 1_000,
                bytes,
                seconds: durationMs / 1_000,
            });
            const pushError = await pushMetrics(url, body);
            if (pushError === undefined) continue;
            const text = `The ${command} succeeded, but its metrics could not be sent to the Pushgateway at ${url.host} (${pushError}), which still shows the old values.`;
            report.log({ event: "warning", text }, text);
        }
        return durationMs;
    };
}
