/** Gates that releases deployed on the real engine: today's code changes no access, and still refuses their lock-outs. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { before, describe, it } from "mocha";
import { z } from "zod";
import type { Finding, StackReport } from "../../../cli/status/report";
import { findPulumi } from "../../../tools/pulumi/cli";
import type { EngineStack, RunResult } from "../../../tools/pulumi/engine";
import { runProgram } from "../../../tools/pulumi/processes";
import { findOpenBao } from "../../../tools/services/vault/programs";
import { sendVaultRequest } from "../../../tools/services/vault/vault-calls";
import { OPENING, skipWherePlain } from "../../support/shared/deployment";
import { runPortcullis } from "../../support/shared/portcullis";
import {
    buildProgram,
    listGateStacks,
    withGateStack,
    type GateStack,
} from "../../support/shared/releases/gate-stacks";
import { isLastRelease, releaseOf, releasesWith } from "../../support/shared/releases/releases";
import type { StackWithHome } from "../../support/shared/releases/stack-record";
import {
    assertProtectedUntil,
    forceDestroy,
    isNodeService,
    listChanges,
    upgradeStack,
} from "../../support/shared/releases/upgrade";
import { withRecordedHsms } from "../../support/cloudhsm/hsm-control-plane";
import { failureOf } from "../../support/shared/secrets";
import { foundOrSkip } from "../../support/shared/skip";

/** The inputs that hold the code of SSH's functions and scripts, which a release may update, and a role's new flag. */
const UPDATED_INPUTS: Readonly<Record<string, readonly string[]>> = {
    "aws:iam/role:Role": ["forceDetachPolicies"],
    "aws:lambda/function:Function": ["code", "sourceCodeHash"],
    "aws:ssm/document:Document": ["content"],
};

/** An update of these only changes the state. */
const STATE_TYPES = /^pulumi:providers:|:AccessRecord$/;

/** Today's package replaces the Vault nodes of every release, and changes how they are drained. */
const NODE_RESOURCES = /::vault-(template|group|release|api|role-policy|service-version)$/;

const resourceSchema = z.object({
    urn: z.string(),
    type: z.string(),
    id: z.string().optional(),
    external: z.boolean().optional(),
    inputs: z.record(z.string(), z.unknown()).default({}),
});

function assertUnchanged(run: RunResult): void {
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
        /Who gets in|did not finish/i,
    );
}

/** Previews each lock-out by itself, because the engine stops at the first refusal. */
async function assertRefusesLockouts(recorded: GateStack, { stack, home }: StackWithHome): Promise<void> {
    for (const [gate, lockout] of Object.entries(recorded.listLockouts(home))) {
        const program = buildProgram(recorded, home, { [gate]: lockout });
        const { message } = await failureOf(stack.preview({ program }));
        assert.match(message, /would lock out/, `${gate}: ${message}`);
    }
}

/** Returns the inputs of each object that the stack owns in AWS or Vault, without those inputs and Vault's nodes. */
async function readObjects(stack: EngineStack): Promise<Readonly<Record<string, unknown>>> {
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
async function signInWithSecretIds(home: string): Promise<readonly number[]> {
    const read = (name: string): string => readFileSync(join(home, name), "utf8");
    const statuses: number[] = [];
    for (const generation of [1, 2, 3]) {
        const body: unknown = JSON.parse(read(`sign-in-${generation}.json`));
        const url = `${read("vault-address")}/v1/auth/approle/login`;
        statuses.push((await sendVaultRequest(url, "POST", { body })).status);
    }
    return statuses;
}

/** Returns what `portcullis status` says about former secret ids. */
async function listSecretIdFindings({ stack, home }: StackWithHome): Promise<readonly Finding[]> {
    const input = JSON.stringify(await stack.exportState({ showSecrets: true }));
    const { out } = await runPortcullis(["status", "--state", "-", "--json"], { directory: home, input });
    // The command prints this type.
    return (JSON.parse(out) as StackReport).findings.filter(({ topic }) => topic === "secret-ids");
}

function findGateStack(name: GateStack["name"], release: string): GateStack {
    return listGateStacks(releaseOf(release)).find((each) => each.name === name) ?? assert.fail(name);
}

describe("the gates of a release", function () {
    this.timeout(600_000);

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING);
        await findPulumi();
    });

    const releases = releasesWith("gates.ts");
    for (const release of releases.filter(isLastRelease)) {
        for (const recorded of listGateStacks(release)) {
            it(`refuse lock-outs, deploy with no replacement and no lost access, and are protected: ${recorded.name} of ${release.name}`, async function () {
                await withGateStack(this, recorded, async ({ stack, home }) => {
                    await assertRefusesLockouts(recorded, { stack, home });

                    const before = await readObjects(stack);
                    const update = await upgradeStack(stack);
                    assertUnchanged(update);
                    // A new version of the template replaces the nodes.
                    const templates = listChanges(update).filter(({ urn }) =>
                        urn.endsWith("::vault-template"),
                    );
                    assert.equal(templates.length, recorded.name === "aws" ? 1 : 0);
                    assert.deepEqual(await readObjects(stack), before);
                    if (recorded.name === "vault")
                        assert.deepEqual(await signInWithSecretIds(home), [200, 200, 200]);

                    const { components = [] } = recorded;
                    const off = Object.fromEntries(
                        components.map((key) => [key, { deletionProtection: false }]),
                    );
                    await withRecordedHsms(stack, () =>
                        assertProtectedUntil(stack, components.length, buildProgram(recorded, home, off)),
                    );
                });
            });
        }
    }

    it("keep a role whose `adopt` was removed, after the upgrade step: aws of 0.6.0", async function () {
        const recorded = findGateStack("aws", "0.6.0");
        const role = {
            managedPolicies: { all: "arn:aws:iam::aws:policy/AdministratorAccess" },
            subjects: ["project_path:example/infra:ref_type:branch:ref:main"],
        };
        const publisher = { ...role, adopt: true };
        await withGateStack(this, recorded, async ({ stack, home }) => {
            const withRoles = (roles: object) => ({
                program: buildProgram(recorded, home, { adopted: { roles } }),
            });
            const before = await readObjects(stack);
            await stack.up(withRoles({ publisher, builder: { ...role, adopt: true } }));
            assert.deepEqual(await readObjects(stack), before);
            const { message } = await failureOf(stack.preview(withRoles({ publisher })));
            assert.match(message, /the role "builder", which was adopted/);
        });
    });

    it("end their former secret ids with the commands that `status` prints: vault of 0.6.0", async function () {
        const { command } = foundOrSkip(this, await findOpenBao());
        await withGateStack(this, findGateStack("vault", "0.6.0"), async (opened) => {
            const { stack, home } = opened;
            const listStates = async () => (await listSecretIdFindings(opened)).map(({ state }) => state);
            assert.deepEqual(await listStates(), ["unknown"]);
            await stack.up();
            assert.deepEqual(await listStates(), ["attention", "attention"]);

            const read = (name: string): string => readFileSync(join(home, name), "utf8");
            const environment = { BAO_ADDR: read("vault-address"), BAO_TOKEN: read("vault-token") };
            for (const { remedy = "" } of await listSecretIdFindings(opened)) {
                const [words = assert.fail(remedy)] = /(?<=`bao )[^`]+/.exec(remedy) ?? [];
                const { code, stderr } = await runProgram(command, words.split(" "), {
                    environment,
                    timeoutMs: 60_000,
                });
                assert.equal(code, 0, stderr);
            }
            assert.deepEqual(await signInWithSecretIds(home), [400, 400, 200]);
            await stack.up();
            assert.deepEqual(await listStates(), []);
        });
    });

    for (const release of releases.filter((each) => !isLastRelease(each))) {
        for (const recorded of listGateStacks(release)) {
            it(`stay as they are, refuse lock-outs, and go: ${recorded.name} of ${release.name}`, async function () {
                await withGateStack(this, recorded, async ({ stack, home }) => {
                    assertUnchanged(await stack.preview({ diff: true }));
                    await assertRefusesLockouts(recorded, { stack, home });
                    await forceDestroy(stack);
                });
            });
        }
    }
});
