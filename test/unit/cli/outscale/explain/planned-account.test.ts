/** An account's rules after a preview, in the cases that the test on the real engine leaves out. */
import { expect, test } from "@jest/globals";
import type { AccountSnapshot } from "../../../../../cli/outscale/explain/explain";
import { applyPreview } from "../../../../../cli/outscale/explain/planned-account";
import { parsePreview } from "../../../../../cli/outscale/explain/read-preview";
import { UNKNOWN_STRING } from "../../../../../provider/engine/unknown-sentinels";

const WORLD = { ruleId: "aar-world", description: "", caIds: [], cns: [], ipRanges: ["0.0.0.0/0"] };
const LIVE: AccountSnapshot = {
    source: { kind: "account", endpoint: "", region: "" },
    rules: [{ ApiAccessRuleId: "aar-world", Description: "", CaIds: [], Cns: [], IpRanges: ["0.0.0.0/0"] }],
    cas: [],
    policy: { RequireTrustedEnv: true, MaxAccessKeyExpirationSeconds: 60 },
    notes: [],
};

function step(op: string, type: string, inputs: object, old?: object, provider = "default_0_3_0") {
    const resource = {
        type: `portcullis:outscale:${type}`,
        provider: `urn:pulumi:s::p::pulumi:providers:portcullis::${provider}::1`,
    };
    return {
        op,
        urn: `urn:pulumi:s::p::${resource.type}::${type}`,
        ...(old && { oldState: { ...resource, ...old } }),
        ...(op !== "delete" && { newState: { ...resource, inputs } }),
    };
}
const parse = (steps: readonly object[], provider?: string) =>
    parsePreview(JSON.stringify({ steps, changeSummary: {} }), "The preview", provider);
const apply = (...steps: readonly object[]) => applyPreview(LIVE, parse(steps), "-");

const OFFICE = { ipRanges: ["192.0.2.0/24"] };
const retire = (more: object = {}) =>
    step("create", "RetiredApiAccessRule", { criteria: { ipRanges: ["0.0.0.0/0"] }, ...more });

test.each<[string, object[], string[]]>([
    ["a replaced rule", [step("replace", "ApiAccessRule", OFFICE, { id: "aar-world" })], ["192.0.2.0/24"]],
    [
        "a rule that is adopted and narrowed",
        [step("create", "ApiAccessRule", { ...OFFICE, adoptId: "aar-world" })],
        ["192.0.2.0/24"],
    ],
    ["a deleted rule", [step("delete", "ApiAccessRule", {}, { id: "aar-world" })], []],
    [
        "a deleted rule that was adopted",
        [
            step(
                "delete",
                "ApiAccessRule",
                {},
                { id: "aar-world", outputs: { found: { ...WORLD, ...OFFICE } } },
            ),
        ],
        ["192.0.2.0/24"],
    ],
    ["a refresh", [step("refresh", "ApiAccessRule", OFFICE, { id: "aar-world" })], ["0.0.0.0/0"]],
    ["a retirement", [retire()], []],
    ["a retirement that spares a known rule", [retire({ knownRules: ["aar-world"] })], ["0.0.0.0/0"]],
    [
        "a retirement that spares a declared rule",
        [retire(), step("same", "ApiAccessRule", {}, { id: "aar-world" })],
        ["0.0.0.0/0"],
    ],
    [
        "the end of a retirement",
        [step("delete", "RetiredApiAccessRule", {}, { outputs: { restores: [{ ...WORLD, ...OFFICE }] } })],
        ["0.0.0.0/0", "192.0.2.0/24"],
    ],
])("the ranges after %s", (_what, steps, ranges) => {
    expect(apply(...steps).rules.flatMap(({ IpRanges }) => IpRanges)).toEqual(ranges);
});

test.each([{ ipRanges: "[secret]" }, { ipRanges: [UNKNOWN_STRING] }, { ...OFFICE, caIds: UNKNOWN_STRING }])(
    "a rule with %j is named, and admits nobody",
    (inputs) => {
        const { rules, unknownRules, notes } = apply(
            step("update", "ApiAccessRule", inputs, { id: "aar-world" }),
        );
        expect([rules, unknownRules]).toEqual([[], ["ApiAccessRule"]]);
        expect(notes.join()).toMatch(/secret or not known yet: ApiAccessRule/);
    },
);

test("a retirement with a hidden criterion is refused", () => {
    expect(() => apply(retire({ criteria: { description: "[secret]" } }))).toThrow(
        /does not show which rule/,
    );
});

test("a new policy leaves alone what it does not mention", () => {
    expect(apply(step("create", "ApiAccessPolicy", { maxAccessKeyExpiration: "2m" })).policy).toEqual({
        RequireTrustedEnv: true,
        MaxAccessKeyExpirationSeconds: 120,
    });
});

test("a trusted session ends with its policy, and a policy that only relaxes starts none", () => {
    const end = step("delete", "ApiAccessPolicy", {}, {});
    const relax = step("create", "ApiAccessPolicy", { requireTrustedEnv: true, onlyRelax: true });
    expect([[relax], [end], [end, relax]].map((steps) => apply(...steps).policy?.RequireTrustedEnv)).toEqual([
        true,
        false,
        false,
    ]);
});

test("of several providers, one must be chosen", () => {
    const steps = [retire(), step("create", "ApiAccessRule", OFFICE, undefined, "shop")];
    expect(() => parse(steps)).toThrow('with --provider. The preview has "default" and "shop".');
    expect(() => parse(steps, "shpo")).toThrow('no access rule with the provider "shpo"');
    expect(parse(steps, "shop").map(({ kind }) => kind)).toEqual(["rule"]);
    expect(parse(steps, "default").map(({ kind }) => kind)).toEqual(["retiredRule"]);
});

test.each(["", "Previewing update", "[]", '{"deployment":{}}', '{"steps":[]}'])(
    "%j is no preview",
    (text) => {
        expect(() => parsePreview(text, "The preview")).toThrow(/pulumi preview --json/);
    },
);
