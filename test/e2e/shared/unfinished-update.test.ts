/** After an update that failed or was killed, the next one needs a refresh, whatever has changed. Others need none. */
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { Provider } from "@pulumi/vault/provider";
import { after, before, describe, it } from "mocha";
import { assessStack } from "../../../cli/status/assess";
import { parseStateDetails } from "../../../provider/engine/state/exported-state";
import { VaultPki } from "../../../sdk/vault";
import type { UpOptions } from "../../../tools/pulumi/engine";
import { WatchedCalls } from "../../support/failed-updates/calls";
import { openProxiedVault } from "../../support/failed-updates/vault-gates";
import { OPENING } from "../../support/shared/deployment";
import { setEnvironment } from "../../support/shared/environment";

const ROLE = "auth/approle/role/cert-manager";
const COMMAND = /`pulumi up --refresh --yes --stack test`/;
const REFUSAL = new RegExp(`"pki" did not finish[^]*${COMMAND.source}`);

describe("an update that did not finish", function () {
    this.timeout(600_000);
    const calls = new WatchedCalls();
    const closers: (() => unknown)[] = [];
    let vault: Awaited<ReturnType<typeof openProxiedVault>>;

    const declare =
        (tokenTtl: string, network = "127.0.0.0/24") =>
        () => {
            const address = vault.proxied.server.url;
            const provider = new Provider("vault", { address, token: pulumi.secret(vault.proxied.token) });
            const names = { commonName: "Issuer", organization: "Example", country: "FR" };
            const certManager = { boundCidrs: [network], tokenTtl };
            new VaultPki(
                "pki",
                { address, ...names, domains: ["example.org"], certManager },
                { providers: [provider] },
            );
            return Promise.resolve();
        };
    const up = (tokenTtl: string, options: UpOptions = {}) =>
        vault.stack.up({ program: declare(tokenTtl), outputs: false, ...options });
    const readTtl = async () => (await vault.api.call("GET", ROLE)).data.token_ttl;

    before(async function () {
        this.timeout(OPENING);
        vault = await openProxiedVault({ calls, hook: this, onEnd: (close) => void closers.push(close) });
        await up("1h", { target: ["**::vault"] });
        await up("1h");
    });
    after(async () => {
        for (const close of closers.reverse()) await close();
    });

    it("is not seen in a refresh, a refused lock-out or a refused destroy, and a saved plan holds", async () => {
        await vault.stack.refresh({ expectNoChanges: true });
        await assert.rejects(up("1h", { program: declare("1h", "192.0.2.0/24") }), /lock out/);
        await assert.rejects(vault.stack.destroy(), /protected/);
        const plan = join(tmpdir(), `portcullis-plan-${randomUUID()}.json`);
        closers.push(() => rm(plan, { force: true }));
        await vault.stack.preview({ program: declare("2h"), plan });
        await up("2h", { plan });
        assert.equal(await readTtl(), 7_200);
    });

    it("is retried with a refresh after a failed write, which the provider has stored", async () => {
        calls.reset({ name: `PUT ${ROLE}` });
        await assert.rejects(up("10m", { continueOnError: true }), /Code: 403/);
        calls.reset();
        await assert.rejects(up("10m"), REFUSAL);
        await up("10m", { refresh: true });
        assert.equal(await readTtl(), 600);
    });

    it("is reverted with a refresh after a kill, however often it is refused", async () => {
        calls.reset({ name: `PUT ${ROLE}`, kill: () => void vault.stack.kill() });
        await assert.rejects(up("30d"), /killed/);
        assert.equal(await readTtl(), 2_592_000);
        calls.reset();
        await vault.stack.cancel();
        const details = parseStateDetails(JSON.stringify(await vault.stack.exportState()), "the export");
        const { findings } = assessStack(details, { now: new Date(), until: new Date() });
        assert.match(findings.find(({ component }) => component === "pki")?.remedy ?? "", COMMAND);
        await assert.rejects(up("10m"), REFUSAL);
        await assert.rejects(up("10m", { refresh: true, target: ["**::pki-access"] }), REFUSAL);
        assert.deepEqual(calls.names, []);
        // An earlier run's refresh may have missed the role, as this one does.
        await vault.stack.refresh({ target: ["**::pki:start-1"] });
        await assert.rejects(up("10m"), REFUSAL);
        const restore = setEnvironment({ PORTCULLIS_WITHOUT_STATE: "1" });
        await up("10m").finally(restore);
        await assert.rejects(up("10m"), REFUSAL);
        await up("10m", { refresh: true });
        assert.equal(await readTtl(), 600);
        await up("10m", { expectNoChanges: true });
    });
});
