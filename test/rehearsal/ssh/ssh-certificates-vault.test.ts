/** SSH certificates by OpenBao on the real engine and real sshd workers: authorities come and go while somebody logs in all the time. */
import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { after, before, describe, it } from "mocha";
import { parseVaultSigner } from "../../../workloads/ssh/certificates/vault-signer";
import { SshCertificates } from "../../../sdk/aws";
import type { KeySource } from "../../../cli/ssh/access/secret";
import { openVaultSigner } from "../../../cli/ssh/access/vault-signer";
import { findPulumi } from "../../../tools/pulumi/cli";
import { openStack, type EngineStack } from "../../../tools/pulumi/engine";
import { choosePlugins, describeSubstitutes } from "../../../tools/pulumi/plugins";
import { pollUntil } from "../../../tools/services/shared/poll";
import { findOpenBao } from "../../../tools/services/vault/programs";
import { startSingleNode } from "../../../tools/services/vault/single-node";
import { callVaultApi, getHealthStatus, initialiseVault } from "../../../tools/services/vault/vault-calls";
import { createClusterTls } from "../../../tools/services/vault/vault-tls";
import { takeEnvironment } from "../../support/aws/credentials";
import { assertAccessEnds, formatDetails, type Outage } from "../../support/ended-access/suite";
import { OPENING, skipWherePlain } from "../../support/shared/deployment";
import { requireProviders } from "../../support/shared/providers";
import { Lambda } from "../../support/aws/lambda";
import { startLiveAws } from "../../support/aws/live-aws";
import { runPortcullis } from "../../support/shared/portcullis";
import { failureOf } from "../../support/shared/secrets";
import { foundOrSkip } from "../../support/shared/skip";
import { LoginPace } from "../../support/ssh/login-pace";
import { tryLogin } from "../../support/ssh/ssh-authority";
import { findSshCluster, startSshCluster, type SshCluster } from "../../support/ssh/ssh-cluster";
import { readVaultPolicy } from "../../support/vault/deployer-token";

const ROOT = resolve(__dirname, "..", "..", "..");
/** The longest validity of a certificate, in milliseconds: the shortest that there is. */
const VALIDITY = 60_000;

describe("SSH certificates by OpenBao on the real engine", function () {
    this.timeout(600_000);
    const directory = mkdtempSync(join(tmpdir(), "portcullis-ssh-vault-"));
    const ends: (() => unknown)[] = [
        () => {
            rmSync(directory, { recursive: true, force: true });
        },
    ];
    let cluster: SshCluster;
    let lambda: Lambda;
    let open: (...authorities: string[]) => Promise<EngineStack>;
    let stack: EngineStack;
    let api: (method: string, path: string, body?: object) => Promise<unknown>;
    /** Where Vault is, for whoever calls it. */
    let vault: Readonly<Record<string, string>>;
    let outage: Outage;
    let signer = "";
    /** Of somebody who may have certificates, and nothing else. */
    let token = "";
    let principals = ["ec2-user"];
    let command: string | undefined;
    let name = "cluster";
    let mountsAt: string | undefined;

    const clientOf = (VAULT_TOKEN: string, more: Readonly<Record<string, string>> = {}): KeySource => {
        const found = parseVaultSigner(signer);
        assert(found !== undefined, signer);
        return openVaultSigner(found, { ...vault, VAULT_TOKEN, ...more });
    };
    /** With certificates as they are given now. */
    const logins = async (): Promise<readonly string[]> => {
        const { privateKey, certificates = [] } = await clientOf(token).read();
        return Promise.all(cluster.workers.map(({ ssh }) => tryLogin(ssh, privateKey, certificates)));
    };
    const trusted = () =>
        cluster.workers.map(
            ({ ssh }) =>
                readFileSync(join(ssh.home, "..", "portcullis_user_authorities"), "utf8")
                    .trim()
                    .split("\n").length,
        );
    const mounts = async () => {
        const { data } = (await api("GET", "sys/mounts")) as { readonly data: object };
        return Object.keys(data).filter((path) => path.startsWith("ssh-"));
    };

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING);
        await requireProviders(this, "vault");
        const program = foundOrSkip(this, await findOpenBao());
        const parts = foundOrSkip(this, await findSshCluster());
        const tls = createClusterTls(join(directory, "tls"), "localhost");
        const { certificate, privateKey, authorities: VAULT_CACERT } = tls.paths;
        const node = { program, directory: join(directory, "bao"), tls: { certificate, privateKey } };
        let server = await startSingleNode(node);
        ends.push(() => server.end());
        outage = {
            begin: () => server.end(),
            end: async () => {
                server = await startSingleNode(node);
                await pollUntil(
                    "OpenBao is active",
                    60_000,
                    async () => (await getHealthStatus(server.url)) === 200,
                );
            },
        };
        const { token: root } = await initialiseVault(server.url);
        api = (method, path, body) =>
            callVaultApi(server.url, method, path, { token: root, ...(body && { body }) });
        vault = { VAULT_ADDR: server.url.replace("127.0.0.1", "localhost"), VAULT_CACERT };

        await api("POST", "sys/policies/acl/deployer", { policy: readVaultPolicy("ssh-certificates") });
        const deployer = (await api("POST", "auth/token/create", { policies: ["deployer"] })) as {
            auth: { client_token: string };
        };

        const tag = { key: "TrustSSHCertificates", value: "ssh-vault/test" };
        cluster = await startSshCluster(parts, { count: 3, tag });
        ends.push(() => cluster.end());
        ends.push(takeEnvironment(cluster.environment));
        lambda = new Lambda(directory, cluster.environment);
        const { url } = cluster.moto;
        const ssm = cluster.systemsManager.endpoint;
        const live = await startLiveAws({ dynamodb: url, secretsManager: url, kms: url, ssm }, lambda);
        ends.push(() => live.close());
        const cli = await findPulumi();
        const plugins = await choosePlugins(["aws", "vault"], { cli, workDir: ROOT });
        console.log(`    ${describeSubstitutes(plugins) ?? ""}`);
        open = (...authorities) =>
            openStack({
                project: "ssh-vault",
                stack: "test",
                workDir: ROOT,
                cli,
                plugins,
                program: () => {
                    const made = new SshCertificates(
                        name,
                        {
                            authorities,
                            principals,
                            command,
                            validity: "1m",
                            deletionProtection: false,
                            vault: mountsAt === undefined ? {} : { mounts: mountsAt },
                        },
                        name === "cluster" ? {} : { aliases: [{ name: "cluster" }] },
                    );
                    return Promise.resolve({ signer: made.signer, policy: made.vault?.policy });
                },
                directory: join(directory, "stack"),
                config: { "aws:region": "eu-west-3" },
                environment: {
                    ...vault,
                    VAULT_TOKEN: deployer.auth.client_token,
                    PORTCULLIS_AWS_HOOK: live.address,
                },
            });
    });
    after(async () => {
        for (const end of ends.reverse()) await end();
    });

    it("previews from nothing, comes up, lets in whoever has the policy, and then changes nothing", async () => {
        stack = await open("2026");
        const preview = await stack.preview();
        assert.deepEqual(
            preview.diagnostics.map(({ severity }) => severity),
            ["info"],
        );
        const { outputs, changes } = await stack.up();
        assert.deepEqual(preview.changes, changes);
        signer = String(outputs.signer?.value);
        await api("POST", "sys/policies/acl/ssh", { policy: String(outputs.policy?.value) });
        const made = (await api("POST", "auth/token/create", { policies: ["ssh"] })) as {
            readonly auth: { readonly client_token: string };
        };
        token = made.auth.client_token;
        assert.deepEqual(await logins(), ["in", "in", "in"]);
        assert.deepEqual((await stack.preview()).changes, { same: changes.create });
    });

    it("lets `portcullis ssh` in by the signer's word alone, and by the token that `bao login` keeps", async () => {
        const home = mkdtempSync(join(directory, "home-"));
        const run = (args: readonly string[], more: Readonly<Record<string, string>>) =>
            runPortcullis(["ssh", ...args], {
                directory: home,
                environment: { ...cluster.environment, ...vault, ...more },
            });
        const { code, out, err } = await run(["exec", "--json", signer, "--", "echo in"], {
            VAULT_TOKEN: token,
        });
        assert.deepEqual([code, out.match(/"stdout":"in\\n"/g)?.length], [0, 3], err);
        assert.deepEqual(readdirSync(home), []);
        const without = await run(["status", signer], {});
        assert.equal(without.code, 1);
        assert.match(without.err, /No Vault token .*Sign in with `vault login` or `bao login`/s);
        const status = await run(["status", signer], { BAO_TOKEN: token });
        assert.deepEqual([status.code, /All is well/.test(status.out)], [0, true], status.out + status.err);
    });

    it("tells whoever is refused what to do", async () => {
        await assert.rejects(
            clientOf("s.wrong").read(),
            /did not issue a certificate at ssh-cluster\/2026\/sign\/login: HTTP 403 \(.*permission denied.*\).*Sign in to Vault again.*vault\.policy/s,
        );
        await assert.rejects(
            clientOf(token, { VAULT_NAMESPACE: "team/" }).read(),
            /did not issue a certificate at team\/ssh-cluster\/2026\/sign\/login: HTTP 40[34]/,
        );
        await api("POST", "ssh-cluster/2026/roles/login", { key_type: "ca", allow_host_certificates: true });
        await assert.rejects(
            clientOf(token).read(),
            /HTTP 400 \(.*\).*`pulumi up --refresh` on the stack of SshCertificates/s,
        );
        await stack.up({ refresh: true });
        assert.deepEqual(await logins(), ["in", "in", "in"]);
    });

    for (const hasOutage of [false, true])
        it(`ends a leaver's access with their last certificate${hasOutage ? ", although OpenBao is down at first" : ""}`, async () => {
            const { auth } = (await api("POST", "auth/token/create", { policies: ["ssh"] })) as {
                readonly auth: { readonly client_token: string };
            };
            const signIn = () => clientOf(auth.client_token).read();
            const { privateKey, certificates = [] } = await signIn();
            const validUntil = Date.now() + VALIDITY;
            const tryKept = () =>
                Promise.all(cluster.workers.map(({ ssh }) => tryLogin(ssh, privateKey, certificates)));
            const isAdmitted = (error: unknown): boolean => {
                assert.match(String(error), /HTTP 403/);
                return false;
            };
            await assertAccessEnds({
                covers: "SSH",
                holder: {
                    signsIn: () => signIn().then(() => true, isAdmitted),
                    keepsAccess: async () => (await tryKept()).some((result) => result !== "keyRefused"),
                    listed: /to whom Vault's policies give certificates/,
                },
                steps: [() => api("POST", "auth/token/revoke", { token: auth.client_token })],
                wait: () => sleep(Math.max(0, validUntil + 1_000 - Date.now())),
                carryOn: async () => {
                    await stack.up();
                    const trust = readdirSync(directory).find((each) => each.startsWith("cluster-trust"));
                    await lambda.invoke(trust ?? "", { action: "reconcile" });
                },
                readStatus: async () => formatDetails(await stack.command(["stack", "export"])),
                ...(hasOutage && { outage }),
            });
            assert.deepEqual(await logins(), ["in", "in", "in"]);
        });

    it("lets sessions run one command only, and any other again", async () => {
        command = 'echo "not $SSH_ORIGINAL_COMMAND"';
        await stack.up();
        assert.deepEqual(await logins(), ["not echo in", "not echo in", "not echo in"]);
        command = undefined;
        await stack.up();
        assert.deepEqual(await logins(), ["in", "in", "in"]);
    });

    it("goes on signing for the user of before where the workers lack another one", async () => {
        principals = ["admin", "ec2-user"];
        const { message } = await failureOf(stack.up());
        assert.match(message, /as "admin" was verified on 3 of 3 running workers .*"ec2-user" could log in/);
        assert.deepEqual(await logins(), ["in", "in", "in"]);
        principals = ["ec2-user"];
        await stack.up({ refresh: true });
    });

    it("has one authority take the other's place without a refused login, and not before workers trust it", async () => {
        const results: string[] = [];
        const pace = new LoginPace(100);
        let isOver = false;
        const client = async () => {
            while (!isOver) {
                results.push(...(await logins()));
                await pace.pause();
            }
        };
        const logging = client();
        try {
            const [one, two] = cluster.workers;
            assert(one !== undefined && two !== undefined);
            one.machine.agent = two.machine.agent = "lost";
            await (await open("2026", "2027")).up();
            const { message } = await failureOf((await open("2027")).up());
            assert.match(message, /"2027" could not be verified on 2 of 3 running workers/);
            assert.deepEqual(await mounts(), ["ssh-cluster/2026/", "ssh-cluster/2027/"]);
            assert.deepEqual(await logins(), ["in", "in", "in"]);

            one.machine.agent = two.machine.agent = "online";
            stack = await open("2027");
            const { changes } = await stack.up({ refresh: true });
            assert.equal(changes.delete, 3);
            assert.deepEqual(await mounts(), ["ssh-cluster/2027/"]);
            // Its last certificates are still taken, and then it is trusted no more.
            assert.deepEqual(trusted(), [2, 2, 2]);
            await pace.wait(VALIDITY);
            const name = readdirSync(directory).find((each) => each.startsWith("cluster-trust")) ?? "";
            await lambda.invoke(name, { action: "reconcile" });
            assert.deepEqual(trusted(), [1, 1, 1]);
        } finally {
            isOver = true;
            await logging;
        }
        assert.deepEqual(new Set(results), new Set(["in"]));
        assert(results.length > 50, `only ${results.length} logins`);
        console.log(`      ${results.length} logins, none refused`);
    });

    it("stays as it is under another name, which has to say where its authorities are", async () => {
        assert.deepEqual(Object.keys((await stack.up()).changes), ["same"]);
        name = "fleet";
        const { message } = await failureOf(stack.preview());
        assert.match(message, /The component was called "cluster".* argument to "ssh-cluster"/);
        mountsAt = "ssh-cluster";
        const { changes, outputs } = await stack.up();
        assert.deepEqual(Object.keys(changes).sort(), ["same", "update"]);
        assert.equal(outputs.signer?.value, signer);
        assert.deepEqual(await logins(), ["in", "in", "in"]);
    });

    it("refuses to move its authorities, also without a preview", async () => {
        mountsAt = "elsewhere";
        const { message } = await failureOf(stack.up());
        assert.match(message, /Set vault: \{ mounts: "ssh-cluster" \}/);
        assert.deepEqual(await mounts(), ["ssh-cluster/2027/"]);
        mountsAt = "ssh-cluster";
        assert.deepEqual(Object.keys((await stack.up()).changes), ["same"]);
    });

    it("goes, and leaves no authority on a worker", async () => {
        const { privateKey, certificates = [] } = await clientOf(token).read();
        await stack.destroy();
        const results = cluster.workers.map(({ ssh }) => tryLogin(ssh, privateKey, certificates));
        assert.deepEqual(await Promise.all(results), ["keyRefused", "keyRefused", "keyRefused"]);
        assert.deepEqual(await mounts(), []);
    });
});
