/** The manual's wrapper library, installed with pnpm in a stack that disables default providers and lacks the package. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { transformSync } from "esbuild";
import { after, describe, it } from "mocha";
import { buildAwsIsolationEnvironment } from "../../../tools/pulumi/aws-isolation";
import { findPulumi } from "../../../tools/pulumi/cli";
import { quoteForShell, writeLauncher } from "../../../tools/pulumi/launchers";
import { runProgram } from "../../../tools/pulumi/processes";
import { buildEngineEnvironment, createEngineFolders } from "../../../tools/pulumi/workspace";
import { PACKAGE_MANAGERS } from "../../../tools/services/shared/npm-package";
import { OPENING } from "../../support/shared/deployment";
import { installIn } from "../../support/shared/installed-project";
import { ensureLanguageHost } from "../../support/shared/sdk/language-host";
import { foundOrSkip } from "../../support/shared/skip";
import { readBlock } from "../../support/shared/pages";

/** It has only what 0.2.0 needed. The authority is a resource that cannot be read or deleted without the package. */
const PROGRAM = `
const { Provider } = require("@pulumi/aws/provider");
const { TeamAccess } = require("@acme/platform");
const { pki } = require("@acme/platform/portcullis");
new TeamAccess("team", { admins: [process.env.ADMIN] }, { providers: [new Provider("aws", { region: "eu-west-3" })] });
new pki.CertificateAuthority("ca", { commonName: "Team", keyAlgorithm: "EC-P256" });
`;

/** Without `workDir`, the project is a temporary folder that has no packages. */
const buildInlineProgram = (module: string, resource: string): string => `
const { LocalWorkspace } = require("@pulumi/pulumi/automation");
const library = require("${module}");
const program = async () => void new library.${resource};
LocalWorkspace.createStack({ projectName: "inline", stackName: String(process.pid), program })
    .then((stack) => stack.up())
    .then(({ summary }) => console.log(summary.result));
`;
const INLINE_AUTHORITY = buildInlineProgram(
    "@acme/platform/portcullis",
    'pki.CertificateAuthority("ca", { commonName: "Team", keyAlgorithm: "EC-P256" })',
);
const INLINE_GATE = buildInlineProgram(
    "pulumi-portcullis/aws",
    'FederatedCredentials("sso", { oidc: { issuer: "https://inline.example.org", clientIds: ["aws"] }, roles: { inline: { subjects: ["ada"] } } })',
);

const readExample = (language: string): string =>
    readBlock("docs/reference/topics/libraries.md", "Portcullis in your own library", language);

describe("a company's library", function () {
    this.timeout(OPENING);
    const root = mkdtempSync(join(tmpdir(), "portcullis-library-"));
    after(() => {
        rmSync(root, { recursive: true, force: true });
    });

    function pack(cwd: string): string {
        const args = ["pack", "--silent", "--ignore-scripts", "--pack-destination", root];
        return join(
            root,
            execFileSync("npm", args, { cwd, encoding: "utf8" }).trim().split("\n").at(-1) ?? "",
        );
    }

    /** Installs a version of the library without hoisting, so that only the library can resolve the package. */
    function install(project: string, version: string, tarball: string, pnpm: string): void {
        const library = join(root, version);
        mkdirSync(library);
        const manifest = readExample("json")
            .replace(/git\+[^"]+/, `file:${tarball}`)
            .replace("1.0.0", version);
        writeFileSync(join(library, "package.json"), manifest);
        writeFileSync(
            join(library, "index.js"),
            transformSync(readExample("ts"), { loader: "ts", format: "cjs" }).code,
        );
        writeFileSync(join(library, "portcullis.js"), 'module.exports = require("pulumi-portcullis");');
        const packages = [pack(library), `link:${resolve("node_modules/@pulumi/aws")}`].map(quoteForShell);
        installIn(project, `pnpm add --config.hoist=false ${packages.join(" ")}`, pnpm);
        writeFileSync(join(project, "Pulumi.yaml"), "name: gate\nruntime: nodejs\nmain: index.js\n");
        writeFileSync(join(project, "index.js"), PROGRAM);
        assert.ok(!existsSync(join(project, "node_modules/pulumi-portcullis")));
    }

    it("deploys, also inline, refuses a lock-out, and is destroyed from another folder after an upgrade", async function () {
        const pnpm = foundOrSkip(this, await PACKAGE_MANAGERS.pnpm()).folder;
        const cli = await findPulumi();
        const engine = join(root, "engine");
        const plugins = { standIns: ["aws"] } as const;
        const PATH = createEngineFolders(engine, resolve("."), plugins);
        // Pulumi's own launcher also takes the SDK from the project. This checkout's would lead to the package.
        writeLauncher(
            join(engine, "bin/pulumi-resource-pulumi-nodejs"),
            `node "$(node -p 'require.resolve("@pulumi/pulumi/cmd/dynamic-provider")')"`,
        );
        ensureLanguageHost(engine, cli);
        const environment = {
            ...buildEngineEnvironment(engine),
            ...buildAwsIsolationEnvironment(plugins, process.env),
            PATH: `${PATH}:${dirname(cli.command)}`,
            NODE_PATH: "",
        };
        const run = async (cwd: string, command: string, ADMIN = "ada"): Promise<void> => {
            const args = [...command.split(" "), "--stack=dev", "--non-interactive"];
            const { code, stdout, stderr } = await runProgram(cli.command, args, {
                cwd,
                environment: { ...environment, ADMIN },
                timeoutMs: 180_000,
            });
            assert.equal(code, 0, stdout + stderr);
        };
        const [first, second, tarball] = [join(root, "first"), join(root, "second"), pack(".")];

        install(first, "1.0.0", tarball, pnpm);
        await run(first, "stack init");
        await run(first, 'config set pulumi:disable-default-providers ["*"]');
        await run(first, "up --yes --skip-preview");
        await assert.rejects(run(first, "preview", "adda"), /would lock out/);

        // The gate runs from this checkout: the linked @pulumi/aws would give an inline program a second SDK.
        for (const [cwd, program] of [
            [first, INLINE_AUTHORITY],
            [resolve("."), INLINE_GATE],
        ] as const) {
            const inline = await runProgram(process.execPath, ["-e", program], {
                cwd,
                environment,
                timeoutMs: 180_000,
            });
            assert.match(inline.stdout, /^succeeded$/m, cwd + inline.stderr);
        }

        install(second, "1.1.0", tarball, pnpm);
        renameSync(join(first, "Pulumi.dev.yaml"), join(second, "Pulumi.dev.yaml"));
        rmSync(first, { recursive: true });
        await run(second, "preview --refresh --expect-no-changes");
        await run(second, "state unprotect --all --yes");
        await run(second, "destroy --yes --skip-preview");
    });
});
