/** Pulumi's resource options on AccountMfa work, or are refused. */
import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { it } from "mocha";
import type { RunningEmulator } from "../../../emulators/outscale";
import { AccountMfa, outscale, Provider } from "../../../sdk";
import { EC, OFFICE } from "../../support/outscale/account-program";
import { listLosses, describeOnBothProviders, getsIn, mfa, README } from "../../support/outscale/commands";
import { changesOf } from "../../support/shared/deployment";
import { failureOf } from "../../support/shared/secrets";

function settingsOf({ endpoint, caFile, region, accessKey, secretKey }: RunningEmulator) {
    return { endpoint, caFile, region, accessKeyId: accessKey, secretKeyId: secretKey };
}

describeOnBothProviders("resource options", (scene) => {
    const withShop = (
        options: (shop: Provider) => pulumi.ComponentResourceOptions,
        plugin = scene.isPlugin,
    ) => ({
        program: () => {
            pulumi.runtime.setConfig("portcullis:plugin", String(plugin));
            new AccountMfa("account", README);
            new AccountMfa("shop", README, options(new Provider("shop", settingsOf(scene.other))));
            return Promise.resolve({});
        },
    });

    it("serve a second account by a Provider, however it is passed", async () => {
        const { deployment, other } = scene;
        const { stack, account } = deployment;
        const own = account.snapshot();
        const { stdout } = await stack.up(withShop((shop) => ({ providers: [shop] })));
        assert.match(stdout, /With the provider "shop":\s+Who gets in/);
        assert.equal(await getsIn(other), false);
        assert.doesNotMatch(JSON.stringify(await stack.exportState()), new RegExp(other.secretKey));
        assert.deepEqual(changesOf(await stack.preview(withShop((provider) => ({ provider })))), {});
        assert.deepEqual(
            changesOf(await stack.preview(withShop((portcullis) => ({ providers: { portcullis } })))),
            {},
        );
        assert.deepEqual(changesOf(await stack.refresh()), {});
        const closed = other.account.snapshot();
        assert.match((await failureOf(stack.up(withShop(() => ({}))))).message, /This stack belongs to/);
        await stack.up(withShop((provider) => ({ provider }), !scene.isPlugin));
        assert.deepEqual([account.snapshot(), other.account.snapshot()], [own, closed]);
        await stack.destroy();
        assert.equal(await getsIn(other), true);
    });

    it("pass a Provider to the record of a retired rule", async () => {
        const { deployment, other } = scene;
        const program = () => {
            new AccountMfa("account", README);
            const provider = new Provider("shop", settingsOf(other));
            const protect = [{ name: "anybody", sourceIp: OFFICE }];
            new outscale.RetiredApiAccessRule(
                "cockpit",
                { ipRanges: ["46.231.144.177/32"], protect },
                { provider },
            );
            return Promise.resolve({});
        };
        await deployment.stack.up({ program });
        assert.deepEqual(
            other.account.rules().map(({ IpRanges }) => IpRanges),
            [["0.0.0.0/0"]],
        );
    });

    it("let `retainOnDelete` keep the account closed in a destroy, and still end what the program takes out", async () => {
        const { deployment, holders } = scene;
        const { stack, emulator, account } = deployment;
        const retaining = (change: Parameters<typeof mfa>[0]) => ({
            program: mfa(change, { retainOnDelete: true }),
        });
        await stack.up(retaining({ accessKeys: { ci: { lifetime: "90d" } } }));
        const narrowed = retaining({ backupIpRanges: ["192.0.2.10/32"], clients: { operator: EC } });
        const lost = listLosses(await stack.up(narrowed));
        assert.match(lost, new RegExp(`pipeline .*${OFFICE}|${OFFICE}.* pipeline`));
        assert.deepEqual(
            [await getsIn(emulator, undefined, OFFICE), await getsIn(emulator, holders.pipeline)],
            [false, false],
        );
        assert.equal(account.snapshot().keys.length, 1);
        assert.deepEqual(changesOf(await stack.preview({ ...narrowed, refresh: true })), {});
        await stack.up(retaining({ keepDefaultRule: true }));
        assert.equal(await getsIn(emulator), true);
        await stack.up(retaining({}));
        await stack.destroy();
        assert.deepEqual([await getsIn(emulator), await getsIn(emulator, holders.operator)], [false, true]);
    });
});
