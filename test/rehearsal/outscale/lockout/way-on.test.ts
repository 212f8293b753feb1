/** After any refusal some program deploys again, and the remedy that the error shows works. */
import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { it } from "mocha";
import { AccountMfa } from "../../../../sdk";
import { certificatesOf, EC, OFFICE, readToken } from "../../../support/outscale/account-program";
import {
    childrenOf,
    describeOnBothProviders,
    getsIn,
    mfa,
    README,
    useCredentials,
} from "../../../support/outscale/commands";
import { shapeOf } from "../../../support/outscale/staged-account";
import { changesOf } from "../../../support/shared/deployment";
import { repairState } from "../../../support/shared/state-repair";
import { failureOf } from "../../../support/shared/secrets";

const SECOND = { authority: { ...EC, generation: 2 } };

/** Decides a race between two children: the second registers after the first, without depending on it. */
function registerInOrder(first: string, second: string): pulumi.ResourceTransformation {
    let release = (): void => undefined;
    const registered = new Promise<pulumi.Resource[]>((resolve) => {
        release = () => {
            resolve([]);
        };
    });
    return ({ name, resource, props, opts }) => {
        // The resource has no `urn` until its constructor returns.
        if (name === first) queueMicrotask(() => void resource.urn.apply(release));
        if (name !== second) return undefined;
        return { props, opts: pulumi.mergeOptions(opts, { dependsOn: registered }) };
    };
}

describeOnBothProviders("a way on", (scene) => {
    const assertClosedToAllButHolders = async (): Promise<void> => {
        const {
            deployment: { emulator },
            holders,
        } = scene;
        const found = [
            await getsIn(emulator),
            await getsIn(emulator, holders.operator),
            await getsIn(emulator, holders.pipeline),
        ];
        assert.deepEqual(found, [false, true, true]);
    };
    const forget = async (name: string): Promise<void> => {
        const urn = (await childrenOf(scene.deployment))[name] ?? "";
        await scene.deployment.stack.command(["state", "delete", urn, "--target-dependents", "--yes"]);
    };
    const assertDestroyRestores = async (): Promise<void> => {
        await scene.deployment.stack.destroy();
        assert.deepEqual(shapeOf(scene.deployment.account), shapeOf(scene.other.account));
    };

    it("after `--replace` of the authority is the next generation", async () => {
        const { deployment } = scene;
        const { stack, emulator } = deployment;
        const replace = [(await childrenOf(deployment))["account-authority-1"] ?? ""];
        const advice = /set `authority.generation` to 2/;
        useCredentials(deployment, undefined);
        assert.match((await failureOf(stack.preview({ replace }))).message, advice);
        useCredentials(deployment, emulator);
        assert.match((await failureOf(stack.up({ replace }))).message, advice);
        assert.deepEqual(changesOf(await stack.preview()), {});
        await stack.up({ program: mfa(SECOND) });
        await assertClosedToAllButHolders();
    });

    it("after `--replace` of every other child is the same program", async () => {
        const { stack } = scene.deployment;
        const { "account-authority-1": _refused, ...others } = await childrenOf(scene.deployment);
        await stack.up({ replace: Object.values(others) });
        await assertClosedToAllButHolders();
        assert.deepEqual(changesOf(await stack.preview({ refresh: true })), {});
        await assertDestroyRestores();
    });

    it("after `state delete` of the plan, and so of nearly all, is the same program", async () => {
        const { stack } = scene.deployment;
        await forget("account-plan");
        await stack.up();
        await assertClosedToAllButHolders();
        const { outputs } = await stack.up({ program: mfa({ keepCockpitRule: true }) });
        assert.deepEqual(outputs.otherRules?.value, []);
        await assertDestroyRestores();
    });

    it("after `state delete` of the authority is the next generation, which keeps the holders in", async () => {
        const { stack } = scene.deployment;
        await forget("account-authority-1");
        assert.match((await failureOf(stack.up())).message, /set `authority.generation` to 2/);
        await stack.up({ program: mfa(SECOND) });
        await assertClosedToAllButHolders();
        assert.deepEqual(changesOf(await stack.preview({ program: mfa(SECOND) })), {});
        await assertDestroyRestores();
    });

    it("after `state delete` of the last proof is no rotation without overlap", async () => {
        const { stack } = scene.deployment;
        await forget("account-settled");
        const program = mfa({ authority: { ...SECOND.authority, keepPrevious: false } });
        for (const run of [() => stack.preview({ program }), () => stack.up({ program })])
            assert.match(
                (await failureOf(run())).message,
                /would lock out operator and pipeline[^]*`authority.keepPrevious: true`/,
            );
        await stack.up({ program: mfa(SECOND) });
        await assertClosedToAllButHolders();
    });

    it("after a refused swap of the CA is the printed `allowLockout`", async () => {
        const { stack, emulator } = scene.deployment;
        const authority = { ...SECOND.authority, keepPrevious: false };
        const { message } = await failureOf(stack.preview({ program: mfa({ authority }) }));
        const program = mfa({ authority, allowLockout: readToken(message) });
        const { certificatePem = "", privateKeyPem = "" } =
            certificatesOf(await stack.up({ program })).pipeline ?? {};
        assert.equal(await getsIn(emulator, scene.holders.pipeline), false);
        assert.equal(await getsIn(emulator, { certificatePem, privateKeyPem }), true);
    });

    it("after a rename without `aliases` is the old name, or `aliases`", async () => {
        const { deployment } = scene;
        const { stack, account, emulator } = deployment;
        const before = account.snapshot();
        const renamed = { program: mfa({}, {}, "main") };
        useCredentials(deployment, undefined);
        assert.match((await failureOf(stack.preview(renamed))).message, /aliases: \[\{ name: "account" \}\]/);
        useCredentials(deployment, emulator);
        emulator.faults.defaultSourceAddress = OFFICE;
        await failureOf(stack.up(renamed));
        assert.deepEqual(account.snapshot(), before);
        await stack.up();
        await failureOf(stack.up(renamed));
        await stack.up({ program: mfa({}, { aliases: [{ name: "account" }] }, "main") });
        assert.deepEqual(changesOf(await stack.preview(renamed)), {});
        await assertClosedToAllButHolders();
        await assertDestroyRestores();
    });

    it("after a rename of a protected component without a preview begins with the command that the error shows", async () => {
        const { stack } = scene.deployment;
        await stack.up({ program: mfa({}, { protect: true }) });
        const { message } = await failureOf(stack.up({ program: mfa({}, { protect: true }, "main") }));
        const [, urn = ""] = /pulumi state delete --force '(.+)'/.exec(message) ?? [];
        await stack.command(["state", "delete", "--force", urn, "--yes"]);
        await stack.up({ program: mfa({}, { protect: true, aliases: [{ name: "account" }] }, "main") });
        await assertClosedToAllButHolders();
    });

    it("back from a rename that was stopped halfway is the alias that the error shows", async () => {
        const { deployment, other } = scene;
        const { stack, emulator } = deployment;
        useCredentials(deployment, other);
        await failureOf(stack.up({ program: mfa({}, { aliases: [{ name: "account" }] }, "main") }));
        useCredentials(deployment, emulator);
        await stack.refresh({ runProgram: true });
        assert.match((await failureOf(stack.up())).message, /aliases: \[\{ name: "main" \}\]/);
        await stack.up({ program: mfa({}, { aliases: [{ name: "main" }] }) });
        await assertClosedToAllButHolders();
    });

    const targetFirstAuthority = async (order: pulumi.ResourceTransformation): Promise<string> => {
        const target = [(await childrenOf(scene.deployment))["account-authority-1"] ?? ""];
        const program = mfa(SECOND, { transformations: [order] });
        const run = scene.deployment.stack.up({ program, target, targetDependents: true });
        return (await failureOf(run)).message;
    };

    it("after `--target` has left out a new generation is a whole run, on a state that is in order", async () => {
        const { stack } = scene.deployment;
        const order = registerInOrder("account-authority-1", "account-authority-2");
        assert.match(await targetFirstAuthority(order), /leaves out the new CA generation/);
        await repairState(stack);
        await stack.up({ program: mfa(SECOND) });
        await assertClosedToAllButHolders();
    });

    // Pulumi copies the old dependencies of an untargeted resource into the new state, and takes them for registered.
    it('after Pulumi\'s "Duplicate resource URN" is a run without `--target`', async () => {
        const { stack, account } = scene.deployment;
        const before = account.snapshot();
        const order = registerInOrder("account-client-operator", "account-authority-1");
        assert.match(await targetFirstAuthority(order), /Duplicate resource URN '\S+::account-authority-1'/);
        assert.deepEqual(account.snapshot(), before);
        await stack.up({ program: mfa(SECOND) });
        await assertClosedToAllButHolders();
        assert.deepEqual(changesOf(await stack.preview({ program: mfa(SECOND) })), {});
    });

    it("after a move to another parent is the alias that the error shows", async () => {
        const { stack } = scene.deployment;
        const wrapped = (aliases: string[]) => ({
            program: () => {
                const parent = new pulumi.ComponentResource("test:index:Platform", "platform");
                new AccountMfa("account", README, { parent, aliases });
                return Promise.resolve();
            },
        });
        const [, alias = ""] =
            /aliases: \["(.+)"\]/.exec((await failureOf(stack.up(wrapped([])))).message) ?? [];
        await stack.up(wrapped([alias]));
        await assertClosedToAllButHolders();
    });

    it("with `--target` for one rule needs the plan only to change it", async () => {
        const { stack } = scene.deployment;
        const target = [(await childrenOf(scene.deployment))["account-backup-rule"] ?? ""];
        await stack.up({ target });
        const program = mfa({ backupIpRanges: ["192.0.2.10/32"] });
        assert.match((await failureOf(stack.preview({ program, target }))).message, /without `--target`/);
        if (!scene.isPlugin) {
            assert.match((await failureOf(stack.refresh({ target }))).message, /`--target '\*\*-plan'`/);
            target.push("**-plan");
        }
        await stack.refresh({ target });
    });

    // It takes the ten seconds of a trial twice, and is the same code in both providers.
    if (scene.isPlugin) return;

    it("for an operator that would not get in from here is another address, and the account is not closed", async () => {
        const { stack, emulator, account } = scene.deployment;
        await stack.destroy();
        const program = () => {
            const rules = { office: { ipRanges: [OFFICE] } };
            const protect = [{ client: "ada", sourceIp: OFFICE }];
            const args = { authority: EC, clients: { ada: EC }, rules, protect, keepCockpitRule: true };
            return Promise.resolve({ certificates: new AccountMfa("account", args).certificates });
        };
        assert.match((await failureOf(stack.up({ program }))).message, /would lock out Pulumi itself/);
        assert.equal(await getsIn(emulator), true);
        emulator.faults.defaultSourceAddress = OFFICE;
        const { certificatePem = "", privateKeyPem = "" } =
            certificatesOf(await stack.up({ program })).ada ?? {};
        assert.deepEqual(
            [await getsIn(emulator), await getsIn(emulator, { certificatePem, privateKeyPem }, OFFICE)],
            [false, true],
        );
        assert.deepEqual([account.cas().length, account.rules().length], [1, 2]);
    });
});
