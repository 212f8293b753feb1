/** The stacks of releases that CI leaves out, and the recording of new ones. */
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { OutputMap } from "@pulumi/pulumi/automation";
import { after, before, describe, it } from "mocha";
import { findPulumi } from "../../../tools/pulumi/cli";
import { EC } from "../../support/outscale/account-program";
import { changesOf, OPENING, skipWherePlain, type Deployment } from "../../support/shared/deployment";
import { listGateStacks, recordGateStack, withGateStack } from "../../support/shared/releases/gate-stacks";
import { recordStack, withRecordedStack } from "../../support/shared/releases/recorded-stack";
import {
    assertMovesToPlugin,
    assertNarrows,
    assertStaysAndGoes,
    assertUpgrades,
    findStack,
    listRefused,
    MOVED_IN_CI,
    STACKS,
    STACKS_IN_CI,
} from "../../support/shared/releases/released-stacks";
import { releasesWith } from "../../support/shared/releases/releases";
import { countResources } from "../../support/shared/releases/stack-record";
import { forceDestroy } from "../../support/shared/releases/upgrade";
import { failureOf } from "../../support/shared/secrets";

/** Where the stacks of 0.1.0 have private keys after an `up`: where they were made, and where they are needed to call. */
const KEYS: Readonly<Record<string, readonly string[]>> = {
    "readme of 0.1.0": [
        "account",
        "account-authority-1",
        "account-client-operator",
        "account-client-pipeline",
        "account-cockpit-rule",
        "account-default-rule",
        "account-plan",
        "account-settled",
        "gatehouse-test",
    ],
    "session of 0.1.0": [
        "account",
        "account-bundle-operator",
        "account-client-operator",
        "account-client-pipeline",
        "account-cockpit-rule",
        "account-default-rule",
        "account-keys",
        "account-plan",
        "account-policy",
        "account-settled",
        "authority",
        "gatehouse-test",
        "own",
    ],
};

describe("a stack of a release that CI leaves out", function () {
    this.timeout(600_000);
    let directory: string;

    before(async function () {
        directory = mkdtempSync(join(tmpdir(), "portcullis-recorded-"));
        skipWherePlain(this);
        this.timeout(OPENING);
        await findPulumi();
    });
    after(() => {
        rmSync(directory, { recursive: true, force: true });
    });

    for (const recorded of STACKS.filter((stack) => !STACKS_IN_CI.includes(stack))) {
        it(`stays as it is, and goes: ${recorded.title}`, async function () {
            await (recorded.isOfLastRelease ? assertUpgrades : assertStaysAndGoes)(this, recorded);
        });
    }

    it("is refused while `onlyClients` would shut out a holder of its given CA: session of 0.6.0", async () => {
        const recorded = findStack("session of 0.6.0");
        await withRecordedStack(recorded, async ({ stack, account, home }) => {
            const before = account.snapshot();
            const program = () => Promise.resolve(recorded.program(home, { onlyClients: undefined }));
            assert.match((await failureOf(stack.up({ program }))).message, /set `onlyClients: false`/);
            assert.deepEqual(account.snapshot(), before);
        });
    });

    it("narrows its rules to the clients, and keeps the operator that map order chose: team of 0.2.0", async () => {
        const clients = { pipeline: EC, ada: EC, bob: EC };
        await assertNarrows("team of 0.2.0", {
            authority: { ...EC, generation: 2 },
            clients,
            keepCockpitRule: true,
        });
    });

    it("gets a CA for ten years at its renewal, and its old certificates still work: remote of 0.6.0", async () => {
        await withRecordedStack({ ...findStack("remote of 0.6.0"), daysLater: 340 }, async (deployment) => {
            const { stack, account } = deployment;
            const before = await stack.outputs();
            const { outputs } = await stack.up();
            const daysLeft = account
                .cas()
                .map(({ CaPem }) =>
                    Math.round((Date.parse(new X509Certificate(CaPem).validTo) - account.now()) / 86_400_000),
                );
            assert.deepEqual(daysLeft, [3650]);
            assert.notDeepEqual(outputs.certificates, before.certificates);
            for (const each of [before, outputs]) assert.deepEqual(await listRefused(deployment, each), []);
        });
    });

    for (const [title, keys] of Object.entries(KEYS)) {
        it(`is brought up to date by one \`up\`, which changes nothing on the account: ${title}`, async () => {
            await withRecordedStack(findStack(title), async (deployment) => {
                const { stack, account } = deployment;
                const before = { account: account.snapshot(), outputs: await stack.outputs() };
                await stack.up();
                assert.deepEqual(account.snapshot(), before.account);
                assert.deepEqual(without(await stack.outputs()), without(before.outputs));
                assert.deepEqual(changesOf(await stack.preview()), {});
                assert.deepEqual(await holdersOfKeys(deployment), keys);
                await forceDestroy(stack);
                assert.deepEqual(account.cas(), []);
            });
        });
    }

    // A quorum has nothing on the account.
    const dynamic = STACKS.filter(({ name, isOnPlugin }) => name !== "quorum" && !isOnPlugin);
    for (const recorded of dynamic.filter(({ title }) => title !== MOVED_IN_CI)) {
        it(`moves to the plugin, which changes nothing on the account: ${recorded.title}`, async () => {
            await assertMovesToPlugin(recorded);
        });
    }

    it("can be recorded, with its account and its files", async () => {
        const recorded = { ...findStack("single of 0.1.0"), folder: join(directory, "single") };
        await recordStack({ ...recorded, accessKey: "OWNKEY00000000000000" });
        await withRecordedStack(recorded, async ({ stack }) => {
            const { changes, stdout } = await stack.preview({ refresh: true, diff: true });
            assert.deepEqual(changes, { same: await countResources(stack) }, stdout);
        });
    });

    for (const known of releasesWith("gates.ts").slice(-1).flatMap(listGateStacks)) {
        it(`can be recorded, with its gates: ${known.name}`, async function () {
            const recorded = { ...known, folder: join(directory, known.name) };
            await recordGateStack(recorded);
            await withGateStack(this, recorded, async ({ stack }) => {
                const { changes, stdout } = await stack.preview({ diff: true });
                assert.deepEqual(changesOf({ changes }), {}, stdout);
            });
        });
    }
});

/** The output that was wrong until then. */
function without({ otherRules: _wrong, ...outputs }: OutputMap): OutputMap {
    return outputs;
}

/** The resources whose state holds a private key. */
async function holdersOfKeys({ stack }: Deployment): Promise<readonly string[]> {
    const { deployment } = (await stack.exportState({ showSecrets: true })) as {
        deployment: { resources?: readonly { readonly urn: string }[] };
    };
    return (deployment.resources ?? [])
        .filter((resource) => JSON.stringify(resource).includes("PRIVATE KEY-----"))
        .map(({ urn }) => urn.slice(urn.lastIndexOf("::") + 2))
        .sort();
}
