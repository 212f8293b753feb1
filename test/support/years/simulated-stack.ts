/** Gives a stack on the simulated engine the commands of a real one: `up`, `stack output`, `stack export` and `status`. */
import * as pulumi from "@pulumi/pulumi";
import { assessStack } from "../../../cli/status/assess";
import { chooseExitCode, type StackReport } from "../../../cli/status/report";
import { choosePeriod } from "../../../cli/status/run";
import { formatReport } from "../../../cli/status/text";
import { parseStateDetails, type StateDetails } from "../../../provider/engine/state/exported-state";
import type { DeployOptions } from "../../../sdk/testing/options";
import { startProgram, verifyProgram, type Program } from "../../../sdk/testing/program";
import type { Providers } from "../../../sdk/testing/providers/contract";
import { createProviders } from "../../../sdk/testing/providers/create-providers";
import { Run } from "../../../sdk/testing/run";
import { withLocalStorage } from "../../../sdk/testing/sdk-internals";
import { EMPTY_STATE, type StackState } from "../../../sdk/testing/state";
import { asProperties, markSecrets, revealSecrets, type Properties } from "../../../sdk/testing/values";
import { DAY_MS } from "./calendar";

export interface UpResult {
    /** The messages and warnings of the update, or of the preview if that failed. Warnings start with "warning: ". */
    readonly printed: readonly string[];
    /** Why the preview or the update failed. */
    readonly error?: string;
}

export interface StatusResult {
    readonly exitCode: number;
    /** What it prints by default. */
    readonly screen: string;
    /** What it prints with `--details`. */
    readonly details: string;
    /** What it prints with `--json`. */
    readonly report: StackReport;
}

export interface StackOptions extends DeployOptions {
    /** Replaces the providers of a run, for a test that has its own service behind them. */
    readonly wrapProviders?: (providers: Providers, isPreview: boolean) => Providers;
    /** Like `--skip-preview`, which halves the time. */
    readonly skipPreview?: boolean;
}

export class SimulatedStack {
    /** The resources, and the emulated accounts and key files. */
    state: StackState = EMPTY_STATE;
    /** What `pulumi stack output --show-secrets` prints. */
    outputs: Properties = {};
    readonly #parsedExports = new WeakMap<StackState, StateDetails>();

    constructor(private readonly options: StackOptions = {}) {}

    /** Previews and then updates. An update that fails keeps the steps that it has finished. */
    async up(program: Program, changedOptions: StackOptions = {}): Promise<UpResult> {
        const options = { ...this.options, ...changedOptions };
        if (options.skipPreview !== true) {
            const preview = await captureOutput(() =>
                withLocalStorage(() => this.#preview(program, options)),
            );
            if (preview.error !== undefined) return preview;
        }
        return captureOutput(() => withLocalStorage(() => this.#update(program, options)));
    }

    /** Returns what `pulumi stack export` prints. Each secret is replaced by as many meaningless characters. */
    export(): string {
        const resources = this.state.resources.map(
            ({
                urn,
                type,
                id,
                parent,
                provider,
                isCustom,
                inputs,
                checkedInputs,
                outputs,
                dependencies,
            }) => ({
                urn,
                custom: isCustom,
                ...(isCustom && { id }),
                type,
                inputs: markSecrets(checkedInputs ?? inputs, inputs, []),
                outputs,
                parent,
                dependencies,
                provider,
            }),
        );
        return JSON.stringify({ version: 3, deployment: { resources } }, hideSecret);
    }

    /** Runs `portcullis status` on the export. */
    status(withinDays = 30): StatusResult {
        const parsed = this.#parsedExports.get(this.state) ?? parseStateDetails(this.export(), "the export");
        this.#parsedExports.set(this.state, parsed);
        const report = assessStack(parsed, choosePeriod({ within: withinDays * DAY_MS }));
        return {
            report,
            exitCode: chooseExitCode([report]),
            get screen() {
                return formatReport(report);
            },
            get details() {
                return formatReport(report, { details: true });
            },
        };
    }

    async #preview(program: Program, options: StackOptions): Promise<void> {
        const { wrapProviders = (providers) => providers } = options;
        const run = new Run(this.state, wrapProviders(createProviders(this.state, options, true), true));
        await run.checkSteps(startProgram(run, program, options, true));
        verifyProgram(run);
    }

    async #update(program: Program, options: StackOptions): Promise<void> {
        const { wrapProviders = (providers) => providers } = options;
        const providers = wrapProviders(createProviders(this.state, options), false);
        const run = new Run(this.state, providers);
        const returned = startProgram(run, program, options);
        try {
            this.state = await run.finish(returned);
        } catch (error) {
            const untouched = this.state.resources.filter(({ urn }) => !run.resources.has(urn));
            this.state = { resources: [...run.resources.values(), ...untouched], ...providers.snapshot() };
            throw error;
        }
        verifyProgram(run);
        this.outputs = revealSecrets(asProperties(await returned));
    }
}

function hideSecret(_name: string, value: unknown): unknown {
    const { isRpcSecret, unwrapRpcSecret, specialSigKey, specialSecretSig } = pulumi.runtime;
    if (pulumi.Resource.isInstance(value)) return "a reference to a resource";
    if (!isRpcSecret(value)) return value;
    const { length } = JSON.stringify(unwrapRpcSecret(value) ?? null, hideSecret);
    return { [specialSigKey]: specialSecretSig, ciphertext: "x".repeat(length) };
}

/** Without an engine, Pulumi's SDK prints on the console. */
async function captureOutput(work: () => Promise<unknown>): Promise<UpResult> {
    const printed: string[] = [];
    const original = { ...console };
    const record = (text: unknown) => printed.push(String(text).replace(/^info: |\[runtime\] /g, ""));
    Object.assign(console, { log: record, warn: record, error: record });
    try {
        await work();
        return { printed };
    } catch (error) {
        return { printed, error: error instanceof Error ? error.message : String(error) };
    } finally {
        Object.assign(console, original);
    }
}
