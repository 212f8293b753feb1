/** Records the names that a release's manual shows, and finds those that are gone without an upgrade step. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { z } from "zod";
import { KINDS, listNames, type NameGroup } from "./names";
import type { Release } from "./releases";

const ROOT = resolve(__dirname, "../../../..");
export const NAMES_FILE = "names.txt";

/** Writes one line for each group: "AccountMfa arguments: authority, clients". */
export async function recordShownNames({ folder }: Release): Promise<void> {
    const lines = selectShown(await listNames(), readManual()).map(
        ({ owner, kind, names }) => `${owner} ${kind}: ${names.join(", ")}\n`,
    );
    writeFileSync(join(folder, NAMES_FILE), lines.sort().join(""));
}

export function readShownNames({ folder }: Release): readonly NameGroup[] {
    const lines = readFileSync(join(folder, NAMES_FILE), "utf8").matchAll(/^(.+) (\w+): (.+)$/gm);
    return [...lines].map(([, owner = "", kind, names = ""]) => ({
        owner,
        kind: z.enum(KINDS).parse(kind),
        names: names.split(", "),
    }));
}

/** Returns the code in each page, and each example. The ADRs and the upgrade page also show names that are gone. */
export function readManual(): readonly string[] {
    const listFiles = (folder: string): string[] =>
        readdirSync(join(ROOT, folder), { recursive: true, encoding: "utf8" })
            .map((path) => join(folder, path))
            .filter((path) => /\.(md|ts|py|go|java|cs|ya?ml|sh)$/.test(path))
            .filter((path) => !/node_modules|^docs\/(adr\/|upgrade\.md)/.test(path));
    return ["README.md", "SECURITY.md", ...listFiles("docs"), ...listFiles("examples")].map((path) => {
        const text = readFileSync(join(ROOT, path), "utf8");
        // A reference page writes "roles.*.subjects" and "listeners[].name".
        return path.endsWith(".md") ? extractCode(text).replaceAll(/\.\*(?=\.)|\[\]/g, "") : text;
    });
}

/** Returns the title, the code blocks and the code spans of a text in Markdown. */
function extractCode(markdown: string): string {
    return (markdown.match(/^# .*|```[^]*?```|`[^`]+`/g) ?? []).join("\n");
}

function mentions(text: string, name: string): boolean {
    return new RegExp(`(?<![\\w-])${name.replaceAll(/[.$]/g, "\\$&")}(?![\\w-])`).test(text);
}

/** Checks for a name and its class or command, which is also written without "portcullis". */
function mentionsBoth(text: string, { owner, kind }: NameGroup, name: string): boolean {
    if (kind === "exports" || kind === "members") return mentions(text, name);
    const shortOwner = owner.replace(/^portcullis ?/, "");
    if (kind === "commands") return mentions(text, `${shortOwner} ${name}`.trim());
    return mentions(text, name) && (shortOwner === "" || mentions(text, shortOwner));
}

/** Selects the pages on which a name is that of this group. Of a class's pages, only its reference tells. */
function selectPages(pages: readonly string[], { owner, kind }: NameGroup): readonly string[] {
    if (kind === "members") return pages.filter((page) => page.includes(`"${owner}"`));
    const isOfClass = kind === "arguments" || kind === "outputs";
    return isOfClass ? pages.filter((page) => page.startsWith(`# ${owner}\n`)) : pages;
}

/** Keeps each name that one of the pages shows, together with its owner. */
export function selectShown(groups: readonly NameGroup[], pages: readonly string[]): readonly NameGroup[] {
    return groups.flatMap((group) => {
        const own = selectPages(pages, group);
        const names = [...new Set(group.names)]
            .filter((name) => own.some((page) => mentionsBoth(page, group, name)))
            .sort();
        return names.length === 0 ? [] : [{ ...group, names }];
    });
}

/** Returns each paragraph, list item or table row below the changelog's "Upgrade from" this release or a later one. */
export function listUpgradeSteps(changelog: string, release: string): readonly string[] {
    return changelog.split(/^(?=#{1,3} )/m).flatMap((section) => {
        const from = /^### Upgrade from (\S+)/.exec(section)?.[1];
        if (from === undefined || from.localeCompare(release, "en", { numeric: true }) < 0) return [];
        return section.split(/\n(?=\n|- |\||\d+\. )/).slice(1);
    });
}

/** Lists the released names that are gone, unless one step has the name and its class or command in backticks. */
export function listMissingNames(
    released: readonly NameGroup[],
    today: readonly NameGroup[],
    steps: readonly string[],
): readonly string[] {
    const codes = steps.map(extractCode);
    const listToday = (owner: string, kind: NameGroup["kind"]): readonly string[] =>
        today.find((each) => each.owner === owner && each.kind === kind)?.names ?? [];
    return released.flatMap((group) => {
        const { owner, kind } = group;
        // The step for a class or command that is gone, or for an argument, covers all that it had.
        if (kind !== "exports" && !today.some((each) => each.owner === owner)) return [];
        const gone = group.names.filter((name) => !listToday(owner, kind).includes(name));
        const hasStep = (name: string): boolean =>
            codes.some((code) => mentionsBoth(code, group, name.slice(name.lastIndexOf(".") + 1)));
        return gone
            .filter((name) => !gone.some((parent) => name.startsWith(`${parent}.`)) && !hasStep(name))
            .map((name) => `${owner}: ${name}`);
    });
}
