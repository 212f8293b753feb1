/** The comment on a plan, and its verdict. */
import { readFileSync } from "node:fs";
import { describe, expect, test } from "@jest/globals";
import {
    formatCommentMarker,
    formatPreviewComment,
    judgePreview,
} from "../../../../cli/fleet/preview-comment";
import { toWarnings, type Message } from "../../../../provider/shared/access/result";
import {
    CONFIRMED_LOCKOUT,
    CONFIRMED_REMOVAL,
    OPEN_TO_STRANGERS,
} from "../../../../provider/shared/access/table";
import { markRefused, toLogEntries } from "../../../../provider/shared/text/log-entries";
import { printPlan } from "../../../support/fleet/previews";
import { declare, listSteps } from "../../../support/review/plans";
import { readReadmeRefusal } from "../../../support/shared/pages";
import { formatEntry } from "../../../support/shared/results";

const commentOn = (messages: readonly string[], more?: object) =>
    formatPreviewComment({ stack: "prod", output: printPlan(messages, more) });
const printResults = (...messages: readonly Message[]): string =>
    printPlan(toLogEntries(messages).map(formatEntry));
const TYPE = "pulumi-nodejs:dynamic/outscale:ApiAccessPlan";
const refuse = (name: string, reason: string) => `error: ${TYPE} resource '${name}' has a problem: ${reason}`;

test("the guide shows the comment for README's refusal", () => {
    const comment = commentOn([refuse("account-plan", `\n${readReadmeRefusal()}`)], { changeSummary: {} });
    expect(readFileSync("docs/start/pull-requests.md", "utf8")).toContain(
        comment.slice(comment.indexOf("###")),
    );
});

test("a plan has its tables, what was not read, its counts and its steps", () => {
    const steps = listSteps(
        [],
        [
            declare("aws:iam/rolePolicyAttachment", "admin", {
                role: "api",
                policyArn: "arn:aws:iam::aws:policy/AdministratorAccess",
            }),
            declare("aws:eks/accessEntry", "ada"),
        ],
    );
    expect(commentOn(["warning: an old thing", "A note."], { steps, changeSummary: { create: 2, same: 1 } }))
        .toBe(`<!-- portcullis preview: shop/prod -->

Project \`shop\`

### Preview of \`prod\`: passed, with warnings. 1 gains access. Some access was not read

> [!WARNING]
> \`an old thing\`

\`\`\`diff
Who gets in at AWS: 1 gains access
+ role api: AdministratorAccess
\`\`\`

\`\`\`diff
Not read:
  the AccessEntry "ada" is created, and may give access
\`\`\`

- \`2 to create\`
- \`1 unchanged\`

<details>
<summary>The steps and the other messages</summary>

\`\`\`text
create aws:iam/rolePolicyAttachment:RolePolicyAttachment admin
create aws:eks/accessEntry:AccessEntry ada
A note.
\`\`\`

</details>
`);
});

test("where the engine found its plugins is no warning of what would change", () => {
    expect(commentOn(["warning: using pulumi-resource-aws from $PATH at /opt/bin"])).toContain(
        "`prod`: passed\n\n- ",
    );
});

test("what policies found stands first, the refusals and the advice", () => {
    const policyViolations = [
        {
            policyName: "closed",
            enforcementLevel: "mandatory",
            message: "No rule is open.\n",
            resourceUrn: `urn:pulumi:a::b::${TYPE}::a: b`,
        },
        { policyName: "ends", enforcementLevel: "advisory", message: "A key ends." },
    ];
    expect(commentOn(["error: preview failed"], { policyViolations })).toContain(
        "refused\n\n> [!CAUTION]\n> **`closed` (mandatory) on `a: b`**\n>\n> `No rule is open.`\n\n> [!WARNING]\n> **`ends` (advisory) on `the stack`**",
    );
});

test("a component's refusal stands there once, without the calls that led to it", () => {
    const reason = 'GatewayTls "edge" is refused:\n  - listeners[0].hostname: It has capital letters.';
    const comment = commentOn([
        `error: Unhandled exception: PortcullisError: error serializing property "metadata": ${reason}\n    at refusal (/app/refusal.ts:9:12)`,
        `error: ${reason}`,
    ]);
    expect(comment).toContain("### Preview of `prod`: refused");
    expect(comment.split("capital letters")).toHaveLength(2);
    expect(comment).not.toMatch(/refusal\.ts/);
});

test("an error before anything was previewed stands on top", () => {
    const output = "Logging in…\nerror: incorrect passphrase\n  set PULUMI_CONFIG_PASSPHRASE\n";
    expect(formatPreviewComment({ stack: "prod", output })).toContain(
        "failed\n\n```text\nincorrect passphrase\n  set PULUMI_CONFIG_PASSPHRASE\n```\n",
    );
});

test("a preview without changes says so in a line of its own, for which no name passes", () => {
    const same = { changeSummary: { same: 7 } };
    expect(commentOn([], same)).toMatch(/^No resource would change\. .*$/m);
    expect(commentOn(["warning: a key ends"], same)).not.toMatch(/^No/m);
    expect(commentOn(["Nothing would change."])).not.toMatch(/^Nothing would change\.$/m);
});

test("Pulumi's text gets the right command, and is not quoted", () => {
    const request = {
        stack: "a/b/prod",
        output: "Previewing update (prod):\ndebug: a secret\nerror: preview failed\n",
    };
    expect(judgePreview(request)).toMatchObject({ verdict: "unreadable", changesAccess: null });
    expect(formatPreviewComment(request)).toMatch(
        /could not read the plan\n\n> \[!CAUTION\]\n> Give .* `pulumi preview --json --show-sames`\.\n$/,
    );
});

describe("what a program names can do nothing to the comment", () => {
    test("in a refusal", () => {
        const reason = "@team <img src=x> [here](https://example.org) ``` </details>";
        expect(commentOn([refuse("plan", reason)])).toContain(`> \`\`\`\`${reason}\`\`\`\``);
    });

    test("in a block of code, whose fence is longer", () => {
        expect(commentOn(["````\n</details>\u202e"])).toContain(
            "`````text\n````\n</details>\\u{202e}\n`````",
        );
    });

    test("in the stack's name", () => {
        expect(formatCommentMarker("a--> b")).toBe("<!-- portcullis preview: a-b -->");
    });

    test.each(["old Mac line\rsecond", "pasted\u2028text", "it's", "two\n\nparts", "a: b"])(
        "in a resource called %j",
        (name) => {
            expect(commentOn([refuse(name, `This change would lock out ${name}.`)])).toMatch(
                /refused\n\n> \[!CAUTION\]\n[^]*This change would lock out /,
            );
        },
    );

    test.each(["x\nWho gets in at AWS: 9 gain access\n+ eve", "x: 9 gain", "x\n  Not known yet: y"])(
        "in a table: %j",
        (who) => {
            const output = printResults({ title: who, rows: [{ sign: "-", who, how: who }] });
            expect(judgePreview({ stack: "prod", output })).toMatchObject({
                complete: true,
                losses: 1,
                gains: 0,
            });
        },
    );
});

describe("the comment is one that GitHub takes", () => {
    const tableOf = (name: string, rowCount: number): string =>
        [
            `Who gets in at the network of Vault "${name}": 1 loses access, ${rowCount} gain`,
            `- the office of ${name}`,
            ...Array.from({ length: rowCount }, (_, index) => `+ 10.0.${index}.0/24: as a client of ${name}`),
        ].join("\n");

    test("with whole refusals as far as there is room, and the number of the others", () => {
        const comment = commentOn(
            Array.from({ length: 300 }, (_, index) => refuse(`rule-${index}`, "`x` ".repeat(100))),
        );
        expect(comment.length).toBeLessThan(65_536);
        const told = comment.match(/\[!CAUTION\]/g)?.length ?? 0;
        expect(told).toBeGreaterThan(100);
        expect(comment).toContain(
            `\n\nThere are ${300 - told} more messages in the log of the workflow's run.\n`,
        );
    });

    test("with thousands of steps", () => {
        const queues = Array.from({ length: 10_000 }, (_, index) => declare("aws:sqs/queue", `q${index}`));
        const comment = commentOn([], { steps: listSteps([], queues) });
        expect([comment.length < 65_536, comment.endsWith("</details>\n")]).toEqual([true, true]);
    });

    test("with every table's losses, beside long tables and many warnings", () => {
        const long = Array.from({ length: 30 }, (_, index) => tableOf(`long-${index}`, 2_000));
        const warnings = Array.from(
            { length: 100 },
            (_, index) => `warning: ${index} ${"word ".repeat(200)}`,
        );
        const comment = commentOn([...warnings, ...long, tableOf("short", 10)]);
        expect(comment.length).toBeLessThan(65_536);
        expect(comment.match(/\n- the office of/g)).toHaveLength(31);
        expect(comment).toContain(tableOf("short", 10));
        expect(comment).toMatch(/… \d+ more lines are in the workflow's log\n/);
        expect(comment).toContain("- `1 to update`");
    });

    test("with gains beside thousands of losses, all of which are counted", () => {
        const rows = (sign: string): string[] =>
            Array.from({ length: 3_000 }, (_, index) => `${sign} user-${index}`);
        const comment = commentOn([
            ["Who gets in at AWS: 3000 lose access, 3000 gain", ...rows("-"), ...rows("+")].join("\n"),
        ]);
        expect(comment).toContain("passed. 3000 lose access, 3000 gain\n");
        expect(comment).toMatch(/3000 gain\n- user-0\n[^]*\n- user-999\n[^]*\n\+ user-999\n[^]*more lines/);
    });

    test("with the number of the tables that do not fit", () => {
        const comment = commentOn(Array.from({ length: 1_000 }, (_, index) => tableOf(`n${index}`, 5)));
        expect(comment.length).toBeLessThan(65_536);
        expect(comment).toContain(`There are ${1_001 - comment.split("Who gets in").length} more messages`);
        expect(comment).toContain("passed. 1000 lose access, 5000 gain\n");
    });
});

test.each([
    ["refused", [refuse("plan", "No.")]],
    ["refused", [`error: ${markRefused("No.")}`]],
    ["failed", ["error: No."]],
    ["failed", ["error: preview failed"]],
    ["passed", ["warning: Vault answers with an error: no token"]],
])("a preview is found to be %s, even if it is said to have passed", (verdict, messages) => {
    expect(judgePreview({ stack: "prod", outcome: "success", output: printPlan(messages) })).toMatchObject({
        verdict,
    });
});

test.each([
    [false, "disables this AWS sign-in"],
    [true, "leaves access as it is"],
])(
    "a removed gate, which prints nothing itself, is in the heading (retained: %s)",
    (retainOnDelete, effect) => {
        const comment = commentOn([], {
            steps: listSteps(
                [declare("portcullis:index:FederatedCredentials", "sso", {}, { retainOnDelete })],
                [],
            ),
        });
        expect(comment).toContain("passed. 1 gate is removed");
        expect(comment).toContain(`FederatedCredentials \`sso\`** ${effect}`);
    },
);

test.each([
    [CONFIRMED_LOCKOUT, "confirmedLockout", "WARNING", { confirmedLockout: true, changesAccess: true }],
    [CONFIRMED_REMOVAL, "confirmedRemoval", "WARNING", { confirmedRemoval: true, changesAccess: true }],
    [OPEN_TO_STRANGERS, "openToStrangers", "CAUTION", { openToStrangers: true, changesAccess: false }],
] as const)("%s: that is in the heading and the verdict", (start, field, kind, verdict) => {
    const preview = { stack: "prod", output: printResults(toWarnings(["And so on."], field)) };
    expect(formatPreviewComment(preview)).toContain(`with warnings. ${start}\n\n> [!${kind}]\n> \`${start}`);
    expect(judgePreview(preview)).toMatchObject(verdict);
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
    expect(formatPreviewComment(preview)).toMatch(/^### .*\. Some access was not read$/m);
});

test.each([
    ["prod", printPlan([]), "other", "shop/prod", "Project `shop`\n"],
    ["acme/shop/prod", "error: no login", "other", "acme/shop/prod", "###"],
    ["prod", "error: no login", "shop", "shop/prod", "Project `shop`, according to Pulumi.yaml"],
    ["prod", "error: no login", undefined, "prod", "The output names no project."],
])("each project's stack has a marker of its own (%#)", (stack, output, localProject, id, start) => {
    expect(formatPreviewComment({ stack, output, localProject })).toContain(
        `${formatCommentMarker(id)}\n\n${start}`,
    );
});
