/** Which profile applies if octl has marked one. */
import { expect, test } from "@jest/globals";
import { resolveLocation } from "../../../../../provider/outscale/settings";
import { findSettingsWarnings } from "../../../../../provider/outscale/settings/warnings";
import { CONFIG, LEGACY, refusalOf, resolve, sourcesOf, type Given } from "./sources";

const plain = (key: string) => ({ access_key: key, secret_key: "SECRET" });
const marked = (key: string, region?: string) => ({ ...plain(key), region, default: true });
const inFile = (profiles: object): Given => ({ files: { [CONFIG]: profiles } });
const CONFLICT = inFile({ default: plain("D"), sandbox: marked("S") });

test.each<[string, Given, string]>([
    ["the mark", inFile({ a: plain("A"), b: marked("B") }), "B"],
    ["a mark on `default`", inFile({ a: plain("A"), default: marked("D") }), "D"],
    ["a mark that agrees with `default`", inFile({ default: plain("A"), a: marked("A", "eu-west-2") }), "A"],
    ["a mark beside an empty `default`", inFile({ default: {}, a: marked("A") }), "A"],
    ["no false mark", inFile({ default: plain("D"), a: { ...plain("A"), default: false } }), "D"],
    ["no mark in the older file", { files: { [LEGACY]: { default: plain("D"), a: marked("A") } } }, "D"],
    ["the stack's profile", { ...CONFLICT, arguments: { profile: "default" } }, "D"],
    ["OSC_PROFILE", { ...CONFLICT, environment: { OSC_PROFILE: "sandbox" } }, "S"],
    [
        "the environment's key",
        { ...CONFLICT, environment: { OSC_ACCESS_KEY: "E", OSC_SECRET_KEY: "x" } },
        "E",
    ],
])("follows %s", (_title, given, key) => {
    expect(resolve(given).accessKey).toBe(key);
});

test.each<[string, Given]>([
    ["another key", CONFLICT],
    ["another region", inFile({ default: plain("S"), sandbox: marked("S", "us-east-2") })],
    ["a mark without a key", inFile({ default: plain("D"), sandbox: { default: true } })],
    ["two marks", inFile({ sandbox: marked("S"), other: marked("O") })],
    [
        "`default` in the older file",
        { files: { [CONFIG]: { sandbox: marked("S") }, [LEGACY]: { default: plain("D") } } },
    ],
])("asks for the profile with %s", (_title, given) => {
    expect(refusalOf(given).remedy).toContain("pulumi config set outscale:profile sandbox");
    expect(findSettingsWarnings(sourcesOf(given))).toEqual([]);
});

test("a written profile's region follows the settings, but not a mark that has moved", () => {
    const [given, previous] = [inFile({ a: marked("A", "us-east-2") }), { region: "us-west-1" }];
    const locations = [
        resolveLocation(sourcesOf(given)),
        resolveLocation(sourcesOf(given), previous),
        resolveLocation(sourcesOf({ ...given, arguments: { region: "ap-northeast-1" } }), previous),
        resolveLocation(sourcesOf(CONFLICT)),
    ];
    expect(locations.map(({ region }) => region.value)).toEqual([
        "us-east-2",
        "us-west-1",
        "ap-northeast-1",
        "eu-west-2",
    ]);
});
