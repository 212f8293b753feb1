/** Whatever programs, states and scripts of a release name is still there. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { before, describe, it } from "mocha";
import {
    broken,
    contract,
    declared,
    readContract,
    textOf,
    type Named,
} from "../../support/shared/releases/contract";
import { releasesWith } from "../../support/shared/releases/releases";

describe("the names that a release promised", function () {
    let today: readonly Named[] = [];
    before(async () => {
        today = await contract();
    });

    for (const release of releasesWith("contract.txt")) {
        const read = (name: string): string => readFileSync(join(release.folder, name), "utf8");

        it(`are there, and nothing more has to be given with them: ${release.name}`, () => {
            const released = readContract(read("contract.txt"));
            assert.ok(released.length > 200);
            assert.deepEqual(broken(released, today), []);
        });

        it(`are those of everything that its components declare, which would be replaced under another one: ${release.name}`, () => {
            const released = read("declared.txt").trim().split("\n");
            assert.ok(released.length > 150);
            const now = new Set(declared(release));
            assert.deepEqual(
                released.filter((each) => !now.has(each) && !now.has(`was ${each}`)),
                [],
            );
        });
    }

    it("can be recorded", () => {
        assert.deepEqual(readContract(textOf(today)), today);
    });
});

describe("the comparison with a release", () => {
    const released = readContract(
        'p ThingArgs: kind, kind="a", size?\np Thing (value): id\nportcullis go: --to=\n',
    );

    it("lets things be added, and made optional", () => {
        const today = readContract(
            'p ThingArgs: kind?, kind="a", kind="b", size?, colour?\np Thing (value): id, more\np Other:\nportcullis go: --by?, --to=\n',
        );
        assert.deepEqual(broken(released, today), []);
    });

    it("names what is gone, and what has to be given now", () => {
        const today = readContract("p ThingArgs: kind, size, colour\nportcullis go: --by=?, --to\n");
        assert.deepEqual(broken(released, today), [
            'p ThingArgs: kind="a" is gone',
            "p ThingArgs: size? is gone",
            "p ThingArgs: size has to be given now",
            "p ThingArgs: colour has to be given now",
            "p Thing (value) is gone",
            "portcullis go: --to= is gone",
            "portcullis go: --to has to be given now",
        ]);
    });
});
