/** The names that a release's manual showed, and those in its users' states, are still there (ADR 73). */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { before, describe, it } from "mocha";
import { withAdvice } from "../../support/shared/advice";
import { listDeclaredNames } from "../../support/shared/releases/declared-names";
import { listNames, type NameGroup } from "../../support/shared/releases/names";
import { releasesWith } from "../../support/shared/releases/releases";
import {
    listMissingNames,
    listUpgradeSteps,
    NAMES_FILE,
    readShownNames,
    selectShown,
} from "../../support/shared/releases/shown-names";

describe("the names that a manual showed", () => {
    let today: readonly NameGroup[] = [];
    before(async () => {
        today = await listNames();
    });

    for (const release of releasesWith(NAMES_FILE)) {
        it(`are there, or have an upgrade step in CHANGELOG.md: ${release.name}`, () => {
            const shown = readShownNames(release);
            assert.ok(shown.flatMap(({ names }) => names).length > 1_000);
            const steps = listUpgradeSteps(readFileSync("CHANGELOG.md", "utf8"), release.name);
            withAdvice(
                "Keep each of these names, or add an upgrade step to CHANGELOG.md that has it in backticks, with its class or command.",
                () => {
                    assert.deepEqual(listMissingNames(shown, today, steps), []);
                },
            );
        });
    }
});

describe("the children of a release's components", () => {
    for (const release of releasesWith("declared.txt")) {
        it(`keep their types and names, because others would replace them: ${release.name}`, () => {
            const released = readFileSync(join(release.folder, "declared.txt"), "utf8").trim().split("\n");
            assert.ok(released.length > 150);
            const today = new Set(listDeclaredNames(release));
            withAdvice(
                "Give each of these children its old type and name, or an alias, in its component. Never change declared.txt.",
                () => {
                    assert.deepEqual(
                        released.filter((each) => !today.has(each) && !today.has(`was ${each}`)),
                        [],
                    );
                },
            );
        });
    }
});

describe("the rule for names", () => {
    const released: readonly NameGroup[] = [
        { owner: "pulumi-portcullis", kind: "exports", names: ["Door", "pki.Key"] },
        { owner: "Door", kind: "arguments", names: ["lock", "lock.code", "size"] },
        { owner: "Door", kind: "outputs", names: ["id"] },
        { owner: "portcullis", kind: "commands", names: ["open"] },
        { owner: "portcullis open", kind: "flags", names: ["--wide"] },
    ];
    const listMissing = (gone: readonly string[], changelog = ""): readonly string[] => {
        const today = released
            .filter(({ owner }) => !gone.includes(owner.replace("portcullis ", "")))
            .map((group) => ({
                ...group,
                names: [...group.names.filter((name) => !gone.includes(name)), "new"],
            }));
        return listMissingNames(released, today, listUpgradeSteps(changelog, "0.6.0"));
    };
    const withSteps = (steps: string, from = "0.6.0"): string =>
        `## Unreleased\n\n### Upgrade from ${from}\n\n${steps}\n\n## 0.6.0\n`;

    it("lets names be added", () => {
        assert.deepEqual(listMissing([]), []);
    });

    for (const [gone, missing, step] of [
        [["pki.Key"], "pulumi-portcullis: pki.Key", "- `pki.Key` is gone."],
        [["Door"], "pulumi-portcullis: Door", "`Door` is gone."],
        [["lock.code"], "Door: lock.code", "- `Door`: remove `lock: { code }`."],
        [["lock", "lock.code"], "Door: lock", "| `Door` | Remove `lock`. |"],
        [["id"], "Door: id", "1. Use `arn` for the `id`\n   of a `Door`."],
        [["open"], "portcullis: open", "- `portcullis open` is gone."],
        [["--wide"], "portcullis open: --wide", "- Leave out `--wide` of `open`."],
    ] as const) {
        it(`fails without ${missing}, and passes with its step`, () => {
            assert.deepEqual(listMissing(gone), [missing]);
            assert.deepEqual(listMissing(gone, withSteps(step)), []);
            assert.deepEqual(listMissing(gone, withSteps(step, "0.10.0")), []);
        });
    }

    for (const [what, changelog] of Object.entries({
        news: "## Unreleased\n\n- `Door` has no `size`.\n",
        "news below the steps": `${withSteps("- Nothing.")}\n- \`Door\` has no \`size\`.\n`,
        "a step from an older release": withSteps("- `Door` has no `size`.", "0.5.0"),
        "a step for another class": withSteps("- `Window` has no `size`.\n- `Door` is protected."),
        "a longer name": withSteps("- `Door` has no `sizeLimit`."),
        "a word of prose": withSteps("- `Door` grows in size."),
    })) {
        it(`does not take ${what} for a step`, () => {
            assert.deepEqual(listMissing(["size"], changelog), ["Door: size"]);
        });
    }

    it("holds only what a page shows", () => {
        const pages = ["# Door\n`size`", "# Window\n`lock` `Door`", "`portcullis open`", "`--wide`"];
        assert.deepEqual(selectShown(released, pages), [
            { owner: "pulumi-portcullis", kind: "exports", names: ["Door"] },
            { owner: "Door", kind: "arguments", names: ["size"] },
            { owner: "portcullis", kind: "commands", names: ["open"] },
        ]);
    });
});
