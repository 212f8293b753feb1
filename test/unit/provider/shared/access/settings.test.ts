/** Which changes of a setting are gains, and how their rows read. */
import { expect, test } from "@jest/globals";
import { formatTable } from "../../../../../provider/shared/access/result";
import { describeGains as toResult } from "../../../../../provider/shared/access/text";
import {
    compareValues,
    type Effect,
    type SettingValue,
} from "../../../../../provider/shared/access/settings";
import { upgradeRecord } from "../../../../../provider/shared/access/stored/record";

const [MAY, SO, LIFTED] = [{ may: "enter" }, { so: "more" }, { lifted: "more" }];

const describeGains = (gain: Effect, last: SettingValue, next: SettingValue) =>
    (compareValues("a", gain, last, next).gains ?? []).map(({ who, how }) => `${who}: ${how}`);

test.each<[Effect, SettingValue["value"], SettingValue["value"], string[]]>([
    [SO, 1, 2, ["`a`: changes from 1 to 2, so more"]],
    [SO, 2, 1, []],
    [SO, ["x"], ["y", "z"], ["`a`: adds y and z, so more"]],
    [SO, ["*.example.org"], ["*.example.org", "*.shop.example.org"], []],
    [SO, ["10.0.0.0/23"], ["10.0.0.0/24", "10.0.1.0/24"], []],
    [SO, ["10.0.0.0/24", "10.0.1.0/24"], ["10.0.0.0/23"], []],
    [MAY, ["ada", "bob"], ["bob", "cy", "dee"], ["cy: may enter (`a`)", "dee: may enter (`a`)"]],
    [MAY, ["role/ops"], ["role/*"], ["role/*: may enter (`a`)"]],
    [MAY, ["role/*"], ["role/ops"], []],
    [LIFTED, "limit", "", ["`a`: changes from limit to none, so more"]],
    [LIFTED, "limit", "other", ["`a`: changes from limit to other, so more"]],
    [LIFTED, "", "limit", []],
    [LIFTED, ["x", "y"], ["y", "z"], ["`a`: drops x, so more"]],
    [LIFTED, ["x"], ["x", "y"], []],
])("%j from %j to %j gives %j", (gain, before, after, rows) => {
    expect(describeGains(gain, { value: before }, { value: after })).toEqual(rows);
});

test.each([MAY, SO, LIFTED])("a secret value is not printed, before or after: %j", (gain) => {
    const [plain, secret] = [{ value: ["plain"] }, { value: ["hidden"], isSecret: true }];
    const rows = [...describeGains(gain, plain, secret), ...describeGains(gain, secret, plain)];
    expect(rows).toHaveLength(2);
    expect(String(rows)).not.toContain("hidden");
});

const FIX = { fix: "keep one" };

test.each<[SettingValue["value"], SettingValue["value"], boolean]>([
    [["a", "b"], ["c"], true],
    [["a"], [], true],
    ["a", "b", true],
    [["a", "b"], ["b", "c"], false],
    [["role/ops"], ["role/*"], false],
    [[], ["a"], false],
])("from %j to %j is a swap: %s", (before, after, isSwap) => {
    expect(compareValues("a", FIX, { value: before }, { value: after }).swaps).toHaveLength(Number(isSwap));
    expect(compareValues("a", SO, { value: before }, { value: after }).swaps).toEqual([]);
});

test("a swap of a secret name is neither printed nor digested", () => {
    const { swaps } = compareValues("a", FIX, { value: ["hidden"], isSecret: true }, { value: ["b"] });
    expect([swaps?.length, JSON.stringify(swaps).includes("hidden")]).toEqual([1, false]);
});

test("either value can be unknown, which only leaves a swap undecided if clients rely on it", () => {
    expect(compareValues("a", FIX, undefined, { value: 1 })).toEqual({ unknown: ["a"], isUndecided: true });
    expect(compareValues("a", SO, { value: 1 }, undefined)).toEqual({ unknown: ["a"], isUndecided: false });
});

test("the table names every new item, however many there are", () => {
    const value = Array.from({ length: 40 }, (_, index) => `item${index}`);
    for (const gain of [MAY, SO]) {
        const { gains = [] } = compareValues("a", gain, { value: [] }, { value });
        expect(formatTable(toResult("x", gains))?.match(/item\d+/g)).toEqual(value);
    }
});

test("a value that is not known yet is not reported as unchanged", () => {
    expect(formatTable(toResult("x", [], ["a"]))).toBe(
        "Who gets in at x: not known yet\n  Not known yet: a.",
    );
    expect(formatTable(toResult("x", []))).toBeUndefined();
});

test.each([
    [{}, []],
    [{ "seal.recoveryAccounts": { value: ["210987654321"] } }, ["210987654321"]],
])("an older cluster's record with %j has the recovery accounts %j", (stored, value) => {
    const history = { protect: [], settings: { sealUsers: { value: [] }, ...stored } };
    const upgraded = upgradeRecord({ access: { gates: [], expiries: [] }, history });
    expect(upgraded.history?.settings["seal.recoveryAccounts"]).toEqual({ value });
});
