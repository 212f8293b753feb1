/** Tests which values of an object in Vault count as lost when it is overwritten. */
import { expect, test } from "@jest/globals";
import { UNKNOWN } from "../../../../../provider/engine/resource";
import { findLostValues } from "../../../../../provider/vault/client/lost-values";

const pem = (body: string) => `-----BEGIN PUBLIC KEY-----\n${body}\n-----END PUBLIC KEY-----`;

test.each<[unknown, unknown, string[]]>([
    [["a", "b"], ["b", "c", "a"], []],
    [["a", "b"], "b", ["a"]],
    [{ amr: ["mfa", "otp"] }, { amr: "mfa" }, ["amr=otp"]],
    [["10.0.0.7", "2001:DB8::/32"], ["10.0.0.7/32", "2001:db8:0::/32"], []],
    [["10.0.0.0/8"], undefined, ["10.0.0.0/8"]],
    [600, "600", []],
    [[0, "", null], [], []],
    [false, true, ["false"]],
    [`${pem("AAAA\r\nBBBB")}\n`, pem("CCCC") + pem("AAAABBBB"), []],
    [pem("YWJj"), pem("CCCC"), ["SHA-256 ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"]],
    ["a", [UNKNOWN], []],
])("%j, overwritten with %j, loses %j", (actual, written, lost) => {
    const { items } = findLostValues("role", { some_field: actual, other: "kept" }, { someField: written });
    expect(items).toEqual(lost.map((value) => `${value} in \`some_field\``));
});

test.each([
    ["token_policies", ["Own-Sign"], ["own-sign"], []],
    ["policies", ["own-sign"], ["Own-Sign"], []],
    ["token_policies", ["Own-Sign", "Audit"], ["own-sign"], ["audit"]],
    ["bound_audiences", ["Vault"], ["vault"], ["Vault"]],
])("only a policy's name has no case: %s %j, overwritten with %j", (field, actual, written, lost) => {
    const { items } = findLostValues("role", { [field]: actual }, { [field]: written });
    expect(items).toEqual(lost.map((value) => `${value} in \`${field}\``));
});

test.each([
    ["the list", UNKNOWN],
    ["an item", ["own-sign", UNKNOWN]],
])("leaves policies to the update if a preview does not know %s", (_part, policies) => {
    expect(findLostValues("group", { policies: ["audit"] }, { policies }).items).toEqual([]);
});
