/** Runs the shell commands that the manual shows, with the test's own addresses and buckets in place of the examples'. */
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import {
    copyFileSync,
    mkdirSync,
    mkdtempSync,
    readFileSync,
    rmSync,
    statSync,
    symlinkSync,
    writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { after, before, describe, it } from "mocha";
import { readQuorumPolicy } from "../../../../sdk/cloudhsm";
import { findPulumi } from "../../../../tools/pulumi/cli";
import { quoteForShell, writeExecutable } from "../../../../tools/pulumi/launchers";
import { runProgram } from "../../../../tools/pulumi/processes";
import { buildEngineEnvironment } from "../../../../tools/pulumi/workspace";
import { startSingleNode } from "../../../../tools/services/vault/single-node";
import { initialiseVault } from "../../../../tools/services/vault/vault-calls";
import { OPENING } from "../../../support/shared/deployment";
import { assertShown, commandsIn, shellBlocks } from "../../../support/shared/pages";
import { MAIN } from "../../../support/shared/portcullis";
import { foundOrSkip } from "../../../support/shared/skip";
import { onTerminal } from "../../../support/shared/terminal";
import { snapshotGround, type SnapshotGround } from "../../../support/vault/snapshot/snapshot-ground";

const LIMIT = 60_000;

describe("the pages' commands", function () {
    this.timeout(LIMIT);
    const folder = mkdtempSync(join(tmpdir(), "portcullis-pages-"));
    const programs = join(folder, "bin");
    const path = [programs, process.env.PATH].join(delimiter);

    /** Runs a shell script and returns its output. Fails if any command fails. */
    async function run(
        text: string,
        environment: Readonly<Record<string, string>> = {},
        cwd = folder,
    ): Promise<string> {
        const options = { cwd, environment: { PATH: path, ...environment }, timeoutMs: LIMIT };
        const { code, stdout, stderr } = await runProgram("sh", ["-ec", text], options);
        assert.equal(code, 0, `${text}\n${stdout}${stderr}`);
        return stdout;
    }

    before(() => {
        mkdirSync(programs);
        writeExecutable(
            join(programs, "npx"),
            `#!/bin/sh\nshift\nexec ${quoteForShell(process.execPath)} ${quoteForShell(MAIN)} "$@"\n`,
        );
    });
    after(() => {
        rmSync(folder, { recursive: true, force: true });
    });

    it("make the keys of approvers, and the policy that names them", async () => {
        const [keys = "", policy = ""] = shellBlocks(
            "docs/reference/topics/cloudhsm-cluster.md",
            "Set up the approvers",
        );
        for (const name of ["alice", "bob", "carol", "dave"]) {
            const answers = [":", "Verifying", "for"].map((question) => [question, "correct horse"] as const);
            const options = { cwd: folder, env: process.env, answers };
            const { status, stdout } = await onTerminal(
                ["/bin/sh", "-ec", keys.replaceAll("alice", name)],
                options,
            );
            assert.equal(status, 0, stdout);
        }
        await run(policy);
        const { approvers } = readQuorumPolicy(join(folder, "quorum.json"));
        assert.deepEqual(approvers.map(({ username }) => username).sort(), ["alice", "bob", "carol", "dave"]);
    });

    it("make a certificate by which an administrator signs in to Vault", async () => {
        const [command = ""] = shellBlocks("docs/start/vault.md", "6. Deploy the cluster").flatMap(
            commandsIn,
        );
        await run(command);
        const certificate = new X509Certificate(readFileSync(join(folder, "administrator.pem")));
        assert.equal(certificate.subject, "CN=platform");
        assert.equal(certificate.ca, false);
        assert.deepEqual(certificate.keyUsage, ["1.3.6.1.5.5.7.3.2"], "client authentication");
    });

    describe("on a stack", () => {
        const project = join(folder, "project");
        let environment: Readonly<Record<string, string>>;
        const withCli = (text: string): Promise<string> => run(text, environment, project);
        const files = { pipeline: { certificatePem: "the certificate", privateKeyPem: "the key" } };

        before(async function () {
            this.timeout(OPENING);
            const { command } = await findPulumi();
            mkdirSync(project);
            for (const name of ["backend", "other"]) mkdirSync(join(folder, name));
            writeFileSync(join(project, "Pulumi.yaml"), "name: account\nruntime: nodejs\n");
            environment = {
                ...buildEngineEnvironment(folder),
                PATH: [dirname(command), path].join(delimiter),
            };
            await withCli("pulumi stack init dev");
            const state: unknown = JSON.parse(await withCli("pulumi stack export"));
            const urn = "urn:pulumi:dev::account::pulumi:pulumi:Stack::account-dev";
            const outputs = { certificates: files, bundles: { operator: "UEtDUyMxMg==" } };
            const stack = { urn, custom: false, type: "pulumi:pulumi:Stack", outputs };
            const { deployment, ...others } = state as { deployment: object };
            const filled = { ...others, deployment: { ...deployment, resources: [stack] } };
            writeFileSync(join(project, "filled.json"), JSON.stringify(filled));
            await withCli("pulumi stack import --file filled.json");
        });

        it("give its holder a certificate, and a file for the browser", async () => {
            await withCli(shellBlocks("docs/start/outscale.md", "3. Hand them out").join(""));
            assert.equal(readFileSync(join(project, "pipeline.pem"), "utf8"), "the certificate\nthe key\n");
            assert.equal(statSync(join(project, "pipeline.pem")).mode & 0o777, 0o600);
            await withCli(
                shellBlocks("docs/operate/outscale.md", "Use a certificate in the browser").join(""),
            );
            assert.equal(readFileSync(join(project, "operator.p12"), "utf8"), "PKCS#12");
        });

        it("set lists as the example of SSH keys wants them", async () => {
            const commands = shellBlocks("examples/ssh/README.md").flatMap(commandsIn);
            await withCli(commands.filter((each) => each.startsWith("pulumi config set")).join("\n"));
            assert.deepEqual(JSON.parse(await withCli("pulumi config get subnetIds")), ["subnet-0a1b2c3d"]);
        });

        it("move it to another backend, with its outputs", async () => {
            const [move = ""] = shellBlocks("docs/operate/stacks.md", "Move a stack");
            const { PULUMI_BACKEND_URL: _former, ...others } = environment;
            const there = `file://${join(folder, "other")}`;
            // Without a program there is nothing to preview.
            const text = move.replace("s3://my-pulumi-state", there).replace(/^pulumi preview.*$/m, "");
            const login = `pulumi login ${environment.PULUMI_BACKEND_URL ?? ""}\npulumi stack select dev\n`;
            const unset = "unset PULUMI_BACKEND_URL\n";
            await run(`${unset}${login}${text}`, { ...others }, project);
            const moved = await withCli(
                `export PULUMI_BACKEND_URL=${there}\npulumi stack output certificates --json`,
            );
            assert.deepEqual(JSON.parse(moved), files);
        });
    });

    describe("on a real OpenBao and a bucket", function () {
        this.timeout(2 * LIMIT);
        let at: SnapshotGround;
        let environment: Readonly<Record<string, string>>;
        /** Replaces the manual's address, region and bucket with the test's. */
        const localize = (text: string): string =>
            text
                .replaceAll(/^export (VAULT_ADDR|AWS_REGION)=.*$/gm, "")
                .replaceAll(/--bucket \S+ --cluster \S+/g, `--bucket ${at.bucket} --cluster main`);

        before(async function () {
            at = foundOrSkip(this, await snapshotGround());
            symlinkSync(at.program.command, join(programs, "bao"));
            environment = {
                ...at.environment,
                HOME: at.directory,
                AWS_EC2_METADATA_DISABLED: "true",
                PORTCULLIS_SNAPSHOT_PREFIX: "",
            };
        });
        after(() => (at as SnapshotGround | undefined)?.close());

        it("save, list, verify and prune snapshots", async () => {
            const follow = (heading: string) =>
                run(
                    `exec 2>&1\n${localize(shellBlocks("docs/start/snapshots.md", heading).join(""))}`,
                    environment,
                    at.directory,
                );
            await follow("Save a snapshot");
            const printed = await follow("Verify and prune");
            assertShown(printed, "snapshots", "Verify and prune");
            assert.match(printed, /"deleted":\s*\[\]/);
            assert.equal((await at.keys()).length, 2);
        });

        it("restore the newest one", async () => {
            const [, restore = ""] = shellBlocks("docs/emergency/lost.md", "Restore a snapshot");
            const confirmed = localize(restore).replace("--cluster main", "$& --confirm main");
            const printed = await run(
                confirmed,
                { ...environment, VAULT_TOKEN: at.rootToken, SNAPSHOT: "latest" },
                at.directory,
            );
            assert.match(printed, /"restored"/);
        });

        /** Runs `work` against a new, empty server. */
        async function onNewServer(
            name: string,
            work: (url: string, directory: string) => Promise<void>,
        ): Promise<void> {
            const directory = join(at.directory, name);
            mkdirSync(directory);
            copyFileSync(join(at.directory, "bao", "seal.key"), join(directory, "seal.key"));
            const server = await startSingleNode({ program: at.program, directory, tls: at.certificate });
            try {
                await work(server.url, directory);
            } finally {
                await server.end("SIGKILL");
            }
        }

        it("make the role that saves, and destroy its leaked secret id", () =>
            onNewServer("other", async (url, directory) => {
                const place = {
                    ...environment,
                    VAULT_ADDR: url,
                    VAULT_TOKEN: (await initialiseVault(url)).token,
                };
                const commands = localize(shellBlocks("docs/start/snapshots.md", "Let it sign in").join(""));
                assertShown(await run(commands, place, directory), "snapshots", "Let it sign in");
                const [save = ""] = shellBlocks("docs/start/snapshots.md", "Save a snapshot");
                const saved = {
                    ...place,
                    PORTCULLIS_SNAPSHOT_ROLE_ID_FILE: join(directory, "role-id"),
                    PORTCULLIS_SNAPSHOT_SECRET_ID_FILE: join(directory, "secret-id"),
                };
                const saveOther = localize(save).replace("--cluster main", "--cluster other");
                const printed = await run(`exec 2>&1\n${saveOther}`, saved, directory);
                assertShown(
                    printed.replace('"saved":"other/', '"saved":"main/'),
                    "snapshots",
                    "Save a snapshot",
                );
                const [destroy = ""] = shellBlocks("docs/emergency/leaked.md", "An AppRole's secret id");
                const signIn = "bao write auth/approle/login role_id=@role-id secret_id=@secret-id";
                await run(
                    `${signIn}\n${destroy.replace("cert-manager", "portcullis-snapshot")}`,
                    place,
                    directory,
                );
                await assert.rejects(run(signIn, place, directory), /invalid role or secret ID/);
            }));
    });
});
