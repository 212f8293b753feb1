/** Reads the text of `up` and `status` as the account's people do. A sentence that they do not know fails the test. */
import assert from "node:assert/strict";

/** An entry of one of the stack's outputs. */
export interface Source {
    readonly output: "certificates" | "accessKeys";
    readonly name: string;
}

export interface Handover extends Source {
    /** What to add to `inUse` afterwards. */
    readonly confirmation?: string | undefined;
    /** The day until which the earlier credential is promised to work. */
    readonly deadline?: string | undefined;
}

export interface Steps {
    readonly handovers: Handover[];
    needsUpdate: boolean;
    /** Where the update must run, if not in the pipeline. */
    sourceAddress?: string | undefined;
}

export type Ending = "drop the previous authority" | "replace the authority" | "rename the client";

/** A pattern, and what it asks for. One without a function only informs. */
type Phrase = readonly [RegExp, ((groups: Partial<Record<string, string>>, steps: Steps) => void)?];

const askForUpdate: Phrase[1] = (_groups, steps) => (steps.needsUpdate = true);

const KEY_HANDOVER: Phrase = [
    /^Give its holder the new key, from the output `accessKeys\["(?<name>\w+)"\]`\.(?: Do so (?:by (?<deadline>\S+)|at once)[^.]*\.)?(?: Once it is in use, add "(?<confirmation>\w+)" to `inUse`, and run `pulumi up`\.)?/,
    ({ name = "", ...rest }, { handovers }) => handovers.push({ output: "accessKeys", name, ...rest }),
];

const STATUS_PHRASES: readonly Phrase[] = [
    [/^(?:in \d+ \w+|\d+ \w+ ago) [\d-]+ account: the [A-Za-z ]+ "[\w ]+"(?: \(\w+\))?/],
    // The update itself says what to hand out.
    [/^Run `pulumi up`(?: in the last \d+d of its \w+)?(?:, and hand out the new \w+)?\./, askForUpdate],
    // The hand-over has to wait for this update, which prints it again.
    [/^Run `pulumi up` to finish the last update\. Give [^.]*\. Once it is in use[^.]*\./, askForUpdate],
    [/^Run `pulumi up`, which uploads the renewed certificate\./, askForUpdate],
    [
        /^The account accepts no certificate from an expired CA, so run it from a backup address: (?<address>[\d.]+)\/32\./,
        ({ address }, steps) => (steps.sourceAddress = address),
    ],
    [
        /^Give "(?<name>\w+)" the new certificate from the output `certificates`\. Once it is in use, add "(?<confirmation>\w+)" to `inUse`, and run `pulumi up`\./,
        ({ name = "", confirmation }, { handovers }) =>
            handovers.push({ output: "certificates", name, confirmation }),
    ],
    KEY_HANDOVER,
];

const UPDATE_PHRASES: readonly Phrase[] = [
    [/^Hand out the new certificates, from the output `certificates`, to:/],
    [
        /^(?<names>\w+(?:, \w+)*) (?:before their first call|before (?<deadline>[\d-]+), when the earlier one expires|now: the earlier one expired on [\d-]+)/,
        ({ names = "", deadline }, { handovers }) => {
            for (const name of names.split(", ")) handovers.push({ output: "certificates", name, deadline });
        },
    ],
    [/^Confirm each once it is in use, or at once if only Pulumi uses it:/],
    [
        /^(?<name>\w+): add "(?<confirmation>\w+)" to `inUse`/,
        ({ name, confirmation }, { handovers }) =>
            Object.assign(handovers.find((item) => item.name === name) ?? assert.fail(name), {
                confirmation,
            }),
    ],
    [/^The access key "[^"]+" is now \w+\./],
    KEY_HANDOVER,
    // This team keeps README's setup, against this advice.
    [/^warning: The CA's private key is in the state\..*? See \S*docs\/start\/outscale-production\.md\./],
];

/** The tables of who gets in: a heading, and rows that are indented or marked. */
const TABLE =
    /^(?:This update (?:grants|adds rules)|Who gets in|Removed from the program|Still admitted|These rules, which).*(?:\n[ +~-].*)*/gm;
/** The sections of `status` that ask for nothing. */
const INFORMATION =
    /^(?:project\/stack|Expires in more than|Replaced, but|Access to |Notes and warnings|OK:)/;

export function readUpdate(printed: readonly string[]): Steps {
    return readSteps(printed.join("\n").replaceAll(TABLE, ""), UPDATE_PHRASES);
}

export function readStatus(details: string): Steps {
    const sections = details.split("\n\n").filter((section) => !INFORMATION.test(section));
    return readSteps(sections.map((section) => section.replace(/^.*/, "")).join(" "), STATUS_PHRASES);
}

/** Returns the ways that `status` offers to end a certificate before it expires. */
export function readEndings(details: string, shortSerial: string): readonly Ending[] {
    const section = readSection(details, "Replaced, but still valid:");
    const step = new RegExp(`${shortSerial}.*?(Let it expire.*?)(?: in \\d+ |$)`).exec(section)?.[1];
    switch (step?.replace("Let it expire. To invalidate it sooner, ", "")) {
        case "set `authority.keepPrevious: false` once the new certificates are in use.":
            return ["drop the previous authority"];
        case "raise `authority.generation` with `authority.keepPrevious: true`, and set `authority.keepPrevious: false` once the new certificates are in use. Or rename the client and its common name throughout the program, which invalidates its current certificate too.":
            return ["replace the authority", "rename the client"];
        case undefined:
            return [];
        default:
            return assert.fail(`Nobody understands how to end ${shortSerial}: ${section}`);
    }
}

/** Returns a section of `status` on one line, or "". */
export function readSection(text: string, heading: string): string {
    return unwrap(text.split("\n\n").find((section) => section.startsWith(heading)) ?? "");
}

export function unwrap(text: string): string {
    return text.replaceAll(/\s+/g, " ").trim();
}

function readSteps(text: string, phrases: readonly Phrase[]): Steps {
    const steps: Steps = { handovers: [], needsUpdate: false };
    let rest = unwrap(text);
    while (rest !== "") {
        const [pattern, apply] =
            phrases.find(([candidate]) => candidate.test(rest)) ?? assert.fail(`Nobody understands: ${rest}`);
        apply?.(pattern.exec(rest)?.groups ?? {}, steps);
        rest = rest.replace(pattern, "").trimStart();
    }
    return steps;
}
