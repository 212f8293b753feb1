/** What the preview of an adoption says about an existing object, also when it may not read it. */
import { expect, test } from "@jest/globals";
import { REGISTRY } from "../../../../../provider/registry";
import { newAccount, startProcess } from "../../../../support/outscale/outscale";
import { dateAfter, putKey } from "../access-key/access-key-fixture";
import { logTo, toText } from "../../../../support/shared/results";

test.each([
    [10, /shortens its life\. Now: ACTIVE, until/],
    [30, /^$/],
    [50, /^Who gets in .*: 1 gains access\n[^]*extends its life\. Now: ACTIVE, until/],
])("a key with 30 days left is declared with %i, and the date is not quoted", async (days, expected) => {
    const account = newAccount();
    const adoptId = putKey(account, { ExpirationDate: dateAfter(30) });
    const expirationDate = dateAfter(days);
    const { type } = REGISTRY["outscale:AccessKey"];
    const result = await type.checkInRun?.({ adoptId, expirationDate }, {}, startProcess(account).context);
    expect(result?.failures).toEqual([]);
    expect(toText(result?.note)).toMatch(expected);
    expect(toText(result?.note)).not.toContain(expirationDate.slice(0, 10));
});

test.each([
    ["outscale:AccessKey", "ReadAccessKeys", { adoptId: "ABCDEFGHIJ0123456789" }],
    ["outscale:ApiAccessPolicy", "ReadApiAccessPolicy", {}],
    ["outscale:ApiAccessRule", "ReadApiAccessRules", { adoptId: "aar-1", ipRanges: ["192.0.2.0/24"] }],
] as const)("the preview of %s says that it may not call %s", async (token, call, given) => {
    for (const isDenied of [true, false]) {
        const mishap = (name: string) => (isDenied && name === call ? "denied" : undefined);
        const { context } = startProcess(newAccount(), { mishap });
        const lines: string[] = [];
        const log = logTo(lines);
        const result = await REGISTRY[token].type.checkInRun?.(given, {}, { ...context, log });
        expect(result?.failures).toEqual([]);
        expect(lines).toEqual(isDenied ? [expect.stringContaining(`may not call ${call}, so`)] : []);
    }
});
