/** The acceptance test's Pulumi project: a private folder with a local backend, and a stack for each file in programs/. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { cpSync, existsSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join, resolve } from "node:path";
import { z } from "zod";
import { findPulumi } from "../../tools/pulumi/cli";
import { quoteForShell } from "../../tools/pulumi/launchers";
import { NO_PLUGINS, type Plugins } from "../../tools/pulumi/plugins";
import { runProgram, trySignal, type RunOptions } from "../../tools/pulumi/processes";
import { getStateFilePath, readState, tryWriteState } from "../../tools/pulumi/state-file";
import { buildEngineEnvironment, createEngineFolders } from "../../tools/pulumi/workspace";
import { pollUntil } from "../../tools/services/shared/poll";
import { ensureLanguageHost } from "../support/shared/sdk/language-host";

const ROOT = resolve(__dirname, "..", "..");
/** In the order of their removal. */
const STACKS = ["account", "cluster", "development", "fixture"] as const;
type Stack = (typeof STACKS)[number];
type Environment = Record<string, string | undefined>;

/** All that differs between a run on the mocks and one in an account. */
export interface Target {
    readonly account: string;
    readonly directory: string;
    readonly environment: Readonly<Environment>;
    readonly mock?: {
        readonly plugins?: Plugins;
        /** The command that runs another in a network from which only the mock is reachable. */
        readonly enter?: readonly string[];
        /** Boots the nodes that get declared in the VPC, until `stopNodes`. */
        readonly runNodes?: (vpcId: string) => Promise<void>;
        readonly stopNodes?: () => Promise<void>;
        readonly assertNoFaults?: () => void;
        readonly close: () => Promise<void>;
    };
}

const resourceSchema = z.looseObject({ urn: z.string(), type: z.string(), id: z.string().optional() });
const stateSchema = z.looseObject({
    resources: z.array(resourceSchema).default([]),
    pending_operations: z.array(z.looseObject({ resource: resourceSchema })).default([]),
});

export class Project {
    /** The whole environment of its commands. */
    readonly variables: Environment;
    /** What `prepare` writes beside the programs. */
    readonly files: Record<string, string> = {
        "package.json": "{}",
        "Pulumi.yaml": "name: acceptance\nruntime: nodejs\nmain: index.ts\n",
        "index.ts": 'module.exports = require("./" + require("@pulumi/pulumi").getStack());',
    };
    readonly #folder: string;

    constructor(
        private readonly target: Target,
        private readonly signal: AbortSignal,
    ) {
        // These would lead to the user's own stacks, Vault, or other OUTSCALE account.
        const inherited = Object.entries(target.environment).filter(
            ([name]) => !/^(PULUMI|VAULT|BAO|OSC|OUTSCALE|PORTCULLIS)_/.test(name),
        );
        this.variables = Object.fromEntries(inherited);
        this.#folder = join(target.directory, "project");
    }

    async prepare(): Promise<void> {
        const { directory, mock } = this.target;
        const passphraseFile = join(directory, "passphrase");
        if (!existsSync(passphraseFile)) {
            cpSync(join(__dirname, "programs"), this.#folder, { recursive: true });
            symlinkSync(join(ROOT, "node_modules"), join(this.#folder, "node_modules"));
            for (const [name, text] of Object.entries(this.files)) this.write(name, text);
            writeFileSync(passphraseFile, randomBytes(24).toString("hex"), { mode: 0o600 });
        }
        const cli = await findPulumi();
        createEngineFolders(directory, ROOT, mock?.plugins ?? NO_PLUGINS);
        ensureLanguageHost(directory, cli);
        Object.assign(
            this.variables,
            buildEngineEnvironment(directory, readFileSync(passphraseFile, "utf8")),
            {
                PATH: [join(directory, "bin"), this.variables.PATH, dirname(cli.command)].join(delimiter),
                PULUMI_NODEJS_TRANSPILE_ONLY: "true",
            },
        );
    }

    write(name: string, text: string): string {
        writeFileSync(join(this.#folder, name), text);
        return join(this.#folder, name);
    }

    /** Runs shell commands that must succeed, and returns their standard output. */
    async run(commands: string, options: Pick<RunOptions, "onStart"> = {}): Promise<string> {
        const shell = [
            ...(this.target.mock?.enter ?? []),
            "bash",
            "--norc",
            "-eo",
            "pipefail",
            "-c",
            commands,
        ];
        const unset = Object.fromEntries(Object.keys(process.env).map((name) => [name, undefined]));
        const { code, stdout, stderr } = await runProgram("env", shell, {
            ...options,
            cwd: existsSync(this.#folder) ? this.#folder : ROOT,
            environment: { ...unset, ...this.variables },
            timeoutMs: 90 * 60_000,
        });
        if (code !== 0) throw new Error(this.redact(`This failed: ${commands}\n${stdout}${stderr}`));
        return stdout.trim();
    }

    /** Repeats a check until it no longer throws, or the run is interrupted. */
    async retry(minutes: number, check: () => Promise<unknown>): Promise<void> {
        await pollUntil(
            "the step's check",
            minutes * 60_000,
            () => this.signal.aborted || check().then(() => true),
            5_000,
        );
        this.signal.throwIfAborted();
    }

    /** Selects the stack, and sets its configuration, which has no secrets. */
    async configure(stack: Stack, config: Readonly<Record<string, unknown>>): Promise<void> {
        const flags = Object.entries(config).map(
            ([key, value]) =>
                `--plaintext ${quoteForShell(`${key}=${typeof value === "string" ? value : JSON.stringify(value)}`)}`,
        );
        await this.run(`pulumi stack select --create ${stack}; pulumi config set-all ${flags.join(" ")}`);
    }

    /** Returns the outputs. If interrupted, the engine gets one SIGINT, so that it records what it has created. */
    async up(): Promise<unknown> {
        this.signal.throwIfAborted();
        const ended = new AbortController();
        const onStart = (pid: number): void => {
            this.signal.addEventListener("abort", () => trySignal(pid, "SIGINT"), { signal: ended.signal });
        };
        try {
            await this.run("exec pulumi up --yes", { onStart });
        } finally {
            ended.abort();
        }
        return JSON.parse(await this.run("pulumi stack output --json --show-secrets"));
    }

    /** Also deletes what the components retain on AWS. Whatever cannot be deleted stays in the state. */
    async destroy(stack: Stack): Promise<void> {
        await this.target.mock?.stopNodes?.();
        const { version, deployment } = this.#readState(stack);
        if (deployment.resources.length === 0) return;
        // An engine that was killed has left its lock.
        await this.run(`pulumi cancel --yes --stack ${stack}`);
        const retained = deployment.resources.filter(
            ({ type, retainOnDelete }) => type.startsWith("aws:") && retainOnDelete === true,
        );
        for (const resource of retained) resource.retainOnDelete = false;
        // `pulumi stack import` would drop the pending operations.
        if (retained.length > 0) assert.ok(tryWriteState(this.#getStateFile(stack), { version, deployment }));
        await this.run(`pulumi destroy --yes --skip-preview --continue-on-error --stack ${stack}`);
    }

    /** Goes on after a failure, so that as little as possible stays to be paid for. */
    async destroyAll(): Promise<void> {
        const failures: string[] = [];
        for (const stack of STACKS)
            await this.destroy(stack).catch((error: unknown) => failures.push(String(error)));
        assert.ok(failures.length === 0, failures.join("\n"));
        assert.ok(this.listResources().length === 0, "The state is not empty.");
    }

    listResources(): readonly string[] {
        return STACKS.flatMap((stack) => {
            const { resources, pending_operations: pending } = this.#readState(stack).deployment;
            const describe = (urn: string): string =>
                `${stack}: ${urn.split("::").slice(2).join(" ").replace(/.*\$/, "")}`;
            return [
                ...resources
                    .filter(({ type, id }) => id !== undefined && !type.startsWith("pulumi:"))
                    .map(({ urn, type, id = "" }) =>
                        type.startsWith("aws:") ? `${describe(urn)} (${id})` : describe(urn),
                    ),
                ...pending.map(({ resource }) => `${describe(resource.urn)} (interrupted, so it may exist)`),
            ];
        });
    }

    /** Hides the values of secret variables, private keys, Vault's tokens, and passwords in URLs. */
    redact(text: string): string {
        return Object.entries(this.variables)
            .flatMap(([name, value = ""]) =>
                /SECRET|TOKEN|PASS|ACCESS_KEY/i.test(name) && value.length >= 8 ? [value] : [],
            )
            .reduce((rest, secret) => rest.replaceAll(secret, "[secret]"), text)
            .replace(
                /-----BEGIN [A-Z ]*PRIVATE KEY-----[^-]*|\b(hv)?[sb]\.[\w-]{24,}|(?<=:\/\/)[^\s/]+(?=@)/g,
                "[secret]",
            );
    }

    #getStateFile(stack: Stack): string {
        return getStateFilePath(this.target.directory, "acceptance", stack);
    }

    #readState(stack: Stack) {
        const file = this.#getStateFile(stack);
        const state = existsSync(file) ? readState(file) : { version: 3, deployment: {} };
        return { version: state.version, deployment: stateSchema.parse(state.deployment) };
    }
}
