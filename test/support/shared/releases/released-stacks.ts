/** Lists the recorded stacks of all releases' `programs.ts`, chooses those for CI, and checks a stack with today's code. */
import assert from "node:assert/strict";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { emulateCluster } from "../../../../emulators/cloudhsm";
import { hsmGround } from "../../cloudhsm/hsm-cluster";
import { changesOf } from "../deployment";
import { foundOrSkip, type Skippable } from "../skip";
import { withRecordedStack, type RecordedStack } from "./recorded-stack";
import { programsOf, releasesWith } from "./releases";
import { countResources, readRecordedTypes } from "./stack-record";

const ROOT = resolve(__dirname, "../../../..");

export interface ReleasedStack extends RecordedStack {
    readonly name: string;
    /** "<name> of <release>". */
    readonly title: string;
}

export const STACKS: readonly ReleasedStack[] = releasesWith("programs.ts").flatMap((release) => {
    const { PROGRAMS, ENVIRONMENT, ON_PLUGIN = [] } = programsOf(release);
    return Object.entries(PROGRAMS).map(([name, program]) => ({
        name,
        title: `${name} of ${release.name}`,
        program,
        folder: join(release.folder, "stacks", name),
        environment: ENVIRONMENT,
        isOnPlugin: ON_PLUGIN.includes(name),
    }));
});

/**
 * Chooses "session" of each release, and the oldest stack with each other type of resource. "remote" counts as a type,
 * because only there does the plugin construct a component.
 */
export function chooseStacksForCi(): readonly ReleasedStack[] {
    const listKinds = ({ name, folder }: ReleasedStack): readonly string[] =>
        name === "remote" ? [...readRecordedTypes(folder), name] : readRecordedTypes(folder);
    const chosen = STACKS.filter(({ name }) => name === "session");
    for (const stack of STACKS) {
        const covered = new Set(chosen.flatMap(listKinds));
        if (listKinds(stack).some((kind) => !covered.has(kind))) chosen.push(stack);
    }
    return chosen;
}

/** The stack that CI moves to the plugin. The rehearsal moves the others. */
export const MOVED_IN_CI = "readme of 0.1.0";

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

/** Asserts that a preview and a refresh change nothing, and that `destroy` leaves nothing. */
export async function assertStaysAndGoes(test: Skippable, recorded: ReleasedStack): Promise<void> {
    const isQuorum = recorded.name === "quorum";
    if (isQuorum) foundOrSkip(test, hsmGround);
    await withRecordedStack(recorded, async ({ stack, account, home }) => {
        if (isQuorum) emulateRecorded(join(home, "hsm"));
        const all = await countResources(stack);
        const { changes, stdout } = await stack.preview({ diff: true });
        const update = UPDATES[recorded.title] ?? 0;
        assert.deepEqual(changes, { same: all - update, ...(update > 0 ? { update } : {}) }, stdout);
        assert.doesNotMatch(stdout, /Who gets in at .*\d (gain|lose)/);
        const refresh = await stack.refresh();
        assert.deepEqual(refresh.changes, { same: all }, refresh.stdout);
        await stack.destroy();
        assert.equal(await countResources(stack), 0);
        assert.deepEqual(account.cas(), []);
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
        await stack.destroy();
        assert.deepEqual(account.cas(), []);
    });
}
