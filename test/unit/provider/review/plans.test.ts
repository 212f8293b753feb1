/** What a review does with each form of a plan, with what it cannot see, and with this package's own resources. */
import { describe, expect, test } from "@jest/globals";
import { parsePlanText } from "../../../../provider/review/plan-text";
import {
    declare,
    declareChild,
    listLines,
    listSteps,
    review,
    reviewSteps,
    reviewText,
    toDocument,
    UNKNOWN,
    type Declared,
} from "../../../support/review/plans";
import { assertShown } from "../../../support/shared/pages";

const READ = toDocument({ Action: "s3:GetObject", Resource: "*" });
const inline = (policy: unknown, more: object = {}) =>
    declare("aws:iam/rolePolicy", "own", { name: "own", role: "api", policy, ...more });
const GAIN = "+ role api: s3:GetObject on * (policy own)";
const stored = { ...inline(READ), id: "own" };

describe("what was not read is never called unchanged", () => {
    test.each<[Declared[], Declared[], string]>([
        [[inline(READ)], [inline(UNKNOWN)], 'role api: policy of "own" is not known yet'],
        [[inline(READ)], [inline("[secret]")], 'role api: policy of "own" is secret'],
        [[inline("[secret]")], [], 'role api: policy of "own" is secret'],
        [
            [],
            [inline(READ, { role: UNKNOWN })],
            'role [not known yet]: "own" does not show whom it applies to',
        ],
        [
            [],
            [declare("aws:s3/bucketPolicy", "p", { bucket: "b", policy: UNKNOWN })],
            'bucket b: policy of "p" is not known yet',
        ],
        [
            [],
            [declare("kubernetes:rbac.authorization.k8s.io/v1:ClusterRoleBinding", "x")],
            'the ClusterRoleBinding "x" is created, and may give access',
        ],
        [
            [declare("gcp:projects/iAMMember:IAMMember", "x")],
            [],
            'the IAMMember "x" is deleted, and may give access',
        ],
        [[], [declare("aws:eks/accessEntry", "x")], 'the AccessEntry "x" is created, and may give access'],
        [
            [],
            [declare("aws:s3/bucket", "x", { acl: "public-read" })],
            'acl of the Bucket "x" may give access',
        ],
        [
            [declare("aws:lambda/function", "x", { role: "a" })],
            [declare("aws:lambda/function", "x", { role: "b" })],
            'role of the Function "x" may give access',
        ],
    ])("%#", (before, after, text) => {
        const { unread, complete, changesAccess, losses } = review(before, after);
        expect([unread, complete, losses]).toEqual([[text], false, null]);
        expect(changesAccess).not.toBe(false);
    });

    test("nor is a secret that changes, a failed plan or one without an end", () => {
        const [oldState, newState] = [{ ...stored, ...inline("[secret]") }, inline("[secret]")];
        expect([
            reviewSteps([{ op: "update", urn: stored.urn, oldState, newState, diffReasons: ["policy"] }])
                .complete,
            reviewSteps([], { diagnostics: [{ severity: "error", message: "preview failed" }] }).complete,
            reviewSteps([], { changeSummary: undefined }).complete,
        ]).toEqual([false, false, false]);
    });
});

test.each<[Declared[], Declared[]]>([
    [
        [],
        [
            "aws:sqs/queue",
            "aws:cloudwatch/logGroup",
            "aws:lb/targetGroup",
            "aws:ecr/lifecyclePolicy",
            "aws:autoscaling/policy",
            "aws:autoscaling/group",
            "random:index/randomPassword",
            "vault:kv/secretV2",
            "kubernetes:apps/v1:Deployment",
        ].map((type) => declare(type, "x")),
    ],
    [
        [declare("aws:lambda/function", "x", { role: "a", code: "1" })],
        [declare("aws:lambda/function", "x", { role: "a", code: UNKNOWN })],
    ],
    [[declare("aws:eks/accessEntry", "x")], [declare("aws:eks/accessEntry", "x", { tags: { a: "b" } })]],
    [[inline("[secret]")], [inline("[secret]", { description: "new" })]],
])("a harmless change leaves the verdict complete (%#)", (before, after) => {
    expect(review(before, after)).toMatchObject({ unread: [], complete: true, changesAccess: false });
});

test.each<[string, object[], string[]]>([
    [
        "a replacement",
        ["create-replacement", "replace", "delete-replaced"].map((op) => ({
            op,
            oldState: stored,
            newState: inline(READ),
        })),
        [],
    ],
    ["a retained resource", [{ op: "delete", oldState: { ...stored, retainOnDelete: true } }], []],
    ["an import", [{ op: "import", newState: inline(READ) }], []],
    [
        "a creation that `--target` leaves out",
        [{ op: "same", oldState: inline(READ), newState: inline(READ) }],
        [],
    ],
    [
        "what a refresh has found deleted",
        [
            { op: "delete", oldState: stored },
            { op: "create", newState: inline(READ) },
        ],
        [GAIN],
    ],
    [
        "an input that is dropped and stays",
        [{ op: "update", oldState: stored, newState: inline(undefined), diffReasons: ["name"] }],
        [],
    ],
])("the steps of %s", (_what, steps, rows) => {
    expect(reviewSteps(steps.map((step) => ({ ...step, urn: stored.urn }))).rows).toEqual(rows);
});

test("the start page shows what the command prints", () => {
    const toPolicy = (path: string) =>
        declare("vault:index/policy", "shop", {
            name: "shop",
            policy: `path "${path}" { capabilities = ["read"] }`,
        });
    const group = declare("vault:identity/group", "support", { name: "support", policies: ["shop"] });
    const attachment = declare("aws:iam/rolePolicyAttachment", "admin", {
        role: "api",
        policyArn: "arn:aws:iam::aws:policy/AdministratorAccess",
    });
    const { tables } = review([group, toPolicy("secret/shop")], [group, toPolicy("secret/*"), attachment]);
    assertShown(tables.map(({ text }) => text).join("\n\n"), "review", "Review a change");
});

describe("the input", () => {
    const plan = JSON.stringify({ steps: listSteps([], [inline(READ)]), changeSummary: {} }, undefined, 4);
    const toEvents = (policy: unknown, ...more: object[]) =>
        [
            { resourcePreEvent: { metadata: { op: "create", urn: stored.urn, new: inline(policy) } } },
            ...more,
            { summaryEvent: {} },
        ]
            .map((event, sequence) => JSON.stringify({ sequence, ...event }))
            .join("\n");

    test.each([
        plan,
        `warning: A new version\n${plan}\n`,
        `\uFEFF${plan.replaceAll("\n", "\r\n")}`,
        toEvents(READ),
    ])("may be a plan or events (%#)", (text) => {
        expect(reviewText(text)).toMatchObject({ rows: [GAIN], complete: true });
    });

    test("may have events after the plan, which add violations and outputs", () => {
        const metadata = {
            op: "same",
            urn: "urn:pulumi:prod::shop::pulumi:pulumi:Stack::shop-prod",
            old: { outputs: { a: 1 } },
            new: { outputs: { a: 2 } },
        };
        const violation = { policyName: "closed", enforcementLevel: "mandatory", message: "No." };
        expect(
            reviewText(
                `${plan}\n${toEvents(READ, { policyEvent: violation }, { resOutputsEvent: { metadata } })}`,
            ),
        ).toMatchObject({
            rows: [GAIN],
            verdict: "refused",
            outputs: ["~ a: 2"],
        });
    });

    test("passes a mandatory violation that has a policy exception, as Pulumi does", () => {
        const policyEvent = {
            policyName: "closed",
            enforcementLevel: "mandatory",
            exceptions: [{ id: "1" }],
        };
        expect(reviewText(`${plan}\n${toEvents(READ, { policyEvent })}`).verdict).toBe(
            reviewText(plan).verdict,
        );
    });

    test("keeps a secret that `--show-secrets` has revealed", () => {
        const secret = {
            "4dabf18193072939515e22adb298388d": "1b47061264138c4ac30d75fd1eb44270",
            plaintext: JSON.stringify(READ),
        };
        const { tables, unread } = reviewText(toEvents(secret));
        expect([tables, unread]).toEqual([[], ['role api: policy of "own" is secret']]);
    });

    test.each([
        "",
        "{}",
        "Previewing update (prod):\nerror: preview failed",
        plan.slice(0, -9),
        `${plan}\n${plan}`,
    ])("is no plan otherwise (%#)", (text) => {
        expect(parsePlanText(text)).toBeUndefined();
    });
});

describe("this package's resources", () => {
    const component = declare("portcullis:index:FederatedCredentials", "ci", {}, { custom: false });
    const child = (policy: unknown) =>
        declareChild(component, "aws:iam/rolePolicy", "ci-own", inline(policy).inputs);
    const withTable = (row: string) => ({
        diagnostics: [
            {
                urn: component.urn,
                severity: "info",
                message: `Who gets in at AWS sign-in "ci": 1 gains access\n+ role api: ${row}\n`,
            },
        ],
    });

    test("a child has no second row for what the component's table says", () => {
        expect(review([component], [component, child(READ)], withTable("s3:GetObject on *"))).toMatchObject({
            rows: ["+ role api: s3:GetObject on *"],
            gains: 1,
        });
    });

    test("it has one for what a transform adds, and so has the program's own resource", () => {
        for (const added of [child(READ), inline(READ)])
            expect(review([component], [component, added], withTable("sqs:* on *")).rows).toContain(GAIN);
        expect(review([component], [component, inline(READ)], withTable("s3:GetObject on *")).rows).toContain(
            GAIN,
        );
    });

    test("a removed component's children have rows", () => {
        expect(review([component, child(READ)], [])).toMatchObject({
            rows: [GAIN.replace("+", "-")],
            removedGates: 1,
        });
    });

    test("a deleted rule of OUTSCALE has a row", () => {
        const rule = declare("pulumi-nodejs:dynamic/outscale:ApiAccessRule", "office", {
            ipRanges: ["192.0.2.0/24"],
        });
        expect(listLines([rule], [])).toEqual(["- 192.0.2.0/24: with an access key alone"]);
    });

    test("a renamed rule of OUTSCALE only loses the ranges that it drops", () => {
        const rule = (name: string, ...ipRanges: string[]) =>
            declare("pulumi-nodejs:dynamic/outscale:ApiAccessRule", name, { ipRanges });
        const office = rule("office", "192.0.2.0/24", "198.51.100.7");
        expect(listLines([office], [rule("hq", "192.0.2.0/24", "198.51.100.0/24")])).toEqual([]);
        expect(listLines([office], [rule("hq", "192.0.2.0/24")])).toEqual([
            "- 198.51.100.7: with an access key alone",
        ]);
    });
});
