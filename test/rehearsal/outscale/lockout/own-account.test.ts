/** A stack knows its account, and no command reads or changes another one. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { before, describe, it } from "mocha";
import { OutscaleAccount, type RunningEmulator } from "../../../../emulators/outscale";
import { outscale } from "../../../../sdk";
import { findPulumi } from "../../../../tools/pulumi/cli";
import { EC, OFFICE } from "../../../support/outscale/account-program";
import {
    childrenOf,
    describeOnBothProviders,
    getsIn,
    idOf,
    mfa,
    README,
    useCredentials,
} from "../../../support/outscale/commands";
import { allow } from "../../../support/outscale/rights";
import { changesOf, OPENING, skipWherePlain, type Deployment } from "../../../support/shared/deployment";
import { withRecordedStack } from "../../../support/shared/releases/recorded-stack";
import { assertNarrows } from "../../../support/shared/releases/released-stacks";
import { programsOf, releaseOf } from "../../../support/shared/releases/releases";
import { failureOf } from "../../../support/shared/secrets";

const ADOPT = /PORTCULLIS_ADOPT_ACCOUNT=(\S+) in/;

/** The environment that an error's remedy asks for. */
function adoptionIn({ message }: Error): Record<string, string> {
    const [, id] = ADOPT.exec(message) ?? [];
    assert.ok(id, message);
    return { PORTCULLIS_ADOPT_ACCOUNT: id };
}

/** A `destroy` deletes an unprotected anchor first, which stands for no object. */
async function listObjects(deployment: Deployment): Promise<object> {
    const { "account-anchor": _anchor, ...objects } = await childrenOf(deployment);
    return objects;
}

describeOnBothProviders("another account's credentials", (scene) => {
    it("are refused by preview, up, refresh and destroy, which name both accounts", async () => {
        const { deployment, other } = scene;
        const { stack, emulator } = deployment;
        const before = { calls: other.calls.length, children: await listObjects(deployment) };
        useCredentials(deployment, other);
        const more = mfa({ clients: { ...README.clients, bob: EC }, keepCockpitRule: true });
        const runs = [() => stack.preview(), () => stack.up(), () => stack.refresh(), () => stack.destroy()];
        for (const run of runs) {
            const { message } = await failureOf(run());
            assert.match(message, new RegExp(`account ${idOf(emulator)}, but .* the account ${idOf(other)}`));
        }
        assert.deepEqual(await listObjects(deployment), before.children);
        await failureOf(stack.up({ program: more }));
        assert.deepEqual(
            new Set(other.calls.slice(before.calls).map(({ name }) => name)),
            new Set(["ReadAccounts"]),
        );
        useCredentials(deployment, emulator);
        await stack.up({ program: more });
    });

    it("are refused for a new resource that depends on nothing, without a preview", async () => {
        const { deployment, other } = scene;
        const rules = other.account.rules();
        useCredentials(deployment, other);
        const program = () =>
            Promise.resolve({ id: new outscale.ApiAccessRule("office", { ipRanges: [OFFICE] }).id });
        assert.match((await failureOf(deployment.stack.up({ program }))).message, /This stack belongs to/);
        assert.deepEqual(other.account.rules(), rules);
    });

    it("fail a preview also if that account is closed, and does not say which it is", async () => {
        const { deployment, other } = scene;
        other.account.restore({ ...other.account.snapshot(), rules: other.account.rules().slice(1) });
        useCredentials(deployment, other);
        const { message } = await failureOf(deployment.stack.preview());
        assert.ok(message.includes(idOf(deployment.emulator)) && message.includes(other.accessKey), message);
    });

    it("set the stack up again there if the run asks for it, as the error says", async () => {
        const { deployment, other, holders } = scene;
        const { stack, account } = deployment;
        const own = account.snapshot();
        useCredentials(deployment, other);
        await stack.up({ environment: adoptionIn(await failureOf(stack.up())) });
        assert.deepEqual([await getsIn(other), await getsIn(other, holders.pipeline)], [false, true]);
        assert.deepEqual(changesOf(await stack.up({ refresh: true })), {});
        await stack.destroy();
        assert.equal(await getsIn(other), true);
        assert.deepEqual(account.snapshot(), own);
    });

    it("cannot be confirmed for a refresh or a destroy, which would lose the stack's keys", async () => {
        const { deployment, other } = scene;
        const { stack } = deployment;
        const children = await listObjects(deployment);
        useCredentials(deployment, other);
        const environment = adoptionIn(await failureOf(stack.destroy()));
        for (const runProgram of [false, true]) {
            await failureOf(stack.refresh({ environment, runProgram }));
            await failureOf(stack.destroy({ environment, runProgram }));
        }
        assert.deepEqual(await listObjects(deployment), children);
    });

    it("are not needed for a preview, which makes no call without any, and goes on with a wrong secret", async () => {
        const { deployment } = scene;
        const { stack, emulator } = deployment;
        const calls = emulator.calls.length;
        useCredentials(deployment, undefined);
        assert.deepEqual(changesOf(await stack.preview()), {});
        assert.equal(emulator.calls.length, calls);
        useCredentials(deployment, { ...emulator, secretKey: "X".repeat(40) });
        assert.match((await stack.preview()).stdout, /The live account was not checked/);
        assert.equal(emulator.calls.length, calls + 1);
    });

    it("are recognised by the stack's objects if the key may not read the account's id", async () => {
        const { deployment, other } = scene;
        const { stack, emulator } = deployment;
        const limitedKey = (account: OutscaleAccount) => {
            const as = { sourceAddress: OFFICE };
            account.execute("CreateUser", { UserName: "ci" }, as);
            allow(account, "ci", "api:*Ca", "api:ReadCas", "api:*ApiAccessRule*", "api:ReadApiAccessPolicy");
            account.execute("CreateAccessKey", { UserName: "ci" }, as);
            const { AccessKeyId = "", SecretKey = "" } = account.snapshot().keys.at(-1) ?? {};
            return { accessKey: AccessKeyId, secretKey: SecretKey };
        };
        useCredentials(deployment, { ...other, ...limitedKey(other.account) });
        assert.match(
            (await failureOf(stack.up())).message,
            /none of its objects is in the account of the access key/,
        );
        useCredentials(deployment, { ...emulator, ...limitedKey(emulator.account) });
        await stack.up({ program: mfa({ clients: { operator: EC } }) });
        assert.equal(await getsIn(other), true);
    });

    it("do not matter to an account that has lost everything: `up` sets it up again", async () => {
        const { deployment, holders } = scene;
        const { stack, account, emulator } = deployment;
        account.restore({ ...account.snapshot(), cas: [], rules: new OutscaleAccount().rules() });
        await stack.up();
        assert.deepEqual([await getsIn(emulator), await getsIn(emulator, holders.pipeline)], [false, true]);
    });

    if (!scene.isPlugin) return;

    it("are refused by an import, which gets into the stack's own account with the stack's certificate", async () => {
        const { deployment, other } = scene;
        const ipRanges = ["192.0.2.1/32"];
        const importRule = ({ account }: RunningEmulator) => {
            account.execute(
                "CreateApiAccessRule",
                { IpRanges: ipRanges, Description: "found" },
                { sourceAddress: OFFICE },
            );
            const id = account.rules().at(-1)?.ApiAccessRuleId ?? "";
            const program = async () => {
                new outscale.ApiAccessRule("found", { ipRanges, description: "found" }, { import: id });
                return mfa()();
            };
            return deployment.stack.up({ program });
        };
        useCredentials(deployment, other);
        assert.match((await failureOf(importRule(other))).message, /This stack belongs to/);
        useCredentials(deployment, deployment.emulator);
        assert.equal((await importRule(deployment.emulator)).changes.import, 1);
    });
});

describe("a stack of a release that recorded no account", function () {
    this.timeout(240_000);

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING);
        await findPulumi();
    });

    function within(
        release: string,
        name: string,
        work: (deployment: Deployment) => Promise<void>,
    ): Promise<void> {
        const found = releaseOf(release);
        const { PROGRAMS, ENVIRONMENT, ON_PLUGIN = [] } = programsOf(found);
        const program = PROGRAMS[name];
        assert.ok(program);
        const folder = join(found.folder, "stacks", name);
        return withRecordedStack(
            { program, folder, environment: ENVIRONMENT, isOnPlugin: ON_PLUGIN.includes(name) },
            work,
        );
    }

    /** Puts another account behind the stack's settings. */
    function swapAccount({ account }: Deployment): () => void {
        const own = account.snapshot();
        account.restore({ ...new OutscaleAccount().snapshot(), keys: own.keys.slice(0, 1) });
        return () => {
            account.restore(own);
        };
    }

    const stacks = [
        ["0.1.0", "readme"],
        ["0.2.0", "readme"],
        ["0.2.0", "single"],
        ["0.2.0", "remote"],
    ] as const;
    for (const [release, name] of stacks) {
        it(`only learns the one that has its objects: ${name} of ${release}`, () =>
            within(release, name, async (deployment) => {
                const { stack, account, emulator } = deployment;
                const swapBack = swapAccount(deployment);
                const [before, otherId] = [account.snapshot(), idOf(emulator)];
                for (const run of [() => stack.preview(), () => stack.up(), () => stack.refresh()])
                    assert.match(
                        (await failureOf(run())).message,
                        /none of its objects is in the account \d{12}/,
                    );
                assert.deepEqual(account.snapshot(), before);
                swapBack();
                const ownId = idOf(emulator);
                await (name === "single" ? stack.refresh() : stack.up());
                account.restore(before);
                assert.match(
                    (await failureOf(stack.up())).message,
                    new RegExp(`account ${ownId}, but .* ${otherId}`),
                );
                await stack.command(["state", "unprotect", "--all", "--yes"]);
                await failureOf(stack.destroy());
                assert.deepEqual(account.snapshot(), before);
            }));
    }

    it("is set up again on an account that has lost everything, as the error says", () =>
        within("0.2.0", "readme", async (deployment) => {
            const { stack, account, emulator } = deployment;
            account.restore({ ...account.snapshot(), cas: [], rules: new OutscaleAccount().rules() });
            await stack.up({ environment: adoptionIn(await failureOf(stack.up())) });
            assert.equal(await getsIn(emulator), false);
            assert.deepEqual(changesOf(await stack.preview()), {});
        }));

    for (const release of ["0.1.0", "0.2.0"]) {
        it(`narrows its rule to the clients, as the preview shows: ${release}`, () =>
            assertNarrows(`readme of ${release}`, {
                authority: EC,
                clients: { operator: EC, pipeline: EC },
                backupIpRanges: ["192.0.2.10/32"],
            }));
    }
});
