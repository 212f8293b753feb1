/** Checks the manual's layout, and every link to it from a page or from the sources. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, test } from "@jest/globals";
import { MANUAL, PAGES, proseOf } from "../../support/shared/pages";

const read = (path: string) => readFileSync(path, "utf8");
const listFolder = (folder: string) => MANUAL.filter((page) => page.startsWith(`docs/${folder}/`));
const listHeadings = (page: string) => proseOf(page).match(/(?<=^#+ ).*/gm) ?? [];
const ADRS = readdirSync("docs/adr").map((name) => `docs/adr/${name}`);

function listSources(...folders: string[]) {
    return folders
        .flatMap((folder) =>
            readdirSync(folder, { recursive: true, encoding: "utf8" }).map((name) => join(folder, name)),
        )
        .filter((path) => /\.(ts|py|yml)$/.test(path) && !path.includes("node_modules"));
}

function listLinks(page: string) {
    return [...proseOf(page).matchAll(/\]\((?![a-z]+:)([^)#\s]*)(?:#([^)\s]+))?\)/g)].map(
        ([, path = "", anchor]) => ({
            page,
            target: path === "" ? page : join(dirname(page), path),
            anchor,
        }),
    );
}

/** Returns the anchor that GitHub generates. */
function toAnchor(heading: string) {
    return heading
        .toLowerCase()
        .replaceAll(/[^\p{L}\p{N}\s_-]/gu, "")
        .replaceAll(" ", "-");
}

describe("links", () => {
    const sources = listSources(
        "provider",
        "components",
        "workloads",
        "sdk",
        "cli",
        "policy",
        "tools",
        "examples",
    );

    test("in pages lead to files and headings that exist", () => {
        const pages = [
            ...PAGES,
            ...ADRS,
            "CHANGELOG.md",
            "CONTRIBUTING.md",
            "SECURITY.md",
            "bench/README.md",
            "test/README.md",
        ];
        const broken = pages
            .flatMap(listLinks)
            .filter(
                ({ target, anchor }) =>
                    !existsSync(target) ||
                    (anchor !== undefined && !listHeadings(target).map(toAnchor).includes(anchor)),
            );
        expect(broken).toEqual([]);
    });

    test("in messages and comments do too", () => {
        const links = sources.flatMap((source) => {
            const text = read(source)
                .replaceAll("\\", "")
                .replaceAll('${locatePage("', "")
                .replaceAll(/\n +\* /g, " ");
            const matches = text.matchAll(/(?:"([^"\n]+)" in )?(?<![\w/])(docs\/[\w/-]+\.md|[A-Z]+\.md)/g);
            return [...matches].map(([, heading, page = ""]) => ({ source, heading, page }));
        });
        expect(links.filter(({ heading }) => heading !== undefined).length).toBeGreaterThan(30);
        expect(
            links.filter(
                ({ heading, page }) =>
                    !existsSync(page) ||
                    (heading !== undefined && !listHeadings(page).some((each) => each === heading)),
            ),
        ).toEqual([]);
    });

    test("in messages go through locatePage, so that they open from a user's project", () => {
        const bare = listSources("provider", "components", "sdk", "cli", "policy").filter((source) =>
            /(?<![\w/]|locatePage\(")(docs\/[\w/-]+|[A-Z]+)\.md/.test(
                read(source).replaceAll(/\/\*\*[^]*?\*\/|^ *\/\/.*|^""".*/gm, ""),
            ),
        );
        // An alert is declared in a cluster, where no path of the deploying machine means anything.
        expect(bare).toEqual(["components/vault/vault-monitoring/alerts.ts"]);
    });

    test("to ADRs name a record that exists", () => {
        const numbers = sources.flatMap((source) => read(source).match(/(?<=ADR |docs\/adr\/)\d+/g) ?? []);
        expect(numbers.length).toBeGreaterThan(30);
        expect(
            numbers.filter((number) => !ADRS.some((path) => path.includes(number.padStart(4, "0")))),
        ).toEqual([]);
    });

    test.each([
        ["docs/README.md", ["start", "operate", "emergency", "concepts"].flatMap(listFolder)],
        ["docs/reference/README.md", listFolder("reference")],
        ["docs/adr/README.md", ADRS],
        [
            "README.md",
            [
                ...["start", "operate", "emergency"].flatMap(listFolder),
                "docs/README.md",
                "docs/reference/README.md",
            ],
        ],
    ])("of %s reach all its pages", (index, pages) => {
        const targets = [index, ...listLinks(index).map(({ target }) => target)];
        expect(pages.filter((page) => !targets.includes(page))).toEqual([]);
    });
});

test("no page has a heading twice, which links could not tell apart", () => {
    const links = MANUAL.flatMap((page) =>
        listHeadings(page).map((heading) => `${page}#${toAnchor(heading)}`),
    );
    expect(links).toEqual([...new Set(links)]);
});

test("each of Pulumi's options that holds or is refused has a case on the real engine", () => {
    const rows = [
        ...read("docs/reference/topics/lockouts.md").matchAll(/^\| (.+?) +\| (?:holds|refused) +\|/gm),
    ];
    const subjects = rows.map(([, text = ""]) => /^`.+?`|^\w+ \w+ \w+/.exec(text)?.[0]);
    const cases = read("test/rehearsal/shared/engine-options.test.ts");
    expect(subjects.length).toBeGreaterThan(10);
    expect(subjects.filter((subject) => !cases.includes(`it("${subject}`))).toEqual([]);
});

describe.each(listFolder("emergency"))("%s", (page) => {
    const toHeading = (section: string) => section.slice(0, section.indexOf("\n"));

    test("has a check for each case", () => {
        const cases = proseOf(page).split(/^## /m).slice(1);
        expect(cases.filter((text) => !text.includes("\n**Check**")).map(toHeading)).toEqual([]);
    });

    // Readers arrive by a link to their case, so a note at the top of the page would be missed.
    test("tells users of HashiCorp's Vault what to type, in each case that runs bao", () => {
        const cases = read(page)
            .split(/^## /m)
            .filter((text) => /\bbao /.test(text));
        expect(cases.filter((text) => !text.includes("`vault` instead of `bao`")).map(toHeading)).toEqual([]);
    });

    test("has no commands whose section no test names", () => {
        const tests = listSources("test/explore", "test/integration", "test/rehearsal", "test/support")
            .map(read)
            .filter((text) => text.includes(page.slice("docs/".length, -".md".length)));
        const headings = read(page)
            .split(/^#+ /m)
            .filter((section) => section.includes("```sh"))
            .map(toHeading);
        expect(headings.filter((heading) => !tests.some((text) => text.includes(`"${heading}"`)))).toEqual(
            [],
        );
    });
});
