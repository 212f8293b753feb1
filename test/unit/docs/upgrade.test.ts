/** Checks what readers of the changelog and of the upgrade page rely on. */
import { readFileSync } from "node:fs";
import { describe, expect, test } from "@jest/globals";
import { readCommit, releasesWith } from "../../support/shared/releases/releases";

describe("CHANGELOG.md", () => {
    const changelog = readFileSync("CHANGELOG.md", "utf8");

    test("stays short, apart from its upgrade steps", () => {
        const news = changelog
            .split(/^(?=#{1,3} )/m)
            .filter((section) => !section.startsWith("### Upgrade from "));
        expect(Buffer.byteLength(news.join(""))).toBeLessThan(10_000);
    });

    // Going back to a release starts from this commit.
    test("has the date and commit of each recorded release", () => {
        const listed = changelog.match(/(?<=^## [\d.]+ - \d{4}-\d\d-\d\d, commit )\w{7}/gm) ?? [];
        const recorded = releasesWith("commit.txt").map((release) => readCommit(release).slice(0, 7));
        expect(listed).toEqual(recorded.reverse());
    });
});

describe("docs/upgrade.md", () => {
    const page = readFileSync("docs/upgrade.md", "utf8");

    test("sorts each table by release, because readers stop at the first older row", () => {
        const tables = page
            .split(/^## /m)
            .map((section) => [...(section.match(/(?<=^\| (?:≤ )?)\d+\.\d+\.\d+/gm) ?? [])]);
        const sortNewestFirst = (versions: readonly string[]) =>
            [...versions].sort((one, other) => other.localeCompare(one, "en", { numeric: true }));
        expect(tables.flat().length).toBeGreaterThan(10);
        expect(tables).toEqual(tables.map(sortNewestFirst));
    });
});
