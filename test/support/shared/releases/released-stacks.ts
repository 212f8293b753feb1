/** Lists the recorded stacks of all releases' `programs.ts`, chooses those for CI, and checks a stack with today's code. */
import assert from "node:assert/strict";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import type { OutputMap } from "@pulumi/pulumi/automation";
import { z } from "zod";
import { emulateCluster } from "../../../../emulators/cloudhsm";
import { AccountMfa, type AccountMfaArgs } from "pulumi-portcullis";
import { hsmGround } from "../../cloudhsm/hsm-cluster";
import { getsIn } from "../../ended-access/outscale";
import { changesOf, type Deployment } from "../deployment";
import { filesBelow } from "../secrets";
import { foundOrSkip, type Skippable } from "../skip";
import { withRecordedStack, type RecordedStack } from "./recorded-stack";
import { isLastRelease, programsOf, releasesWith } from "./releases";
import { countResources } from "./stack-record";
import {
    assertProtectedUntil,
    assertRefreshFindsNothing,
    forceDestroy,
    listChanges,
    upgradeStack,
} from "./upgrade";

const ROOT = resolve(__dirname, "../../../..");

export interface ReleasedStack extends RecordedStack {
    readonly name: string;
    /** "<name> of <release>". */
    readonly title: string;
    readonly isOfLastRelease: boolean;
}

export const STACKS: readonly ReleasedStack[] = releasesWith("programs.ts").flatMap((release) => {
    const { PROGRAMS, ENVIRONMENT, ON_PLUGIN = [] } = programsOf(release);
    return Object.entries(PROGRAMS).map(([name, program]) => ({
        name,
        title: `${name} of ${release.name}`,
        isOfLastRelease: isLastRelease(release),
        program,
        folder: join(release.folder, "stacks", name),
        environment: ENVIRONMENT,
        isOnPlugin: ON_PLUGIN.includes(name),
    }));
});

/** The rehearsal opens the others. */
export const STACKS_IN_CI = STACKS.filter(
    ({ title, isOfLastRelease }) =>
        (isOfLastRelease && /^(readme|quorum) /.test(title)) || title === "session of 0.1.0",
);

/** The stack that CI moves to the plugin. The rehearsal moves the others. */
export const MOVED_IN_CI = `session of ${String(releasesWith("programs.ts").at(-1)?.name)}`;

/**
 * How many resources the first `up` updates in the state; all other stacks preview no change. Since 0.1.0,
 * AccountMfa says whom it protects once, and not in each resource.
 */
const UPDATES: Readonly<Record<string, number>> = { "readme of 0.1.0": 10, "session of 0.1.0": 14 };

export function findStack(title: string): ReleasedStack {
    return STACKS.find((stack) => stack.title === title) ?? assert.fail(`There is no stack ${title}.`);
}

/** The CLI of a recorded cluster names programs of this machine, so it is made here, and the cluster's state kept. */
function emulateRecorded(folder: string): void {
    const file = join(folder, "cluster.json");
    const state = readFileSync(file, "utf8");
    rmSync(file);
    // Where the launchers of clusters of 0.1.0 look for it.
    emulateCluster(folder, { program: join(ROOT, "dist", "emulators", "cloudhsm-cli", "main.js") });
    writeFileSync(file, state, { mode: 0o600 });
}

/** Asserts that a preview and a refresh change nothing, also after an update, and that `destroy` leaves nothing. */
export async function assertStaysAndGoes(test: Skippable, recorded: ReleasedStack): Promise<void> {
    const isQuorum = recorded.name === "quorum";
    if (isQuorum) foundOrSkip(test, hsmGround);
    await withRecordedStack(recorded, async (deployment) => {
        const { stack, account, home } = deployment;
        if (isQuorum) emulateRecorded(join(home, "hsm"));
        const all = await countResources(stack);
        const preview = await stack.preview({ diff: true });
        const { stdout } = preview;
        const operations = listChanges(preview).map(({ operation }) => operation);
        assert.deepEqual(operations, Array<string>(UPDATES[recorded.title] ?? 0).fill("update"), stdout);
        assert.doesNotMatch(stdout, /Who gets in at .*\d (gain|lose)/);
        const refresh = await stack.refresh();
        assert.deepEqual(refresh.changes, { same: all }, refresh.stdout);
        const stored = await deployment.checkpoint();
        await stack.up({ outputs: false });
        await assertRefreshFindsNothing(stack);
        await deployment.restore(stored);
        await stack.destroy();
        assert.equal(await countResources(stack), 0);
        assert.deepEqual(account.cas(), []);
    });
}

const certificatesSchema = z.record(
    z.string(),
    z.object({ certificatePem: z.string(), privateKeyPem: z.string() }),
);
const keysSchema = z.record(z.string(), z.object({ accessKeyId: z.string(), secretKey: z.string() }));

/** Calls the account with each certificate and each access key of these outputs. Returns those that are refused. */
export async function listRefused({ emulator }: Deployment, outputs: OutputMap): Promise<readonly string[]> {
    const holders = Object.entries(
        certificatesSchema.parse({ ...outputs.certificates?.value, ...outputs.others?.value }),
    );
    const keys = Object.entries(keysSchema.parse({ ...outputs.accessKeys?.value }));
    const refused: string[] = [];
    for (const [name, certificate] of holders) if (!(await getsIn(emulator, certificate))) refused.push(name);
    for (const [name, { accessKeyId: accessKey, secretKey }] of keys)
        if (!(await getsIn(emulator, holders[0]?.[1], { accessKey, secretKey }))) refused.push(`key ${name}`);
    return refused;
}

/** Asserts that an update keeps the account, the files and all access, and protects the stack's component. */
export async function assertUpgrades(test: Skippable, recorded: ReleasedStack): Promise<void> {
    const isQuorum = recorded.name === "quorum";
    if (isQuorum) foundOrSkip(test, hsmGround);
    await withRecordedStack(recorded, async (deployment) => {
        const { stack, account, home } = deployment;
        const listFiles = () => [...filesBelow(home)].filter(([path]) => !path.startsWith(join(home, "hsm")));
        if (isQuorum) emulateRecorded(join(home, "hsm"));
        const before = { account: account.snapshot(), files: listFiles(), outputs: await stack.outputs() };
        await upgradeStack(stack);
        assert.deepEqual(await listRefused(deployment, before.outputs), []);
        assert.deepEqual(
            { account: account.snapshot(), files: listFiles(), outputs: await stack.outputs() },
            before,
        );

        // A quorum has no component.
        if (isQuorum) await stack.destroy();
        else
            await assertProtectedUntil(stack, 1, () =>
                Promise.resolve(recorded.program(home, { deletionProtection: false })),
            );
        assert.deepEqual(account.cas(), []);
    });
}

/** Asserts that a program without `onlyClients` narrows the stored rules as its preview says, and changes no certificate. */
export function assertNarrows(title: string, args: AccountMfaArgs): Promise<void> {
    const program = () => ({ certificates: new AccountMfa("account", args).certificates });
    return withRecordedStack({ ...findStack(title), program }, async (deployment) => {
        const { stack, account } = deployment;
        const [cas, outputs] = [account.cas(), await stack.outputs()];
        const preview = await stack.preview();
        assert.match(
            preview.stdout,
            /Who gets in at the account: 1 loses[^]*- anyone: with a certificate of/,
        );
        assert.doesNotMatch(preview.stdout, /\d gain/);
        const update = await stack.up();
        for (const { operation, urn } of [preview, update].flatMap(listChanges))
            if (operation !== "update") assert.match(urn, /-rule-certificate-\d$/);
        const rules = account.rules().filter(({ CaIds }) => CaIds.length > 0);
        assert.deepEqual(
            rules.map(({ Cns }) => Cns.toSorted()),
            cas.map(() => Object.keys(args.clients ?? {}).sort()),
        );
        assert.deepEqual([account.cas(), await stack.outputs()], [cas, outputs]);
        assert.deepEqual(await listRefused(deployment, outputs), []);
        const state = JSON.stringify(await stack.exportState({ showSecrets: true }));
        // The release chose the first client.
        assert.match(state, new RegExp(`operator\\\\?":\\\\?"${String(Object.keys(args.clients ?? {})[0])}`));
        await stack.preview({ expectNoChanges: true });
    });
}

export function assertMovesToPlugin(recorded: ReleasedStack): Promise<void> {
    return withRecordedStack(recorded, async ({ stack, account, home }) => {
        await stack.up();
        const before = account.snapshot();
        const program = (): Promise<Record<string, unknown>> => {
            pulumi.runtime.setConfig("portcullis:plugin", "true");
            return Promise.resolve(recorded.program(home));
        };
        // The provider that has the account's settings.
        assert.deepEqual(changesOf(await stack.up({ program })), { create: 1 });
        assert.deepEqual(account.snapshot(), before);
        assert.deepEqual(changesOf(await stack.preview({ program })), {});
        await forceDestroy(stack);
        assert.deepEqual(account.cas(), []);
    });
}
