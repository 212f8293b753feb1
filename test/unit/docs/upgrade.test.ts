/** Checks what readers of the changelog and of the upgrade page rely on. */
import { readFileSync } from "node:fs";
import { describe, expect, test } from "@jest/globals";
import { readPackageVersion } from "../../../cli/shared/version";
import { readCommit, releasesWith } from "../../support/shared/releases/releases";

describe("CHANGELOG.md", () => {
    const changelog = readFileSync("CHANGELOG.md", "utf8");
    const sections = changelog.split(/^## /m).slice(1);
    const versions = sections.map((section) => /^\S+/.exec(section)?.[0]);

    test("stays short, apart from its upgrade steps", () => {
        const news = changelog
            .split(/^(?=#{1,3} )/m)
            .filter((section) => !section.startsWith("### Upgrade from "));
        expect(Buffer.byteLength(news.join(""))).toBeLessThan(10_000);
    });

    test("begins with the package's version and its date, or with what is unreleased", () => {
        const heading = /(?<=^## ).*/m
            .exec(changelog)?.[0]
            .replace(/\d{4}-\d\d-\d\d(, commit \w+)?$/, "DATE");
        expect(["Unreleased", `${readPackageVersion()} - DATE`]).toContain(heading);
    });

    // Going back to a release starts from this commit.
    test("has the date and commit of each recorded release", () => {
        const listed = changelog.match(/(?<=^## [\d.]+ - \d{4}-\d\d-\d\d, commit )\w{7}/gm) ?? [];
        const recorded = releasesWith("commit.txt").map((release) => readCommit(release).slice(0, 7));
        expect(listed).toEqual(recorded.reverse());
    });

    test("and the page of earlier upgrades have the steps from each release in order, because readers stop at their own", () => {
        const earlier = readFileSync("docs/reference/topics/earlier-upgrades.md", "utf8");
        expect(sections[0]).toContain(`### Upgrade from ${String(versions[1])}\n`);
        expect((changelog + earlier).match(/(?<=^###? Upgrade from ).*/gm)).toEqual(versions.slice(1));
    });

    test("has at most eight upgrade steps in a release", () => {
        const counts = sections.map((section) => section.match(/^\d+\. /gm)?.length ?? 0);
        expect(Math.max(...counts)).toBeLessThanOrEqual(8);
    });
});

test("docs/upgrade.md has only the procedure, in at most 500 words", () => {
    expect(readFileSync("docs/upgrade.md", "utf8").split(/\s+/).length).toBeLessThanOrEqual(500);
});
