/** Defines the time limits for a snapshot's transfer, which allow 2 GiB at 0.5 MB/s (docs/adr/0025). */

const SLOW_LINK_BYTES_PER_MS = 500;

/** The `http_read_timeout` of a server that sets none, such as a node of 0.5.0. It covers a request's whole body. */
export const DEFAULT_READ_TIMEOUT_MS = 30_000;
export const READ_TIMEOUT = "90m";

/** The settings of a listener that takes restores. A snapshot is exempt from its other limits of time and size. */
export const LISTENER_LIMITS = [
    ["http_read_timeout", READ_TIMEOUT],
    ["http_read_header_timeout", "10s"],
] as const;

/** Returns how long so many bytes take on the slowest link that the limits are set for. */
export function getSlowTransferMs(size: number): number {
    return size / SLOW_LINK_BYTES_PER_MS;
}
