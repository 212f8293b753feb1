/** What a proof remembers of the rules that it no longer names. */
import { expect, test } from "@jest/globals";
import {
    dropDeletedRules,
    findFormerRules,
    wasProtectedWithRule,
} from "../../../../../provider/outscale/plan/former-rules";
import { UNKNOWN } from "../../../../../provider/engine/resource";

const last = { rules: [{ ruleId: "aar-1" }, { ruleId: "aar-2" }, {}], protect: [{ name: "ada" }] };

test("each rule that is gone, with whom the proof protected then; nothing of those that stay", () => {
    expect(findFormerRules(last, [{ ruleId: "aar-1" }, { ruleId: "aar-2" }])).toEqual([]);
    expect(findFormerRules(last, [{ ruleId: "aar-2" }])).toEqual([{ ruleId: "aar-1", protect: ["ada"] }]);
    expect(findFormerRules(last, [{ ruleId: "aar-2" }, UNKNOWN])).toEqual([
        { ruleId: "aar-1", protect: ["ada"] },
    ]);
    expect(findFormerRules(last, UNKNOWN)).toHaveLength(2);
    expect(findFormerRules(undefined, [])).toEqual([]);
    expect(findFormerRules({ rules: 1 }, [])).toEqual([]);
});

test("from one deployment to the next, until the rule is declared again", () => {
    const next = { rules: [], protect: [], leftRules: findFormerRules(last, [{ ruleId: "aar-2" }]) };
    expect(findFormerRules(next, [])).toEqual(next.leftRules);
    expect(wasProtectedWithRule(next, "aar-1", "ada")).toBe(true);
    expect(wasProtectedWithRule(next, "aar-2", "ada")).toBe(false);
    expect(wasProtectedWithRule(next, "aar-1", "bob")).toBe(false);
    expect(findFormerRules(next, [{ ruleId: "aar-1" }])).toEqual([]);
});

test("of many rules the last ones, so that no state grows for ever", () => {
    const rules = Array.from({ length: 80 }, (_, index) => ({ ruleId: `aar-${index}` }));
    const left = findFormerRules({ rules, protect: [] }, []);
    expect(left).toHaveLength(50);
    expect(left.at(-1)?.ruleId).toBe("aar-79");
});

test("none that is somebody else's: nobody deletes it, so it goes on letting callers in", () => {
    expect(findFormerRules({ rules: [{ ruleId: "aar-1", isKept: true }] }, [])).toEqual([]);
});

test("none that the account is known to have lost, once a rule is added", () => {
    const [deleted, retained] = ["aar-8", "aar-9"].map((ruleId) => ({ ruleId, protect: ["ada"] }));
    const old = { ...last, leftRules: [deleted, retained] };
    const added = [{ ruleId: "aar-3" }];
    expect(dropDeletedRules(old, added, ["aar-9"])).toEqual({ ...last, leftRules: [retained] });
    expect(dropDeletedRules(old, added, undefined)).toBe(old);
    expect(dropDeletedRules(old, [{ ruleId: "aar-1" }], ["aar-9"])).toBe(old);
    expect(dropDeletedRules(old, [{ ruleId: UNKNOWN }], ["aar-9"])).toBe(old);
});
