/**
 * Keeps a stack's test plugins running from one run to the next. Starting one takes longer than most runs use it, and
 * the engine attaches to the running plugins that PULUMI_DEBUG_PROVIDERS lists.
 */
import { spawn, type ChildProcess } from "node:child_process";
import type { Socket } from "node:net";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";

/** Stacks are never closed, so the plugins of one that is no longer used end by themselves. */
const IDLE_MS = 30_000;

export class AttachedPlugins {
    private children: ChildProcess[] = [];
    private environment: NodeJS.ProcessEnv | undefined;
    private ports: readonly string[] = [];
    private idleTimer: NodeJS.Timeout | undefined;

    constructor(
        private readonly names: readonly string[],
        private readonly folders: { readonly launchers: string; readonly project: string },
    ) {}

    /** Starts the plugins, unless they already run in this environment. Returns the engine's additional variables. */
    async beginRun(environment: NodeJS.ProcessEnv): Promise<Record<string, string>> {
        if (this.names.length === 0) return {};
        clearTimeout(this.idleTimer);
        if (!isDeepStrictEqual(environment, this.environment)) {
            this.kill();
            this.ports = await Promise.all(this.names.map((name) => this.start(name, environment)));
            this.environment = environment;
        }
        return { PULUMI_DEBUG_PROVIDERS: this.ports.join() };
    }

    /** Makes the plugins forget the run's providers: see `servePlugin`. */
    endRun(): void {
        for (const child of this.children) child.stdin?.write("\n");
        clearTimeout(this.idleTimer);
        this.idleTimer = setTimeout(() => this.kill(), IDLE_MS).unref();
    }

    /** Kills the plugins, and returns their process ids. The next run starts them again. */
    kill(): readonly number[] {
        this.environment = undefined;
        return this.children.splice(0).flatMap((child) => (child.kill("SIGKILL") ? (child.pid ?? []) : []));
    }

    /** Starts a plugin, and returns "<name>:<port>". */
    private async start(name: string, env: NodeJS.ProcessEnv): Promise<string> {
        const child = spawn(join(this.folders.launchers, `pulumi-resource-${name}`), [], {
            env,
            cwd: this.folders.project,
            stdio: ["pipe", "pipe", "inherit"],
        });
        this.children.push(child);
        // If the plugin has died, the engine reports it.
        child.stdin.on("error", () => undefined);
        const port = await new Promise<string>((resolve, reject) => {
            child.stdout.setEncoding("utf8").once("data", resolve);
            child.once("error", reject).once("exit", () => {
                reject(new Error(`The ${name} plugin exited before it listened.`));
            });
        });
        // A child's pipes are sockets. None of these may keep this process alive; the plugin exits with its parent.
        for (const handle of [child, child.stdin as Socket, child.stdout as Socket]) handle.unref();
        return `${name}:${port.trim()}`;
    }
}
