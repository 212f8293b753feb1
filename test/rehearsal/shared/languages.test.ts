/** Generates the package of each language with Pulumi's generators, builds it, and runs the examples with it. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { z } from "zod";
import { createSpelling } from "../../../sdk/plugin/spelling";
import { buildServedSchema, readGeneratedSchema, VERSION } from "../../../sdk/plugin/schema";
import {
    CLI_MODULE,
    findJavaSdk,
    findLanguageHost,
    findPythonSdk,
} from "../../../tools/pulumi/install/languages";
import { findPulumi } from "../../../tools/pulumi/cli";
import { choosePlugins } from "../../../tools/pulumi/plugins";
import { OPENING } from "../../support/shared/deployment";
import { generatePackage, runTool } from "../../support/shared/languages/packages";
import {
    openExample,
    ROOT,
    type LanguageProject,
    type ProjectOptions,
} from "../../support/shared/languages/project";
import { testReadmeProgram } from "../../support/shared/languages/readme-program";
import { requireProviders } from "../../support/shared/providers";
import { foundOrSkip } from "../../support/shared/skip";

const SUPPORT = join(ROOT, "test/support/shared/languages");

describe("the generated package", function () {
    this.timeout(OPENING);

    const schema = readGeneratedSchema();
    const opened: LanguageProject[] = [];
    async function open(example: string, options: ProjectOptions = {}): Promise<LanguageProject> {
        const project = await openExample(example, options);
        opened.push(project);
        return project;
    }
    after(() => Promise.all(opened.map((project) => project.close())));

    describe("for Java", () => {
        let project: LanguageProject;
        before(async function () {
            const host = foundOrSkip(this, await findLanguageHost("java")).path;
            const repository = foundOrSkip(this, await findJavaSdk()).path;
            // Each of Maven's runs is too short to gain from the optimizing compiler.
            const MAVEN_OPTS = `-Dmaven.repo.local=${repository} -XX:TieredStopAtLevel=1`;
            await requireProviders(this, "vault");
            project = await open("java/account-mfa", {
                host,
                environment: { MAVEN_OPTS },
                plugins: await choosePlugins(["vault"], { cli: await findPulumi(), workDir: ROOT }),
                // A preview does not call Vault.
                config: { "vault:address": "https://vault.invalid:8200", "vault:token": "none" },
            });
        });

        it("compiles after the manual's steps", async () => {
            await project.run("pulumi", "package", "add", join(ROOT, "pulumi-resource-portcullis"));
            project.edit("Pulumi.yaml", /^packages:\n( .*\n)+/m, "");
            await project.run("mvn", "--batch-mode", "--offline", "compile");
        });

        testReadmeProgram({
            getProject: () => project,
            forgetOperator: () => {
                const rule =
                    'com.pulumi.portcullis.inputs.CertificateRuleArgs.builder().cns("pipeline").build()';
                project.edit(
                    "src/main/java/gates/App.java",
                    ".clients(",
                    `.rules(Map.of("certificate", ${rule})).clients(`,
                );
            },
        });

        it("reads outputs that are absent", async () => {
            cpSync(
                join(SUPPORT, "AbsentOutputs.java"),
                join(project.folder, "src/main/java/gates/AbsentOutputs.java"),
            );
            project.edit("pom.xml", "gates.App", "gates.AbsentOutputs");
            assert.match(await project.run("pulumi", "preview"), /hasAppRole *: false/);
        });
    });

    describe("for Go", () => {
        const module = "github.com/pulumi/pulumi-portcullis/sdk/go";
        let project: LanguageProject;
        const runGo = (...args: string[]) =>
            runTool("go", args, {
                cwd: project.folder,
                environment: { GOFLAGS: "-mod=mod -buildvcs=false", GOWORK: "off" },
            });
        const buildProgram = () => runGo("build", "-ldflags", "-s -w", "-o", "program", ".");
        before(async function () {
            project = await open("go/account-mfa");
            await generatePackage(this, "go", join(project.folder, "sdk"));
            // The CLI's module pins Pulumi's SDK, whose own requirements give the rest.
            cpSync(CLI_MODULE, project.folder, { recursive: true });
            await runGo(
                "mod",
                "edit",
                "-module=gates",
                `-require=${module}@v0.0.0`,
                `-replace=${module}=./sdk`,
            );
            project.edit("main.go", "import (", 'import ("gates/inline"');
            project.edit("main.go", "pulumi.Run(", "inline.Run(");
        });

        it("compiles, with all its modules", async () => {
            await runGo("build", `${module}/...`);
            await buildProgram();
        });

        testReadmeProgram({
            getProject: () => project,
            run: (operation) => project.run("./program", operation),
            forgetOperator: () => {
                const rule =
                    'portcullis.CertificateRuleArgs{Cns: pulumi.ToStringArray([]string{"pipeline"})}';
                project.edit(
                    "main.go",
                    "Clients:",
                    `Rules: portcullis.CertificateRuleMap{"certificate": ${rule}},\nClients:`,
                );
                return buildProgram();
            },
            protect: "Protect: [{ Client",
        });
    });

    describe("for Python", () => {
        let project: LanguageProject;
        let python: string;
        before(async function () {
            ({ python } = foundOrSkip(this, await findPythonSdk()));
            project = await open("python/account-mfa", { environment: { PYTHONPATH: "sdk" } });
            await generatePackage(this, "python", join(project.folder, "sdk"));
            // The package reads its version from the metadata that pip writes.
            const metadata = join(project.folder, `sdk/pulumi_portcullis-${VERSION}.dist-info`);
            mkdirSync(metadata);
            writeFileSync(join(metadata, "METADATA"), `Name: pulumi_portcullis\nVersion: ${VERSION}\n`);
        });

        it("imports, with all its modules, and spells each property as the plugin's errors do", async () => {
            const printed = await project.run(python, join(SUPPORT, "list_properties.py"));
            const spellings = z.record(z.string(), z.string()).parse(JSON.parse(printed));
            const spell = createSpelling("python", () => schema);
            const names = [
                ...Object.values(schema.resources).flatMap(({ inputProperties, properties }) => [
                    inputProperties,
                    properties,
                ]),
                ...Object.values(schema.types).map(({ properties }) => properties),
            ].flatMap((properties) => Object.keys(properties));
            assert.deepEqual(
                names.map(spell),
                names.map((name) => spellings[name]),
            );
        });

        testReadmeProgram({
            getProject: () => project,
            run: (operation) => project.run(python, join(SUPPORT, "inline.py"), operation),
            clientFields: ["certificate_pem", "private_key_pem"],
            forgetOperator: () => {
                project.edit(
                    "__main__.py",
                    "clients=",
                    'rules={"certificate": {"cns": ["pipeline"]}}, clients=',
                );
            },
        });

        for (const [output, rules, refusal] of [
            [
                "a misspelt output beside None",
                '{"office": {"cns": None, "ip_ranges": ranges}}',
                "has no value",
            ],
            [
                "an empty list within an output",
                'ranges.apply(lambda found: {"office": {"ip_ranges": found or []}})',
                "is an empty list",
            ],
        ]) {
            it(`refuses ${output}`, async () => {
                const account = await open("python/account-mfa", {
                    environment: { PYTHONPATH: join(project.folder, "sdk") },
                });
                await account.run("pulumi", "stack", "init", "network", "--no-select");
                account.edit(
                    "__main__.py",
                    "account =",
                    'ranges = pulumi.StackReference("organization/gates/network").get_output("ofice")\naccount =',
                );
                account.edit("__main__.py", "clients=", `rules=${rules}, clients=`);
                await assert.rejects(
                    account.run(python, join(SUPPORT, "inline.py"), "preview"),
                    new RegExp(`ip_ranges: The output ${refusal}`),
                );
            });
        }

        it("previews the example of a gateway", async () => {
            const gateway = await open("python/gateway-tls", {
                plugins: { standIns: ["kubernetes"] },
                environment: { PYTHONPATH: join(project.folder, "sdk") },
            });
            assert.match(await gateway.run(python, join(SUPPORT, "inline.py"), "preview"), /\+ 6 to create/);
        });
    });

    it("for Node compiles", async function () {
        const sdk = join((await open("yaml/account-mfa")).folder, "sdk");
        await generatePackage(this, "nodejs", sdk);
        symlinkSync(join(ROOT, "node_modules"), join(sdk, "node_modules"));
        await runTool(
            process.execPath,
            [require.resolve("typescript/bin/tsc"), "--noEmit", "--skipLibCheck", "--types", "node"],
            { cwd: sdk },
        );
    });

    it("for C# has each component, without the option that only other resources accept", async function () {
        const host = foundOrSkip(this, await findLanguageHost("dotnet")).path;
        const project = await open("yaml/account-mfa", { host });
        // The generator downloads a logo, by default from GitHub.
        const server = createServer((_request, response) => response.end()).listen(0, "127.0.0.1");
        try {
            await once(server, "listening");
            const { port } = z.object({ port: z.number() }).parse(server.address());
            const served = z.looseObject({}).parse(JSON.parse(buildServedSchema()));
            writeFileSync(
                join(project.folder, "schema.json"),
                JSON.stringify({ ...served, logoUrl: `http://127.0.0.1:${port}/` }),
            );
            await project.run("pulumi", "package", "gen-sdk", "./schema.json", "--language", "dotnet");
        } finally {
            server.close();
        }
        const readClass = (name: string) =>
            readFileSync(join(project.folder, `sdk/dotnet/${name}.cs`), "utf8");
        assert.match(readClass("Outscale/AccessKey"), /AdditionalSecretOutputs/);
        for (const [type, { isComponent }] of Object.entries(schema.resources))
            if (isComponent)
                assert.doesNotMatch(
                    readClass(type.replace("portcullis:index:", "")),
                    /AdditionalSecretOutputs/,
                );
    });
});
