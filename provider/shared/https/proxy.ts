/** Finds the proxy for an address in the environment, as curl and the AWS CLI do. */
import type { ClientRequestArgs } from "node:http";
import { isIPv6 } from "node:net";
import { PortcullisError } from "../errors";
import { bypassesProxy } from "./no-proxy";

/** The details of a proxy that are safe to show in messages. */
export interface ProxyName {
    /** For example `http://proxy.example.com:3128`, without user and password. */
    readonly origin: string;
    /** The environment variable that configures the proxy. */
    readonly variable: string;
}

export interface Proxy {
    readonly name: ProxyName;
    /** The headers for each request to the proxy. They contain its password, if it has one. */
    readonly headers: Readonly<Record<string, string>>;
}

/**
 * Returns the proxy for an address, or undefined if the address is reached directly.
 * @throws PortcullisError `InvalidConfiguration` for an invalid proxy variable, without quoting its value
 */
export function findProxy(address: URL, environment: NodeJS.ProcessEnv = process.env): Proxy | undefined {
    const scheme = address.protocol === "http:" ? "http" : "https";
    const setting = readVariable(environment, `${scheme}_proxy`) ?? readVariable(environment, "all_proxy");
    if (setting === undefined) return undefined;
    if (bypassesProxy(address, readVariable(environment, "no_proxy")?.value ?? "")) return undefined;
    return parseProxy(setting, address, noProxyVariable(environment));
}

/** Returns `host:port`. Node fills in both before it calls an agent. */
export function formatAuthority({ host, port }: Pick<ClientRequestArgs, "host" | "port">): string {
    const hostname = String(host);
    return `${isIPv6(hostname) ? `[${hostname}]` : hostname}:${String(port)}`;
}

/** Returns the spelling of NO_PROXY that is in effect: `no_proxy` overrides `NO_PROXY`. */
export function noProxyVariable(environment: NodeJS.ProcessEnv = process.env): string {
    return readVariable(environment, "no_proxy")?.variable ?? "NO_PROXY";
}

interface Setting {
    readonly variable: string;
    readonly value: string;
}

/** Reads the lower-case variable, or else the upper-case one. An empty value counts as unset. */
function readVariable(environment: NodeJS.ProcessEnv, name: string): Setting | undefined {
    return [name, name.toUpperCase()]
        .map((variable) => ({ variable, value: environment[variable]?.trim() ?? "" }))
        .find(({ value }) => value !== "");
}

function parseProxy({ variable, value }: Setting, { hostname }: URL, noProxyVariableName: string): Proxy {
    // Split at the last @ instead of parsing a URL, so that a password may contain unescaped @, /, # and ?.
    const [, scheme = "http", credentials, host = ""] = /^(?:(\w+):\/\/)?(?:(.*)@)?(.*)$/s.exec(value) ?? [];
    const invalidProxyError = (problem: string, remedy: string): PortcullisError =>
        new PortcullisError({ code: "InvalidConfiguration", property: variable, problem, remedy });
    if (/^socks/i.test(scheme)) {
        throw invalidProxyError(
            `${variable} names a SOCKS proxy, which is not supported.`,
            `Set ${variable} to an HTTP proxy, or add ${hostname} to ${noProxyVariableName} to connect directly.`,
        );
    }
    const url = `${scheme}://${host}`;
    if (!/^https?$/i.test(scheme) || !URL.canParse(url)) {
        throw invalidProxyError(
            `${variable} is not the address of an HTTP proxy.`,
            "Use the form `http://proxy.example.com:3128`, or unset it.",
        );
    }
    return {
        name: { origin: new URL(url).origin, variable },
        headers: credentials ? { "Proxy-Authorization": basicAuthorization(credentials) } : {},
    };
}

/** Builds a Basic authorization value. Decodes percent escapes; latin1 keeps each byte as one character meanwhile. */
function basicAuthorization(credentials: string): string {
    const bytes = Buffer.from(credentials.includes(":") ? credentials : `${credentials}:`)
        .toString("latin1")
        .replaceAll(/%([\da-f]{2})/gi, (_escape, hex: string) => String.fromCodePoint(parseInt(hex, 16)));
    return `Basic ${Buffer.from(bytes, "latin1").toString("base64")}`;
}
