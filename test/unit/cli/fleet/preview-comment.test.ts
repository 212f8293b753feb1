import { readFileSync } from "node:fs";
import { describe, expect, test } from "@jest/globals";
import {
    formatCommentMarker,
    formatPreviewComment,
    judgePreview,
} from "../../../../cli/fleet/preview-comment";
import {
    CONFIRMED_LOCKOUT,
    CONFIRMED_REMOVAL,
    OPEN_TO_STRANGERS,
} from "../../../../provider/shared/access/table";
import { readReadmeRefusal } from "../../../support/shared/pages";
import { markTable } from "../../../support/fleet/previews";
import { attachMark, toLogEntries } from "../../../../provider/shared/text/marks";
import { toWarnings, type Message } from "../../../../provider/shared/access/result";
import { formatEntry } from "../../../support/shared/results";

const RUNNING = "    pulumi:pulumi:Stack shop-prod running [portcullis running]";

/** Returns a whole preview, in which the stack's own resource has these messages. */
const printMessages = (...lines: readonly string[]): string =>
    `Previewing update (prod):\n${RUNNING}\nDiagnostics:\n  pulumi:pulumi:Stack (shop-prod):\n${lines.map((line) => `    ${line}\n`).join("")}\nResources:\n    ~ 1 to update\n`;

const printResults = (...messages: readonly Message[]): string =>
    printMessages(
        ...toLogEntries(messages).flatMap((entry) =>
            formatEntry({ ...entry, text: attachMark(entry) }).split("\n"),
        ),
    );

const REASON = [
    "This change would lock out operator. Nothing was changed.",
    "  What would remain:  198.51.100.7/32 (backup)",
    "  To fix it:          keep a rule that admits operator from anywhere",
];
const TYPE = "pulumi-nodejs:dynamic/outscale:ApiAccessPlan";
const FIRST = `${TYPE} resource 'account-plan' has a problem:`;
const REFUSED = `Previewing update (prod):
    pulumi:pulumi:Stack gatehouse-prod running warning: an old thing
@ previewing update.....
    ${TYPE} account-plan  error: ${FIRST}
    ${TYPE} account-plan  1 error
Diagnostics:
  ${TYPE} (account-plan):
    error: ${FIRST}
${REASON.map((line) => `    ${line}`).join("\n")}

  pulumi:pulumi:Stack (gatehouse-prod):
    warning: an old thing
    error: preview failed

Resources:
    5 unchanged
    1 errored
`;

test("a component's refusal is one too where an argument was an output", () => {
    const output = `Diagnostics:
  pulumi:pulumi:Stack (p-dev):
    error: Running program '/p/index.ts' failed with an unhandled exception:
    PortcullisError: error serializing property "metadata": error serializing property "metadata": GatewayTls "web" is refused:
        - listeners[0].hostname: Invalid host name.
       Correct the program, and run it again.
        at refusal (/p/refusal.js:30:10)
`;
    const comment = formatPreviewComment({ stack: "dev", outcome: "failure", output });
    expect(comment).toContain("### Preview of `dev`: refused");
    expect(comment).not.toContain("refusal.js");
});

test("the guide shows the comment for README's refusal", () => {
    const output = `Diagnostics:\n  ${TYPE} (account-plan):\n    error: ${FIRST}\n${readReadmeRefusal().replaceAll(/^/gm, "    ")}\n`;
    const comment = formatPreviewComment({ stack: "prod", outcome: "failure", output });
    expect(readFileSync("docs/start/pull-requests.md", "utf8")).toContain(
        comment.slice(comment.indexOf("###")),
    );
});

describe("of a refused preview", () => {
    const comment = formatPreviewComment({ stack: "prod", outcome: "failure", output: REFUSED });

    test("the comment is this", () => {
        expect(comment).toBe(`<!-- portcullis preview: gatehouse/prod -->

Project \`gatehouse\`

### Preview of \`prod\`: refused

> [!CAUTION]
> **\`account-plan\`**
>
> \`\`\`text
${REASON.map((line) => `> ${line}`).join("\n")}
> \`\`\`

> [!WARNING]
> \`an old thing\`

- \`5 unchanged\`
- \`1 errored\`

<details>
<summary>What the preview printed</summary>

\`\`\`text
Previewing update (prod):
    ${TYPE} account-plan  1 error
\`\`\`

</details>
`);
    });
});

test("a preview that passed says what would change", () => {
    const output = "Previewing update (prod):\n +  a:b:C name create \nResources:\n    + 2 to create\n";
    expect(formatPreviewComment({ stack: "prod", outcome: "success", output })).toBe(
        `<!-- portcullis preview: prod -->

The output names no project. Other comments on \`prod\` may be out of date.

### Preview of \`prod\`: passed

- \`+ 2 to create\`

<details>
<summary>What the preview printed</summary>

\`\`\`text
Previewing update (prod):
 +  a:b:C name create
\`\`\`

</details>
`,
    );
});

test("what still waits for somebody stands first, and the preview has not simply passed", () => {
    const waits =
        'payments: To create "payments" as crypto user: the manifest 0a1b has 1 of 2 approvals (alice)';
    const output = `Previewing update (prod):
    pulumi:pulumi:Stack gatehouse-prod running warning: ${waits}
    pulumi:pulumi:Stack gatehouse-prod running [portcullis running]
 +  ${TYPE} payments create
Diagnostics:
  pulumi:pulumi:Stack (gatehouse-prod):
    warning: ${waits}
    info: quorum: nothing

Resources:
    + 1 to create
`;
    expect(formatPreviewComment({ stack: "prod", outcome: "success", output })).toBe(
        `<!-- portcullis preview: gatehouse/prod -->

Project \`gatehouse\`

### Preview of \`prod\`: passed, with warnings

> [!WARNING]
> \`${waits}\`

- \`+ 1 to create\`

<details>
<summary>What the preview printed</summary>

\`\`\`text
Previewing update (prod):
 +  ${TYPE} payments create
info: quorum: nothing
\`\`\`

</details>
`,
    );
});

test("where the engine found its plugins is no warning of what would change", () => {
    const found = "using pulumi-resource-pulumi-nodejs from $PATH at /opt/bin/pulumi-resource-pulumi-nodejs";
    const output = printMessages(`warning: ${found}`);
    const comment = formatPreviewComment({ stack: "prod", outcome: "success", output });
    expect(comment).toContain("### Preview of `prod`: passed\n\n- ");
});

const PACK = `Previewing update (prod):
Policies:
    ❌ account-access@v0.1.0 (local: policy-pack)
        - [mandatory] [severity: critical]  no-world-open-rule  (${TYPE}: world)
          No rule is open.
          The rule "world" allows calls from everywhere.
        - [advisory]  access-key-expires  (outscale:index/accessKey:AccessKey: key)
          A key ends.

Diagnostics:
  pulumi:pulumi:Stack (gatehouse-prod):
    error: preview failed
`;

test("what policies found stands first, the refusals and the advice", () => {
    expect(formatPreviewComment({ stack: "prod", outcome: "failure", output: PACK })).toBe(
        `<!-- portcullis preview: gatehouse/prod -->

Project \`gatehouse\`

### Preview of \`prod\`: refused

> [!CAUTION]
> **\`no-world-open-rule\` (mandatory) on \`world\`**
>
> \`No rule is open.\`
> \`The rule "world" allows calls from everywhere.\`

> [!WARNING]
> **\`access-key-expires\` (advisory) on \`key\`**
>
> \`A key ends.\`

<details>
<summary>What the preview printed</summary>

\`\`\`text
Previewing update (prod):
\`\`\`

</details>
`,
    );
});

test("errors that are no refusals stand as they are, and the preview has failed", () => {
    const output = `Diagnostics:
  pulumi:pulumi:Stack (x-prod):
    error: Running program failed:
    TypeError: x is not a function
        at main (index.ts:1:1)

`;
    const comment = formatPreviewComment({ stack: "prod", outcome: "failure", output });
    expect(comment).toContain("### Preview of `prod`: failed");
    expect(comment).toContain(
        "```text\nRunning program failed:\nTypeError: x is not a function\n    at main (index.ts:1:1)\n```",
    );
});

test("a component's refusal stands there once, without the calls that led to it", () => {
    const reasons = "  - listeners[0].hostname: It has capital letters.\n      - port: 0 is no port.";
    const output = `Diagnostics:
  pulumi:pulumi:Stack (p-prod):
    error: Unhandled exception: PortcullisError: GatewayTls "edge" is refused for 2 reasons:
    ${reasons}
     Correct the program, and run it again.
        at refusal (/app/refusal.ts:9:12)
    error: GatewayTls "edge" is refused for 2 reasons:
    ${reasons}
     Correct the program, and run it again.

Resources:
    1 errored
`;
    const comment = formatPreviewComment({ stack: "prod", outcome: "failure", output });
    expect(comment).toContain("### Preview of `prod`: refused");
    expect(comment.split("capital letters")).toHaveLength(2);
    expect(comment).not.toMatch(/refusal\.ts/);
});

test("an error before anything was previewed stands on top", () => {
    const output = "Logging in…\nerror: incorrect passphrase\n  set PULUMI_CONFIG_PASSPHRASE\n";
    const comment = formatPreviewComment({ stack: "prod", outcome: "failure", output });
    expect(comment).toContain(
        "failed\n\n```text\nincorrect passphrase\n  set PULUMI_CONFIG_PASSPHRASE\n```\n\n<details>",
    );
});

test("a preview without changes says so in a line of its own", () => {
    const output = "Previewing update (prod):\n\nResources:\n    7 unchanged\n\nDuration: 2s\n";
    const comment = formatPreviewComment({ stack: "prod", outcome: "success", output });
    expect(comment).toMatch(/^No resource would change\. .*$/m);
    const warned = `${output}\nDiagnostics:\n  a:\n    warning: a key ends\n`;
    expect(formatPreviewComment({ stack: "prod", outcome: "success", output: warned })).not.toMatch(/^No/m);
});

test("output that has another form is kept whole", () => {
    const output = "No stack named 'prod' was found.";
    const comment = formatPreviewComment({ stack: "prod", outcome: "failure", output });
    expect(comment).toContain("### Preview of `prod`: failed, and could not read the text");
    expect(comment).toContain(`\`\`\`text\n${output}\n\`\`\``);
});

describe("what a program names can do nothing to the comment", () => {
    const hostile = "@team <img src=x> [here](https://example.org) ```\n</details>";
    const output = (text: string): string => `Diagnostics:
  ${TYPE} (plan):
    error: ${TYPE} resource 'plan' has a problem: ${text}
  x:y:Z (name):
    warning: ${text}
`;

    test("in a refusal", () => {
        const reason = hostile.replace("\n", " ");
        const comment = formatPreviewComment({ stack: "prod", outcome: "failure", output: output(reason) });
        const callout = comment.slice(0, comment.indexOf("<details>"));
        expect(callout).toContain("> ````@team <img src=x> [here](https://example.org) ``` </details>````");
    });

    test("in a block of code, whose fence is longer", () => {
        const comment = formatPreviewComment({
            stack: "prod",
            outcome: "failure",
            output: "````\n</details>",
        });
        expect(comment).toContain("`````text\n````\n</details>\n`````");
    });

    test("in the stack's name", () => {
        expect(formatCommentMarker("a--> b")).toBe("<!-- portcullis preview: a-b -->");
    });
});

describe("a refusal is told as one", () => {
    const outputOf = (name: string, reason: string): string => `Diagnostics:
  ${TYPE} (${name}):
    error: ${TYPE} resource '${name}' has a problem: ${reason}
`;

    test.each(["old Mac line\rsecond", "pasted\u2028text", "next\u0085line", "it's", "two\n\nparts", "a: b"])(
        "of a resource called %j",
        (name) => {
            const output = outputOf(name, `This change would lock out ${name}.`);
            const comment = formatPreviewComment({ stack: "prod", outcome: "failure", output });
            expect(comment).toContain("### Preview of `prod`: refused\n\n> [!CAUTION]\n");
            expect(comment).toContain("This change would lock out ");
        },
    );

    test("of a policy, whose resource's name may hold anything", () => {
        const output = `Policies:
        - [mandatory]  no-world-open-rule  (${TYPE}: a: b
c)
          No rule is open.
`;
        expect(formatPreviewComment({ stack: "prod", outcome: "failure", output })).toContain(
            "refused\n\n> [!CAUTION]\n> **`no-world-open-rule` (mandatory) on `a: b`**",
        );
    });

    test("also where hundreds are: whole ones as far as there is room, and the number of the others", () => {
        const reason = `would lock out ${"`x` ".repeat(100)}`;
        const many = Array.from({ length: 300 }, (_, index) =>
            outputOf(`rule-${index}`, `${index} ${reason}`).replace("Diagnostics:\n", ""),
        );
        const output = `Diagnostics:\n${many.join("\n")}`;
        const comment = formatPreviewComment({ stack: "prod", outcome: "failure", output });
        expect(comment.length).toBeLessThan(65_536);
        const told = comment.match(/\[!CAUTION\]/g)?.length ?? 0;
        expect(told).toBeGreaterThan(100);
        expect(comment).toContain(
            `\n\nThere are ${300 - told} more messages in the log of the workflow's run.\n`,
        );
    });
});

test.each([10, 70_000, 500_000])("the comment is one that GitHub takes, of %d lines", (lines) => {
    const change = Array.from({ length: lines }, (_, index) => ` +  a:b:C name-${index} create`).join("\n");
    const comment = formatPreviewComment({
        stack: "prod",
        outcome: "failure",
        output: `${change}\n${REFUSED}`,
    });
    expect(comment.length).toBeLessThan(65_536);
    expect(comment.split(REASON[0] ?? "")).toHaveLength(2);
    expect(comment.trimEnd().endsWith("</details>")).toBe(true);
});

test.each([[[]], [['With the provider "shop":']]])(
    "who gets in stands above the counts, once, after %j",
    (account) => {
        const table = [
            ...account,
            "Who gets in at the account: 2 lose access, 3 gain",
            "- everybody (0.0.0.0/0), Cockpit's own address",
            "+ operator, pipeline    with their certificates, from anywhere",
            "+ 192.0.2.10/32         with an access key alone (backup)",
        ];
        const stack = "pulumi:pulumi:Stack gatehouse-prod";
        const output = `Previewing update (prod):
 +  ${stack} create
 +  ${stack} create [portcullis running]
 +  ${stack} create ${markTable(table)[0] ?? ""}
 +  pulumi-nodejs:dynamic/outscale:Ca account-ca-1 create
Diagnostics:
  pulumi:pulumi:Stack (gatehouse-prod):
${markTable(table)
    .map((line) => `    ${line}`)
    .join("\n")}

Resources:
    + 15 to create
`;
        const comment = formatPreviewComment({ stack: "prod", outcome: "success", output });
        const text = `\`\`\`diff\n${table.join("\n")}\n\`\`\`\n\n- \`+ 15 to create\``;
        expect(comment).toContain(text);
        expect(comment.split("with an access key alone (backup)")).toHaveLength(2);
        expect(comment).not.toContain("Diagnostics");
        expect(comment).toContain("account-ca-1 create");
    },
);

test.each([
    ["refused", REFUSED],
    ["passed", printMessages("warning: Vault answers with an error: no token")],
    ["failed", "error: no login\n"],
    ["failed", printMessages().replace("Resources:", "error: no changes were expected\n$&")],
    ["unreadable", printMessages("error: preview failed")],
])("without an outcome, a preview is found to be %s", (verdict, output) => {
    expect(judgePreview({ stack: "prod", output })).toMatchObject({ verdict });
});

test("a refusal stands although the command is said to have passed", () => {
    expect(judgePreview({ stack: "prod", outcome: "success", output: REFUSED }).verdict).toBe("refused");
});

describe("the tables of several gates", () => {
    const tableOf = (name: string, rowCount: number): string[] => [
        `Who gets in at the network of Vault "${name}": 1 loses access, ${rowCount} gain`,
        `- the office of ${name}`,
        ...Array.from({ length: rowCount }, (_, index) => `+ 10.0.${index}.0/24: as a client of ${name}`),
    ];
    const commentOn = (resources: readonly (readonly string[])[]): string => {
        const messages = resources.map(
            (lines, index) => `  a:b:C (r${index}):\n${lines.map((line) => `    ${line}\n`).join("")}\n`,
        );
        const output = `Previewing update (prod):\n${RUNNING}\nDiagnostics:\n${messages.join("")}Resources:\n    ~ 1 to update\n`;
        return formatPreviewComment({ stack: "prod", outcome: "success", output });
    };

    test("are not taken for the rest of a warning", () => {
        const [first, second] = [tableOf("a", 1), ['With the provider "shop":', ...tableOf("b", 1)]];
        const comment = commentOn([
            ["warning: one", ...markTable(first), "warning: two", ...markTable(second)],
        ]);
        const blocks = [first, second].map((table) => `\`\`\`diff\n${table.join("\n")}\n\`\`\`\n\n`);
        expect(comment).toContain(
            `> \`one\`\n\n> [!WARNING]\n> \`two\`\n\n${blocks.join("")}- \`~ 1 to update\``,
        );
    });

    test("all keep their losses, beside long tables and many warnings", () => {
        const long = Array.from({ length: 30 }, (_, index) => tableOf(`long-${index}`, 2_000));
        const warnings = Array.from(
            { length: 100 },
            (_, index) => `warning: ${index} ${"word ".repeat(200)}`,
        );
        const short = tableOf("short", 10);
        const comment = commentOn([warnings, ...[...long, short].map(markTable)]);
        expect(comment.length).toBeLessThan(65_536);
        expect(comment.match(/\n- the office of/g)).toHaveLength(31);
        expect(comment).toContain(short.join("\n"));
        expect(comment).toMatch(/… \d+ more lines are in the workflow's log\n/);
        expect(comment).toContain("- `~ 1 to update`");
    });

    test("keep gains beside thousands of losses, and all are counted", () => {
        const rows = (sign: string): string[] =>
            Array.from({ length: 3_000 }, (_, index) => `${sign} user-${index}`);
        const comment = commentOn([
            markTable(["Who gets in at AWS: 3000 lose access, 3000 gain", ...rows("-"), ...rows("+")]),
        ]);
        expect(comment).toContain("passed. 3000 lose access, 3000 gain\n");
        expect(comment).toMatch(/3000 gain\n- user-0\n[^]*\n- user-999\n[^]*\n\+ user-999\n[^]*more lines/);
    });

    test("keep the rows below a heading of their own", () => {
        const table = [...tableOf("a", 1), "Removed from the program, but still admitted:", "  bob"];
        expect(commentOn([markTable(table)])).toContain(`${table.join("\n")}\n\`\`\``);
    });

    test("are summed up in the heading", () => {
        expect(commentOn([tableOf("a", 0), tableOf("b", 1)].map(markTable))).toContain(
            "`prod`: passed. 2 lose access, 1 gains\n",
        );
    });

    test("are counted if there are too many for any comment", () => {
        const comment = commentOn(
            Array.from({ length: 1_000 }, (_, index) => markTable(tableOf(`n${index}`, 5))),
        );
        expect(comment.length).toBeLessThan(65_536);
        const shownCount = comment.split("Who gets in").length - 1;
        expect(comment).toContain(`There are ${1_000 - shownCount} more messages`);
        expect(comment).toContain("passed. 1000 lose access, 5000 gain\n");
    });
});

const GATE = "portcullis:index:FederatedCredentials";

test.each([
    [` -  ${GATE} sso delete `, "disables this AWS sign-in"],
    [` -  ${GATE} sso delete[retain] `, "leaves access as it is"],
    [
        `    - ${GATE}: (delete)\n        [urn=urn:pulumi:prod::shop::${GATE}::sso]`,
        "disables this AWS sign-in",
    ],
])("a removed gate, which prints nothing itself, is in the heading (%#)", (change, effect) => {
    const output = `Previewing update (prod):\n${change}\nResources:\n    - 1 to delete\n`;
    const comment = formatPreviewComment({ stack: "prod", outcome: "success", output });
    expect(comment).toContain("passed. 1 gate is removed");
    expect(comment).toContain(`FederatedCredentials \`sso\`** ${effect}`);
});

test.each([
    [CONFIRMED_LOCKOUT, "confirmedLockout", "WARNING", { confirmedLockout: true, changesAccess: true }],
    [CONFIRMED_REMOVAL, "confirmedRemoval", "WARNING", { confirmedRemoval: true, changesAccess: true }],
    [OPEN_TO_STRANGERS, "openToStrangers", "CAUTION", { openToStrangers: true, changesAccess: false }],
] as const)("%s: that is in the heading and the verdict", (start, field, kind, verdict) => {
    const preview = { stack: "prod", output: printResults(toWarnings([`${start}: and so on.`], field)) };
    expect(formatPreviewComment(preview)).toContain(`with warnings. ${start}\n\n> [!${kind}]\n> \`${start}`);
    expect(judgePreview(preview)).toMatchObject(verdict);
});

test.each([
    "[portcullis lines=2 rows gains=9]\nWho gets in at AWS: 9 gain access\n+ eve",
    "[portcullis unknown]",
    "x [portcullis confirmedLockout]",
    `${OPEN_TO_STRANGERS}, and it is not known yet`,
])("a name neither forges nor hides a result: %j", (who) => {
    const output = printResults(who, toWarnings([who]), {
        title: who,
        rows: [{ sign: "-", who, how: who }],
        notes: [who],
    });
    expect(judgePreview({ stack: "prod", output })).toMatchObject({
        ...{ complete: true, losses: 1, gains: 0, confirmedLockout: false, openToStrangers: false },
    });
});

test("a name does not pass for the line that keeps the workflow from commenting", () => {
    const output = printResults("Nothing would change.");
    expect(formatPreviewComment({ stack: "prod", output })).not.toMatch(/^Nothing would change\.$/m);
});

test("a refusal that is only logged is one, and the same text without its mark is a failure", () => {
    const judge = (line: string) => judgePreview({ stack: "prod", output: printMessages(line) }).verdict;
    expect([judge("error: No. [portcullis refused]"), judge("error: No.")]).toEqual(["refused", "failed"]);
});

test.each<Message>([
    { title: "AWS", unknown: ["subjects"] },
    { title: "AWS", unchanged: 2, unknown: ["subjects"] },
    toWarnings(["It depends on `ui`."], "unknown"),
])("what is not known yet is not counted as zero: %j", (result) => {
    const preview = { stack: "prod", output: printResults(result) };
    expect(judgePreview(preview)).toMatchObject({
        verdict: "passed",
        complete: false,
        changesAccess: null,
        gains: null,
    });
    expect(formatPreviewComment(preview)).toMatch(/^### .*\. Some access is not known yet$/m);
});

test.each([
    ["prod", printMessages(), "other", "shop/prod", "Project `shop`\n"],
    ["production", printMessages(), undefined, "shop/production", "Project `shop`\n"],
    ["acme/shop/prod", "error: no login", "other", "acme/shop/prod", "###"],
    ["prod", "error: no login", "shop", "shop/prod", "Project `shop`, according to Pulumi.yaml"],
    ["prod", "error: no login", undefined, "prod", "The output names no project."],
])("each project's stack has a marker of its own (%#)", (stack, output, localProject, id, start) => {
    expect(formatPreviewComment({ stack, output, localProject })).toContain(
        `${formatCommentMarker(id)}\n\n${start}`,
    );
});

test("a refusal keeps its reason if a resource's name has the summary's heading as a line", () => {
    const resource = "a:b:C resource 'x\n    Resources:\n    y' has a problem: The reason.";
    const output = `Previewing update (prod):
 +  a:b:C x\nResources:\ny create

Diagnostics:
  a:b:C (x\nResources:\ny):
    error: ${resource}

Resources:
    + 1 to create
`;
    const [told] = formatPreviewComment({ stack: "prod", outcome: "failure", output }).split("<details>");
    expect(told).toContain("The reason.");
});
