/**
 * Emulates a Network Load Balancer whose targets come and go. HAProxy checks their health and passes the connections,
 * but every change reaches its routing late, as users report of AWS: a registration, a deregistration and a health check.
 */
import { connect } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { RunningServer } from "../shared/server";
import { startHaproxy, type Haproxy, type HealthCheck } from "./haproxy";

/** The end of `draining` cuts a target's connections, as `connectionTermination` does. */
export type TargetState = "registered" | "draining" | "unused";

export interface LoadBalancerOptions {
    /** An existing folder. */
    readonly directory: string;
    /** `<address>:<port>`. */
    readonly listen: string;
    /** Every address that a target can have. */
    readonly addresses: readonly string[];
    readonly targetPort: number;
    readonly healthCheck: HealthCheck;
    /** How long a change takes to reach the routing of new connections. */
    readonly lagMs: number;
    /** A command prefix to run HAProxy under. */
    readonly prefix?: readonly string[];
}

/** Where new connections go from the time `due` on. */
interface Routing {
    readonly due: number;
    readonly targets: readonly string[];
    /** Registered targets that are left out. Their connections are cut. */
    readonly unhealthy: readonly string[];
}

const POLL_MS = 500;

export class LoadBalancer {
    readonly #states = new Map<string, TargetState>();
    readonly #pending: Routing[] = [];
    readonly #steering: Promise<void>;
    #routed: readonly string[] = [];
    #isOpen = true;

    private constructor(
        private readonly options: LoadBalancerOptions,
        private readonly server: RunningServer,
        private readonly socket: string,
    ) {
        this.#steering = this.#steer();
    }

    static async start(haproxy: Haproxy, options: LoadBalancerOptions): Promise<LoadBalancer> {
        const adminSocket = join(options.directory, "haproxy.sock");
        const backends = options.addresses.map((address) => `${address}:${options.targetPort} disabled`);
        const server = await startHaproxy(haproxy, { ...options, backends, adminSocket });
        return new LoadBalancer(options, server, adminSocket);
    }

    async setTarget(address: string, state: TargetState): Promise<void> {
        if ((this.#states.get(address) ?? "unused") === state) return;
        this.#states.set(address, state);
        const name = this.#name(address);
        // A new target is unhealthy until it has passed its checks.
        await this.#command(
            state === "registered"
                ? `set server healthy/${name} state ready; set server healthy/${name} health down`
                : `set server healthy/${name} state maint`,
        );
        if (state === "unused") await this.#command(`shutdown sessions server all/${name}`);
    }

    /** Returns the registered addresses that pass the health check, as AWS's API would. */
    async listHealthyTargets(): Promise<readonly string[]> {
        const rows = (await this.#command("show servers state healthy"))
            .split("\n")
            .map((row) => row.split(" "));
        return rows.flatMap(([, , , , address = "", operational, admin]) =>
            operational === "2" && (Number(admin) & ~4) === 0 ? [address] : [],
        );
    }

    /** Returns whether exactly these addresses are healthy and get new connections, with no change under way. */
    async isSettledOn(addresses: readonly string[]): Promise<boolean> {
        const healthy = await this.listHealthyTargets();
        return [healthy, this.#routed, ...this.#pending.map(({ targets }) => targets)].every(
            (targets) => targets.toSorted().join() === addresses.toSorted().join(),
        );
    }

    async close(): Promise<void> {
        this.#isOpen = false;
        await this.#steering;
        await this.server.end("SIGKILL");
    }

    async #steer(): Promise<void> {
        while (this.#isOpen && this.server.isRunning()) {
            const healthy = await this.listHealthyTargets();
            const registered = [...this.#states.keys()].filter(
                (address) => this.#states.get(address) === "registered",
            );
            // While no target is healthy, AWS uses them all.
            const targets = healthy.length > 0 ? healthy : registered;
            const unhealthy = registered.filter((address) => !targets.includes(address));
            this.#pending.push({ due: performance.now() + this.options.lagMs, targets, unhealthy });
            const dueCount = this.#pending.filter(({ due }) => due <= performance.now()).length;
            for (const routing of this.#pending.splice(0, dueCount)) await this.#route(routing);
            await sleep(POLL_MS);
        }
    }

    async #route({ targets, unhealthy }: Routing): Promise<void> {
        for (const address of targets.filter((each) => !this.#routed.includes(each)))
            await this.#command(`set server all/${this.#name(address)} state ready`);
        for (const address of this.#routed.filter((each) => !targets.includes(each))) {
            await this.#command(`set server all/${this.#name(address)} state drain`);
            if (unhealthy.includes(address))
                await this.#command(`shutdown sessions server all/${this.#name(address)}`);
        }
        this.#routed = targets;
    }

    #name(address: string): string {
        return `node${this.options.addresses.indexOf(address) + 1}`;
    }

    async #command(text: string): Promise<string> {
        const connection = connect(this.socket).setEncoding("utf8");
        connection.write(`${text}\n`);
        return (await connection.toArray()).join("");
    }
}
