/** The examples in YAML and Python: their components as the plugin constructs them, and by the real language host where it is. */
import assert from "node:assert/strict";
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join, resolve } from "node:path";
import { before, describe, it } from "mocha";
import { ARGUMENTS } from "../../../generated/component-arguments";
import { findPulumi, findProgram } from "../../../tools/pulumi/cli";
import { writeLaunchers } from "../../../tools/pulumi/launchers";
import { choosePlugins } from "../../../tools/pulumi/plugins";
import { runProgram } from "../../../tools/pulumi/processes";
import { configFor, openDeployment, OPENING, skipWherePlain } from "../../support/shared/deployment";
import { requireProviders } from "../../support/shared/providers";
import { writeExampleFiles } from "../../support/shared/languages/example-files";
import { recordedExamples } from "../../support/shared/languages/recorded";
import { declaredBy, EXAMPLES, RemoteComponent, type Example } from "../../support/shared/languages/examples";

const ROOT = resolve(__dirname, "..", "..", "..");
/** What a preview of each makes, the stack itself among it. */
const MADE: Readonly<Record<string, number>> = { "account-mfa": 15, "gateway-tls": 5 };

describe("an example in another language", function () {
    this.timeout(240_000);

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING);
        await findPulumi();
    });

    for (const example of EXAMPLES) {
        const { language, name } = example;
        it(`previews: ${name} in ${language}`, async () => {
            const declared = declaredBy(example);
            assert.notEqual(declared.length, 0);
            const deployment = await openDeployment({
                program: () => {
                    for (const { type, name: called, properties } of declared)
                        new RemoteComponent(type, called, properties);
                    return Promise.resolve();
                },
                plugins: { standIns: ["kubernetes"] },
            });
            try {
                const { changes, stdout } = await deployment.stack.preview();
                assert.deepEqual(changes, { create: MADE[name] }, stdout);
            } finally {
                await deployment.close();
            }
        });

        it(`previews by its own language host: ${name} in ${language}`, async function () {
            const host = `pulumi-language-${language}`;
            if ((await findProgram(host, process.env.PATH ?? "")) === undefined) {
                console.log(`    skipped: no ${host} on PATH; it comes with a whole Pulumi installation`);
                this.skip();
            }
            await byHost(example);
        });
    }
});

describe("each component, for other languages", function () {
    this.timeout(240_000);

    it("previews with the arguments of its reference page", async function () {
        skipWherePlain(this);
        await requireProviders(this, "tls", "vault");
        const folder = mkdtempSync(join(tmpdir(), "portcullis-components-"));
        try {
            await writeExampleFiles(folder);
            const declared = recordedExamples(folder);
            const deployment = await openDeployment({
                program: () => {
                    for (const { type, name, properties } of declared)
                        new RemoteComponent(type, name, properties);
                    return Promise.resolve();
                },
                // A preview asks neither of them anything.
                config: (emulator) => ({
                    ...configFor(emulator),
                    "aws:region": "eu-west-3",
                    "vault:address": "https://vault.invalid:8200",
                    "vault:token": "none",
                }),
                plugins: await choosePlugins(["aws", "kubernetes", "tls", "vault"], {
                    cli: await findPulumi(),
                    workDir: ROOT,
                }),
            });
            try {
                const { resources } = await deployment.stack.preview();
                const made = resources.flatMap(
                    ({ type }) => /^portcullis:index:(\w+)$/.exec(type)?.[1] ?? [],
                );
                // Some have components of their own among their children.
                const expected = [...Object.keys(ARGUMENTS), "AccessAttempt", "Anchor", "VaultClusterRecord"];
                assert.deepEqual([...new Set(made)].sort(), expected.sort());
            } finally {
                await deployment.close();
            }
        } finally {
            rmSync(folder, { recursive: true, force: true });
        }
    });
});

describe("what only a program can do, said as data", function () {
    this.timeout(240_000);

    it("declares nothing until the certificates are signed", async function () {
        skipWherePlain(this);
        const deployment = await openDeployment({
            program: () => {
                const { stage } = new RemoteComponent("portcullis:OfflineAuthority", "pki", {
                    organization: "Example",
                    country: "FR",
                    intermediate: {
                        privateKeyFile: { path: "key.pem", passphraseVariable: "PASSPHRASE" },
                    },
                    server: { dnsNames: ["vault.example.org"] },
                });
                const gateway = {
                    namespace: "infrastructure",
                    gatewayClassName: "cilium",
                    issuer: { kind: "ClusterIssuer", name: "vault" },
                    listeners: [{ name: "shop", hostname: "shop.example.org" }],
                };
                new RemoteComponent("portcullis:GatewayTls", "later", { ...gateway, whenSigned: stage });
                new RemoteComponent("portcullis:GatewayTls", "now", { ...gateway, whenSigned: "signed" });
                return Promise.resolve({ stage });
            },
            plugins: { standIns: ["kubernetes"] },
            environment: { PASSPHRASE: "correct horse battery" },
        });
        try {
            const { resources, stdout } = await deployment.stack.preview();
            const urns = [...new Set(resources.map(({ urn }) => urn))];
            const below = (name: string) => urns.filter((urn) => urn.includes(`::${name}`)).length;
            assert.equal(below("later"), 1, stdout);
            assert.ok(below("now") > 1, stdout);
        } finally {
            await deployment.close();
        }
    });
});

async function byHost({ folder, name, language }: Example): Promise<void> {
    const { command } = await findPulumi();
    const directory = mkdtempSync(join(tmpdir(), "portcullis-language-"));
    try {
        const project = join(directory, "project");
        cpSync(folder, project, { recursive: true });
        for (const each of ["state", "home"]) mkdirSync(join(directory, each));
        const bin = join(directory, "bin");
        writeLaunchers(bin, ROOT, { standIns: ["kubernetes"] });
        const environment = {
            PATH: [bin, process.env.PATH ?? ""].join(delimiter),
            PULUMI_HOME: join(directory, "home"),
            PULUMI_BACKEND_URL: `file://${join(directory, "state")}`,
            PULUMI_CONFIG_PASSPHRASE: "test",
            PULUMI_SKIP_UPDATE_CHECK: "1",
        };
        const run = async (...args: string[]): Promise<string> => {
            const ended = await runProgram(command, args, { cwd: project, environment, timeoutMs: 200_000 });
            assert.equal(ended.code, 0, ended.stdout + ended.stderr);
            return ended.stdout;
        };
        await run("stack", "init", "test");
        if (language === "python") await run("package", "add", join(ROOT, "pulumi-resource-portcullis"));
        const file = join(project, "Pulumi.yaml");
        const plugins = `plugins:\n  providers:\n    - name: portcullis\n      path: ${ROOT}\n`;
        writeFileSync(file, readFileSync(file, "utf8") + plugins);
        assert.match(await run("preview"), new RegExp(`\\+ ${MADE[name]} to create`));
    } finally {
        rmSync(directory, { recursive: true, force: true });
    }
}
