/** Refuses a Vault address to which a command must not send credentials. */
import { isLoopback } from "../../shared/https/no-proxy";
import { findProxy } from "../../shared/https/proxy";
import { invalidSettingError } from "../snapshot/errors";
import { classifyTransport, PLAIN_HTTP_RISK, PLAIN_HTTP_VARIABLE } from "./plain-http";

export interface VaultAddress {
    /** `https://<host>[:<port>]`, or `http://…`. */
    readonly address: string;
    /** Whether the user accepts plain HTTP beyond loopback. */
    readonly allowPlainHttp?: boolean | undefined;
}

/** Classifies an address as this process reaches it: NO_PROXY can send even loopback through a proxy elsewhere. */
export function classifyRoute(address: string): ReturnType<typeof classifyTransport> {
    const transport = classifyTransport(address);
    const proxy = transport === "loopback" ? findProxy(new URL(address)) : undefined;
    return proxy === undefined || isLoopback(new URL(proxy.name.origin)) ? transport : "exposed";
}

/** @throws PortcullisError `InvalidConfiguration` unless the address has TLS, is local, or plain HTTP is allowed */
export function assertUsableAddress({ address, allowPlainHttp }: VaultAddress): void {
    const route = classifyRoute(address);
    if (route === undefined) {
        throw invalidSettingError(
            "VAULT_ADDR",
            "Vault's address is not a URL that begins with https:// or http://.",
            'Write VAULT_ADDR, or --vault-address if you gave it, like "https://vault.example.org:8200".',
        );
    }
    if (route !== "exposed" || allowPlainHttp === true) return;
    throw invalidSettingError(
        "VAULT_ADDR",
        `Requests to ${new URL(address).origin} would leave this machine without TLS. ${PLAIN_HTTP_RISK}`,
        `Use Vault's https:// address, or a tunnel on 127.0.0.1, such as \`kubectl port-forward\`. If you trust the network, add --allow-plain-http, or set ${PLAIN_HTTP_VARIABLE}=true.`,
    );
}
