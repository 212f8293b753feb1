/** A project of somebody who uses this package: outside the checkout, made by Pulumi's template, and installed as the manual says. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join, resolve } from "node:path";
import { z } from "zod";
import type { PulumiCli } from "../../../tools/pulumi/cli";
import { quoteForShell, writeExecutable } from "../../../tools/pulumi/launchers";
import { openCliProject } from "../../../tools/pulumi/cli-project";
import { NO_PLUGINS } from "../../../tools/pulumi/plugins";
import { runProgram } from "../../../tools/pulumi/processes";
import { buildEngineEnvironment, createEngineFolders } from "../../../tools/pulumi/workspace";
import { buildNpmEnvironment } from "../../../tools/services/shared/npm-environment";

/** npm ignores versions published after this day, so that ranges always resolve alike. Raise it with package-lock.json. */
const REGISTRY_DATE = "2027-01-09T23:50:00Z";

/** The settings that `pulumi new typescript` writes. */
export const TEMPLATE = {
    compilerOptions: {
        strict: true,
        outDir: "bin",
        target: "es2020",
        module: "nodenext",
        moduleResolution: "nodenext",
        sourceMap: true,
        experimentalDecorators: true,
        pretty: true,
        noFallthroughCasesInSwitch: true,
        noImplicitReturns: true,
        forceConsistentCasingInFileNames: true,
    },
    files: ["index.ts"],
};

/** Runs the compiled program as `pulumi up` does, but needs no language host. Prints the outputs. */
const UP = `
const { LocalWorkspace, PulumiCommand } = require("@pulumi/pulumi/automation");
(async () => {
    const { root, config } = JSON.parse(process.env.UP);
    const stack = await LocalWorkspace.createOrSelectStack(
        { stackName: "dev", projectName: "gate", program: async () => require("./bin/index.js") },
        { workDir: __dirname, pulumiCommand: await PulumiCommand.get({ root, skipVersionCheck: true }) },
    );
    await stack.setAllConfig(config);
    const { outputs } = await stack.up();
    console.log(JSON.stringify(outputs));
})();
`;

const locked = z.object({ packages: z.record(z.string(), z.object({ version: z.string().optional() })) });
const outputs = z.record(z.string(), z.object({ value: z.unknown() }));

type Config = Readonly<Record<string, string | { readonly secret: string }>>;
type Outputs = Readonly<Record<string, unknown>>;

const PAGE = "docs/reference/topics/installation.md";
/** The Git URL and the tarball, as the manual writes them. */
const PLACEHOLDERS = { Git: "git+https://HOST/PATH.git", "a tarball": "./pulumi-portcullis-VERSION.tgz" };

/** The command that the manual's table has for a package manager, with `source` for its placeholder. */
export function installCommand(manager: string, from: keyof typeof PLACEHOLDERS, source: string): string {
    const row = readFileSync(PAGE, "utf8")
        .split("\n")
        .find((line) => line.startsWith(`| ${manager} `));
    const command = row?.split("`").find((part) => part.includes(PLACEHOLDERS[from]));
    if (command === undefined) throw new Error(`${PAGE} has no command for ${manager} and ${from}.`);
    return command.replace(PLACEHOLDERS[from], source);
}

/** Makes a project in a new folder, and runs a command that installs. `tools` is the folder of its package manager. */
export function installIn(folder: string, command: string, tools?: string): void {
    const { packages } = locked.parse(JSON.parse(readFileSync("package-lock.json", "utf8")));
    const dependencies = Object.fromEntries(
        ["@pulumi/pulumi", "@types/node", "typescript"].map((name) => [
            name,
            packages[`node_modules/${name}`]?.version,
        ]),
    );
    mkdirSync(folder, { recursive: true });
    const manifest = { name: "gate", version: "1.0.0", private: true, main: "index.ts", dependencies };
    writeFileSync(join(folder, "package.json"), JSON.stringify(manifest));
    writeFileSync(join(folder, "Pulumi.yaml"), "name: gate\nruntime: nodejs\n");
    writeFileSync(join(folder, "tsconfig.json"), JSON.stringify(TEMPLATE));
    const path = [...(tools === undefined ? [] : [join(tools, "node_modules", ".bin")]), process.env.PATH];
    execFileSync("sh", ["-c", command], {
        cwd: folder,
        env: {
            ...buildNpmEnvironment(),
            PATH: path.join(delimiter),
            npm_config_before: REGISTRY_DATE,
            npm_config_prefer_offline: "true",
            // pnpm would otherwise leave a store at the top of the project's file system.
            ...(tools !== undefined && { npm_config_store_dir: join(tools, "store") }),
        },
        stdio: "pipe",
    });
}

/**
 * Brings the project's program up on the real engine, from its own folder with its own packages: by plain `pulumi up`
 * where the CLI has its language host.
 */
export async function bringUp(folder: string, cli: PulumiCli, config: Config): Promise<Outputs> {
    const engine = resolve(folder, "..", "engine");
    if (!cli.hasLanguageHost) return bringUpInline(folder, engine, cli, config);
    const project = await openCliProject({ folder, stack: "dev", directory: engine, cli, config });
    await project.run("up");
    return project.outputs();
}

async function bringUpInline(
    folder: string,
    engine: string,
    cli: PulumiCli,
    config: Config,
): Promise<Outputs> {
    const path = createEngineFolders(engine, folder, NO_PLUGINS);
    writeExecutable(join(engine, "bin", "pulumi"), `#!/bin/sh\nexec ${quoteForShell(cli.command)} "$@"\n`);
    writeFileSync(join(folder, "up.js"), UP);
    const settings = Object.entries(config).map(
        ([key, value]) =>
            [key, typeof value === "string" ? { value } : { value: value.secret, secret: true }] as const,
    );
    const end = await runProgram(process.execPath, ["up.js"], {
        cwd: folder,
        environment: {
            ...buildEngineEnvironment(engine),
            PATH: [path, dirname(cli.command)].join(delimiter),
            UP: JSON.stringify({ root: engine, config: Object.fromEntries(settings) }),
        },
        timeoutMs: 180_000,
    });
    if (end.code !== 0) throw new Error(`The program did not come up: ${end.stdout}${end.stderr}`);
    const found = Object.entries(outputs.parse(JSON.parse(end.stdout)));
    return Object.fromEntries(found.map(([name, { value }]) => [name, value]));
}
