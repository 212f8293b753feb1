/** Runs a Pulumi operation on one stack of a fleet (cloud accounts that share a program), with the Automation API. */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import type {
    DiagnosticEvent,
    EngineEvent,
    LocalWorkspace,
    PulumiCommand,
    PulumiFn,
    Stack,
} from "@pulumi/pulumi/automation";
import { readFileBytes } from "../../provider/shared/input/file-text";
import { liftDefaultProtection } from "./protection";
import { createPulumiRunner } from "./pulumi-command";
import { readStackFile, writeRunConfig } from "./stack-config";
import { isTransient, collectFailureReasons, describeViolation, maskSecrets } from "./failures";
import { wrapInlineProgram } from "./inline-program";
import { isRefusalEvent, findWarnings, reviewRun } from "./output/messages";
import type { AttemptOutcome } from "./rollout";
import type { ResolvedAccount } from "./values";
import { LIMITS } from "../../provider/shared/input/limits";

export type FleetOperation = "preview" | "up" | "refresh" | "destroy";

/** The settings that all accounts of a fleet share. */
export interface EngineSettings {
    /** The folder that contains Pulumi.yaml. */
    readonly workDir: string;
    /** The project name in Pulumi.yaml. */
    readonly project: string;
    readonly stackFile: string;
    readonly policyPacks: string[];
    readonly policyPackConfigs: string[];
    /** An inline program, which runs in this process. Default: Pulumi runs the program in `workDir`. */
    readonly program?: PulumiFn | undefined;
    readonly secretsProvider?: string | undefined;
    /** The engine's environment variables. An account's variables override them. */
    readonly environment: Readonly<Record<string, string>>;
    readonly pulumi: PulumiCommand;
}

export interface AccountResult {
    /** The number of resources per operation (`create`, `same`, …), from the engine's summary. */
    readonly changes: Readonly<Record<string, number>>;
    /** The error messages, with the account's secrets redacted. Empty on success. */
    readonly reasons: readonly string[];
    /** The tables of who gains and loses access, and what the review could not read. Absent if there are none. */
    readonly accessTables?: readonly string[];
    /** The lines of those tables that name the account. */
    readonly accountLines?: readonly string[];
    /** The warnings of the program and its resources, also if the account failed. Absent if there are none. */
    readonly warnings?: readonly string[];
}

/** One attempt. `how` is "succeeded", "transient" (failed, but a retry may help) or "refused" (any other failure). */
export interface AccountAttempt {
    readonly how: AttemptOutcome;
    readonly result: AccountResult;
}

export interface RunAccountOptions {
    /** Receives the number of resources that are done so far. */
    readonly onProgress?: (done: number) => void;
    /** Interrupts the engine like Ctrl-C: changes in progress finish, and no new change starts. */
    readonly interrupt?: AbortSignal | undefined;
    /** The timeout in milliseconds, after which the engine is interrupted. Changes in progress may run past it. */
    readonly limit: number;
}

/** The operations that create a missing stack. A refresh or destroy of a missing stack fails instead. */
const STACK_CREATING_OPERATIONS: readonly FleetOperation[] = ["preview", "up"];

/** The time that a failed inline program gets to send its error to the engine before its connections are closed. */
const CLOSE_DELAY_MS = 1_000;

/** Runs one attempt. Never rejects: failures are reported in the result. */
export async function runAccount(
    operation: FleetOperation,
    account: ResolvedAccount,
    settings: EngineSettings,
    options: RunAccountOptions,
): Promise<AccountAttempt> {
    let changes: AccountResult["changes"] = {};
    let resourcesDone = 0;
    const refusals: EngineEvent[] = [];
    const events: EngineEvent[] = [];
    const errors: string[] = [];
    const notes: DiagnosticEvent[] = [];
    const warn = (message: string): void => void notes.push({ severity: "warning", message, color: "never" });
    const collectWarnings = (): Pick<AccountResult, "warnings"> => {
        const warnings = findWarnings(notes).map((warning) => maskSecrets(warning, account.secrets));
        return warnings.length === 0 ? {} : { warnings };
    };
    const timeout = AbortSignal.timeout(options.limit);
    // Each attempt needs its own signal, as the Automation API leaks listeners.
    const signal = AbortSignal.any([timeout, ...(options.interrupt ? [options.interrupt] : [])]);
    const inlineProgram = settings.program && (await wrapInlineProgram(settings.program));
    let folder: string | undefined;
    try {
        const { workDir, policyPacks, policyPackConfigs } = settings;
        const environment = { ...settings.environment, ...account.environment };
        const { PULUMI_OPTION_CONFIG_FILE: otherFile } = { ...process.env, ...environment };
        const ownPath = join(workDir, settings.stackFile.replace("<stack>", basename(account.stack)));
        const own = readStackFile(otherFile ? resolve(workDir, otherFile) : ownPath);
        const secretsProvider = settings.secretsProvider ?? own.key.secretsprovider;
        const stack = await openStack(
            operation,
            account,
            { ...settings, secretsProvider, program: inlineProgram?.program },
            ownPath,
        );
        const runPulumi = createPulumiRunner({
            command: settings.pulumi.command,
            stack: account.stack,
            workDir,
            environment,
        });
        folder = mkdtempSync(join(tmpdir(), "portcullis-config-"));
        const configFile = resolve(folder, "config.yaml");
        await writeRunConfig(configFile, {
            ...settings,
            ...(otherFile && { stackFile: otherFile }),
            secretsProvider,
            account,
            own,
            runPulumi,
            warn,
        });
        const onEvent = (event: EngineEvent): void => {
            if (event.resourcePreEvent ?? event.diagnosticEvent) events.push(event);
            if (event.summaryEvent) changes = event.summaryEvent.resourceChanges;
            if (event.resOutputsEvent) resourcesDone += 1;
            if (event.diagnosticEvent?.severity === "error") errors.push(event.diagnosticEvent.message);
            else if (event.diagnosticEvent) notes.push(event.diagnosticEvent);
            if (event.policyEvent && isRefusalEvent(event)) errors.push(describeViolation(event.policyEvent));
            else if (event.policyEvent) warn(describeViolation(event.policyEvent));
            if (isRefusalEvent(event)) refusals.push(event);
            options.onProgress?.(resourcesDone);
        };

        const runOptions = {
            color: "never" as const,
            signal,
            onEvent,
            configFile,
            policyPacks,
            policyPackConfigs,
        };
        // The Automation API's `up` skips the preview, and would be refused only after it has written a managed policy.
        if (operation === "up") {
            const noteCount = notes.length;
            signal.throwIfAborted();
            await stack.preview(runOptions);
            inlineProgram?.close();
            events.length = 0;
            [notes.length, errors.length, refusals.length, resourcesDone, changes] = [noteCount, 0, 0, 0, {}];
        }
        signal.throwIfAborted();
        if (operation === "destroy") await liftDefaultProtection(runPulumi);
        await stack[operation](runOptions);
        const review = reviewRun(events);
        const mask = (text: string): string => maskSecrets(text, account.secrets);
        const [accessTables, accountLines] = [review.tables.map(mask), review.accountLines.map(mask)];
        review.openings.forEach(warn);
        return {
            how: "succeeded",
            result: {
                changes,
                reasons: [],
                ...(accessTables.length > 0 && { accessTables }),
                ...(accountLines.length > 0 && { accountLines }),
                ...collectWarnings(),
            },
        };
    } catch (error) {
        const cancelReason =
            signal.reason === timeout.reason
                ? `The run did not finish within ${Math.round(options.limit / 1_000)} s, and was interrupted.`
                : "The run was interrupted.";
        const messages = collectFailureReasons(errors, error).map((reason) =>
            maskSecrets(reason, account.secrets),
        );
        const reasons = signal.aborted ? [cancelReason, ...messages] : messages;
        // A refusal is never retried, even if it quotes a transient error.
        const outcome =
            !signal.aborted && refusals.length === 0 && isTransient(errors, error) ? "transient" : "refused";
        return { how: outcome, result: { changes, reasons, ...collectWarnings() } };
    } finally {
        if (folder !== undefined) rmSync(folder, { recursive: true, force: true });
        if (inlineProgram !== undefined) setTimeout(inlineProgram.close, CLOSE_DELAY_MS).unref();
    }
}

async function openStack(
    operation: FleetOperation,
    account: ResolvedAccount,
    settings: EngineSettings,
    ownPath: string,
): Promise<Stack> {
    const automation = await import("@pulumi/pulumi/automation/index.js");
    const workspace: LocalWorkspace = await automation.LocalWorkspace.create({
        workDir: settings.workDir,
        pulumiCommand: settings.pulumi,
        envVars: { ...settings.environment, ...account.environment },
        ...(settings.secretsProvider !== undefined && { secretsProvider: settings.secretsProvider }),
        ...(settings.program !== undefined && { program: settings.program }),
    });
    const stack = await automation.Stack.select(account.stack, workspace).catch((error: unknown) => {
        if (
            !(error instanceof automation.StackNotFoundError) ||
            !STACK_CREATING_OPERATIONS.includes(operation)
        )
            throw error;
        // `stack init` has no `--config-file`, and writes the new key to the stack's own file. The state has it too.
        const original = existsSync(ownPath) ? readFileBytes(ownPath, LIMITS.yaml) : undefined;
        return automation.Stack.create(account.stack, workspace).finally(() => {
            if (original === undefined) rmSync(ownPath, { force: true });
            else if (!original.equals(readFileBytes(ownPath, LIMITS.yaml))) writeFileSync(ownPath, original);
        });
    });
    // After every operation, the Automation API runs the CLI three more times to fetch outputs and history. That takes
    // as long as a small update and the fleet needs neither, so stub both out.
    stack.outputs = () => Promise.resolve({});
    stack.info = () => Promise.resolve(undefined);
    return stack;
}
