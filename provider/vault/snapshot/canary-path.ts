/** Defines the path of the canary, a Vault entry that is written before each snapshot and read back by a drill. */

/** The default mount, a KV version 1 secrets engine. */
export const CANARY_MOUNT = "portcullis-canary";
export const CANARY_KEY = "snapshot";

export function canaryPath(mount: string): string {
    return `${mount}/${CANARY_KEY}`;
}
