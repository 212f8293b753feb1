/** Compares what a program declares today with its record, and says what each difference means for users. */
import { stringify } from "yaml";
import type { Declarations } from "./declarations";

interface Difference {
    /** The resource's type and name, then the way to the property. */
    readonly path: readonly string[];
    readonly released: unknown;
    readonly today: unknown;
}

const NEW_NODES = "This replaces every user's Vault nodes.";
const DELETED = "This deletes a resource from every user's stack.";
const MOVED = "This deletes a resource of every user, and creates it under another URN.";
const UNPROTECTED = "This lets Pulumi delete a resource that it protected in every user's stack.";
const LEAKED = "This puts a secret into every user's state in plaintext.";
const NEVER_INTENDED = [DELETED, MOVED, UNPROTECTED, LEAKED];
/** The inputs that a node only gets when it starts. */
const NODE_INPUTS =
    /:LaunchTemplate \S+ inputs|:NodeRelease \S+ inputs (content|image|program)|:SecretVersion \S+-service-version inputs secretString/;
const MAX_DIFFERENCES = 6;
const MAX_LINES = 5;
const MAX_WIDTH = 150;

export interface IntendedDifference {
    /** Matches the path, with a space between its parts. */
    readonly path: RegExp;
    readonly reason: string;
    /** Set in a release whose upgrade steps begin with the replacement of the Vault nodes. */
    readonly replacesNodes?: true;
}

/** Returns undefined if nothing differs but what is intended. */
export function explainDifferences(
    released: Declarations,
    today: Declarations,
    intended: readonly IntendedDifference[] = [],
): string | undefined {
    const isIntended = (each: Difference): boolean =>
        !NEVER_INTENDED.includes(describeEffect(each)) &&
        intended.some(
            ({ path, replacesNodes = false }) =>
                path.test(each.path.join(" ")) && replacesNodes === (describeEffect(each) === NEW_NODES),
        );
    const differences = listDifferences({ path: [], released, today }).filter(
        (each) => !addsSecrets(each) && !isIntended(each),
    );
    if (differences.length === 0) return undefined;
    const effects = [...new Set(differences.map(describeEffect))].sort(
        (a, b) => Number(b === NEW_NODES) - Number(a === NEW_NODES),
    );
    const sections = effects.map((effect) => {
        // The digests follow from the other differences, which say more.
        const causes = differences
            .filter((each) => describeEffect(each) === effect)
            .sort((a, b) => Number(isDigest(a)) - Number(isDigest(b)));
        const more = causes.length - MAX_DIFFERENCES;
        const shown = causes.slice(0, MAX_DIFFERENCES).map(formatDifference);
        return [effect, ...shown, ...(more > 0 ? [`  and ${more} more`] : [])].join("\n");
    });
    const advice =
        "Never change the record. If a new default means this, and nothing is replaced that the release does not replace anyway, list it in INTENDED of test/unit/sdk/released-declarations.test.ts. Otherwise mend the code. See docs/adr/0073-what-an-upgrade-keeps.md.";
    return [...sections, advice].join("\n\n");
}

function listDifferences(whole: Difference): readonly Difference[] {
    const { path, released, today } = whole;
    if (JSON.stringify(released) === JSON.stringify(today)) return [];
    if (!hasParts(released) || !hasParts(today)) return [whole];
    if (Array.isArray(released) && released.length !== today.length) return [whole];
    const parts = Object.keys({ ...released, ...today }).flatMap((key) =>
        listDifferences({ path: [...path, key], released: released[key], today: today[key] }),
    );
    // If no part differs, their order does.
    return parts.length > 0 ? parts : [whole];
}

function hasParts(value: unknown): value is Readonly<Record<string, unknown>> {
    return typeof value === "object" && value !== null;
}

/** A newer SDK of another provider may declare more of its outputs secret, whichever release of this package runs. */
function addsSecrets({ path, released = "", today = "" }: Difference): boolean {
    if (path[1] !== "additionalSecretOutputs") return false;
    const split = (names: unknown): readonly string[] => String(names).match(/\w+/g) ?? [];
    return split(released).every((name) => split(today).includes(name));
}

function isDigest({ released }: Difference): boolean {
    return typeof released === "string" && /^[0-9a-f]{16,64}$/.test(released);
}

function describeEffect({ path, released, today }: Difference): string {
    const [resource = "", part] = path;
    if (NODE_INPUTS.test(path.join(" "))) return NEW_NODES;
    if (part === undefined && released === undefined) return "This creates a resource in every user's stack.";
    if (part === undefined && today === undefined) return DELETED;
    if (part === "parents") return MOVED;
    if (part === "protect" && today === undefined) return UNPROTECTED;
    if (part === "additionalSecretOutputs") return LEAKED;
    if (part !== "inputs")
        return "This changes what Pulumi may delete, replace or overwrite in every user's stack.";
    if (resource.startsWith("aws:"))
        return "This updates or replaces a resource in every user's AWS account.";
    if (resource.startsWith("kubernetes:"))
        return "This updates or replaces an object in every user's Kubernetes cluster.";
    if (/^vault:|:VaultInitialization /.test(resource))
        return "This changes the configuration of every user's Vault.";
    return "This shows as a change in every user's preview.";
}

/** Shows the lines from the first to the last that differ. */
function formatDifference({ path: [resource = "", ...property], released, today }: Difference): string {
    const [before, after] = [toLines(released), toLines(today)];
    while (before.length > 0 && before[0] === after[0]) for (const lines of [before, after]) lines.shift();
    while (before.length > 0 && before.at(-1) === after.at(-1))
        for (const lines of [before, after]) lines.pop();
    const column = Array.from(before[0] ?? "").findIndex(
        (character, index) => character !== after[0]?.[index],
    );
    const shorten = (line: string): string => {
        const start = line.length > MAX_WIDTH && column > MAX_WIDTH / 2 ? column - MAX_WIDTH / 2 : 0;
        const end = start + MAX_WIDTH;
        return `${start > 0 ? "…" : ""}${line.slice(start, end)}${line.length > end ? "…" : ""}`;
    };
    const show = (sign: string, lines: readonly string[]): readonly string[] => [
        ...lines.slice(0, MAX_LINES).map((line) => `    ${sign} ${shorten(line)}`),
        ...(lines.length > MAX_LINES ? [`    ${sign} …`] : []),
    ];
    const heading = property.length === 0 ? resource : `${resource}: ${property.join(" > ")}`;
    return [`  ${heading}`, ...show("-", before), ...show("+", after)].join("\n");
}

function toLines(value: unknown): string[] {
    return value === undefined ? [] : stringify(value, { lineWidth: 0 }).trimEnd().split("\n");
}
