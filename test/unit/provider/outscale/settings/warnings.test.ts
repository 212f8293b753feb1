/** What previews warn of: everything that can be seen wrong without a call, each for itself, and nothing that is right. */
import { expect, test } from "@jest/globals";
import { findSettingsWarnings } from "../../../../../provider/outscale/settings/warnings";
import { CONFIG, sourcesOf, type Given } from "./sources";

const KEY = { OSC_ACCESS_KEY: "AK", OSC_SECRET_KEY: "SK" };
const at = (region: string): Given => ({ environment: { ...KEY, OSC_REGION: region } });

test.each<[string, Given, readonly RegExp[]]>([
    [
        "no key",
        {},
        [
            /^No access key and secret key were found\b.* The preview still works, but `pulumi up` will fail\.$/,
        ],
    ],
    [
        "a certificate and its key that are not there, and a region",
        {
            environment: {
                ...KEY,
                OSC_X509_CLIENT_CERT: "/c.pem",
                OSC_X509_CLIENT_KEY: "/k.pem",
                OSC_REGION: "euwest-2",
            },
        },
        [
            /^OUTSCALE has no region "euwest-2"/,
            /^The file \/c\.pem, set in OSC_X509_CLIENT_CERT, does not exist\./,
        ],
    ],
    [
        "an authority that is not there",
        { arguments: { caFile: "/ca.pem" }, environment: KEY },
        [/^The file \/ca\.pem, set in/],
    ],
    ["a profile that is not there", { arguments: { profile: "ops" } }, [/^There is no profile "ops"/]],
    [
        "a profile file that is not JSON",
        { environment: KEY, files: { [CONFIG]: "{ // SK" } },
        [/is not valid JSON/],
    ],
    [
        "a region without its hyphen",
        at("eu-west2"),
        [/^OUTSCALE has no region "eu-west2" \(from OSC_REGION\)\. Did you mean eu-west-2\?$/],
    ],
    [
        "a region of AWS, by the stack's configuration",
        { arguments: { region: "paris" }, environment: KEY },
        [/^OUTSCALE has no region "paris" \(from outscale:region\)\. Its regions are eu-west-2, us-east-2, /],
    ],
])("%s", (_what, given, expected) => {
    const warnings = findSettingsWarnings(sourcesOf(given));
    expect(warnings).toEqual(expected.map((form) => expect.stringMatching(form)));
    expect(warnings.join()).not.toMatch(/\bSK\b/);
});

test("on a runner of pull requests, which has no keys and no files, of the region alone", () => {
    const runner = { CI: "true", OSC_X509_CLIENT_CERT: "/c.pem", OSC_REGION: "euwest-2" };
    expect(findSettingsWarnings(sourcesOf({ environment: runner }))).toEqual([
        expect.stringMatching(/^OUTSCALE has no region "euwest-2"/),
    ]);
    expect(findSettingsWarnings(sourcesOf({ environment: { CI: "false" } }))).toHaveLength(1);
});

test.each(["eu-west-2", "us-east-2", "us-west-1", "ap-northeast-1", "cloudgouv-eu-west-1", "eu-south-3"])(
    "nothing of %s",
    (region) => {
        expect(findSettingsWarnings(sourcesOf(at(region)))).toEqual([]);
    },
);

test("nothing of a region of somebody's own endpoint", () => {
    const arguments_ = { region: "lab", endpoint: "https://localhost:8443" };
    expect(findSettingsWarnings(sourcesOf({ arguments: arguments_, environment: KEY }))).toEqual([]);
});
