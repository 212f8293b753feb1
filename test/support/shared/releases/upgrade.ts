/** Checks the first update of a recorded stack with today's code, and the protection that it brings. */
import assert from "node:assert/strict";
import type { PulumiFn } from "@pulumi/pulumi/automation";
import { z } from "zod";
import type { EngineStack, RunResult } from "../../../../tools/pulumi/engine";
import type { ResourceEvent } from "../../../../tools/pulumi/events";
import { failureOf } from "../secrets";
import { countResources, DEFAULT_PROVIDER, RECORDED_NODE } from "./stack-record";

/** It carries a component's protection, and exists only in the state. */
const ANCHOR_TYPE = "portcullis:index:Anchor";
const WITHOUT_EFFECT = ["same", "read", "discard", "refresh"];

const resourceSchema = z.object({
    urn: z.string(),
    type: z.string(),
    id: z.string().optional(),
    inputs: z.unknown().optional(),
    outputs: z.record(z.string(), z.unknown()).optional(),
});
const stateSchema = z.object({ resources: z.array(resourceSchema) });

/** Lists the steps that change a resource other than an anchor, a leftover check or a default provider. */
export function listChanges({ resources }: RunResult): readonly ResourceEvent[] {
    return resources.filter(
        ({ phase, operation, type, urn }) =>
            phase === "start" &&
            !WITHOUT_EFFECT.includes(operation) &&
            type !== ANCHOR_TYPE &&
            !type.endsWith("shared:LeftoverCheck") &&
            !DEFAULT_PROVIDER.test(urn),
    );
}

/** A new service for Vault's nodes is another version of its secret. Secrets Manager keeps the replaced one. */
export function isNodeService(urn: string): boolean {
    return /:SecretVersion::\S+-service-version$/.test(urn);
}

/** Previews and deploys. Asserts that neither replaces or deletes any other resource, and that a second run changes nothing. */
export async function upgradeStack(stack: EngineStack): Promise<RunResult> {
    const [preview, update] = [await stack.preview({ diff: true }), await stack.up({ outputs: false })];
    for (const run of [preview, update]) {
        const removed = listChanges(run).filter(
            ({ operation, urn }) => /delete|replace/.test(operation) && !isNodeService(urn),
        );
        assert.deepEqual(removed, [], run.stdout);
        // VaultAccess's table of settings shows the workloads' new tokens.
        assert.doesNotMatch(run.stdout, /Who gets in at (?!VaultAccess).*\d (gain|lose)/);
    }
    await stack.preview({ expectNoChanges: true });
    const second = await stack.up({ outputs: false });
    assert.deepEqual(listChanges(second), [], second.stdout);
    await assertRefreshFindsNothing(stack);
    return update;
}

/** Call it after the first update of a stored stack. */
export async function assertRefreshFindsNothing(stack: EngineStack): Promise<void> {
    const before = await readOwnResources(stack);
    const exclude = before.filter(({ id }) => id === RECORDED_NODE).map(({ urn }) => urn);
    const { changes, stdout } = await stack.refresh({ diff: true, exclude });
    assert.deepEqual(Object.keys(changes), ["same"], stdout);
    // The engine's count leaves out an output that differs from no input.
    const after = await readOwnResources(stack);
    // A rule's record of 0.2.0 may lack the account's id. It makes no call, but learns the id if another resource has.
    for (const [at, { type, outputs = {} }] of after.entries())
        if (type.endsWith("RuleRecord") && before[at]?.outputs?.accountId === undefined)
            delete outputs.accountId;
    assert.deepEqual(after, before);
}

/** Reads the resources that this package's provider or plugin serves. */
async function readOwnResources(stack: EngineStack) {
    const state = await stack.exportState({ showSecrets: true });
    return stateSchema
        .parse(state.deployment)
        .resources.filter(({ type, id }) => id !== undefined && /^(pulumi-nodejs|portcullis):/.test(type))
        .sort((one, other) => one.urn.localeCompare(other.urn));
}

/** Asserts that each of so many components refuses its removal, and that one update lets `destroy` delete them all. */
export async function assertProtectedUntil(
    stack: EngineStack,
    components: number,
    unprotected: PulumiFn,
): Promise<void> {
    const { message } = await failureOf(stack.preview({ program: () => Promise.resolve({}) }));
    const refused = new Set(message.match(/[\w-]+(?=-is-protected: .*?deletionProtection: false)/g));
    assert.equal(refused.size, components, message);
    await stack.up({ program: unprotected, outputs: false });
    await stack.destroy();
    assert.equal(await countResources(stack), 0);
}

/** Destroys a stack whose program cannot turn `deletionProtection` off. */
export async function forceDestroy(stack: EngineStack): Promise<void> {
    await stack.command(["state", "unprotect", "--all", "--yes"]);
    await stack.destroy();
    assert.equal(await countResources(stack), 0);
}
