/** SdkProfile: bad inputs are named with what to do, and never echoed. */
import { beforeAll, expect, test } from "@jest/globals";
import { sdkProfile } from "../../../../../provider/outscale/profile/sdk-profile";
import { makeHolders, NOW, type Holders } from "../../../../support/shared/holders";

let holders: Holders;
beforeAll(async () => {
    holders = await makeHolders();
});

const MISSING = "It is missing. Give a string.";
const keyOf = () => holders.authorities.a.privateKeyPem;
const profile = { client: "sdk", profile: "secure", accessKeyId: "AK", secretKey: "TOP-SECRET" };

const cases: [string, () => object, [string, string | RegExp][]][] = [
    [
        "nothing",
        () => ({}),
        [
            ["profile", MISSING],
            ["accessKeyId", MISSING],
            ["secretKey", MISSING],
        ],
    ],
    [
        "what no client could use",
        () => ({
            client: "aws",
            profile: "",
            path: "config.json",
            accessKeyId: "",
            secretKey: "TOP-SECRET KEY",
            region: "Paris",
            endpoint: "http://api.eu-west-2.outscale.com",
        }),
        [
            ["client", /^The only format is "sdk"/],
            ["profile", "Use 1 to 100 characters, without control characters."],
            ["path", "Use an absolute path, or one that begins with ~/."],
            ["accessKeyId", "Not an OUTSCALE key. Give only the key, without spaces or line breaks."],
            ["secretKey", "Not an OUTSCALE key. Give only the key, without spaces or line breaks."],
            ["region", "Invalid region name. Use a name such as eu-west-2."],
            ["endpoint", /^Not an HTTPS URL of an API endpoint\. Use the form https:/],
        ],
    ],
    [
        "a folder, and a key for a path",
        () => ({
            ...profile,
            path: "~/.osc/",
            clientCertificateFile: keyOf(),
        }),
        [
            ["path", "It ends in a slash. Give the path of a file."],
            ["clientCertificateFile", "Use an absolute path, or one that begins with ~/."],
        ],
    ],
    [
        "another's key",
        () => ({
            ...profile,
            clientCertificate: {
                certificatePem: holders.alice.certificatePem,
                privateKeyPem: holders.bob.privateKeyPem,
            },
        }),
        [["clientCertificate.privateKeyPem", /^The private key does not match the certificate\./]],
    ],
    [
        "a certificate and its files",
        () => ({
            ...profile,
            clientCertificate: holders.alice,
            clientCertificateFile: "/c",
        }),
        [["clientCertificateFile", "Cannot be combined with `clientCertificate`. Remove one of them."]],
    ],
];

test.each(cases)("%s", (_title, inputs, failures) => {
    const found = sdkProfile.check(inputs(), NOW, {}).failures;
    expect(found).toEqual(
        failures.map(([property, reason]) => ({
            property,
            reason: typeof reason === "string" ? reason : expect.stringMatching(reason),
        })),
    );
    for (const secret of ["TOP-SECRET", keyOf().split("\n")[1], holders.bob.privateKeyPem.split("\n")[1]]) {
        expect(JSON.stringify(found)).not.toContain(secret);
    }
});
