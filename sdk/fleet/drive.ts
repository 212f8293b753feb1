/** Runs `up`, `preview`, `refresh` or `destroy` on a fleet: many accounts, each with a stack of one Pulumi program. */
import { availableParallelism } from "node:os";
import { resolve } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import type { PulumiFn } from "@pulumi/pulumi/automation";
import { runAccountInChildProcess } from "./account-process";
import { runAccount, type AccountResult, type FleetOperation, type RunAccountOptions } from "./engine";
import type { Fleet, RolloutRules } from "./fleet";
import { openProject } from "./project";
import type { Halt } from "./rollout";
import { runRollout, type JobReport } from "./schedule";
import { selectAccounts } from "./select";
import { resolveAccounts, type ResolvedAccount } from "./values";
import { findPulumiCommand } from "./pulumi-command";
import { HOUR_MS } from "../../provider/shared/duration";

/**
 * A progress event; never contains secrets. `tried` is the attempt's number, `done` counts the finished resources, and
 * "resting" means that the account is waiting for a retry.
 */
export type FleetEvent =
    | { readonly event: "begun"; readonly account: string; readonly tried: number }
    | { readonly event: "progress"; readonly account: string; readonly done: number }
    | {
          readonly event: "resting";
          readonly account: string;
          readonly tried: number;
          readonly reasons: readonly string[];
      }
    | ({ readonly event: "ended" } & AccountReport);

export interface AccountReport extends AccountResult {
    readonly account: string;
    readonly stack: string;
    readonly outcome: "succeeded" | "failed" | "not begun";
    readonly tries: number;
    /** The total duration of all attempts, including the delays between them. */
    readonly milliseconds: number;
}

export interface FleetReport {
    readonly operation: FleetOperation;
    /** One report per account, in the fleet's order. */
    readonly accounts: readonly AccountReport[];
    /** The reason why some accounts were not started; undefined if all were started. */
    readonly halt?: Halt;
    /** Whether every account succeeded. */
    readonly succeeded: boolean;
}

export interface DriveOptions extends Partial<RolloutRules> {
    /** Names of accounts, or patterns with `*` and `?`. Default: all accounts. */
    readonly only?: readonly string[];
    /**
     * A program to run inside this process, instead of the fleet's program. Accounts then run one at a time, unless
     * `parallel` is set. With `parallel`, an error thrown for one account also fails the other running accounts.
     */
    readonly program?: PulumiFn;
    /** The environment variables from which the fleet's secrets are read. Default: `process.env`. */
    readonly variables?: Readonly<Record<string, string | undefined>>;
    /** Variables to add to the environment of every Pulumi engine. */
    readonly environment?: Readonly<Record<string, string>>;
    /** Folders of policy packs for `preview` and `up`. With these, `up` previews each account first. */
    readonly policyPacks?: readonly string[] | undefined;
    /** The packs' configuration files, in the same order. */
    readonly policyPackConfigs?: readonly string[] | undefined;
    /** The folder that contains `bin/pulumi`. Default: Pulumi is looked up on PATH. */
    readonly pulumiRoot?: string;
    /** Milliseconds after which an attempt is interrupted; changes in progress still finish. Default: one hour. */
    readonly limit?: number;
    readonly onEvent?: (event: FleetEvent) => void;
    /** Aborting this signal stops the rollout: no more accounts start, and the running accounts finish. */
    readonly stop?: AbortSignal;
    /** Aborting this signal interrupts the running accounts, like Ctrl-C. */
    readonly interrupt?: AbortSignal;
    /** Waits before a retry; `tried` is the failed attempt's number. Default: 5 to 10 s, doubling up to a minute. */
    readonly rest?: (tried: number, signal: AbortSignal) => Promise<void>;
}

/**
 * Runs the operation on the fleet's accounts and returns a report for each. The fleet's rules `canary` (accounts to run
 * first) and `stopAfter` (failure limit) apply only to `up` and `destroy`, unless they are set in `options`.
 * @throws PortcullisError before any account starts, if an account, the project or a secret is missing.
 */
export async function driveFleet(
    fleet: Fleet,
    operation: FleetOperation,
    options: DriveOptions = {},
): Promise<FleetReport> {
    const selected = selectAccounts(fleet.accounts, options.only);
    const accounts = resolveAccounts(selected, options.variables ?? process.env);
    const runAttempt = await createAttemptRunner(fleet, options);
    const startTimes = new Map<string, number>();
    const emit = options.onEvent ?? (() => undefined);
    const { limit: timeoutMs = HOUR_MS, interrupt } = options;
    const buildReport = ({
        job,
        outcome,
        tries,
        result,
    }: JobReport<ResolvedAccount, AccountResult>): AccountReport => ({
        account: job.name,
        stack: job.stack,
        outcome,
        tries,
        changes: {},
        ...result,
        reasons: outcome === "failed" ? (result?.reasons ?? []) : [],
        milliseconds: Date.now() - (startTimes.get(job.name) ?? Date.now()),
    });
    const reports = new Map<string, AccountReport>();
    const { accounts: results, halt } = await runRollout<ResolvedAccount, AccountResult>(accounts, {
        rules: resolveRolloutRules(fleet.rollout, operation, accounts.length, {
            // Pulumi attributes one program's error to all programs in this process, so run them one at a time.
            ...(options.program !== undefined && { parallel: 1 }),
            ...options,
        }),
        run: (account, attemptNumber) => {
            const { name } = account;
            if (!startTimes.has(name)) startTimes.set(name, Date.now());
            emit({ event: "begun", account: name, tried: attemptNumber });
            const onProgress = (done: number): void => {
                emit({ event: "progress", account: name, done });
            };
            return runAttempt(operation, account, { onProgress, interrupt, limit: timeoutMs });
        },
        waitBeforeRetry: options.rest ?? waitBeforeRetry,
        onRetryScheduled: ({ name }, { reasons }, attemptNumber) => {
            emit({ event: "resting", account: name, tried: attemptNumber, reasons });
        },
        onEnd: (jobReport) => {
            const report = buildReport(jobReport);
            reports.set(report.account, report);
            emit({ event: "ended", ...report });
        },
        ...(options.stop !== undefined && { signal: options.stop }),
    });
    return {
        operation,
        accounts: results.map((jobReport) => reports.get(jobReport.job.name) ?? buildReport(jobReport)),
        ...(halt !== undefined && { halt }),
        succeeded: results.every(({ outcome }) => outcome === "succeeded"),
    };
}

/** Merges the options over the fleet's rules. A preview or refresh defaults to no canaries and no failure limit. */
export function resolveRolloutRules(
    rollout: RolloutRules,
    operation: FleetOperation,
    accountCount: number,
    options: Partial<RolloutRules> = {},
): Required<RolloutRules> {
    const modifiesAccounts = operation === "up" || operation === "destroy";
    return {
        canary: options.canary ?? (modifiesAccounts ? rollout.canary : 0),
        stopAfter: options.stopAfter ?? (modifiesAccounts ? rollout.stopAfter : accountCount + 1),
        retries: options.retries ?? rollout.retries,
        parallel: options.parallel ?? rollout.parallel ?? availableParallelism(),
    };
}

/** Checks that the project and the Pulumi CLI exist, and returns the function that runs one attempt for an account. */
async function createAttemptRunner(fleet: Fleet, options: DriveOptions) {
    const { workDir, name, stackFile, program, programPath } = await openProject(
        fleet.source,
        options.program,
    );
    const { pulumiRoot } = options;
    const settings = {
        workDir,
        project: name,
        stackFile,
        policyPacks: options.policyPacks?.map((path) => resolve(path)) ?? [],
        policyPackConfigs: options.policyPackConfigs?.map((path) => resolve(path)) ?? [],
        secretsProvider: fleet.secretsProvider,
        environment: {
            ...(fleet.backend !== undefined && { PULUMI_BACKEND_URL: fleet.backend }),
            ...options.environment,
        },
    };
    const pulumi = await findPulumiCommand(pulumiRoot);
    return (operation: FleetOperation, account: ResolvedAccount, runOptions: RunAccountOptions) =>
        programPath === undefined
            ? runAccount(operation, account, { ...settings, program, pulumi }, runOptions)
            : runAccountInChildProcess(
                  operation,
                  account,
                  { ...settings, programPath, pulumiRoot },
                  runOptions,
              );
}

/** Waits 5 to 10 seconds, doubled after each attempt, up to a minute. The jitter spreads the accounts' retries. */
async function waitBeforeRetry(attemptNumber: number, signal: AbortSignal): Promise<void> {
    const baseMs = Math.min(30_000, 5_000 * 2 ** (attemptNumber - 1));
    await wait(baseMs * (1 + Math.random()), undefined, { signal, ref: true }).catch(() => undefined);
}
