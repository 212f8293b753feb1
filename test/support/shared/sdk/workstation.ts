/** The operator's machine: a host with a project folder and a shell, in which the manual's commands run as printed. */
import assert from "node:assert/strict";
import { appendFileSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join, resolve } from "node:path";
import type { PulumiCli } from "../../../../tools/pulumi/cli";
import { quoteForShell, writeExecutable } from "../../../../tools/pulumi/launchers";
import { buildAwsIsolationEnvironment } from "../../../../tools/pulumi/aws-isolation";
import type { Plugins } from "../../../../tools/pulumi/plugins";
import { runProgram, type ProgramResult } from "../../../../tools/pulumi/processes";
import { buildEngineEnvironment, createEngineFolders } from "../../../../tools/pulumi/workspace";
import { ensureLanguageHost } from "./language-host";
import { onTerminal, type OnTerminal } from "../terminal";

const ROOT = resolve(__dirname, "..", "..", "..", "..");
/** An upgrade of five nodes is the longest command. */
const LIMIT = 30 * 60_000;

/** A network in which the workstation can be. */
export interface Place {
    readonly network: { readonly enter: readonly [string, ...string[]] };
    /** The names that resolve there, in the form of /etc/hosts. */
    readonly hostsFile: string;
}

export interface WorkstationOptions {
    readonly directory: string;
    readonly cli: PulumiCli;
    readonly plugins: Plugins;
    /** Folders with more programs. */
    readonly path: readonly string[];
}

export class Workstation<Where extends Place | undefined = undefined> {
    readonly project: string;
    /** The standard output of its commands, as it arrives. */
    printed = "";
    /** The shell's exported variables, which last from one block of commands to the next, even if it fails. */
    readonly #exports: string;

    constructor(
        /** Without one, commands run on this machine's own network. */
        public place: Where,
        private readonly options: WorkstationOptions,
    ) {
        const { directory, cli, plugins } = options;
        this.project = join(directory, "project");
        this.#exports = join(directory, "exports");
        mkdirSync(this.project, { recursive: true });
        symlinkSync(join(ROOT, "node_modules"), join(this.project, "node_modules"));
        this.write("package.json", "{}\n");
        const path = createEngineFolders(directory, ROOT, plugins);
        ensureLanguageHost(directory, cli);
        // The rehearsal opens the tunnel itself, when the session starts.
        writeExecutable(join(directory, "bin", "session-manager-plugin"), "#!/bin/sh\n");
        const aws = buildAwsIsolationEnvironment(plugins, {});
        this.setVariables({
            ...buildEngineEnvironment(directory),
            ...aws,
            // examples.test.ts checks the types once. Here that would slow down every command.
            PULUMI_NODEJS_TRANSPILE_ONLY: "true",
            AWS_DEFAULT_REGION: aws.AWS_REGION ?? "",
            HOME: directory,
            KUBECONFIG: join(directory, "kubeconfig"),
            PATH: [...options.path, dirname(cli.command), path].join(delimiter),
            // In place of the answer "yes".
            PULUMI_SKIP_CONFIRMATIONS: "true",
        });
    }

    setVariables(variables: Readonly<Record<string, string>>): void {
        appendFileSync(
            this.#exports,
            Object.entries(variables)
                .map(([name, value]) => `export ${name}=${quoteForShell(value)}\n`)
                .join(""),
        );
    }

    useKubeconfig(kubeconfig: string): void {
        writeFileSync(join(this.options.directory, "kubeconfig"), kubeconfig, { mode: 0o600 });
    }

    /** Runs shell commands in the project's folder, up to the first that fails. */
    attempt(commands: string, input?: string): Promise<ProgramResult> {
        const [command, ...args] = this.#shell(commands);
        return runProgram(command, args, {
            cwd: this.project,
            timeoutMs: LIMIT,
            onStdout: (text) => (this.printed += text),
            ...(input !== undefined && { input }),
        });
    }

    /** The same, for commands that must succeed. Gives their standard output. */
    async run(commands: string, input?: string): Promise<string> {
        const { code, stdout, stderr } = await this.attempt(commands, input);
        assert.equal(code, 0, `${commands}\n${stdout}${stderr}`);
        return stdout;
    }

    /** Runs one command that asks questions, and returns what the terminal showed. */
    async answer(command: string, answers: OnTerminal["answers"], cwd = this.project): Promise<string> {
        const { status, stdout } = await onTerminal(["/usr/bin/env", ...this.#shell(command)], {
            cwd,
            env: process.env,
            answers,
            timeoutMs: LIMIT,
        });
        assert.equal(status, 0, `${command}\n${stdout}`);
        return stdout;
    }

    read(name: string): string {
        return readFileSync(join(this.project, name), "utf8");
    }

    write(name: string, text: string): void {
        writeFileSync(join(this.project, name), text);
    }

    /** Changes a file as its user would, and fails if the text is not in it. */
    edit(name: string, from: string | RegExp, to: string): void {
        const edited = this.read(name).replace(from, () => to);
        assert.ok(edited !== this.read(name), `${name} has ${String(from)}`);
        this.write(name, edited);
    }

    #shell(commands: string): readonly [string, ...string[]] {
        const script = [
            `. ${quoteForShell(this.#exports)}`,
            "set -a",
            this.place ? `mount --bind ${quoteForShell(this.place.hostsFile)} /etc/hosts` : "",
            `trap ${quoteForShell(`export -p | grep -v PWD > ${quoteForShell(this.#exports)}`)} EXIT`,
            commands,
        ];
        const shell = [
            "env",
            "-i",
            "/bin/bash",
            "--norc",
            "-e",
            "-o",
            "pipefail",
            "-c",
            script.join("\n"),
        ] as const;
        return this.place ? [...this.place.network.enter, "unshare", "--mount", ...shell] : shell;
    }
}
