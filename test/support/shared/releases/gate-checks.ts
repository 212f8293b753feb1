/** Checks a recorded stack of gates with today's code: what changes, what is refused, and who still gets in. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import type { EngineStack, RunResult } from "../../../../tools/pulumi/engine";
import { sendVaultRequest } from "../../../../tools/services/vault/vault-calls";
import { failureOf } from "../secrets";
import { buildProgram, type GateStack } from "./gate-stacks";
import type { StackWithHome } from "./stack-record";
import { isNodeService, listChanges } from "./upgrade";

/** The inputs that hold the code of SSH's functions and scripts, which a release may update, and a role's new flag. */
const UPDATED_INPUTS: Readonly<Record<string, readonly string[]>> = {
    "aws:iam/role:Role": ["forceDetachPolicies"],
    "aws:lambda/function:Function": ["code", "sourceCodeHash"],
    "aws:ssm/document:Document": ["content"],
    "vault:jwt/authBackendRole:AuthBackendRole": ["tokenType", "tokenNoDefaultPolicy"],
};

/** An update of these only changes the state. */
const STATE_TYPES = /^pulumi:providers:|:AccessRecord$/;

/** Today's package replaces the Vault nodes of releases up to 0.6.0, and changes how they are drained. */
export const NODE_RESOURCES = /::vault-(template|group|release|api|role-policy|service-version)$/;

const resourceSchema = z.object({
    urn: z.string(),
    type: z.string(),
    id: z.string().optional(),
    external: z.boolean().optional(),
    inputs: z.record(z.string(), z.unknown()).default({}),
});

export function assertUnchanged(run: RunResult): void {
    const changed = listChanges(run).filter(({ operation, type, urn }) => {
        if (isNodeService(urn)) return false;
        return (
            operation !== "update" ||
            !(STATE_TYPES.test(type) || type in UPDATED_INPUTS || NODE_RESOURCES.test(urn))
        );
    });
    assert.deepEqual(changed, [], run.stdout);
    assert.doesNotMatch(
        run.diagnostics.map(({ message }) => message).join("\n"),
        // VaultAccess's table of settings shows the workloads' new tokens.
        /Who gets in(?! at VaultAccess)|did not finish/i,
    );
}

/** Previews each lock-out by itself, because the engine stops at the first refusal. */
export async function assertRefusesLockouts(
    recorded: GateStack,
    { stack, home }: StackWithHome,
): Promise<void> {
    for (const [gate, lockout] of Object.entries(recorded.listLockouts(home))) {
        const program = buildProgram(recorded, home, { [gate]: lockout });
        const { message } = await failureOf(stack.preview({ program }));
        assert.match(message, /would lock out/, `${gate}: ${message}`);
    }
}

/** Returns the inputs of each object that the stack owns in AWS or Vault, without those inputs and Vault's nodes. */
export async function readObjects(stack: EngineStack): Promise<Readonly<Record<string, unknown>>> {
    const state = await stack.exportState({ showSecrets: true });
    const { resources } = z.object({ resources: z.array(resourceSchema) }).parse(state.deployment);
    const owned = resources.filter(
        ({ urn, type, external }) =>
            /^(aws|vault):/.test(type) && external !== true && !NODE_RESOURCES.test(urn),
    );
    assert.ok(owned.length > 10);
    return Object.fromEntries(
        owned.map(({ type, id = "", inputs }) => [
            `${type} ${id}`,
            Object.entries(inputs).filter(([name]) => UPDATED_INPUTS[type]?.includes(name) !== true),
        ]),
    );
}

/** Signs in with the secret id of each generation, and returns the HTTP statuses. */
export async function signInWithSecretIds(home: string): Promise<readonly number[]> {
    const read = (name: string): string => readFileSync(join(home, name), "utf8");
    const statuses: number[] = [];
    for (const generation of [1, 2, 3]) {
        const body: unknown = JSON.parse(read(`sign-in-${generation}.json`));
        const url = `${read("vault-address")}/v1/auth/approle/login`;
        statuses.push((await sendVaultRequest(url, "POST", { body })).status);
    }
    return statuses;
}
