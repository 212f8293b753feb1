/** Runs HAProxy as a TCP load balancer for Vault nodes, configured to behave like an AWS Network Load Balancer. */
import { randomBytes } from "node:crypto";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { findProgram } from "../../pulumi/cli";
import { runProgram } from "../../pulumi/processes";
import { fetchDebianPackages, buildLibraryEnvironment, findPackagedFile } from "../shared/debian";
import { startServer, type RunningServer } from "../shared/server";

export interface Haproxy {
    readonly command: string;
    /** The environment variables that HAProxy needs to find its libraries. */
    readonly environment: Readonly<Record<string, string>>;
}

/** HAProxy, and the dependencies that a Debian 12 machine may lack. */
const PACKAGES = ["haproxy", "liblua5.3-0", "libopentracing-c-wrapper0", "libopentracing1"];

/** Returns HAProxy from PATH or from Debian's packages, or the reason why it is missing. */
export async function findHaproxy(): Promise<Haproxy | { readonly missing: string }> {
    const installed = await findProgram("haproxy", process.env.PATH ?? "");
    if (installed !== undefined) return { command: installed, environment: {} };
    const packages = await fetchDebianPackages(PACKAGES);
    if ("missing" in packages) return { missing: `haproxy is not on PATH, and ${packages.missing}` };
    const command = findPackagedFile(packages.folders, join("sbin", "haproxy"));
    if (command === undefined)
        return { missing: "Debian's package haproxy does not contain the haproxy program" };
    const environment = buildLibraryEnvironment(packages.folders);
    const { code, stderr } = await runProgram(command, ["-v"], { environment, timeoutMs: 10_000 });
    return code === 0 ? { command, environment } : { missing: `haproxy does not run: ${stderr.trim()}` };
}

/** An HTTPS health check, with the same field names as an AWS target group. Times are in seconds. */
export interface HealthCheck {
    readonly path: string;
    /** The HTTP statuses that count as healthy, such as "200", "200,429" or "200-299". */
    readonly matcher: string;
    readonly interval: number;
    /** Default: the interval. */
    readonly timeout?: number;
    readonly healthyThreshold: number;
    readonly unhealthyThreshold: number;
}

export interface BalancerSettings {
    /** `<address>:<port>`. */
    readonly listen: string;
    /** The `<address>:<port>` of each node. An address is unhealthy until a node listens on it. */
    readonly backends: readonly string[];
    readonly healthCheck: HealthCheck;
    /** The balancing algorithm. Default: "random", which approximates a Network Load Balancer's flow hash. */
    readonly algorithm?: "random" | "roundrobin";
    /** Seconds after which an idle connection is closed. Default: 350, like a Network Load Balancer. */
    readonly idleTimeout?: number;
    /** The path of a socket for commands. With it, connections go to the backend `all`, whatever the checks find. */
    readonly adminSocket?: string;
}

/**
 * Renders HAProxy's configuration. Like a Network Load Balancer, HAProxy then skips certificate verification in health
 * checks, never retries on another node, closes the connections of a node that becomes unhealthy, and uses all nodes
 * while none is healthy.
 */
function renderHaproxyConfiguration(settings: BalancerSettings): string {
    const { listen, backends, healthCheck, algorithm = "random", idleTimeout = 350, adminSocket } = settings;
    const { path, matcher, interval, timeout = interval, healthyThreshold, unhealthyThreshold } = healthCheck;
    const ms = (seconds: number): string => `${Math.round(seconds * 1_000)}ms`;
    // `random(1)` picks one node, instead of the less busy of two. A high weight makes the picks more even.
    const balance = `  balance ${algorithm === "random" ? "random(1)" : algorithm}`;
    const servers = backends.map((address, index) => `  server node${index + 1} ${address} weight 256`);
    return [
        "global",
        "  nbthread 1",
        "  maxconn 400",
        ...(adminSocket === undefined ? [] : [`  stats socket ${adminSocket} level admin`]),
        "defaults",
        "  mode tcp",
        "  retries 0",
        `  timeout connect ${ms(timeout)}`,
        `  timeout check ${ms(timeout)}`,
        `  timeout client ${ms(idleTimeout)}`,
        `  timeout server ${ms(idleTimeout)}`,
        "frontend api",
        `  bind ${listen}`,
        "  use_backend all if { nbsrv(healthy) eq 0 }",
        `  default_backend ${adminSocket === undefined ? "healthy" : "all"}`,
        "backend healthy",
        balance,
        `  option httpchk GET ${path}`,
        `  http-check expect status ${matcher}`,
        `  default-server check check-ssl verify none inter ${ms(interval)} rise ${healthyThreshold} fall ${unhealthyThreshold} on-marked-down shutdown-sessions`,
        ...servers,
        "backend all",
        balance,
        ...servers,
        "",
    ].join("\n");
}

interface StartOptions extends BalancerSettings {
    /** An existing folder for the configuration file. */
    readonly directory: string;
    /** A command prefix to run HAProxy under, such as `["ip", "netns", "exec", "balancer"]`. */
    readonly prefix?: readonly string[];
}

/**
 * Starts HAProxy, and waits until it listens. A node counts as healthy until its first health check, which runs within
 * one interval of the start.
 */
export async function startHaproxy(haproxy: Haproxy, options: StartOptions): Promise<RunningServer> {
    const file = join(options.directory, `haproxy-${options.listen.replace(/\W/g, "-")}.cfg`);
    const socket = join(options.directory, `${randomBytes(4).toString("hex")}.sock`);
    // Append a Unix socket that signals readiness. HAProxy binds in file order, so all ports are bound once this socket
    // exists. Unlike a port, the socket is visible from any network namespace.
    writeFileSync(file, `${renderHaproxyConfiguration(options)}frontend started\n  bind unix@${socket}\n`);
    const [command, ...args] = [...(options.prefix ?? []), haproxy.command];
    return startServer({
        command,
        args: [...args, "-db", "-f", file],
        environment: haproxy.environment,
        isReady: () => Promise.resolve(existsSync(socket)),
    });
}
