/** Checks that the manual's commands use real options. */
import assert from "node:assert/strict";
import { tmpdir } from "node:os";
import { describe, it } from "mocha";
import { commandsIn, PAGES, shellBlocks } from "../../support/shared/pages";
import { runPortcullis } from "../../support/shared/portcullis";

describe("the pages for users", () => {
    it("use options that the command has", async () => {
        const optionsByCommand = new Map<string, Set<string>>();
        for (const command of PAGES.flatMap((page) => shellBlocks(page)).flatMap(commandsIn)) {
            const [, name = "", args = ""] =
                /^portcullis ((?:[a-z][a-z-]* )*[a-z][a-z-]*)(?: (.*))?$/.exec(command) ?? [];
            if (name === "") continue;
            const options = args.replace(/(^| )-- .*/, "").match(/(?<=^| )--[a-z0-9-]+/g) ?? [];
            optionsByCommand.set(name, new Set([...(optionsByCommand.get(name) ?? []), ...options]));
        }
        assert.ok(optionsByCommand.size > 10);
        const wrong: string[] = [];
        for (const [name, options] of optionsByCommand) {
            const { out } = await runPortcullis([...name.split(" "), "--help"], { directory: tmpdir() });
            wrong.push(
                ...[...options]
                    .filter((option) => !out.includes(`${option} `))
                    .map((option) => `${name} ${option}`),
            );
        }
        assert.deepEqual(wrong, []);
    });
});
