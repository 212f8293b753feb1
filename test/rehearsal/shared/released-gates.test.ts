/** Each gate, declared by the classes of 0.3.0 on the mocked engine, and then by today's. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { mock } from "node:test";
import type { ComponentResourceOptions } from "@pulumi/pulumi";
import { after, before, describe, it } from "mocha";
import { deploy } from "../../../sdk/testing";
import { BASE_ARGS, KINDS, loadFiles, REPLACEMENTS } from "../../support/shared/components/gate-arguments";
import { createPlace, enterPlace, refactor } from "../../support/shared/components/places";
import { OPENING } from "../../support/shared/deployment";
import { installRelease, type ReleasedPackage } from "../../support/shared/releases/released-package";
import { foundOrSkip } from "../../support/shared/skip";

type Load = ReleasedPackage["load"];
type Classes = Record<string, new (name: string, args: object, opts: ComponentResourceOptions) => object>;

const loadCurrent: Load = (subpath): unknown => createRequire(__filename)(join("../../../sdk", subpath));

describe("a gate that 0.3.0 has deployed", function () {
    this.timeout(OPENING);
    const directory = mkdtempSync(join(tmpdir(), "portcullis-released-gates-"));
    const first = createPlace(1, "-gate");
    let release: ReleasedPackage;

    before(async function () {
        release = foundOrSkip(this, await installRelease("0.3.0", directory));
        await loadFiles();
        for (const method of ["log", "warn"] as const) mock.method(console, method, () => undefined);
    });
    after(() => {
        mock.restoreAll();
        rmSync(directory, { recursive: true, force: true });
    });

    // Today's provider refuses the AccountMfa of a class that old. released-stacks.test.ts opens what that has stored.
    for (const kind of KINDS.filter((each) => each !== "AccountMfa")) {
        const declare =
            (load: Load, changes = {}, place = first) =>
            () => {
                const [Gate] = ["", "aws", "vault", "cloudhsm"].flatMap(
                    (subpath) => (load(subpath) as Classes)[kind] ?? [],
                );
                assert.ok(Gate);
                const [name, opts] = enterPlace(place, first);
                new Gate(name, { ...BASE_ARGS[kind](), ...changes }, opts);
            };

        it(`refuses a lock-out in the upgrade, even if moved, and otherwise shows no change: ${kind}`, async () => {
            const stack = await deploy(declare(release.load));
            for (const place of [first, refactor(first, "new type", 0)])
                await assert.rejects(
                    stack.preview(declare(loadCurrent, REPLACEMENTS[kind](), place)),
                    /would lock out/,
                );
            const { messages, warnings } = await stack.preview(declare(loadCurrent));
            const printed = [...messages, ...warnings].join("\n");
            assert.doesNotMatch(printed, /did not finish/i);
            // An upgrade step announces that workloads get Vault's ordinary tokens.
            if (kind === "VaultAccess") assert.match(printed, /: 4 gain access\n[^]*to service tokens/);
            else assert.doesNotMatch(printed, /Who gets in/i);
            await stack.update(declare(loadCurrent));
            assert.deepEqual((await stack.preview(declare(loadCurrent))).changes, []);
        });
    }
});
