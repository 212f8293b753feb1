/** Parses `--jump` and `--proxy-command` into a route to the workers (the machines that accept the managed SSH key). */
import { PortcullisError } from "../../../provider/shared/errors";
import { shellQuote } from "../../../provider/shared/text/shell-quote";
import type { WorkerLogin, WorkerRecord } from "../../../workloads/ssh/workers/records";

export interface RouteFlags {
    readonly jump?: readonly string[];
    readonly proxyCommand?: string;
}

/** A jump host that is a worker, with the address at which it is reached. */
export type WorkerHop = WorkerRecord & { readonly login: WorkerLogin };

export interface Route {
    /** Jump hosts that are not workers, as `[user@]host[:port]`. The user's `ssh` logs in to them first. */
    readonly userHops: readonly string[];
    /** A program that makes the first connection. It cannot be combined with `userHops`. */
    readonly proxyCommand: string | undefined;
    readonly workerHops: readonly WorkerHop[];
}

/** Captures a host name or IPv4 address, an IPv6 address in brackets, and an optional port, in that order. */
const HOST_AND_PORT = String.raw`(?:(\w[\w.-]*)|\[([\da-fA-F:.]+)\])(?::(\d{1,5}))?`;
const USER_HOP_PATTERN = new RegExp(String.raw`^(?:\w[\w.@+-]*@)?${HOST_AND_PORT}$`);
const ADDRESS_PATTERN = new RegExp(`^${HOST_AND_PORT}$`);

/** Parses and validates the flags. @throws PortcullisError `InvalidInput` */
export function parseRoute({ jump = [], proxyCommand }: RouteFlags, workers: readonly WorkerRecord[]): Route {
    const hops = jump.map((text) => parseHop(text, workers));
    const userHops = hops.filter((hop) => typeof hop === "string");
    const workerHops = hops.filter((hop) => typeof hop !== "string");
    // The user's own jump hosts (the strings) must all come before the first worker.
    if (hops.slice(0, userHops.length).some((hop) => typeof hop !== "string"))
        throw routeError("--jump lists a worker before another host.", "List your own jump hosts first.");
    if (new Set(workerHops.map(({ id }) => id)).size < workerHops.length)
        throw routeError("A worker is named twice as a jump host in --jump.", "Name it once.");
    if (proxyCommand !== undefined && userHops.length > 0) {
        throw routeError(
            "--proxy-command cannot be combined with a jump host that is not a worker.",
            "Set ProxyCommand for that host in ~/.ssh/config instead.",
        );
    }
    if (proxyCommand !== undefined && !/^(?=.*\S)(?:[^%\r\n]|%[%hnpr])+$/.test(proxyCommand)) {
        throw routeError(
            "--proxy-command is empty, has several lines, or has an unknown % token.",
            "Write one line, with %n for the worker's ID, %h, %p and %r for its address, port and user, and %% for %.",
        );
    }
    return { userHops, proxyCommand, workerHops };
}

/** Returns the hops that lead to a worker (`via`), and the worker's own hop if it is also a jump host (`asHop`). */
export function findRouteTo(
    { workerHops }: Route,
    workerId: string,
): { readonly via: readonly WorkerHop[]; readonly asHop: WorkerHop | undefined } {
    const index = workerHops.findIndex(({ id }) => id === workerId);
    return { via: index < 0 ? workerHops : workerHops.slice(0, index), asHop: workerHops[index] };
}

/**
 * Expands ssh's `%` tokens in a proxy command. The worker reports the values, so they are untrusted and must be quoted.
 */
export function expandProxyCommand(
    commandLine: string,
    workerId: string,
    { address, port, user }: WorkerLogin,
): string {
    const values: Readonly<Record<string, string>> = {
        "%": "%",
        h: address,
        n: workerId,
        p: `${port}`,
        r: user,
    };
    return commandLine.replaceAll(/%(.)/g, (_token, letter: string) => shellQuote(values[letter] ?? ""));
}

/** Returns the ssh arguments for logging in to the last hop through the earlier ones. */
export function buildHopArguments(hops: readonly string[]): readonly string[] {
    const [, host = "", port] = /^(.*?)(?::(\d+))?$/.exec(hops.at(-1) ?? "") ?? [];
    return [
        ...(hops.length > 1 ? ["-J", hops.slice(0, -1).join(",")] : []),
        ...(port === undefined ? [] : ["-p", port]),
        "--",
        host.replaceAll(/[[\]]/g, ""),
    ];
}

/** Converts `ssh://user@host:port` to `user@host:port`, decoding a percent-encoded user. */
function unwrapUri(text: string): string {
    const [, user = "", host] = /^ssh:\/\/([^/]*@)?([^/@=]+)\/?$/.exec(text) ?? [];
    if (host === undefined) return text;
    const decode = (_escape: string, hex: string): string => String.fromCharCode(Number.parseInt(hex, 16));
    return `${user.replaceAll(/%([\da-f]{2})/gi, decode)}${host}`;
}

/**
 * Parses one `--jump` value. A worker is named by its ID or address, optionally followed by `=host[:port]` to reach it
 * at another address. For a host that is not a worker, returns the `[user@]host[:port]` string.
 */
function parseHop(argument: string, workers: readonly WorkerRecord[]): string | WorkerHop {
    const text = unwrapUri(argument);
    const [, name = "", addressOverride] = /^([^=]*)(?:=(.*))?$/s.exec(text) ?? [];
    const worker = workers.find(({ id, login }) => name === id || name === login?.address);
    if (worker === undefined && USER_HOP_PATTERN.test(text)) return text;
    // Without an override, the empty array leaves host and port undefined. Null means that the override is invalid.
    const overrideMatch = addressOverride === undefined ? [] : ADDRESS_PATTERN.exec(addressOverride);
    if (worker === undefined || overrideMatch === null) {
        throw routeError(
            `The jump host ${JSON.stringify(argument)} is neither a known worker nor a host name.`,
            "Write `<worker>`, `<worker>=<host>[:<port>]`, or `[ssh://][<user>@]<host>[:<port>]`.",
        );
    }
    const { login } = worker;
    if (login === undefined) {
        throw routeError(
            `The address and host key of the jump host ${worker.id} are not known yet.`,
            "Check it with `portcullis ssh status`.",
        );
    }
    const [, host, ipv6, port] = overrideMatch;
    if (Number(port) > 65_535)
        throw routeError(`--jump ${argument}: ${port} is not a port.`, "Use a port number up to 65535.");
    return {
        ...worker,
        login: { ...login, address: host ?? ipv6 ?? login.address, port: Number(port ?? login.port) },
    };
}

function routeError(problem: string, remedy: string): PortcullisError {
    return new PortcullisError({ code: "InvalidInput", property: "--jump", problem, remedy });
}
