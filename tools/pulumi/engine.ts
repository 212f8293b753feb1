/** Runs Pulumi programs for tests and quickstarts on the real engine, with a backend on this machine and a timeout. */
import type { Deployment, EngineEvent, OutputMap, PulumiFn } from "@pulumi/pulumi/automation";
import { wrapInlineProgram } from "../../sdk/fleet/inline-program";
import { isOwnChild, killTree } from "./processes";
import {
    runFailedError,
    runKilledError,
    runTimedOutError,
    type EngineError,
    type Operation,
} from "./engine-error";
import { recordEvent, type Report, type ResourceEvent } from "./events";
import { ignoreKilledEngineErrors } from "./killed-engine-errors";
import type { StackOptions } from "./stack-options";
import { readState, tryWriteState } from "./state-file";
import { prepareStackFolder, type StackFolder } from "./workspace";

export type { StackOptions };

interface RunOptions {
    /** Called for each resource event during the run. It may call `kill()`. */
    readonly onEvent?: (event: ResourceEvent) => void;
    readonly onOutput?: (text: string) => void;
    /** The timeout of this run. Overrides the stack's timeout. */
    readonly timeoutMs?: number;
    /** Refreshes state before the operation. */
    readonly refresh?: boolean;
    /** Shows property differences in `stdout`. */
    readonly diff?: boolean;
    /** URNs of the only resources that the run may change. */
    readonly target?: readonly string[];
    /** Also targets the resources that depend on the targets. */
    readonly targetDependents?: boolean;
    /** URNs of resources that the run must not change. */
    readonly exclude?: readonly string[];
    /** Fails if anything changes. Does not apply to `destroy`. */
    readonly expectNoChanges?: boolean;
    /** Continues with the resources that do not depend on a failed one. Applies to `up` and `destroy`. */
    readonly continueOnError?: boolean;
    /** Also runs the stack's program during a refresh or a destroy. The `program` option does not apply then. */
    readonly runProgram?: boolean;
    /** The number of steps that the engine takes concurrently. By default the engine decides. */
    readonly parallel?: number;
    /** Extra environment variables for the engine and its plugins in this run. An inline program does not see them. */
    readonly environment?: Readonly<Record<string, string>>;
}

export interface ProgramRunOptions extends RunOptions {
    /** Folders of the policy packs that check this run. */
    readonly policyPacks?: readonly string[];
    /** The JSON configuration files of the policy packs, in the same order. */
    readonly policyPackConfigs?: readonly string[];
    /** A program to run instead of the stack's program, for this run only. */
    readonly program?: PulumiFn;
    /** URNs of resources to replace. */
    readonly replace?: readonly string[];
    /** The file of a Pulumi update plan, which `preview` saves and `up` follows. */
    readonly plan?: string;
}

export interface UpOptions extends ProgramRunOptions {
    /** Whether to read the stack's outputs after the update, which takes almost a second. Default: true. */
    readonly outputs?: boolean;
}

interface RefreshOptions extends RunOptions {
    /** Removes interrupted creates from the pending operations. Every refresh removes the other pending operations. */
    readonly clearPendingCreates?: boolean;
}

export interface RunResult extends Readonly<Report> {
    readonly stdout: string;
    readonly stderr: string;
}

export interface UpResult extends RunResult {
    /** The program's outputs, with secrets decrypted. */
    readonly outputs: OutputMap;
}

/**
 * A stack on the real engine. Its methods never prompt, and reject with `EngineError` if the engine fails, is killed or
 * times out. A stack allows one run at a time; different stacks may run concurrently.
 */
export interface EngineStack {
    preview(options?: ProgramRunOptions): Promise<RunResult>;
    up(options?: UpOptions): Promise<UpResult>;
    refresh(options?: RefreshOptions): Promise<RunResult>;
    destroy(options?: RunOptions): Promise<RunResult>;
    /**
     * Unlocks the stack after a run was killed. Interrupted operations stay in the state as pending. The next `up`
     * warns about each and continues, repeating any pending create. The warnings recur until
     * `refresh({ clearPendingCreates: true })`.
     */
    cancel(): Promise<void>;
    /** Returns the program's outputs from the last update. */
    outputs(): Promise<OutputMap>;
    /** Returns the state. Secrets stay encrypted unless `showSecrets` is set. */
    exportState(options?: { readonly showSecrets?: boolean }): Promise<Deployment>;
    importState(state: Deployment): Promise<void>;
    /** Runs any CLI command on this stack, with `input` on stdin, and returns its stdout. Rejects on failure. */
    command(args: readonly string[], input?: string): Promise<string>;
    /**
     * Synchronously sends SIGKILL to the running engine and its plugins, so that they make no further calls. The run
     * rejects with the reason "killed". Returns the killed process ids, or an empty list if no run is in progress.
     */
    kill(): readonly number[];
    /** Returns the engine's process id while a run is in progress. */
    pid(): number | undefined;
}

const DEFAULT_TIMEOUT_MS = 120_000;
/** The time that a timed-out run gets to stop before it is killed. A clean stop releases the stack's lock. */
const KILL_GRACE_MS = 5_000;
/** The time that an inline program's connection to the engine stays open after the run. */
const CLOSE_DELAY_MS = 1_000;
const OPERATIONS_WITH_PROGRAM: readonly Operation[] = ["preview", "up"];
const OPERATIONS_WITH_PLUGINS: readonly Operation[] = ["preview", "up", "refresh", "destroy"];

/** Opens the stack in `options.directory`, and creates it first if it does not exist. */
export async function openStack(options: StackOptions): Promise<EngineStack> {
    const folder = await prepareStackFolder(options);
    return new LocalStack(folder, options, options.timeoutMs ?? DEFAULT_TIMEOUT_MS);
}

interface ActiveRun {
    stopReason: "killed" | "timed out" | undefined;
}

class LocalStack implements EngineStack {
    private activeRun: ActiveRun | undefined;

    constructor(
        private readonly folder: StackFolder,
        private readonly stackOptions: Pick<StackOptions, "program" | "asProject">,
        private readonly timeoutMs: number,
    ) {}

    preview(options: ProgramRunOptions = {}): Promise<RunResult> {
        return this.execute("preview", options, (runOptions) => this.folder.stack.preview(runOptions));
    }

    async up(options: UpOptions = {}): Promise<UpResult> {
        let outputs: OutputMap = {};
        const result = await this.execute("up", options, async (runOptions) => {
            const upResult = await this.folder.stack.up(runOptions);
            if (options.outputs !== false) outputs = await this.folder.outputs();
            return upResult;
        });
        return { ...result, outputs };
    }

    refresh(options: RefreshOptions = {}): Promise<RunResult> {
        const { clearPendingCreates = false } = options;
        return this.execute("refresh", options, (runOptions) =>
            this.folder.stack.refresh({
                ...runOptions,
                clearPendingCreates,
            }),
        );
    }

    destroy(options: RunOptions = {}): Promise<RunResult> {
        return this.execute("destroy", options, (runOptions) => this.folder.stack.destroy(runOptions));
    }

    async cancel(): Promise<void> {
        await this.execute("cancel", {}, async () => {
            await this.folder.stack.cancel();
            return undefined;
        });
    }

    outputs(): Promise<OutputMap> {
        return this.folder.outputs();
    }

    async exportState({ showSecrets = false } = {}): Promise<Deployment> {
        const { stateFile } = this.folder;
        if (!showSecrets && stateFile !== undefined) return readState(stateFile);
        const { stdout } = await this.execute("export", {}, async () => {
            const exportResult = await this.folder.command(
                ["stack", "export", `--show-secrets=${showSecrets}`],
                this.timeoutMs,
            );
            if (exportResult.code !== 0) throw new Error(exportResult.stderr);
            return exportResult;
        });
        // `pulumi stack export` prints a `Deployment`.
        return JSON.parse(stdout) as Deployment;
    }

    async importState(state: Deployment): Promise<void> {
        await this.execute("import", {}, async () => {
            const { stateFile, stack } = this.folder;
            if (stateFile === undefined || !tryWriteState(stateFile, state)) await stack.importStack(state);
            return undefined;
        });
    }

    async command(args: readonly string[], input?: string): Promise<string> {
        const { code, stdout, stderr } = await this.folder.command(args, this.timeoutMs, input);
        if (code === 0) return stdout;
        throw new Error(`pulumi ${args[0] ?? ""} failed: ${stdout}${stderr}`);
    }

    pid(): number | undefined {
        const pid = this.activeRun && this.folder.enginePid();
        return pid !== undefined && isOwnChild(pid) ? pid : undefined;
    }

    kill(): readonly number[] {
        const pid = this.pid();
        if (pid === undefined || !this.activeRun) return [];
        this.activeRun.stopReason ??= "killed";
        ignoreKilledEngineErrors();
        return [...killTree(pid), ...this.folder.plugins.kill()];
    }

    private async execute(
        operation: Operation,
        options: ProgramRunOptions,
        work: (runOptions: AutomationOptions) => Promise<Pick<RunResult, "stdout" | "stderr"> | undefined>,
    ): Promise<RunResult> {
        if (this.activeRun)
            throw new Error(`pulumi ${operation}: another run of this stack is in progress. Await it first.`);
        const run: ActiveRun = { stopReason: undefined };
        this.activeRun = run;
        const report: Report = { changes: {}, resources: [], diagnostics: [], violations: [] };
        const timeoutMs = options.timeoutMs ?? this.timeoutMs;
        const abortController = new AbortController();
        const program = options.program ?? this.stackOptions.program;
        const inlineProgram = await wrapInlineProgram(program);
        const timers = [
            setTimeout(() => {
                run.stopReason ??= "timed out";
                abortController.abort();
            }, timeoutMs),
            setTimeout(() => this.kill(), timeoutMs + KILL_GRACE_MS),
        ];
        const { workspace } = this.folder.stack;
        const { envVars } = workspace;
        workspace.envVars = { ...envVars, ...options.environment };
        try {
            if (OPERATIONS_WITH_PLUGINS.includes(operation)) {
                const environment = { ...process.env, ...workspace.envVars };
                Object.assign(workspace.envVars, await this.folder.plugins.beginRun(environment));
            }
            const projectFiles = this.stackOptions.asProject?.(program);
            if (projectFiles) this.folder.writeFiles(projectFiles);
            const isInline = projectFiles === undefined && OPERATIONS_WITH_PROGRAM.includes(operation);
            const output = await work({
                ...buildBaseOptions(options, report, abortController.signal),
                ...(isInline && { program: inlineProgram.program }),
                ...buildUpdateFlags(options),
            });
            return { ...report, stdout: output?.stdout ?? "", stderr: output?.stderr ?? "" };
        } catch (error) {
            throw await this.recoverAndCreateError(operation, report, run, timeoutMs, error);
        } finally {
            timers.forEach(clearTimeout);
            workspace.envVars = envVars;
            if (run.stopReason === undefined) this.folder.plugins.endRun();
            else this.folder.plugins.kill();
            // A failed program may still log to the engine, so close the connection later, unless the engine is gone.
            if (run.stopReason === undefined) setTimeout(inlineProgram.close, CLOSE_DELAY_MS).unref();
            else inlineProgram.close();
            this.activeRun = undefined;
        }
    }

    private async recoverAndCreateError(
        operation: Operation,
        report: Report,
        run: ActiveRun,
        timeoutMs: number,
        cause: unknown,
    ): Promise<EngineError> {
        switch (run.stopReason) {
            case undefined:
                return runFailedError(operation, report, cause);
            case "killed":
                this.folder.repairBackend();
                return runKilledError(operation, report);
            case "timed out":
                // The engine has exited. If it had to be killed, it left a stale lock on the stack.
                this.folder.repairBackend();
                await this.folder.stack.cancel().catch(() => undefined);
                return runTimedOutError(operation, report, timeoutMs);
        }
    }
}

type AutomationOptions = ReturnType<typeof buildBaseOptions> &
    ReturnType<typeof buildUpdateFlags> & { readonly program?: PulumiFn };

/** Converts the options that select or check changes. Lists are copied: the Automation API needs mutable arrays. */
function buildUpdateFlags(options: ProgramRunOptions) {
    const { target, targetDependents, exclude, replace, plan, expectNoChanges, continueOnError, runProgram } =
        options;
    return {
        ...(options.policyPacks && { policyPacks: [...options.policyPacks] }),
        ...(options.policyPackConfigs && { policyPackConfigs: [...options.policyPackConfigs] }),
        ...(target && { target: [...target] }),
        ...(targetDependents !== undefined && { targetDependents }),
        ...(exclude && { exclude: [...exclude] }),
        ...(replace && { replace: [...replace] }),
        ...(plan !== undefined && { plan }),
        ...(expectNoChanges !== undefined && { expectNoChanges }),
        ...(continueOnError !== undefined && { continueOnError }),
        ...(runProgram !== undefined && { runProgram }),
        ...(options.parallel !== undefined && { parallel: options.parallel }),
    };
}

/** Builds the Automation API options that every operation takes. Events are added to `report`. */
function buildBaseOptions(options: RunOptions, report: Report, signal: AbortSignal) {
    return {
        color: "never" as const,
        signal,
        onEvent: (event: EngineEvent) => {
            const resource = recordEvent(report, event);
            if (resource) options.onEvent?.(resource);
        },
        ...(options.onOutput && { onOutput: options.onOutput }),
        ...(options.refresh !== undefined && { refresh: options.refresh }),
        ...(options.diff !== undefined && { diff: options.diff }),
    };
}
