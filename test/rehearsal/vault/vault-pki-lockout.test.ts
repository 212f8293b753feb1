/** VaultPki's check against lock-outs on the real engine. Each verdict is compared with a sign-in at OpenBao. */
import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { after, before, describe, it } from "mocha";
import { z } from "zod";
import { admitsCaller } from "../../../provider/shared/access/admits";
import type { VaultPkiArgs } from "../../../sdk/vault";
import type { EngineStack, RunResult } from "../../../tools/pulumi/engine";
import { findOpenBao } from "../../../tools/services/vault/programs";
import { changesOf, OPENING } from "../../support/shared/deployment";
import { requireProviders } from "../../support/shared/providers";
import { failureOf } from "../../support/shared/secrets";
import { foundOrSkip } from "../../support/shared/skip";
import { InterceptingProxy } from "../../support/vault/proxy";
import { VaultApi } from "../../support/vault/vault-api";
import { outputOf, readLockoutToken, vaultPkiProgram } from "../../support/vault/vault-pki-program";
import { openVault, openVaultStack, type RunningSingle } from "../../support/vault/vault-stack";
import { readAccess } from "../../support/shared/access";

const [FIRST, SECOND, THIRD] = ["127.0.1.0/24", "127.0.2.0/24", "127.0.3.0/24"];
/** One address in each of the ranges. */
const CLIENTS = ["127.0.1.5", "127.0.2.5", "127.0.3.5"];

const stateSchema = z.object({
    resources: z.array(z.object({ urn: z.string(), outputs: z.unknown().optional() })),
});
const printedBy = ({ diagnostics }: RunResult): string =>
    diagnostics.map(({ message }) => message).join("\n");
const refusalOf = async (run: Promise<unknown>): Promise<string> =>
    (await failureOf(run)).message.replace(/\s+/g, " ");

describe("VaultPki against lock-outs", function () {
    this.timeout(300_000);
    let vault: RunningSingle;
    let proxy: InterceptingProxy;
    let stack: EngineStack;
    let api: VaultApi;
    /** The credentials that cert-manager got from the first deployment. */
    let login: object;

    function boundTo(cidrs: pulumi.Input<string>[], args: Partial<VaultPkiArgs> = {}, namespace?: string) {
        const target = { server: { ...vault.server, url: proxy.url }, token: vault.token };
        const certManager = { boundCidrs: cidrs, secretIdTtl: "20d" };
        const options = namespace === undefined ? {} : { namespace };
        return {
            program: vaultPkiProgram(
                target,
                { certManager, snapshot: { boundCidrs: cidrs }, ...args },
                options,
            ),
        };
    }
    async function readRecord() {
        const { resources } = stateSchema.parse((await stack.exportState()).deployment);
        return readAccess(resources.find(({ urn }) => urn.endsWith("::pki-access"))?.outputs);
    }
    const signIn = (authMount = "approle"): Promise<boolean[]> =>
        Promise.all(
            CLIENTS.map(
                async (address) => (await api.statusFrom(address, `auth/${authMount}/login`, login)) === 200,
            ),
        );
    /** Asserts that the record and the server both admit exactly these clients. */
    async function assertAdmitted(expected: readonly boolean[]): Promise<void> {
        const { gates } = await readRecord();
        const verdicts = CLIENTS.map((address) =>
            gates.some((gate) =>
                admitsCaller(gate, { address, appRole: "cert-manager", authMount: "approle" }, new Date()),
            ),
        );
        assert.deepEqual({ verdicts, server: await signIn() }, { verdicts: expected, server: expected });
    }

    before(async function () {
        this.timeout(OPENING);
        await requireProviders(this, "vault");
        vault = await openVault(foundOrSkip(this, await findOpenBao()));
        api = new VaultApi(vault.server.url, vault.token);
        proxy = new InterceptingProxy(vault.server.url);
        await proxy.open();
        stack = await openVaultStack(boundTo([FIRST]).program, vault);
        const { outputs } = await stack.up();
        const unwrapped = await api
            .as(outputOf(outputs, "certManagerToken"))
            .ok("POST", "sys/wrapping/unwrap");
        login = { role_id: outputOf(outputs, "certManagerRoleId"), secret_id: unwrapped.secret_id };
    });
    after(async () => {
        await (proxy as InterceptingProxy | undefined)?.close();
        await (vault as RunningSingle | undefined)?.close();
    });

    it("records who signs in, and when the server ends the secret id", async () => {
        await assertAdmitted([true, false, false]);
        const secretId = await api.ok("POST", "auth/approle/role/cert-manager/secret-id/lookup", login);
        assert.deepEqual(
            (await readRecord()).expiries.map(({ at }) => at),
            [new Date(String(secretId.expiration_time)).toISOString()],
        );
    });

    it("finds what somebody opened by hand, and puts it back", async () => {
        await api.ok("POST", "pki_private_issuer/roles/server", { allow_any_name: true, max_ttl: "26280h" });
        await api.ok("POST", "auth/approle/role/cert-manager", { token_bound_cidrs: "0.0.0.0/0" });
        // The two roles, and the record of the update that writes them.
        assert.deepEqual(changesOf(await stack.preview({ refresh: true })), { update: 3 });
        await stack.up({ refresh: true });
        const role = await api.ok("GET", "pki_private_issuer/roles/server");
        assert.deepEqual(
            [role.allow_any_name, role.max_ttl, role.allow_subdomains],
            [false, 7_776_000, true],
        );
        const { token_bound_cidrs: bound } = await api.ok("GET", "auth/approle/role/cert-manager");
        assert.deepEqual(bound, [FIRST]);
    });

    it("refuses another network before it changes anything, although the drill would remain", async () => {
        const refusal = await refusalOf(stack.up(boundTo([SECOND], { leafLifetime: "30d" })));
        assert.match(refusal, /would lock out everybody.*add the new range to `boundCidrs`/);
        await assertAdmitted([true, false, false]);
        assert.equal((await api.ok("GET", "sys/mounts/pki_private_issuer/tune")).max_lease_ttl, 90 * 86_400);
    });

    it("shows a wider network, and refuses to narrow it for a protected address", async () => {
        const printed = printedBy(await stack.up(boundTo([FIRST, SECOND])));
        assert.match(printed, /\+ cert-manager, snapshot: from 127\.0\.2\.0\/24/);
        await assertAdmitted([true, true, false]);
        const refusal = await refusalOf(stack.preview(boundTo([SECOND], { protect: ["127.0.1.5"] })));
        assert.match(refusal, /would lock out 127\.0\.1\.5/);
    });

    it("warns if the preview does not know the range", async () => {
        // Pulumi's marker of an unknown value, which its types leave out.
        const { unknown } = pulumi as unknown as { readonly unknown: string };
        const printed = printedBy(
            await stack.preview({ program: () => boundTo([pulumi.output(unknown)]).program() }),
        );
        assert.match(printed, /might lock everybody out.*certManager\.boundCidrs/);
    });

    it("shows what a failed deployment has written, but only relies on it after a retry", async () => {
        proxy.intercept(({ method, url }) =>
            method !== "GET" && url === "/v1/auth/approle/role/drill" ? "refuse" : undefined,
        );
        await failureOf(stack.up(boundTo([SECOND, THIRD], { drill: { tokenTtl: "5m" } })));
        proxy.intercept(undefined);
        assert.deepEqual(await signIn(), [false, true, true]);
        const back = printedBy(await stack.preview({ ...boundTo([FIRST]), refresh: true }));
        assert.match(back, /- cert-manager, snapshot: from 127\.0\.3\.0\/24/);
        assert.match(await refusalOf(stack.preview(boundTo([THIRD]))), /does not count until it is deployed/);
        await stack.up({ ...boundTo([SECOND, THIRD]), refresh: true });
        const printed = printedBy(await stack.up(boundTo([THIRD])));
        assert.match(printed, /- cert-manager, snapshot: from 127\.0\.2\.0\/24/);
        await assertAdmitted([false, false, true]);
    });

    it("refuses another namespace", async () => {
        await api.ok("POST", "sys/namespaces/team", {});
        const refusal = await refusalOf(stack.preview(boundTo([THIRD], {}, "team")));
        assert.match(refusal, /would lock out everybody.* at team\/auth\/approle/);
    });

    it("refuses another auth mount, after which the server refuses today's sign-in", async () => {
        const moved = { authMount: "roles" };
        const allowLockout = await readLockoutToken(stack.preview(boundTo([THIRD], moved)));
        await stack.up(boundTo([THIRD], { ...moved, allowLockout, deletionProtection: true }));
        await assertAdmitted([false, false, false]);
    });

    it("loses no role to a destroy, with `deletionProtection`", async () => {
        assert.match(
            (await failureOf(stack.destroy({ continueOnError: true }))).message,
            /because it is protected/,
        );
        for (const role of ["cert-manager", "snapshot", "drill"])
            await api.ok("GET", `auth/roles/role/${role}`);
    });
});
