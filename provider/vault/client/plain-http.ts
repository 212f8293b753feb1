/** Decides whether a Vault address exposes its traffic to the network, which needs the user's consent. */
import { isLoopback } from "../../shared/https/no-proxy";

export const PLAIN_HTTP_RISK =
    "Over http://, anyone on the network path could read the token or impersonate Vault.";

/** Set to "true", it has the effect of `--allow-plain-http`. */
export const PLAIN_HTTP_VARIABLE = "PORTCULLIS_ALLOW_PLAIN_HTTP";

/** "exposed" is plain HTTP that leaves the machine. Returns undefined if `address` is not an HTTP or HTTPS URL. */
export function classifyTransport(address: string): "tls" | "loopback" | "exposed" | undefined {
    const url = URL.canParse(address) ? new URL(address) : undefined;
    if (url?.protocol === "https:") return "tls";
    if (url?.protocol !== "http:") return undefined;
    return isLoopback(url) ? "loopback" : "exposed";
}
