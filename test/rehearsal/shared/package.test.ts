/** Compiles the manual's programs and the examples against what `npm pack` holds. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import {
    cpSync,
    existsSync,
    mkdirSync,
    mkdtempSync,
    readdirSync,
    readFileSync,
    rmSync,
    symlinkSync,
    writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { after, before, describe, it } from "mocha";
import { parse } from "yaml";
import { z } from "zod";
import { TEMPLATE } from "../../support/shared/installed-project";
import { checkExamplesIn, EXAMPLES } from "../../support/shared/sdk/examples";
import { assertShown, MANUAL, readBlock, readWrittenText } from "../../support/shared/pages";
import { readBackupArgs } from "../../support/vault/snapshot/backup-pages";
import {
    installPackedPackage,
    UNBUNDLED,
    useUnitTestExamples,
} from "../../support/shared/sdk/packed-package";

describe("the installed package", function () {
    // The types of AWS's provider alone take a busy machine a minute.
    this.timeout(300_000);
    const folder = mkdtempSync(join(tmpdir(), "portcullis-package-"));
    let files: readonly string[] = [];

    before(() => {
        files = installPackedPackage(folder);
    });

    after(() => {
        rmSync(folder, { recursive: true, force: true });
    });

    it("compiles and runs a backup to an existing bucket where @pulumi/aws is not installed, also as the plugin", () => {
        const project = mkdtempSync(join(tmpdir(), "portcullis-without-aws-"));
        const run = (program: string, ...args: string[]): string => {
            const { stdout, stderr, status } = spawnSync(program, args, { cwd: project, encoding: "utf8" });
            assert.equal(status, 0, stdout + stderr);
            return stdout;
        };
        try {
            const installed = "node_modules/pulumi-portcullis";
            cpSync(join(folder, installed), join(project, installed), { recursive: true });
            mkdirSync(join(project, "node_modules/@pulumi"));
            for (const name of ["@pulumi/pulumi", "@pulumi/kubernetes", "@types", ...UNBUNDLED])
                symlinkSync(resolve("node_modules", name), join(project, "node_modules", name));
            const page = "docs/reference/vault-backup.md";
            const source = readBlock(page, "With a bucket of your own", "ts");
            writeFileSync(join(project, "index.ts"), source);
            const flags = "--strict --module node16 --target ES2022 --types node --skipDefaultLibCheck";
            run(resolve("node_modules/.bin/tsc"), ...flags.split(" "), "index.ts");
            const script = `
                require("node:assert").throws(() => require.resolve("@pulumi/aws"));
                const { constructComponent } = require("./${installed}/dist/sdk/plugin/construct");
                const { VaultBackup } = require("pulumi-portcullis/kubernetes");
                const inputs = { args: ${JSON.stringify(readBackupArgs(source, ""))}, dependsOn: [], secretTexts: new Map() };
                require("pulumi-portcullis/testing").deploy(() => {
                    require("./index");
                    constructComponent(VaultBackup, "plugin", inputs, {});
                }).then(({ resources }) => console.log(resources.filter(({ type }) => type.endsWith("CronJob")).length));`;
            assert.equal(run("node", "-e", script), "4\n");
        } finally {
            rmSync(project, { recursive: true, force: true });
        }
    });

    it("type-checks in a strict program and in those of README and pages, and refuses a wrong argument", () => {
        const options = {
            strict: true,
            noEmit: true,
            module: "node16",
            moduleResolution: "node16",
            target: "ES2022",
            types: ["node"],
            skipDefaultLibCheck: true,
        };
        writeFileSync(
            join(folder, "tsconfig.json"),
            JSON.stringify({ compilerOptions: options, include: ["*.ts"] }),
        );
        writeFileSync(
            join(folder, "program.ts"),
            [
                'import * as pulumi from "@pulumi/pulumi";',
                'import { AccountMfa, outscale } from "pulumi-portcullis";',
                'const mfa = new AccountMfa("a", { clients: { operator: {} }, protect: [{ client: "operator" }] });',
                "export const ids: pulumi.Output<string[]> = mfa.caIds;",
                'new outscale.ApiAccessRule("r", { ipRanges: [pulumi.output("192.0.2.1")] });',
                "// @ts-expect-error a rule takes no such argument",
                'new outscale.ApiAccessRule("r", { addresses: [] });',
                "// @ts-expect-error clients are a map",
                'new AccountMfa("b", { clients: 1 });',
            ].join("\n"),
        );
        const pages = ["README.md", ...MANUAL].map(readWrittenText);
        // A block that starts with a file's name belongs to a project, which another test compiles.
        const programs = pages.flatMap((page) =>
            [...page.matchAll(/^```ts\n(?!\/\/ \S+\.ts\n)([^]*?)^```$/gm)].map(([, text = ""]) => text),
        );
        assert.ok(programs.length > 20);
        // The declarations of @pulumi/policy do not stand a check of their own (1.21): theirs is left out there alone.
        const packs = join(folder, "packs");
        mkdirSync(packs);
        const packOptions = { ...options, skipLibCheck: true };
        writeFileSync(
            join(packs, "tsconfig.json"),
            JSON.stringify({ compilerOptions: packOptions, include: ["*.ts"] }),
        );
        programs.forEach((text, index) => {
            const place = text.includes('"@pulumi/policy"') ? packs : folder;
            writeFileSync(join(place, `page-${index}.ts`), text);
        });
        assert.equal(readdirSync(packs).length, 2);
        for (const project of [folder, packs]) {
            const { stdout, status } = spawnSync(resolve("node_modules/.bin/tsc"), ["-p", project], {
                encoding: "utf8",
            });
            assert.equal(stdout, "");
            assert.equal(status, 0);
        }
    });

    it("has types for every subpath in a project made by Pulumi's former template, which resolves modules the old way", () => {
        const project = join(folder, "template");
        mkdirSync(project);
        const compilerOptions = {
            strict: true,
            noEmit: true,
            target: "es2020",
            module: "commonjs",
            moduleResolution: "node",
            // TypeScript 6 deprecates that resolution, and 7 has removed it.
            ignoreDeprecations: "6.0",
            types: ["node"],
            skipDefaultLibCheck: true,
        };
        writeFileSync(join(project, "tsconfig.json"), JSON.stringify({ compilerOptions }));
        const subpaths = ["aws", "cloudhsm", "fleet", "kubernetes", "runtime", "testing", "vault"];
        writeFileSync(
            join(project, "index.ts"),
            subpaths.map((path) => `export * as ${path} from "pulumi-portcullis/${path}";\n`).join(""),
        );
        const args = [require.resolve("typescript/bin/tsc"), "-p", project];
        const { stdout } = spawnSync(process.execPath, args, { encoding: "utf8" });
        assert.equal(stdout, "");
    });

    it("has examples that need no loader, and that the SDK's ts-node accepts in Pulumi's template", async () => {
        for (const path of EXAMPLES.map((name) => `examples/${name}/Pulumi.yaml`).filter(existsSync)) {
            const { runtime } = z.object({ runtime: z.unknown() }).parse(parse(readFileSync(path, "utf8")));
            assert.equal(runtime, "nodejs", path);
        }
        const project = mkdtempSync(join(folder, "examples-"));
        // The template installs TypeScript 5, which loads Node's types by itself. This project has version 6.
        const compilerOptions = { ...TEMPLATE.compilerOptions, types: ["node"] };
        writeFileSync(join(project, "tsconfig.json"), JSON.stringify({ ...TEMPLATE, compilerOptions }));
        const shipped = files.flatMap((path) => /^examples\/(.*\.ts)$/.exec(path)?.[1] ?? []);
        assert.deepEqual((await checkExamplesIn(project)).sort(), shipped.sort());
    });

    describe("with jest", () => {
        const run = useUnitTestExamples(join(folder, "unit-tests"));

        it("runs the examples of docs/start/unit-tests.md in jest's default sandbox", () => {
            assertShown(run("jest", "--silent", "--verbose", "access.test.js"), "unit-tests", "3. Run them");
            assert.match(run("jest", "ssh.test.js"), /^Tests: +1 passed, 1 total$/m);
        });
    });
});
