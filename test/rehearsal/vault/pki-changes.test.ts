/** One VaultPki through ordinary changes, takeovers and renewals. Each case goes on from the one before. */
import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { describe, it } from "mocha";
import type { VaultPkiArgs } from "../../../sdk/vault";
import { changesOf } from "../../support/shared/deployment";
import { failureOf } from "../../support/shared/secrets";
import { BOUND_CIDRS, deployPki, MOUNT } from "../../support/vault/pki/deployed-pki";
import { addRenewalCases } from "../../support/vault/pki/renewal-cases";
import { addTakeoverCases } from "../../support/vault/pki/takeover-cases";
import { readLockoutToken } from "../../support/vault/vault-pki-program";

/** An output that no preview knows. */
function unknownInPreview<T>(value: T): pulumi.Output<T> {
    // Pulumi's own marker, which its types leave out.
    const { unknown } = pulumi as unknown as { readonly unknown: T };
    return pulumi.output(Promise.resolve(pulumi.runtime.isDryRun() ? unknown : value)) as pulumi.Output<T>;
}

describe("VaultPki through ordinary changes", function () {
    this.timeout(600_000);
    const pki = deployPki();
    const { assertClean, edit, update, withArgs } = pki;
    const list = async (path: string) => (await pki.api.ok("LIST", path)).keys;
    const readRoleId = async () =>
        (await pki.api.ok("GET", "auth/approle/role/cert-manager/role-id")).role_id;

    it("adds its optional arguments in one deployment, and takes them away in one", async () => {
        const readVault = () =>
            Promise.all([
                ...["auth/approle/role", "sys/policies/acl", `${MOUNT}/keys`, `${MOUNT}/roles`].map(list),
                pki.api.ok("GET", `${MOUNT}/roles/server`),
                pki.api.ok("GET", "sys/mounts").then(Object.keys),
                readRoleId(),
            ]);
        const first = await readVault();
        const all: Partial<VaultPkiArgs> = {
            snapshot: { boundCidrs: BOUND_CIDRS, name: "saver", secretIdTtl: "60d", canaryMount: "canary" },
            drill: { secretIdTtl: "1d", tokenTtl: "5m" },
            certManager: {
                boundCidrs: BOUND_CIDRS,
                secretIdTtl: "90d",
                wrappingTtl: "1h",
                secretIdGeneration: 2,
            },
            reservedNames: ["vault.example.org"],
            role: "leaf",
            keyAlgorithm: "EC-P256",
            leafLifetime: "30d",
            leafKeyType: "ec",
            allowClientAuth: true,
            allowWildcards: true,
            allowBareDomains: true,
            keepOnDestroy: false,
            adopt: true,
        };
        const confirm = async (args: Partial<VaultPkiArgs>) =>
            update({ ...args, allowLockout: await readLockoutToken(pki.stack.preview(withArgs(args))) });
        await confirm(all);
        assert.deepEqual(await list("auth/approle/role"), ["cert-manager", "drill", "saver"]);
        await assertClean(all);

        const { message } = await failureOf(
            pki.stack.preview(
                withArgs({ role: "leaf", snapshot: { boundCidrs: BOUND_CIDRS, name: "drill" } }),
            ),
        );
        assert.match(message, /snapshot\.name: Another AppRole of this component has that name/);

        await confirm({});
        assert.deepEqual(await readVault(), first);
        await assertClean();
    });

    it("only updates what an unknown address or range reaches", async () => {
        const unknown = () => ({
            address: unknownInPreview(pki.proxy.url),
            certManager: { boundCidrs: [unknownInPreview("127.0.0.1")] },
        });
        assert.deepEqual(changesOf(await pki.stack.preview(withArgs(unknown))), { update: 3 });
    });

    it("refuses a wrong output, and the run ends", async () => {
        const wrong: readonly (readonly [() => Partial<VaultPkiArgs>, RegExp])[] = [
            [() => ({ address: pulumi.output("vault") }), /address: Invalid server address/],
            [() => ({ certManager: { boundCidrs: pulumi.output(["0.0.0.0/0"]) } }), /is too broad/],
        ];
        for (const [args, pattern] of wrong)
            assert.match((await failureOf(pki.stack.up(withArgs(args)))).message, pattern);
    });

    it("keeps the auth method and its roles when `enableAuthMount` is turned off, and on again", async () => {
        const roleId = await readRoleId();
        await update({ enableAuthMount: false });
        assert.equal(await readRoleId(), roleId);
        await assertClean({ enableAuthMount: false });
        await update();
        assert.equal(await readRoleId(), roleId);
    });

    describe("with objects in Vault that the state lacks", () => {
        addTakeoverCases(pki);
    });

    describe("renewed", () => {
        addRenewalCases(pki);
    });

    describe("with other mounts", () => {
        it("moves them to new paths, and leaves them alone afterwards, even with adopt or a refresh", async () => {
            const moved = { authMount: "roles", snapshot: { boundCidrs: BOUND_CIDRS, canaryMount: "moved" } };
            await update({
                ...moved,
                allowLockout: await readLockoutToken(pki.stack.preview(withArgs(moved))),
            });
            await assertClean(moved);
            for (const adopt of [false, true])
                assert.deepEqual(changesOf(await update({ ...moved, adopt })), {});
            assert.ok("roles/" in (await pki.api.ok("GET", "sys/auth")));
            assert.ok("moved/" in (await pki.api.ok("GET", "sys/mounts")));
        });

        it("only takes over an auth method that it used to share if `adopt` says so", async () => {
            await pki.stack.destroy();
            await pki.api.ok("POST", "sys/auth/shared", { type: "approle" });
            edit({ authMount: "shared", snapshot: undefined });
            await update({ enableAuthMount: false });
            const { message } = await failureOf(pki.stack.preview(withArgs()));
            assert.match(message, /already exists.*`adopt: true`/);
            await update({ adopt: true });
            await assertClean();
        });

        it("previews no change while Vault cannot be reached", async () => {
            await pki.proxy.close();
            assert.deepEqual(Object.keys((await pki.stack.preview()).changes), ["same"]);
        });
    });
});
