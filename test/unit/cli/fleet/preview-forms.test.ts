/** Each form of Pulumi's real output gives the same comment, or one that says that it could not be read. */
import { describe, expect, test } from "@jest/globals";
import { formatPreviewComment, judgePreview } from "../../../../cli/fleet/preview-comment";
import { listVisibleBlocks, readRecordedPreview as read } from "../../../support/fleet/previews";

const [PLAIN, DIFF, SAME] = [read("plain"), read("diff"), read("sames-diff")];
const commentOn = (output: string): string => formatPreviewComment({ stack: "prod", output });
/** Only the usual form counts the resources with errors. */
const show = (output: string): readonly string[] =>
    listVisibleBlocks(commentOn(output.replace(/ {4}\d+ errored\n/, "")));

test("the usual form shows and counts everything", () => {
    expect(judgePreview({ stack: "prod", output: PLAIN })).toEqual({
        ...{ id: "accounts/prod", verdict: "passed", complete: true, changesAccess: true },
        ...{ gains: 2, losses: 1, removedGates: 1, changesOutputs: true },
        ...{ openToStrangers: false, confirmedLockout: false, confirmedRemoval: false },
    });
    for (const text of ["+ eve", "+ ci", "`guests`", "This is the second.", '+ [1]: "eve"'])
        expect(show(PLAIN).join()).toContain(text);
});

test.each([
    ["diff", "plain"],
    ["urns", "plain"],
    ["show-diff", "plain"],
    ["refused-diff", "refused"],
    ["output-diff", "output"],
])("%s gives the comment of %s", (name, usual) => {
    expect(show(read(name))).toEqual(show(read(usual)));
});

test("violations are the same in both forms, also those of the whole stack", () => {
    const list = (name: string, edit = (text: string) => text) =>
        show(edit(read(name))).filter((block) => /^(>|###)/.test(block));
    expect(list("policy-diff")).toEqual(list("policy"));
    const ofStack = (text: string): string => text.replace(/(no-world-open-rule) {2}\(.*?\)/, "$1");
    expect(list("policy-diff", ofStack)).toEqual(list("policy", ofStack));
    expect(list("policy", ofStack).join()).toMatch(
        /: refused.*`no-world-open-rule` \(mandatory\) on `the stack`/s,
    );
});

test("a crash fails, and so does an unexpected change, which is still counted", () => {
    expect(commentOn(read("crash-diff"))).toMatch(/: failed\n[^]*The program broke/);
    expect(commentOn(read("expect"))).toMatch(
        /: failed\. 1 gate is removed\. 1 loses access, 2 gain\n[^]*no changes were expected/,
    );
});

test("a changed output is a change, and an unchanged one is none", () => {
    expect(show(read("output")).join()).toMatch(/\+ \[1\]: "eve"/);
    expect(commentOn(read("output"))).not.toContain("Nothing would change.");
    expect(commentOn(SAME)).toContain("passed\n\nNothing would change.\n");
    for (const output of [SAME, read("same")])
        expect(judgePreview({ stack: "prod", output })).toMatchObject({
            changesAccess: false,
            changesOutputs: false,
        });
});

test.each(["secret-output", "suppressed-output"])("%s, which Pulumi does not show, is not denied", (name) => {
    expect(commentOn(read(name))).toContain("passed\n\nNo resource would change.");
    expect(judgePreview({ stack: "prod", output: read(name) })).toMatchObject({
        changesAccess: false,
        changesOutputs: null,
    });
});

test("an unknown policy leaves the verdict incomplete", () => {
    expect(judgePreview({ stack: "prod", output: read("unknown") })).toMatchObject({
        verdict: "passed",
        complete: false,
        losses: null,
    });
});

test.each(["0.6.0", "0.6.0-diff"])("%s, which has no marks, is not counted as zero", (name) => {
    const verdict = judgePreview({ stack: "prod", outcome: "success", output: read(name) });
    expect(verdict).toMatchObject({ complete: false, gains: null, losses: null });
    expect(commentOn(read(name))).toContain("This comment may lack changes of access.");
});

describe.each([
    ["the usual form", PLAIN],
    ["--diff", DIFF],
])("%s", (_form, output) => {
    const stamp = (prefix: (index: number) => string): string =>
        output
            .split("\n")
            .map((line, index) => `${prefix(index)}${line}`.trimEnd())
            .join("\r\n");

    test.each<[string, (index: number) => string]>([
        ["GitHub Actions", (index) => `2027-01-04T14:53:18.${index}Z `],
        ["gh run view", (index) => `preview\tRun pulumi (prod)\t2027-01-04T14:53:18.${index}Z `],
        ["GitLab", (index) => `2027-01-04T14:53:18.${index}Z 01${index % 3 === 0 ? "E" : "O"} `],
        ["Jenkins", (index) => `[2027-01-04T14:53:18.${index}Z] `],
        ["Jenkins' console", (index) => `14:53:${index}  `],
        ["ts, at the end of a month", (index) => (index < 9 ? "Jan 31 23:59:59 " : "Feb  1 00:00:00 ")],
        ["Docker Compose", (index) => `pulumi-1  | 2027-01-04T14:53:18.${index}Z `],
        ["BuildKit", (index) => `#8 ${index}.25 `],
    ])("is read with the timestamps of %s", (_name, prefix) => {
        expect(show(`Started by a user\n${stamp(prefix)}\nFinished`)).toEqual(show(output));
    });

    test("is read where GitLab splits a line", () => {
        const time = "2027-01-04T14:53:18.1Z 01O";
        expect(show(stamp(() => `${time} `).replaceAll("Who gets", `Who\n${time}+ gets`))).toEqual(
            show(output),
        );
    });

    test("shows a warning of the command itself, but not that of a new version", () => {
        expect(show(`warning: The backend is deprecated.\n${output}`)).toContain(
            "> [!WARNING]\n> `The backend is deprecated.`",
        );
        expect(
            show(`${output}warning: A new version of Pulumi is available. To upgrade, run\n   $ curl\n`),
        ).toEqual(show(output));
    });

    test("without any one line, never passes with less", () => {
        const lines = output.split("\n");
        const { gains, losses, removedGates } = judgePreview({ stack: "prod", output });
        for (const index of lines.keys()) {
            const rest = lines.filter((_, other) => other !== index).join("\n");
            const verdict = judgePreview({ stack: "prod", outcome: "success", output: rest });
            if (!verdict.complete) continue;
            expect(verdict).toMatchObject({ gains, losses, removedGates });
            expect(show(rest).join()).toMatch(/^(?=[^]*\n- bob)(?=[^]*\n\+ eve)(?=[^]*\n\+ ci)/);
        }
    });

    test("cut off at any line, never passes with less", () => {
        const lines = output.split("\n");
        const parts = lines.flatMap((_, index) => [lines.slice(0, index), lines.slice(index)]);
        for (const part of parts) {
            const verdict = judgePreview({ stack: "prod", outcome: "success", output: part.join("\n") });
            if (verdict.verdict !== "unreadable")
                expect(verdict).toEqual(judgePreview({ stack: "prod", output }));
        }
    });
});

test("with --diff, a list in a warning is not taken for rows", () => {
    const output = DIFF.replace("  This is the second.", "- an item");
    expect(judgePreview({ stack: "prod", output }).verdict).toBe("passed");
});

test("with --diff, the tables are found if standard error comes before or after standard output", () => {
    const stdout = read("diff-stdout");
    const messages = /^\[portcullis lines.*\nWho gets in at AWS(.*\n){4}/m.exec(DIFF)?.[0] ?? "";
    for (const output of [stdout + messages, messages + stdout])
        expect(judgePreview({ stack: "prod", output })).toMatchObject({ verdict: "passed", gains: 1 });
});

test.each([
    ["lacks the start", ""],
    ["lacks the start", '{ "steps": [], "changeSummary": { "same": 3 } }'],
    ["lacks the start", "shop: 3 unchanged\nWho gets in at AWS: 1 gains access\n+ eve\n"],
    ["lacks the start", SAME.replace(/unchanged\n$/, "")],
    ["another command", read("destroy")],
    ["more than one run", SAME + PLAIN],
    ["more than one run", `${PLAIN}Updating (prod):\n`],
    ["standard error", read("diff-stdout")],
    ["for a terminal", PLAIN.replace("\nLoading", "\n     Type      Name      Plan     Info$&")],
    ["for a terminal", DIFF.replace("\nwarning: A", "\n@ previewing update...|\b \bwarning: A")],
    ["different prefixes", DIFF.replaceAll(/^(?!warning: A)/gm, "14:53:18 ")],
    ["unknown form", PLAIN.replace("Diagnostics:", "Messages:")],
    ["unknown form", PLAIN.replace(/^ {4}warning: A.*\n/m, "")],
    ["unknown form", PLAIN.replace(/^ {4}\+ eve.*\n/m, "")],
    ["unknown form", DIFF.replace(/^\[portcullis lines.*\n/m, "")],
    ["unknown form", PLAIN.replace(/^ {4}\[portcullis lines.*\n/m, "")],
    ["unknown form", PLAIN.replace(/^ {4}Who gets in at AWS.*\n/m, "")],
    ["everything that it deletes", PLAIN.replace(/.*FederatedCredentials guests delete.*\n/g, "")],
])("a text is not read, and nothing is counted as zero: %s (%#)", (problem, output) => {
    const preview = { stack: "prod", outcome: "success", output } as const;
    const [visible = ""] = formatPreviewComment(preview).split("<details>");
    expect(visible).toMatch(new RegExp(`: could not read the text\n\n.*\n.*${problem}.*\`pulumi preview `));
    expect(visible).not.toMatch(/passed|Nothing would change/);
    expect(Object.values(judgePreview(preview))).not.toContain(0);
    expect(judgePreview(preview).changesAccess).not.toBe(false);
});

test("without a message, --diff only passes if the command is said to", () => {
    const output = SAME.replaceAll(/^(warning: |\[portcullis).*\n/gm, "");
    expect(judgePreview({ stack: "prod", output }).verdict).toBe("unreadable");
    expect(judgePreview({ stack: "prod", outcome: "success", output })).toMatchObject({
        verdict: "passed",
        changesAccess: null,
    });
});

test.each([
    "debug: RegisterResource RPC finished: key,,,SECRET",
    '{"time":"2027-01-04T14:53:18.144346702Z","level":"INFO","msg":"SECRET"}',
    "I0104 14:53:18.144346   12345 rpc.go:75] SECRET",
])("debug logs are not quoted: %s", (line) => {
    const comment = commentOn(PLAIN.replace("Diagnostics:", `${line}\n$&`));
    expect(comment).toContain("could not read the text");
    expect(comment).not.toContain("SECRET");
});
