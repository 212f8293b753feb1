/** The example of rotated SSH keys on the real engine and real sshd workers: it comes up, rotates, moves, and strands nobody. */
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { chownSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { after, before, describe, it } from "mocha";
import { startSecretsManager, type RunningSecretsManager } from "../../../tools/services/aws/secrets-manager";
import { parseRotatedKey } from "../../../workloads/ssh/login/rotated-key";
import { findPulumi } from "../../../tools/pulumi/cli";
import { openStack, type EngineStack } from "../../../tools/pulumi/engine";
import { choosePlugins, describeSubstitutes } from "../../../tools/pulumi/plugins";
import type { SshWorker } from "../../../tools/services/ssh/sshd";
import { insertLine, runPulumiProgram } from "../../../tools/quickstart/program";
import { callJson } from "../../../tools/services/aws/moto-calls";
import { pollUntil } from "../../../tools/services/shared/poll";
import { OPENING, skipWherePlain } from "../../support/shared/deployment";
import { EventBus } from "../../support/aws/event-bus";
import { Lambda } from "../../support/aws/lambda";
import { startLiveAws } from "../../support/aws/live-aws";
import { RotatedKey } from "../../support/ended-access/ssh-key";
import { assertAccessEnds, formatDetails } from "../../support/ended-access/suite";
import { runPortcullis } from "../../support/shared/portcullis";
import { assertHidden, failureOf, filesBelow } from "../../support/shared/secrets";
import { foundOrSkip } from "../../support/shared/skip";
import { readStatus } from "../../support/status/stack-status";
import { stateChange, tagChange } from "../../support/ssh/instance-events";
import { findSshCluster, startSshCluster, type SshCluster } from "../../support/ssh/ssh-cluster";
import { SshClient, type KeyFile } from "../../support/ssh/ssh-login";
import { addUser } from "../../support/ssh/worker-home";

const ROOT = resolve(__dirname, "..", "..", "..");
const EXAMPLE = join(ROOT, "examples", "ssh", "index.ts");

describe("the example of rotated SSH keys on the real engine", function () {
    this.timeout(300_000);
    let directory: string;
    let cluster: SshCluster;
    let secrets: RunningSecretsManager;
    let lambda: Lambda;
    let environment: Record<string, string>;
    let bus: EventBus;
    let client: SshClient;
    /** The owner's own key. */
    let own: KeyFile;
    let open: (user: string) => Promise<EngineStack>;
    let stack: EngineStack;
    /** What each user's file on each worker held before anything was done; on the last, none had one. */
    let found: readonly (string | undefined)[];
    let secretArn = "";
    const ends: (() => unknown)[] = [];

    const workers = (): readonly SshWorker[] => cluster.workers.map(({ ssh }) => ssh);
    /** What each user's file on each worker holds now. */
    const filesOf = (user: string): readonly (string | undefined)[] =>
        workers().map((worker) => {
            const file = keysOf(worker, user);
            return existsSync(file) ? readFileSync(file, "utf8") : undefined;
        });

    /** The key that the secret holds now, as a client has it that reads it. */
    async function readKey(): Promise<KeyFile> {
        const { SecretString } = await secrets.manager.call("GetSecretValue", { SecretId: secretArn });
        const { publicKey, privateKey } = parseRotatedKey(String(SecretString));
        return client.keepKey(publicKey, privateKey);
    }
    async function isRecorded(id: string): Promise<boolean> {
        const { SecretString } = await secrets.manager.call("GetSecretValue", { SecretId: secretArn });
        const table = { TableName: parseRotatedKey(String(SecretString)).workers };
        return JSON.stringify(
            await callJson(cluster.moto.url, "dynamodb", "DynamoDB_20120810.Scan", table),
        ).includes(id);
    }
    /** On which workers the key opens the user's account, by a real login. */
    const logins = (key: KeyFile, user = "ec2-user"): Promise<readonly boolean[]> =>
        Promise.all(workers().map((worker) => client.canLogIn({ ...worker, user }, key)));
    const failures = (): readonly string[] =>
        secrets.manager.delivered.flatMap(({ step, error }) =>
            error instanceof Error ? `${step}: ${error.message}` : [],
        );

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING);
        const parts = foundOrSkip(this, await findSshCluster());
        directory = mkdtempSync(join(tmpdir(), "portcullis-ssh-keys-"));
        ends.push(() => {
            rmSync(directory, { recursive: true, force: true });
        });
        cluster = await startSshCluster(parts, {
            count: 3,
            tag: { key: "RotateSSHKeys", value: "ssh-keys/test" },
        });
        ends.push(() => cluster.end());
        client = new SshClient(parts.openSsh);
        ends.push(() => {
            client.end();
        });
        own = await client.makeKey();
        const { publicKey } = own;
        found = [
            `# mine\r\nfrom="127.0.0.1" ${publicKey} ada\r\n`,
            `${publicKey} no newline at the end`,
            undefined,
        ];
        workers().forEach((worker, index) => {
            addUser(worker, "admin");
            for (const user of ["ec2-user", "admin"]) give(worker, keysOf(worker, user), found[index]);
        });

        secrets = await startSecretsManager({ invoke: (arn, event) => lambda.invoke(arn, event) });
        ends.push(() => secrets.stop());
        environment = { ...cluster.environment, AWS_ENDPOINT_URL_SECRETS_MANAGER: secrets.endpoint };
        lambda = new Lambda(directory, environment);
        bus = new EventBus(cluster.moto.url, lambda);
        const live = await startLiveAws(
            {
                dynamodb: cluster.moto.url,
                secretsManager: secrets.endpoint,
                ssm: cluster.systemsManager.endpoint,
            },
            lambda,
            bus,
        );
        ends.push(() => live.close());
        const cli = await findPulumi();
        const plugins = await choosePlugins(["aws"], { cli, workDir: ROOT });
        console.log(`    ${describeSubstitutes(plugins) ?? ""}`);
        open = (user) =>
            openStack({
                project: "ssh-keys",
                stack: "test",
                workDir: ROOT,
                cli,
                plugins,
                program: () => Promise.resolve(runPulumiProgram(EXAMPLE)),
                directory: join(directory, "stack"),
                config: {
                    "ssh-keys:user": user,
                    "ssh-keys:masterRole": "master",
                    "ssh-keys:subnetIds": '["subnet-1"]',
                    "ssh-keys:securityGroupIds": '["sg-1"]',
                    "aws:region": "eu-west-3",
                },
                environment: { PORTCULLIS_AWS_HOOK: live.address },
            });
        stack = await open("ec2-user");
    });
    after(async () => {
        for (const end of ends.reverse()) await end();
    });

    it("previews from nothing", async () => {
        const { changes, diagnostics } = await stack.preview();
        assert.deepEqual(changes, { create: 30 });
        assert.deepEqual(
            diagnostics.map(({ severity }) => severity),
            ["info", "info"],
        );
    });

    it("comes up with a key that opens every worker, and then changes nothing", async () => {
        const { outputs } = await stack.up();
        secretArn = String(outputs.secretArn?.value);
        await secrets.manager.settled();
        assert.deepEqual(failures(), []);
        assert.deepEqual(await logins(await readKey()), ALL);
        assert.deepEqual((await stack.preview()).changes, { same: 30 });
        assert.match(
            (await readStatus(stack)).screen,
            /allowed master: as the IAM role master .* allowed ec2-user: with the key/,
        );
    });

    it("rotates: the new key opens every worker, and so does the one before, for a day", async () => {
        const before = await readKey();
        await secrets.manager.call("RotateSecret", {
            SecretId: secretArn,
            ClientRequestToken: randomUUID(),
        });
        await secrets.manager.settled();
        assert.deepEqual(failures(), []);
        const after = await readKey();
        assert.notEqual(after.publicKey, before.publicKey);
        assert.deepEqual(await logins(after), ALL);
        assert.deepEqual(await logins(before), ALL);
    });

    it("is called for no other state, tag or kind of resource", async () => {
        const id = "i-0123456789abcdef0";
        const tagged = tagChange(id, ["RotateSSHKeys"], { RotateSSHKeys: "ssh-keys/test" });
        const delivered = await bus.publish(
            stateChange(id, "pending"),
            stateChange(id, "stopped"),
            tagChange(id, ["Name"], { Name: "a", RotateSSHKeys: "ssh-keys/test" }),
            tagChange(id, ["RotateSSHKeys"], { RotateSSHKeys: "ssh-keys/prod" }),
            { ...tagged, detail: { ...tagged.detail, "resource-type": "volume" } },
        );
        assert.equal(delivered, 0);
    });

    it("serves a new worker as soon as its agent registers, and a command waits for it", async () => {
        const exec = (...flags: string[]) =>
            runPortcullis(["ssh", "exec", ...flags, secretArn, "--", "echo in"], { directory, environment });
        const added = await cluster.launch();
        added.machine.agent = "unregistered";
        const early = await exec("--connect-timeout", "1s", "--worker", added.id);
        assert.equal(early.code, 2, early.err);
        assert.match(early.err, /started at .*, and does not have the key yet/);

        const waiting = exec("--connect-timeout", "2m");
        const delivered = bus.publish(stateChange(added.id, "running"));
        await pollUntil("the function has seen it", 60_000, () => isRecorded(added.id));
        added.machine.agent = "online";
        assert.equal(await delivered, 1);
        const { code, out, err } = await waiting;
        assert.deepEqual([code, out.match(/ \| in$/gm)?.length], [0, 4], err);

        // No event has arrived yet.
        await cluster.terminate(added);
        const late = await exec();
        assert.deepEqual([late.code, late.out.match(/ \| in$/gm)?.length], [0, 3], late.err);
        assert.match(late.err, new RegExp(`^Skipped \\(terminated\\): ${added.id}$`, "m"));
        assert.equal(await bus.publish(stateChange(added.id, "shutting-down")), 1);
        assert.ok(!(await isRecorded(added.id)));
    });

    it("has told the private key to nobody", async () => {
        const { path } = await readKey();
        const lines = readFileSync(path, "utf8").split("\n");
        assertHidden(
            lines.filter((line) => line.length >= 8 && !line.startsWith("-----")),
            [
                ["the exported state", JSON.stringify(await stack.exportState())],
                ["the function's log", lambda.log.join("\n")],
                ["what was sent to workers", JSON.stringify(cluster.systemsManager.manager.sent)],
                ...filesBelow(join(directory, "stack")),
            ],
        );
    });

    it("ends a leaked key for good, although a worker is stopped and `overlap` is restored", async () => {
        const key = new RotatedKey({ directory, cluster, client, secrets, lambda, environment, secretArn });
        const stopped = cluster.workers[0] ?? assert.fail("no worker");
        const shorten = (text: string) => insertLine(text, { line: 'overlap: "5m",', below: "readers:" });
        const holder = await key.keep();
        await assertAccessEnds({
            covers: "The SSH key",
            holder,
            steps: [
                () => stack.up({ program: () => Promise.resolve(runPulumiProgram(EXAMPLE, shorten)) }),
                async () => {
                    const rotation = { SecretId: secretArn, ClientRequestToken: randomUUID() };
                    await secrets.manager.call("RotateSecret", rotation);
                    await secrets.manager.settled();
                },
            ],
            wait: () => key.reconcileAfter(20),
            // This update restores `overlap`. An hour later, the job sends every worker its keys again.
            carryOn: async () => {
                await stack.up();
                await key.reconcileAfter(61);
            },
            readStatus: async () => formatDetails(await stack.command(["stack", "export"])),
            outage: {
                begin: () => cluster.powerOff(stopped),
                end: async () => {
                    await key.assertStatus(2, new RegExp(`${stopped.id} still has a retired key`));
                    await cluster.powerOn(stopped);
                },
                isTolerated: true,
            },
        });
        await key.assertStatus(0, /All is well/);
        assert.deepEqual(await logins(await readKey()), ALL);
    });

    it("moves to another user, who has the key before the old one loses it", async () => {
        const key = await readKey();
        assert.deepEqual(await logins(key, "admin"), NONE);
        stack = await open("admin");
        const { message } = await failureOf(stack.up());
        const [, confirmation = ""] = /lock out everybody.*`(allowLockout: ".+?")`/s.exec(message) ?? [];
        assert.deepEqual([await logins(key), await logins(key, "admin")], [ALL, NONE]);

        const confirm = (text: string) => insertLine(text, { line: `${confirmation},`, below: "readers:" });
        const { changes } = await stack.up({
            program: () => Promise.resolve(runPulumiProgram(EXAMPLE, confirm)),
        });
        // The document, the right to send it and the call that takes the keys away are new. The function and the
        // access record are updated.
        assert.deepEqual(changes, { create: 3, delete: 3, update: 2, same: 25 });
        assert.deepEqual(await logins(key, "admin"), ALL);
        // Where the old user has no other way in, the key stays.
        assert.deepEqual(await logins(key), [false, false, true]);
        assert.deepEqual(filesOf("ec2-user").slice(0, 2), found.slice(0, 2));
    });

    it("goes, and leaves every file as it was, but where the key is the only way in", async () => {
        const key = await readKey();
        const unprotect = (text: string) =>
            insertLine(text, { line: "deletionProtection: false,", below: "readers:" });
        await stack.up({ program: () => Promise.resolve(runPulumiProgram(EXAMPLE, unprotect)) });
        await stack.destroy();
        assert.deepEqual(filesOf("admin").slice(0, 2), found.slice(0, 2));
        assert.deepEqual(await logins(key, "admin"), [false, false, true]);
        assert.deepEqual(await logins(key), [false, false, true]);
        assert.deepEqual((await logins(own, "admin")).slice(0, 2), [true, true]);
        await assert.rejects(readKey(), /marked for deletion|deleted/);
    });
});

const ALL = [true, true, true];
const NONE = [false, false, false];

/** The file of a user's keys. */
function keysOf({ home }: SshWorker, user: string): string {
    return join(user === "ec2-user" ? home : join(home, user), ".ssh", "authorized_keys");
}

function give({ owner }: SshWorker, file: string, text: string | undefined): void {
    if (text === undefined) return;
    mkdirSync(dirname(file), { mode: 0o700 });
    writeFileSync(file, text, { mode: 0o600 });
    for (const path of [dirname(file), file]) chownSync(path, owner.uid, owner.gid);
}
