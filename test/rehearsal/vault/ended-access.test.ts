/** Follows the manual for a secret id and a leaf of VaultPki, on the real engine and OpenBao, and asks Vault afterwards. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { after, describe, it } from "mocha";
import { runProgram } from "../../../tools/pulumi/processes";
import { pollUntil } from "../../../tools/services/shared/poll";
import { assertAccessEnds } from "../../support/ended-access/suite";
import { cutOff, holdSecretId, listDestroyCommands, readDetails } from "../../support/ended-access/vault";
import { readLiveStatus, runBao, saveSnapshot } from "../../support/ended-access/vault";
import { EC, openOperator } from "../../support/pki/signing";
import { shellBlocks } from "../../support/shared/pages";
import { failureOf } from "../../support/shared/secrets";
import { BOUND_CIDRS, deployPki, MOUNT } from "../../support/vault/pki/deployed-pki";
import { DOMAIN, readLockoutToken } from "../../support/vault/vault-pki-program";

const LEAKS = "docs/emergency/leaked.md";
const TOKEN_TTL_SECONDS = 60;

describe("access through VaultPki ends", function () {
    this.timeout(600_000);
    const pki = deployPki();
    let operator: ReturnType<typeof openOperator> | undefined;
    const openFiles = () => (operator ??= openOperator());
    after(() => operator?.close());

    let secretIdGeneration = 1;
    const raiseGeneration = () => {
        secretIdGeneration += 1;
        pki.edit({ certManager: { boundCidrs: BOUND_CIDRS, tokenTtl: "1m", secretIdGeneration } });
    };
    const environment = () => ({ VAULT_ADDR: pki.proxy.url, VAULT_TOKEN: pki.token });
    const hold = (role = "certManager") =>
        holdSecretId(pki.api, pki.readOutput(`${role}RoleId`), pki.readOutput(`${role}Token`));
    const common = { carryOn: () => pki.update(), readStatus: () => readDetails(pki.stack) };

    /** Keeps a token too, and waits until it has expired. */
    async function keepToken() {
        const holder = await hold();
        const token = (await holder.signIn()) ?? "";
        const expiry = Date.now() + (TOKEN_TTL_SECONDS + 1) * 1_000;
        // Vault checks the token before it finds that the request is empty.
        const keepsAccess = async () =>
            (await pki.api.as(token).call("POST", `${MOUNT}/sign/server`, {})).status !== 403;
        return { holder: { ...holder, keepsAccess }, wait: () => sleep(Math.max(0, expiry - Date.now())) };
    }

    for (const isCutOff of [false, true]) {
        const suffix = isCutOff ? ", although Vault is unreachable at first" : "";
        const outage = () => (isCutOff ? { outage: cutOff(pki.proxy) } : {});

        it(`for a leaked secret id${suffix}`, async () => {
            raiseGeneration();
            await pki.deploy();
            const kept = await keepToken();
            const commands = shellBlocks(LEAKS, "An AppRole's secret id").join("");
            raiseGeneration();
            await assertAccessEnds({
                covers: "An AppRole's secret id",
                steps: [() => runBao(commands, environment()), () => pki.deploy()],
                ...kept,
                ...common,
                ...outage(),
            });
            assert.ok(await (await hold()).signsIn());
            const { keys } = await pki.api.ok("LIST", "auth/approle/role/cert-manager/secret-id");
            assert.deepEqual(keys, [pki.readOutput("certManagerAccessor")]);
        });

        it(`for a leaver who knows a secret id${suffix}`, async () => {
            raiseGeneration();
            await runBao(listDestroyCommands(await pki.deploy()).join("\n"), environment());
            const kept = await keepToken();
            let commands: string[] = [];
            raiseGeneration();
            await assertAccessEnds({
                covers: "an AppRole",
                steps: [
                    async () => (commands = listDestroyCommands(await pki.deploy())),
                    () => runBao(commands.join("\n"), environment()),
                ],
                ...kept,
                ...common,
                ...outage(),
            });
            assert.ok(await (await hold()).signsIn());
        });

        it(`for a leaf${suffix}`, async () => {
            const files = openFiles();
            const cwd = files.path(".");
            files.request("leaf", `/CN=shop.${DOMAIN}`, EC);
            const issue = () => pki.api.ok("POST", `${MOUNT}/sign/server`, { csr: files.read("leaf.csr") });
            // Vault dates a leaf back by 30 seconds, and refuses while its issuer is younger than that.
            await pollUntil("the issuer signs", 60_000, () => issue().then(() => true), 2_000);
            files.write("leaf.pem", String((await issue()).certificate));
            files.write("issuer.pem", pki.signed.issuer);
            const askResponder = async () => {
                const url = `${pki.proxy.target}/v1/${MOUNT}/ocsp`;
                const args = `ocsp -issuer issuer.pem -VAfile issuer.pem -cert leaf.pem -url ${url}`.split(
                    " ",
                );
                const { stdout } = await runProgram("openssl", args, { cwd, timeoutMs: 60_000 });
                return (/^leaf\.pem: (good|revoked)$/m.exec(stdout) ?? assert.fail(stdout))[1] === "good";
            };
            await assertAccessEnds({
                covers: "A leaf",
                holder: { signsIn: askResponder, listed: /not checked .*(leaf|leaves)/ },
                steps: [() => runBao(shellBlocks(LEAKS, "A leaf").join(""), environment(), cwd)],
                ...common,
                ...outage(),
            });
        });
    }

    it("for a removed AppRole, and again after a restore has brought it back", async () => {
        const job = await pki.deploy({ snapshot: { boundCidrs: BOUND_CIDRS } }).then(() => hold("snapshot"));
        const restore = await saveSnapshot(
            { ...environment(), VAULT_ADDR: pki.proxy.target },
            openFiles().path("."),
        );
        assert.deepEqual(listDestroyCommands(await pki.update()), []);
        assert.equal(await job.signsIn(), false);
        raiseGeneration();
        await pki.update();
        await restore();
        await pki.stack.up({ ...pki.withArgs(), refresh: true });
        assert.ok(await job.signsIn());

        const { code, text } = await readLiveStatus(pki.stack, environment());
        assert.notEqual(code, 0);
        const [, path = ""] = /The AppRole (\S+) is not in the program/.exec(text) ?? assert.fail(text);
        const [, command = ""] = /`(bao write .*?)`/.exec(text) ?? assert.fail(text);
        await runBao(`bao delete ${path}\n${command}`, environment());
        assert.equal(await job.signsIn(), false);
        assert.doesNotMatch(
            (await readLiveStatus(pki.stack, environment())).text,
            /Needs attention|Beside the program|Unknown/,
        );
    });

    it("for the secret id of an auth method that has moved, and one that `--replace` leaves", async () => {
        raiseGeneration();
        await pki.deploy();
        const holder = await hold();
        assert.ok(await holder.signIn());
        pki.edit({ authMount: "moved" });
        const allowLockout = await readLockoutToken(pki.stack.preview(pki.withArgs()));
        const commands = listDestroyCommands(await pki.deploy({ allowLockout }));
        assert.ok(await holder.signIn("moved"));
        await runBao(commands.join("\n"), environment());
        assert.equal(await holder.signIn("moved"), undefined);

        const replace = { ...pki.withArgs(), replace: ["**::pki-cert-manager-secret-id"] };
        const former = await hold();
        const printed = listDestroyCommands(await pki.stack.up(replace));
        assert.ok(await former.signIn("moved"));
        await runBao(printed.join("\n"), environment());
        assert.equal(await former.signIn("moved"), undefined);
    });

    it("for the secret id that a second `--replace` creates, which is refused", async () => {
        const replace = { ...pki.withArgs(), replace: ["**::pki-cert-manager-secret-id"] };
        const list = async () => (await pki.api.ok("LIST", "auth/moved/role/cert-manager/secret-id")).keys;
        const printed = listDestroyCommands(await pki.stack.up(replace));
        const before = await list();
        for (const run of ["preview", "up"] as const) {
            assert.match((await failureOf(pki.stack[run](replace))).message, /no sign-in with the newest/);
            assert.deepEqual(await list(), before);
        }
        await runBao(printed.join("\n"), environment());
        await pki.stack.up(replace);
        assert.equal([await list()].flat().length, 2);
    });
});
