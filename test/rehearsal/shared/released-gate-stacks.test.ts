/** Gates that earlier releases deployed on the real engine: today's code changes no access, and still refuses their lock-outs. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { before, describe, it } from "mocha";
import type { Finding, StackReport } from "../../../cli/status/report";
import { findPulumi } from "../../../tools/pulumi/cli";
import { runProgram } from "../../../tools/pulumi/processes";
import { findOpenBao } from "../../../tools/services/vault/programs";
import { OPENING, skipWherePlain } from "../../support/shared/deployment";
import { runPortcullis } from "../../support/shared/portcullis";
import {
    assertRefusesLockouts,
    assertUnchanged,
    readObjects,
    signInWithSecretIds,
} from "../../support/shared/releases/gate-checks";
import {
    buildProgram,
    listGateStacks,
    withGateStack,
    type GateStack,
} from "../../support/shared/releases/gate-stacks";
import { isLastRelease, releaseOf, releasesWith } from "../../support/shared/releases/releases";
import type { StackWithHome } from "../../support/shared/releases/stack-record";
import { assertFinishes, UNFINISHED_STACK } from "../../support/shared/releases/unfinished-stack";
import { assertRefreshFindsNothing, forceDestroy } from "../../support/shared/releases/upgrade";
import { failureOf } from "../../support/shared/secrets";
import { foundOrSkip } from "../../support/shared/skip";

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

describe("the gates of an earlier release", function () {
    this.timeout(600_000);

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING);
        await findPulumi();
    });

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

    for (const release of releasesWith("gates.ts").filter((each) => !isLastRelease(each))) {
        for (const recorded of listGateStacks(release)) {
            it(`stay as they are, refuse lock-outs, and go: ${recorded.name} of ${release.name}`, async function () {
                await withGateStack(this, recorded, async ({ stack, home }) => {
                    assertUnchanged(await stack.preview({ diff: true }));
                    await assertRefusesLockouts(recorded, { stack, home });
                    await forceDestroy(stack);
                });
            });

            it(`have nothing for a refresh to find after an update: ${recorded.name} of ${release.name}`, async function () {
                await withGateStack(this, recorded, async ({ stack }) => {
                    await stack.up({ outputs: false });
                    await assertRefreshFindsNothing(stack);
                });
            });
        }
    }

    for (const release of releasesWith(UNFINISHED_STACK).filter((each) => !isLastRelease(each))) {
        it(`finish an update with a plain \`up\`, and replace nothing: unfinished of ${release.name}`, async function () {
            await assertFinishes(this, release);
        });
    }
});
