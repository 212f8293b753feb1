/** What the inputs of AccessKey, KeyAudit and ApiAccessPolicy must be: the failure names the property and says what to do. */
import { describe, expect, test } from "@jest/globals";
import { accessKey } from "../../../../../provider/outscale/access-key/access-key";
import { apiAccessPolicy } from "../../../../../provider/outscale/policy/api-access-policy";
import { keyAudit } from "../../../../../provider/outscale/access-key/key-audit";
import { UNKNOWN, type CheckFailure } from "../../../../../provider/engine/resource";
import { NOW } from "../../../../support/outscale/outscale";

interface Checked {
    readonly token: string;
    check(inputs: unknown, now: Date, last: unknown): { readonly failures: readonly CheckFailure[] };
}

const DATE = 'Not a date. Use the form "2027-01-31T12:00:00Z", or "2027-01-31" for midnight UTC.';
const DURATION =
    'Use a whole number with a unit (s, m, h or d), at most 36500 days, for example "365d", "8h", "30m" or "90s".';
const PASSED = "This date is in the past, so the key would not work. Use a later date.";
const MAXIMUM = 'Not a duration of at most 36500 days. Use the form "90d" or "12h".';

const cases: [Checked, string, object, string, string][] = [
    [accessKey, "a date that is none", { expirationDate: "soon" }, "expirationDate", DATE],
    [accessKey, "a date that has passed", { expirationDate: "2026-06-15" }, "expirationDate", PASSED],
    [accessKey, "the present moment", { expirationDate: NOW.toISOString() }, "expirationDate", PASSED],
    [accessKey, "a lifetime that is none", { lifetime: "90 days" }, "lifetime", DURATION],
    [accessKey, "another state", { state: "active" }, "state", "Use ACTIVE or INACTIVE."],
    [accessKey, "an empty user", { userName: "" }, "userName", "It must not be empty."],
    [
        accessKey,
        "a date and a lifetime",
        { expirationDate: "2027-01-01", lifetime: "90d" },
        "lifetime",
        "Cannot be combined with `expirationDate`. Remove one of them.",
    ],
    [
        accessKey,
        "a rotation without a lifetime",
        { expirationDate: "2027-01-01", rotateBefore: "30d" },
        "rotateBefore",
        "Only keys with a `lifetime` are rotated. Set `lifetime` instead of a date.",
    ],
    [
        accessKey,
        "an overlap without a rotation",
        { overlap: "7d" },
        "overlap",
        "Only keys with a `lifetime` are rotated. Set `lifetime`, or remove `overlap`.",
    ],
    [
        accessKey,
        "the rotation of somebody's key",
        { adoptId: "KEY", lifetime: "90d", rotateBefore: "30d" },
        "rotateBefore",
        "An adopted key is never rotated, because its holder is unknown. Create a new key, hand it out, then remove the adopted one.",
    ],
    [
        accessKey,
        "a rotation that leaves no time for the overlap",
        { lifetime: "90d", rotateBefore: "45d" },
        "rotateBefore",
        "rotateBefore (45d) and overlap (45d) together must be shorter than lifetime (90d). Shorten one of them, or lengthen lifetime.",
    ],
    [
        accessKey,
        "an overlap that leaves no time",
        { lifetime: "90d", overlap: "60d" },
        "overlap",
        "rotateBefore (2592000s) and overlap (60d) together must be shorter than lifetime (90d). Shorten one of them, or lengthen lifetime.",
    ],
    [
        accessKey,
        "an overlap of somebody's key",
        { adoptId: "KEY", lifetime: "90d", overlap: "7d" },
        "overlap",
        "An adopted key is never rotated, so `overlap` has no effect. Remove it.",
    ],
    [
        keyAudit,
        "a date that the maximum would not allow",
        { maxAccessKeyExpiration: "90d", expire: { KEY: "90d" } },
        "expire.KEY",
        "Must be shorter than maxAccessKeyExpiration (90d).",
    ],
    [keyAudit, "a maximum that is none", { maxAccessKeyExpiration: "0d" }, "maxAccessKeyExpiration", MAXIMUM],
    [
        keyAudit,
        "neither a date nor a duration",
        { expire: { KEY: "soon" } },
        "expire.KEY",
        'Not a date or duration. Use the form "2027-01-31T12:00:00Z", "2027-01-31" or "90d".',
    ],
    [
        apiAccessPolicy,
        "a maximum that is too long",
        { maxAccessKeyExpiration: "36501d" },
        "maxAccessKeyExpiration",
        MAXIMUM,
    ],
    [
        apiAccessPolicy,
        "a session that is no boolean",
        { requireTrustedEnv: "true" },
        "requireTrustedEnv",
        "It has the wrong type. Give true or false.",
    ],
];

test.each(
    cases.map(([type, ...rest]): [string, string, Checked, object, string, string] => {
        const [what, inputs, property, reason] = rest;
        return [type.token, what, type, inputs, property, reason];
    }),
)("%s refuses %s", (_token, _what, type, inputs, property, reason) => {
    expect(type.check(inputs, NOW, {}).failures).toEqual([{ property, reason }]);
});

describe("a date that has passed", () => {
    test.each(["2026-01-01", "2026-01-01T00:00:00.000+0000"])(
        "and stood before, as %s, is no failure",
        (last) => {
            const given = { expirationDate: "2026-01-01T00:00:00Z" };
            expect(accessKey.check(given, NOW, { expirationDate: last }).failures).toEqual([]);
        },
    );

    test("and did not is one", () => {
        const given = { expirationDate: "2026-01-01" };
        expect(accessKey.check(given, NOW, { expirationDate: "2026-01-02" }).failures).toHaveLength(1);
    });
});

describe("a lifetime", () => {
    test.each([
        [{ lifetime: "90d" }, { rotateBefore: "2592000s", overlap: "2592000s" }],
        [
            { lifetime: "90d", rotateBefore: "10d" },
            { rotateBefore: "10d", overlap: "10d" },
        ],
        [
            { lifetime: "90d", overlap: "1d" },
            { rotateBefore: "2592000s", overlap: "1d" },
        ],
        [
            { lifetime: "90d", rotateBefore: UNKNOWN },
            { rotateBefore: UNKNOWN, overlap: UNKNOWN },
        ],
        [
            { lifetime: "90d", adoptId: "KEY" },
            { rotateBefore: undefined, overlap: undefined },
        ],
        [{ lifetime: UNKNOWN }, { rotateBefore: UNKNOWN, overlap: UNKNOWN }],
    ])("%j is rotated by %j", (given, { rotateBefore, overlap }) => {
        const { inputs, failures } = accessKey.check(given, NOW, {});
        expect(failures).toEqual([]);
        expect([inputs.rotateBefore, inputs.overlap]).toEqual([rotateBefore, overlap]);
    });
});

test.each([
    [{}, {}, true],
    [{}, { userName: "ci" }, true],
    [{}, { state: "ACTIVE" }, false],
    [{ userName: "ci" }, {}, false],
    [{ lifetime: "90d" }, {}, false],
    [{ expirationDate: "2099-01-01" }, {}, false],
    [{ adoptId: "ABCDEFGHIJ0123456789" }, {}, false],
])("a key with %j, last deployed with %j, must name its user or its end: %s", (given, last, isRefused) => {
    expect(accessKey.check(given, NOW, last).failures).toHaveLength(Number(isRefused));
});
