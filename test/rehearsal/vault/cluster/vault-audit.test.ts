/** The shipper of the audit log, between a real server with real logrotate and a strict log service that has outages. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { appendFileSync, mkdtempSync, readdirSync, readFileSync } from "node:fs";
import { rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { after, afterEach, before, describe, it } from "mocha";
import { z } from "zod";
import { LOG_FILTERS } from "../../../../components/vault/vault-cluster/audit/alarms";
import { buildAuditPolicy } from "../../../../components/vault/vault-cluster/audit/log-group";
import { buildSystemdFiles } from "../../../../components/vault/vault-cluster/node/units";
import { startInstanceMetadata } from "../../../../tools/services/aws/instance-metadata";
import { startAwsMock, type AwsMock } from "../../../../tools/services/aws/mock";
import { findElementContent } from "../../../../tools/services/aws/mock/calls";
import { LogService } from "../../../../tools/services/aws/mock/logs";
import { findMoto } from "../../../../tools/services/aws/moto";
import { callJson, callQuery, REGION } from "../../../../tools/services/aws/moto-calls";
import { buildLibraryEnvironment, fetchDebianPackages } from "../../../../tools/services/shared/debian";
import { pollUntil } from "../../../../tools/services/shared/poll";
import { startServer, type RunningServer } from "../../../../tools/services/shared/server";
import { findOpenBao, findVault } from "../../../../tools/services/vault/programs";
import { startSingleNode, type RunningVault } from "../../../../tools/services/vault/single-node";
import { getHealthStatus, sendVaultRequest } from "../../../../tools/services/vault/vault-calls";
import { foundOrSkip } from "../../../support/shared/skip";
import {
    findUnloggedWrites,
    listEntries,
    listNotes,
    matchesFilter,
} from "../../../support/vault/cluster/audit-entries";
import { settings } from "../../../support/vault/cluster/node-settings";

const SHIPPER = join(__dirname, "../../../../workloads/vault/node/audit.py");
const GROUP = "vault-audit";
const LIMIT = 30_000;

/** Creates the log group, and returns a session of a role that has only the declared policy. */
async function openAccount(aws: AwsMock) {
    const iam = (form: Record<string, string>) =>
        callQuery(aws.url, "iam", { Version: "2010-05-08", ...form });
    const trust = { Effect: "Allow", Principal: { AWS: "*" }, Action: "sts:AssumeRole" };
    const policy = buildAuditPolicy({ partition: "aws", region: REGION, account: "123456789012" }, GROUP);
    await callJson(aws.url, "logs", "Logs_20140328.CreateLogGroup", { logGroupName: GROUP });
    await iam({
        Action: "CreateRole",
        RoleName: "node",
        AssumeRolePolicyDocument: JSON.stringify({ Version: "2012-10-17", Statement: [trust] }),
    });
    await iam({
        Action: "PutRolePolicy",
        RoleName: "node",
        PolicyName: "audit",
        PolicyDocument: JSON.stringify(policy),
    });
    const session = await callQuery(aws.url, "sts", {
        Action: "AssumeRole",
        Version: "2011-06-15",
        RoleArn: "arn:aws:iam::123456789012:role/node",
        RoleSessionName: "node",
    });
    await aws.enforcePolicies();
    const read = (name: string): string => findElementContent(session, name) ?? "";
    const [accessKeyId, secretAccessKey] = [read("AccessKeyId"), read("SecretAccessKey")];
    return { role: "node", accessKeyId, secretAccessKey, token: read("SessionToken") };
}

describe("the shipper of the audit log", function () {
    this.timeout(120_000);
    const logs = new LogService();
    const ending: (() => unknown)[] = [];
    let aws: AwsMock;
    let credentials: Awaited<ReturnType<typeof openAccount>>;
    let packages: readonly string[];

    before(async function () {
        this.timeout(600_000);
        packages = foundOrSkip(this, await fetchDebianPackages(["logrotate", "libpopt0"])).folders;
        aws = await startAwsMock(foundOrSkip(this, await findMoto()));
        ending.unshift(() => aws.end());
        credentials = await openAccount(aws);
        aws.use(logs.handlers());
    });
    after(async () => {
        for (const end of ending) await end();
    });
    afterEach(() => {
        logs.fault = undefined;
        assert.deepEqual(logs.violations, []);
    });

    /** Starts a server that writes an audit log, and a shipper. */
    async function startNode(id: string, program: Parameters<typeof startSingleNode>[0]["program"]) {
        const directory = mkdtempSync(join(tmpdir(), "portcullis-audit-"));
        // The shipper discards entries on a disk that is 80% full, as the host's may be.
        const logFolder = mkdtempSync("/dev/shm/portcullis-audit-");
        ending.unshift(() => {
            for (const folder of [directory, logFolder]) rmSync(folder, { recursive: true, force: true });
        });
        const file = join(logFolder, "audit.log");
        const isOpenBao = program.product === "openbao";
        const extraConfig = isOpenBao ? `audit "file" "file" { options { file_path = "${file}" } }` : "";
        const server: RunningVault = await startSingleNode({ program, directory, seal: "", extraConfig });
        ending.unshift(() => server.end("SIGKILL"));
        let rootToken = "";
        const call = async (path: string, body: object, token = rootToken): Promise<unknown> => {
            const options = { body, token, timeoutMs: LIMIT };
            const { status, text } = await sendVaultRequest(`${server.url}/v1/${path}`, "PUT", options);
            assert.ok(status < 300, text);
            return JSON.parse(text || "{}");
        };
        const made = z
            .object({ keys: z.array(z.string()), root_token: z.string() })
            .parse(await call("sys/init", { secret_shares: 1, secret_threshold: 1 }));
        await call("sys/unseal", { key: made.keys[0] });
        await pollUntil("it is active", LIMIT, async () => (await getHealthStatus(server.url)) === 200);
        rootToken = made.root_token;
        if (!isOpenBao) await call("sys/audit/file", { type: "file", options: { file_path: file } });
        await call("sys/mounts/secret", { type: "kv" });

        const metadata = await startInstanceMetadata({ id, address: "127.0.0.1", credentials });
        ending.unshift(() => metadata.close());
        const audit = { logGroup: GROUP, file };
        writeFileSync(join(directory, "node.json"), JSON.stringify({ region: REGION, audit }));
        let shipper: RunningServer;
        const startShipper = async (): Promise<void> => {
            const started = await startServer({
                command: "python3",
                args: ["-B", SHIPPER, join(directory, "node.json")],
                environment: {
                    AWS_EC2_METADATA_SERVICE_ENDPOINT: metadata.url,
                    AWS_ENDPOINT_URL_CLOUDWATCH_LOGS: aws.url,
                    STATE_DIRECTORY: directory,
                    PORTCULLIS_PACE: "10",
                },
                isReady: () => Promise.resolve(true),
            });
            ending.unshift(() => started.end("SIGKILL"));
            shipper = started;
            await pollUntil("the shipper runs", LIMIT, () => Promise.resolve(started.log() !== ""));
        };
        await startShipper();

        const rule = buildSystemdFiles(settings({ audit })).find(({ path }) => path.includes("logrotate.d"));
        let rotatedAt = 0;
        const rotate = async (reopens = true): Promise<void> => {
            // The names of rotated files count seconds.
            await sleep(Math.max(0, rotatedAt + 1_100 - Date.now()));
            const text = (rule?.text ?? "")
                .replace(/^\S+/, file)
                .replace(/ {4}su .*\n/, "")
                .replace(/systemctl reload .*/, reopens ? `kill -HUP ${server.pid}` : "true");
            writeFileSync(join(directory, "rule"), text, { mode: 0o644 });
            execFileSync(
                join(packages[0] ?? "", "usr/sbin/logrotate"),
                ["--force", "--state", join(directory, "status"), join(directory, "rule")],
                { env: buildLibraryEnvironment(packages) },
            );
            rotatedAt = Date.now();
        };
        const written: string[] = [];
        const messages = () => logs.listMessages(GROUP, id);
        const countBeats = (): number => messages().filter((text) => text.includes("-heartbeat")).length;
        return {
            file,
            server,
            call,
            rotate,
            messages,
            countBeats,
            startShipper,
            shipper: () => shipper,
            listFiles: () => readdirSync(logFolder),
            write: async (count: number, data: object = { value: "x" }): Promise<void> => {
                for (let index = 0; index < count; index++) {
                    const path = `secret/${written.length}`;
                    await call(path, data);
                    written.push(path);
                }
            },
            listMissing: () => findUnloggedWrites(messages(), written),
            waitUntilSent: () =>
                pollUntil("every acknowledged write is in the log", LIMIT, () =>
                    Promise.resolve(findUnloggedWrites(messages(), written).length === 0),
                ),
        };
    }

    const waitUntil = (what: string, isTrue: () => boolean) =>
        pollUntil(what, LIMIT, () => Promise.resolve(isTrue()));
    const waitForFaults = (count: number) => {
        const wanted = logs.faultCount + count;
        return waitUntil("calls have failed", () => logs.faultCount >= wanted);
    };

    for (const [product, find] of [
        ["OpenBao", findOpenBao],
        ["Vault", findVault],
    ] as const) {
        it(`sends ${product}'s log as it is, in which the filter finds the root token and no other`, async function () {
            this.timeout(600_000);
            const node = await startNode(`i-${product}`, foundOrSkip(this, await find()));
            await node.call("sys/policies/acl/rooted", {
                policy: 'path "secret/*" { capabilities = ["create"] }',
            });
            const { auth } = z
                .object({ auth: z.object({ client_token: z.string() }) })
                .parse(await node.call("auth/token/create", { policies: ["rooted"], display_name: "root" }));
            await node.call("secret/root", { policies: ["root"] }, auth.client_token);
            await node.write(1);
            await node.waitUntilSent();
            assert.equal(`${listEntries(node.messages()).join("\n")}\n`, readFileSync(node.file, "utf8"));
            const matchesOf = (path: string): boolean[] =>
                node
                    .messages()
                    .filter((message) => message.includes(`"path":"${path}"`))
                    .map((message) => matchesFilter(LOG_FILTERS["root-token"], message));
            assert.deepEqual(matchesOf("secret/0"), [true, true]);
            assert.deepEqual(matchesOf("secret/root"), [false, false]);
            await Promise.all([node.server.end("SIGKILL"), node.shipper().end("SIGKILL")]);
        });
    }

    describe("on a node with trouble", () => {
        let node: Awaited<ReturnType<typeof startNode>>;
        const countDuplicates = (): number => {
            const entries = listEntries(node.messages());
            return entries.length - new Set(entries).size;
        };

        before(async function () {
            node = await startNode("i-trouble", foundOrSkip(this, await findOpenBao()));
        });

        it("follows rotation, also while the server still writes to the renamed file", async () => {
            await Promise.all([node.write(60), node.rotate()]);
            await node.write(5);
            await node.rotate(false);
            await node.waitUntilSent();
            await node.write(5);
            await node.waitUntilSent();
            node.server.signal("SIGHUP");
            await pollUntil("the sent files are deleted", LIMIT, async () => {
                await node.write(1);
                return node.listFiles().length === 1;
            });
            await node.waitUntilSent();
            assert.equal(countDuplicates(), 0);
        });

        it("keeps everything through an outage, rotations and its own death, and has no heartbeat meanwhile", async () => {
            logs.fault = "unavailable";
            await waitForFaults(1);
            const beats = node.countBeats();
            for (let round = 0; round < 3; round++) {
                await node.write(10);
                await node.rotate();
            }
            await node.shipper().end("SIGKILL");
            await node.startShipper();
            assert.deepEqual([node.listMissing().length, node.countBeats()], [30, beats]);
            logs.fault = undefined;
            await node.waitUntilSent();
            await waitUntil("a heartbeat arrives", () => node.countBeats() > beats);
            assert.ok(
                node.messages().some((message) => matchesFilter(LOG_FILTERS["audit-delayed"], message)),
            );
            assert.equal(countDuplicates(), 0);
        });

        for (const fault of ["silent", "rejected"] as const) {
            it(`sends a batch again that was met with the fault "${fault}"`, async () => {
                logs.fault = fault;
                await node.write(3);
                await waitForFaults(fault === "silent" ? 1 : 3);
                logs.fault = undefined;
                await node.waitUntilSent();
                assert.equal(countDuplicates(), 0);
            });
        }

        it("splits a large entry over several batches, and marks each part of a root token's", async () => {
            await node.write(1, { ['é"'.repeat(200_000)]: "x" });
            await node.write(1);
            await node.waitUntilSent();
            const parts = node.messages().filter((message) => message.includes("portcullis-part"));
            assert.ok(parts.length > 20);
            assert.ok(parts.every((part) => matchesFilter(LOG_FILTERS["root-token"], part)));
            assert.ok(
                listEntries(node.messages()).join("\n").endsWith(readFileSync(node.file, "utf8").trim()),
            );
        });

        it("sends a torn line and reports it, and sends more short lines than a batch takes", async () => {
            const lines = Array.from({ length: 12_000 }, (_, index) => `${index}\n`).join("");
            appendFileSync(node.file, Buffer.concat([Buffer.from(`\n${lines}{"torn`), Buffer.of(0xc3)]));
            await waitUntil("the torn line arrives", () => node.messages().includes('{"torn\uFFFD'));
            assert.equal(node.messages().filter((message) => /^\d+$/.test(message)).length, 12_000);
            const listReasons = () => listNotes(node.messages(), "loss").map(({ reason }) => reason);
            await waitUntil("the loss is reported", () => listReasons().length > 0);
            assert.deepEqual(listReasons(), ["an entry was only written in part"]);
        });

        it("reports that another program emptied the log, and goes on", async () => {
            await node.write(1);
            await node.waitUntilSent();
            truncateSync(node.file);
            await node.write(3);
            await node.waitUntilSent();
            await waitUntil("the loss is reported", () =>
                node
                    .messages()
                    .some(
                        (text) =>
                            text.includes("another program") &&
                            matchesFilter(LOG_FILTERS["audit-lost"], text),
                    ),
            );
        });

        it("sends only one batch twice when its response is lost", async () => {
            logs.fault = "unavailable";
            await node.write(2);
            await waitForFaults(2);
            logs.fault = "responseLost";
            await waitUntil("the response is lost", () => logs.fault === undefined);
            await node.write(1);
            await node.waitUntilSent();
            assert.ok(countDuplicates() >= 1 && countDuplicates() <= 4);
        });

        it("gives up stopping after a while, and otherwise sends what is left and then a last note", async () => {
            logs.fault = "unavailable";
            await node.write(5);
            await node.server.end("SIGINT");
            await node.shipper().end();
            assert.match(node.shipper().log(), /stopped before the whole audit log was sent/);
            await node.startShipper();
            const stopped = node.shipper().end();
            await waitForFaults(2);
            logs.fault = undefined;
            await stopped;
            assert.deepEqual(node.listMissing(), []);
            assert.equal(node.messages().at(-1), '{"type":"portcullis-stop"}');
        });
    });
});
