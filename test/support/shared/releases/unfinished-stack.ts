/** Records a stack whose last update failed at a bucket, halfway through a change of access, and finishes that update. */
import assert from "node:assert/strict";
import { mkdirSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import type { ResourceEvent } from "../../../../tools/pulumi/events";
import { startHookServer } from "../../aws/hook-server";
import { changesOf } from "../deployment";
import type { Skippable } from "../skip";
import { buildProgram, withGateStack, withServers, type GateStack } from "./gate-stacks";
import type { Release } from "./releases";
import { writeStackRecord } from "./stack-record";
import { assertRefreshFindsNothing, listChanges } from "./upgrade";

export const UNFINISHED_STACK = "stacks/unfinished";

type Version = "deployed" | "unfinished";

function describeStack({ folder }: Release, version: Version): GateStack {
    // From 0.7.0 on, each release's file exports this.
    const { declareUnfinished } = createRequire(__filename)(join(folder, "gates.ts")) as {
        declareUnfinished: (version: Version) => void;
    };
    return {
        name: "aws",
        folder: join(folder, UNFINISHED_STACK),
        program() {
            declareUnfinished(version);
            return {};
        },
        listLockouts: () => ({}),
    };
}

export async function recordUnfinishedStack(release: Release): Promise<void> {
    const recorded = describeStack(release, "unfinished");
    const roleUpdated = Promise.withResolvers<undefined>();
    const onEvent = ({ phase, operation, type }: ResourceEvent): void => {
        if (phase === "done" && operation === "update" && type === "aws:iam/role:Role")
            roleUpdated.resolve(undefined);
    };
    const hook = await startHookServer(async ({ type }) => {
        if (type !== "aws:s3/bucket:Bucket") return {};
        await roleUpdated.promise;
        throw new Error("TooManyBuckets");
    });
    const skip = (): never => assert.fail("The unfinished stack cannot be recorded on this machine.");
    await withServers({ skip }, recorded, async ({ home, open }) => {
        const stack = await open({ PORTCULLIS_AWS_HOOK: hook.address });
        await stack.up({ program: buildProgram(describeStack(release, "deployed"), home) });
        await assert.rejects(stack.up({ onEvent }), /TooManyBuckets/);
        mkdirSync(recorded.folder, { recursive: true });
        await writeStackRecord(recorded.folder, { stack, home }, []);
    }).finally(hook.close);
}

/** Asserts that a plain `up` makes the writes that were left and no others, and that the next preview is empty. */
export function assertFinishes(test: Skippable, release: Release): Promise<void> {
    return withGateStack(test, describeStack(release, "unfinished"), async ({ stack }) => {
        const update = await stack.up({ outputs: false });
        const changes = listChanges(update);
        assert.deepEqual(
            changes.filter(({ operation }) => operation.includes("replace")),
            [],
        );
        assert.deepEqual(
            changes
                .filter(({ type }) => type.startsWith("aws:"))
                .map(({ operation, type }) => `${operation} ${type}`)
                .sort(),
            [
                "create aws:iam/rolePolicy:RolePolicy",
                "create aws:s3/bucket:Bucket",
                "delete aws:iam/role:Role",
                "delete aws:iam/rolePolicyAttachment:RolePolicyAttachment",
            ],
            update.stdout,
        );
        const preview = await stack.preview({ diff: true });
        assert.deepEqual(changesOf(preview), {}, preview.stdout);
        assert.doesNotMatch(preview.stdout, /Who gets in|did not finish/i);
        await assertRefreshFindsNothing(stack);
    });
}
