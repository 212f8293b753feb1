/** Checks that several runs of `portcullis credentials` printed the same session, in the form that tools read. */
import assert from "node:assert/strict";
import type { Ended } from "../../shared/portcullis";

export function assertOneSession(ended: readonly Ended[]): void {
    assert.deepEqual([...new Set(ended.map(({ code, err }) => `${code} ${err}`))], ["0 "]);
    assert.equal(new Set(ended.map(({ out }) => out)).size, 1);
    const printed = JSON.parse(ended[0]?.out ?? "") as Record<string, unknown>;
    const names = ["Version", "AccessKeyId", "SecretAccessKey", "SessionToken", "Expiration"];
    assert.deepEqual(Object.keys(printed), names);
    assert.equal(printed.Version, 1);
    assert.match(String(printed.Expiration), /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$/);
}
