/** Each TypeScript example, copied into Pulumi's template with the installed package, on the real engine and runner. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import {
    cpSync,
    existsSync,
    mkdirSync,
    mkdtempSync,
    readFileSync,
    renameSync,
    rmSync,
    symlinkSync,
    writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { after, before, describe, it } from "mocha";
import { startOutscaleEmulator, type RunningEmulator } from "../../../emulators/outscale";
import { outscale } from "../../../sdk";
import { buildAwsIsolationEnvironment } from "../../../tools/pulumi/aws-isolation";
import { findPulumi } from "../../../tools/pulumi/cli";
import { openCliProject } from "../../../tools/pulumi/cli-project";
import type { StackConfig } from "../../../tools/pulumi/config";
import { openStack } from "../../../tools/pulumi/engine";
import { choosePlugins } from "../../../tools/pulumi/plugins";
import { BACKUP_CONFIG } from "../../support/shared/backup-address";
import { configFor, OPENING, OUTSIDE } from "../../support/shared/deployment";
import { installIn } from "../../support/shared/installed-project";
import { writeExampleFiles } from "../../support/shared/languages/example-files";
import { requireProviders } from "../../support/shared/providers";
import { checkExamplesIn, EXAMPLES } from "../../support/shared/sdk/examples";
import { ensureLanguageHost } from "../../support/shared/sdk/language-host";

const README = readFileSync("examples/README.md", "utf8");
/** The optional packages that any example needs. */
const PACKAGES = [...new Set(README.match(/@pulumi\/\w+/g))];

describe("the examples in Pulumi's template", function () {
    this.timeout(OPENING);
    let root = "";
    let emulator: RunningEmulator | undefined;

    before(async function () {
        await requireProviders(this, "tls", "vault");
        root = mkdtempSync(join(tmpdir(), "portcullis-examples-"));
        if (!existsSync("dist/sdk/index.d.ts")) execFileSync("node", ["tools/build.mjs"]);
        execFileSync("npm", ["pack", "--ignore-scripts", "--pack-destination", root], { stdio: "pipe" });
        installIn(
            join(root, "template"),
            `npm install --ignore-scripts ../*.tgz @types/node@18 ${PACKAGES.join(" ")}`,
        );
        assert.equal(existsSync(join(root, "template/node_modules/tsx")), false);
        emulator = await startOutscaleEmulator({ directory: root, sourceAddress: OUTSIDE });
    });

    after(async () => {
        await emulator?.stop();
        if (root !== "") rmSync(root, { recursive: true, force: true });
    });

    function copyIntoTemplate(example: string): string {
        const folder = mkdtempSync(join(root, `${example}-`));
        for (const file of ["package.json", "tsconfig.json", "Pulumi.yaml"])
            cpSync(join(root, "template", file), join(folder, file));
        symlinkSync(join(root, "template/node_modules"), join(folder, "node_modules"));
        cpSync(join(folder, "node_modules/pulumi-portcullis/examples", example), folder, { recursive: true });
        return folder;
    }

    /** Runs a step with only those optional packages that the README lists for an example. */
    async function withListedPackages<T>(example: string, step: () => Promise<T>): Promise<T> {
        const row = README.split("\n").find((line) => line.includes(`[${example}](`));
        assert.ok(row !== undefined, `examples/README.md lists ${example}`);
        const others = PACKAGES.filter((name) => !row.includes(name)).map((name) =>
            join(root, "template/node_modules", name),
        );
        for (const path of others) renameSync(path, `${path}-hidden`);
        try {
            return await step();
        } finally {
            for (const path of others) renameSync(`${path}-hidden`, path);
        }
    }

    /** Does what an example's README asks for before the first run, and returns the configuration. */
    async function prepareExample(example: string, folder: string): Promise<StackConfig> {
        assert.ok(emulator);
        // No preview needs an answer from here. It stands in for the examples' made-up hosts.
        const { origin } = new URL(emulator.endpoint);
        const binary = JSON.stringify({ url: `${origin}/bao.tar.gz`, sha256: "a1".repeat(32) });
        switch (example) {
            case "aws":
                await writeExampleFiles(folder);
                return { signInUrl: `${origin}/realms/main/protocol/saml/clients/aws` };
            case "cloudhsm": {
                const args = "emulate cloudhsm-cli --directory hsm --approvers alice,bob,carol,dave";
                execFileSync("node_modules/.bin/portcullis", args.split(" "), { cwd: folder, stdio: "pipe" });
                cpSync(join(folder, "hsm/quorum.json"), join(folder, "quorum.json"));
                return { cluster: "cluster-likphkxygsn" };
            }
            case "fleet":
                return { ...configFor(emulator), backupIpRange: "192.0.2.10/32" };
            case "outscale":
                return { ...configFor(emulator), ...BACKUP_CONFIG };
            case "outscale-production":
                for (const group of ["people", "runners"]) {
                    mkdirSync(join(folder, group));
                    const args = `req -new -newkey rsa:2048 -nodes -keyout ${group}.key -subj /CN=any -out ${group}/${group}.csr`;
                    execFileSync("openssl", args.split(" "), { cwd: folder, stdio: "pipe" });
                }
                return {
                    ...configFor(emulator),
                    runnerIpRange: `${OUTSIDE}/32`,
                    backupIpRange: "192.0.2.10/32",
                };
            case "ssh":
                return {
                    masterRole: "cluster-master",
                    subnetIds: '["subnet-0a1b2c3d"]',
                    securityGroupIds: '["sg-0a1b2c3d"]',
                };
            case "vault":
                return { binary };
            case "vault-development": {
                const file = join(folder, "index.ts");
                writeFileSync(
                    file,
                    readFileSync(file, "utf8").replace("domains:", `address: "${origin}", $&`),
                );
                return { binary };
            }
            default:
                return {};
        }
    }

    async function previewExample(example: string, folder: string): Promise<string> {
        const cli = await findPulumi();
        const plugins = await choosePlugins(["aws", "tls", "vault"], { cli, workDir: process.cwd() });
        const directory = mkdtempSync(join(root, "engine-"));
        mkdirSync(join(directory, "bin"), { recursive: true });
        ensureLanguageHost(directory, cli);
        const environment = {
            ...buildAwsIsolationEnvironment(plugins, process.env),
            AWS_CONFIG_FILE: join(directory, "aws-config"),
            INTERMEDIATE_PASSPHRASE: "purple-monkey-dishwasher",
            PORTCULLIS_CLOUDHSM: join(folder, "hsm/settings.json"),
        };
        const config = await prepareExample(example, folder);
        const project = await openCliProject({
            folder,
            stack: "dev",
            directory,
            cli,
            config,
            environment,
            plugins,
        });
        // Values were set as strings. Without their quotes, lists are what `pulumi config set --path` makes.
        const settings = join(directory, "settings/Pulumi.dev.yaml");
        writeFileSync(settings, readFileSync(settings, "utf8").replace(/'(\[.*\])'/g, "$1"));
        return (await project.run("preview")).stdout;
    }

    for (const example of EXAMPLES.filter((name) => name !== "policy-pack")) {
        it(`previews ${example}`, async () => {
            assert.match(
                await withListedPackages(example, () => previewExample(example, copyIntoTemplate(example))),
                /\+ +pulumi-nodejs:dynamic\/.* create/,
            );
        });
    }

    it("also runs an example in its folder of a clone", async () => {
        assert.match(await previewExample("ssh", resolve("examples/ssh")), /SshKeyRotation cluster create/);
    });

    it("applies the policy pack", async () => {
        assert.ok(emulator);
        const workDir = copyIntoTemplate("outscale");
        const pack = join(workDir, "policy-pack");
        cpSync("examples/policy-pack", pack, { recursive: true });
        const stack = await openStack({
            project: "gate",
            stack: "dev",
            workDir,
            directory: `${workDir}-engine`,
            cli: await findPulumi(),
            config: configFor(emulator),
            program: () =>
                Promise.resolve({ id: new outscale.ApiAccessRule("open", { ipRanges: ["0.0.0.0/0"] }).id }),
        });
        ensureLanguageHost(`${workDir}-engine`, await findPulumi());
        const refusal = withListedPackages("policy-pack", () => stack.preview({ policyPacks: [pack] }));
        await assert.rejects(refusal, /no-world-open-rule/);
    });

    it("compiles them all and runs the reference's programs, also without a tsconfig.json, as in a clone", async () => {
        const folder = copyIntoTemplate("outscale");
        const passed = await checkExamplesIn(folder);
        assert.ok(passed.includes("reference/vault-pki.ts"));
        rmSync(join(folder, "tsconfig.json"));
        assert.deepEqual(await checkExamplesIn(folder), passed);
    });
});
