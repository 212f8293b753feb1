/** Computes the CPU, memory and storage requests and limits of VaultBackup's containers. */
import type { BackupResourceAmounts, BackupResourcesArgs } from "./pod-args";

export interface Resources {
    readonly requests: Readonly<Record<string, string>>;
    readonly limits: Readonly<Record<string, string>>;
}

/** CPU in millicores; memory and storage in mebibytes. */
type Amounts = Readonly<Record<keyof BackupResourceAmounts, number | undefined>>;

/** Parses a whole number of Mi or Gi. Returns NaN for any other text. */
export function parseMebibytes(size: string): number {
    const [, count = "", unit] = /^([1-9][0-9]{0,5})(Mi|Gi)$/.exec(size) ?? [];
    return count === "" ? Number.NaN : Number(count) * (unit === "Gi" ? 1_024 : 1);
}

export function parseMillicores(text: string): number {
    if (/^[1-9]\d{0,5}m$/.test(text)) return Number.parseInt(text, 10);
    return /^\d{1,3}(\.\d{1,3})?$/.test(text) ? Math.round(Number(text) * 1_000) : Number.NaN;
}

function parseAmounts({ cpu, memory, ephemeralStorage }: BackupResourceAmounts = {}): Amounts {
    return {
        cpu: cpu === undefined ? undefined : parseMillicores(cpu),
        memory: memory === undefined ? undefined : parseMebibytes(memory),
        ephemeralStorage: ephemeralStorage === undefined ? undefined : parseMebibytes(ephemeralStorage),
    };
}

function formatSize(mebibytes: number): string {
    if (mebibytes % 1_024 ** 2 === 0) return `${mebibytes / 1_024 ** 2}Ti`;
    return mebibytes % 1_024 === 0 ? `${mebibytes / 1_024}Gi` : `${mebibytes}Mi`;
}

/** Formats amounts in the API server's canonical form. Any other form could show as a change in every preview. */
function formatAmounts({ cpu, memory, ephemeralStorage }: Amounts): Readonly<Record<string, string>> {
    return {
        ...(cpu !== undefined && { cpu: cpu % 1_000 === 0 ? `${cpu / 1_000}` : `${cpu}m` }),
        ...(memory !== undefined && { memory: formatSize(memory) }),
        ...(ephemeralStorage !== undefined && { "ephemeral-storage": formatSize(ephemeralStorage) }),
    };
}

function applyDefaults(args: BackupResourcesArgs = {}): { requests: Amounts; limits: Amounts } {
    const [requests, limits] = [parseAmounts(args.requests), parseAmounts(args.limits)];
    return {
        requests: {
            ...requests,
            cpu: requests.cpu ?? Math.min(100, limits.cpu ?? Infinity),
            memory: requests.memory ?? Math.min(128, limits.memory ?? Infinity),
        },
        limits: { ...limits, memory: limits.memory ?? Math.max(384, requests.memory ?? 0) },
    };
}

/** Builds the resources of init containers, and of the containers that save and prune snapshots. */
export function buildDefaultResources(args: BackupResourcesArgs | undefined): Resources {
    const { requests, limits } = applyDefaults(args);
    return { requests: formatAmounts(requests), limits: formatAmounts(limits) };
}

/**
 * Builds the resources of the container that runs a temporary Vault server for a drill (test restore). `memory` and
 * `volumes` are in mebibytes. Kubernetes counts the pod's volumes against its ephemeral storage.
 */
export function buildDrillResources(
    args: BackupResourcesArgs | undefined,
    { memory, volumes }: { readonly memory: number; readonly volumes: number },
): Resources {
    const { requests, limits } = applyDefaults(args);
    const request = volumes + (requests.ephemeralStorage ?? 0);
    const limit = limits.ephemeralStorage === undefined ? undefined : volumes + limits.ephemeralStorage;
    return {
        requests: formatAmounts({ cpu: requests.cpu, memory, ephemeralStorage: request }),
        limits: formatAmounts({ cpu: limits.cpu, memory, ephemeralStorage: limit }),
    };
}
