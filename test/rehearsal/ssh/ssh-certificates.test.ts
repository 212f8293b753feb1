/** SSH certificates on the real engine and real sshd workers: they come up, change their authority, and refuse to lock anybody out. */
import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { after, before, describe, it } from "mocha";
import { z } from "zod";
import { listen } from "../../../emulators/shared/listening";
import { signerResponseSchema } from "../../../workloads/ssh/certificates/signer-response";
import { generateKeyPair } from "../../../workloads/ssh/login/key-pair";
import { SshCertificates, type SshCertificatesArgs } from "../../../sdk/aws";
import { findPulumi } from "../../../tools/pulumi/cli";
import { openStack, type EngineStack } from "../../../tools/pulumi/engine";
import { choosePlugins, describeSubstitutes } from "../../../tools/pulumi/plugins";
import { findSimulator } from "../../oracles/aws/iam-simulate";
import { startRoles, type Roles } from "../../support/ended-access/ssh-roles";
import { assertAccessEnds, formatDetails } from "../../support/ended-access/suite";
import { OPENING, skipWherePlain } from "../../support/shared/deployment";
import { EventBus } from "../../support/aws/event-bus";
import { Lambda } from "../../support/aws/lambda";
import { startLiveAws } from "../../support/aws/live-aws";
import { runPortcullis } from "../../support/shared/portcullis";
import { failureOf } from "../../support/shared/secrets";
import { foundOrSkip } from "../../support/shared/skip";
import { readStatus } from "../../support/status/stack-status";
import { tagChange } from "../../support/ssh/instance-events";
import { tryLogin } from "../../support/ssh/ssh-authority";
import { findSshCluster, startSshCluster, type SshCluster } from "../../support/ssh/ssh-cluster";
import { addUser } from "../../support/ssh/worker-home";

const ROOT = resolve(__dirname, "..", "..", "..");

describe("SSH certificates on the real engine", function () {
    this.timeout(300_000);
    const directory = mkdtempSync(join(tmpdir(), "portcullis-ssh-certificates-"));
    const ends: (() => unknown)[] = [
        () => {
            rmSync(directory, { recursive: true, force: true });
        },
    ];
    let cluster: SshCluster;
    let lambda: Lambda;
    let bus: EventBus;
    let roles: Roles;
    let open: (...authorities: string[]) => Promise<EngineStack>;
    let stack: EngineStack;
    let signer = "";
    let change: Partial<SshCertificatesArgs> = {};

    const certificates = async (publicKey: string) =>
        signerResponseSchema.parse(await lambda.invoke(signer, { publicKey })).certificates;
    /** With certificates as they are given now. */
    const logins = async (user = "ec2-user") => {
        const { publicKey, privateKey } = await generateKeyPair("ed25519");
        const given = await certificates(publicKey);
        return Promise.all(cluster.workers.map(({ ssh }) => tryLogin({ ...ssh, user }, privateKey, given)));
    };

    let hasFailed = false;
    /** Deploys a change, with a refresh after a failure, and returns its tables and warnings on one line. */
    const deploy = async (args: Partial<SshCertificatesArgs>): Promise<string> => {
        change = args;
        const refresh = hasFailed;
        hasFailed = true;
        const { diagnostics } = await stack.up({ refresh });
        hasFailed = false;
        return diagnostics.map(({ message }) => message.replaceAll(/\s+/g, " ")).join(" ");
    };

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING);
        const parts = foundOrSkip(this, await findSshCluster());
        const tag = { key: "TrustSSHCertificates", value: "ssh-certificates/test" };
        cluster = await startSshCluster(parts, { count: 3, tag });
        ends.push(() => cluster.end());
        lambda = new Lambda(directory, cluster.environment);
        const { url } = cluster.moto;
        const ssm = cluster.systemsManager.endpoint;
        bus = new EventBus(url, lambda);
        const live = await startLiveAws({ dynamodb: url, secretsManager: url, kms: url, ssm }, lambda, bus);
        ends.push(() => live.close());
        roles = await startRoles(foundOrSkip(this, await findSimulator()), live.address);
        ends.push(() => roles.close());
        const cli = await findPulumi();
        const plugins = await choosePlugins(["aws"], { cli, workDir: ROOT });
        console.log(`    ${describeSubstitutes(plugins) ?? ""}`);
        open = (...authorities) =>
            openStack({
                project: "ssh-certificates",
                stack: "test",
                workDir: ROOT,
                cli,
                plugins,
                program: () => {
                    const made = new SshCertificates("cluster", {
                        authorities,
                        principals: ["ec2-user"],
                        callers: { master: "master" },
                        vpc: { subnetIds: ["subnet-1"], securityGroupIds: ["sg-1"] },
                        deletionProtection: false,
                        ...change,
                    });
                    return Promise.resolve({ signer: made.signer });
                },
                directory: join(directory, "stack"),
                config: { "aws:region": "eu-west-3" },
                environment: { PORTCULLIS_AWS_HOOK: roles.address },
            });
    });
    after(async () => {
        for (const end of ends.reverse()) await end();
    });

    it("previews from nothing, comes up, lets callers in everywhere, and then changes nothing", async () => {
        stack = await open("2026");
        const preview = await stack.preview();
        assert.deepEqual(
            preview.diagnostics.map(({ severity }) => severity),
            ["info", "info"],
        );
        const { outputs, changes } = await stack.up();
        assert.deepEqual(preview.changes, changes);
        signer = String(outputs.signer?.value);
        assert.deepEqual(await logins(), ["in", "in", "in"]);
        const again = await stack.preview();
        assert.deepEqual([again.changes, again.diagnostics], [{ same: changes.create }, []]);
    });

    it("has its callers and logins in `portcullis status`", async () => {
        const { screen } = await readStatus(stack);
        assert.match(
            screen,
            /the SSH signer of "cluster": allowed master: as the IAM role master on lock-out Add a role/,
        );
        assert.match(screen, /allowed ec2-user: by the authority 2026, from anywhere/);
    });

    it("is trusted by a machine as soon as that has the tag", async () => {
        const { id } = await cluster.launch();
        assert.equal(
            await bus.publish(
                tagChange(id, ["TrustSSHCertificates"], { TrustSSHCertificates: "ssh-certificates/test" }),
            ),
            1,
        );
        assert.deepEqual(await logins(), ["in", "in", "in", "in"]);
    });

    it("lets `portcullis ssh exec` in by the signer alone, with nothing on the disk, and past a terminated worker", async () => {
        const [gone] = cluster.workers;
        assert(gone !== undefined);
        await cluster.terminate(gone);
        const api = createServer((request, response) => {
            const work = async () =>
                lambda.invoke(signer, z.record(z.string(), z.unknown()).parse(await json(request)));
            work().then(
                (answer) => response.end(JSON.stringify(answer)),
                (error: unknown) => response.writeHead(500).end(String(error)),
            );
        });
        const { port, close } = await listen(api);
        const home = mkdtempSync(join(directory, "home-"));
        const environment = { ...cluster.environment, AWS_ENDPOINT_URL_LAMBDA: `http://127.0.0.1:${port}` };
        try {
            const args = ["ssh", "exec", "--json", signer, "--", "echo in"];
            const { code, out, err } = await runPortcullis(args, { directory: home, environment });
            assert.deepEqual([code, out.match(/"stdout":"in\\n"/g)?.length], [0, 3], err);
            assert.deepEqual(readdirSync(home), []);
        } finally {
            await close();
        }
    });

    // sshd reads the real clock, so only the first case waits for the default validity.
    for (const [minutes, hasOutage] of [
        [5, false],
        [1, true],
    ] as const)
        it(`ends a leaver's access after ${minutes} min${hasOutage ? ", although IAM is unreachable at first" : ""}`, async () => {
            const validity = minutes === 5 ? {} : { validity: `${minutes}m` };
            await deploy({ ...validity, callers: { master: "master", ada: "ada" } });
            const { publicKey, privateKey } = await generateKeyPair("ed25519");
            const kept = await certificates(publicKey);
            const validUntil = Date.now() + minutes * 60_000;
            const tryKept = () =>
                Promise.all(cluster.workers.map(({ ssh }) => tryLogin(ssh, privateKey, kept)));
            const outage = {
                begin: () => Promise.resolve((roles.isReachable = false)),
                end: () => Promise.resolve((roles.isReachable = true)),
            };
            await assertAccessEnds({
                covers: "SSH",
                holder: {
                    signsIn: () => roles.allows("ada", "lambda:InvokeFunction", signer),
                    keepsAccess: async () => (await tryKept()).some((result) => result !== "keyRefused"),
                    listed: /\bada\b/,
                },
                steps: [() => deploy(validity)],
                wait: () => sleep(Math.max(0, validUntil + 1_000 - Date.now())),
                carryOn: async () => {
                    await deploy({});
                    const trust = readdirSync(directory).find((each) => each.startsWith("cluster-trust"));
                    await lambda.invoke(trust ?? "", { action: "reconcile" });
                },
                readStatus: async () => formatDetails(await stack.command(["stack", "export"])),
                ...(hasOutage && { outage }),
            });
            assert.deepEqual(await logins(), ["in", "in", "in"]);
        }).timeout(600_000);

    it("drops no authority whose successor the workers do not trust, and nobody is refused meanwhile", async () => {
        const [one, two] = cluster.workers;
        assert(one !== undefined && two !== undefined);
        one.machine.agent = two.machine.agent = "lost";
        await (await open("2026", "2027")).up();
        assert.deepEqual(await logins(), ["in", "in", "in"]);
        const { message } = await failureOf((await open("2027")).up());
        assert.match(message, /"2027" could not be verified on 2 of 3 running workers/);
        // A refresh clears the mark that the failed update left in the state.
        const again = await failureOf((await open("2027")).up({ refresh: true }));
        assert.match(again.message, /"2027" could not be verified on 2 of 3 running workers/);
        assert.deepEqual(await logins(), ["in", "in", "in"]);

        one.machine.agent = two.machine.agent = "online";
        stack = await open("2027");
        const { changes } = await stack.up({ refresh: true });
        assert.equal(changes.delete, 1);
        const { publicKey } = await generateKeyPair("ed25519");
        assert.equal((await certificates(publicKey)).length, 1);
        assert.deepEqual(await logins(), ["in", "in", "in"]);
    });

    it("is for another user once the workers have one of that name, and for the one before until then", async () => {
        const { message } = await failureOf(deploy({ principals: ["admin", "ec2-user"] }));
        assert.match(
            message,
            /as "admin" was verified on 3 of 3 running workers \(.*It has no user admin.*"ec2-user" could log in/,
        );
        // That deployment failed, so "admin" does not count as a way in.
        assert.match(
            (await failureOf(deploy({ principals: ["admin"] }))).message,
            /would lock out everybody/,
        );
        assert.deepEqual(await logins(), ["in", "in", "in"]);

        for (const { ssh } of cluster.workers) addUser(ssh, "admin");
        assert.match(await deploy({ principals: ["admin", "ec2-user"] }), /\+ admin: by /);
        assert.deepEqual(await logins("admin"), ["in", "in", "in"]);
        assert.deepEqual(await logins(), ["in", "in", "in"]);

        const narrower = { principals: ["admin"], sourceAddresses: ["127.0.0.0/8"] };
        const said = await deploy({ ...narrower, protect: ["master", "127.0.0.1"] });
        assert.match(said, /- ec2-user.*admin: by .*\+ admin: by /);
        assert.deepEqual(await logins("admin"), ["in", "in", "in"]);
        assert.deepEqual(await logins(), ["keyRefused", "keyRefused", "keyRefused"]);
    });

    it("refuses a network from which sshd then really admits nobody, until that is confirmed", async () => {
        const elsewhere = { principals: ["admin"], sourceAddresses: ["192.0.2.0/24"] };
        change = elsewhere;
        const { message } = await failureOf(stack.preview());
        const [, allowLockout = ""] = /lock out everybody.*allowLockout: "(.+?)"/s.exec(message) ?? [];
        await deploy({ ...elsewhere, allowLockout });
        assert.deepEqual(await logins("admin"), ["keyRefused", "keyRefused", "keyRefused"]);

        // The way back in needs no login.
        await deploy({ ...elsewhere, sourceAddresses: ["192.0.2.0/24", "127.0.0.0/8"] });
        assert.deepEqual(await logins("admin"), ["in", "in", "in"]);
    });

    it("goes, and leaves no authority on a worker", async () => {
        const { publicKey, privateKey } = await generateKeyPair("ed25519");
        const given = await certificates(publicKey);
        await stack.destroy();
        const results = await Promise.all(
            cluster.workers.map(({ ssh }) => tryLogin({ ...ssh, user: "admin" }, privateKey, given)),
        );
        assert.deepEqual(results, ["keyRefused", "keyRefused", "keyRefused"]);
    });
});
