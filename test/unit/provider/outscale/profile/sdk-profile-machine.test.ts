/** SdkProfile as the engine asks for it: led to the deployment's own account, and refused before anything is changed. */
import { constants, mkdirSync } from "node:fs";
import promises from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import { beforeEach, describe, expect, jest, test } from "@jest/globals";
import { sdkProfile } from "../../../../../provider/outscale/profile/sdk-profile";
import { createProvider } from "../../../../../provider/engine/serve";
import { home, put, withOwnHome } from "../../engine/own-home";
import { CONFIG, inputsOf } from "./folder";
import { useEnvironment } from "../../../cleanup";

const setEnv = useEnvironment();

withOwnHome();

type Bag = Record<string, unknown>;

const { region: _region, ...given } = inputsOf();
const UNKNOWN = "04da6b54-80e4-46f7-96ec-b56ff0331ba9";

beforeEach(() => {
    // Settings of the machine that runs the tests.
    for (const name of Object.keys(process.env)) if (/^(OSC|OUTSCALE)_/.test(name)) setEnv(name, undefined);
});

async function check(
    inputs: Bag,
    stack: Readonly<Record<string, string>> = {},
    last: Bag = {},
): Promise<{ inputs: Bag; failures: string[] }> {
    const provider = createProvider(
        sdkProfile,
        () => undefined,
        undefined,
        undefined,
        () => undefined,
    );
    await provider.configure({ config: { get: (key) => stack[`outscale:${key}`] ?? stack[key] } });
    const { inputs: checked, failures } = await provider.check(last, inputs);
    return { inputs: checked, failures: failures.map(({ reason }) => reason) };
}

describe("where the program does not say, a profile leads to", () => {
    const CLOUDGOUV = "cloudgouv-eu-west-1";
    const OWN = "https://localhost:8443/api/v1";
    const stack = { "outscale:region": CLOUDGOUV, "outscale:endpoint": OWN };
    const placeOf = async (...args: Parameters<typeof check>) => {
        const { region, endpoint } = (await check(...args)).inputs;
        return [region, endpoint];
    };

    test("the region and endpoint of the stack's configuration", async () => {
        expect(await placeOf(given, stack)).toEqual([CLOUDGOUV, OWN]);
    });
    test("the region alone, where the endpoint is OUTSCALE's own", async () => {
        const endpoint = `api.${CLOUDGOUV}.outscale.com`;
        expect(await placeOf(given, { "outscale:endpoint": endpoint })).toEqual([CLOUDGOUV, undefined]);
    });
    test("what the environment says", async () => {
        setEnv("OSC_REGION", "us-east-2");
        expect(await placeOf(given)).toEqual(["us-east-2", undefined]);
    });
    test("what the deployment's own profile says", async () => {
        put(CONFIG, JSON.stringify({ ops: { region: CLOUDGOUV, endpoint: OWN } }));
        expect(await placeOf(given, { "outscale:profile": "ops" })).toEqual([CLOUDGOUV, OWN]);
    });
    test("eu-west-2, where nothing says anything: what state has from before stays", async () => {
        expect(await placeOf(given)).toEqual(["eu-west-2", undefined]);
    });
    test("where the last deployment said, in a preview without the profile that it had", async () => {
        const last = { ...given, region: CLOUDGOUV, endpoint: OWN };
        expect(await placeOf(given, { "outscale:profile": "ops" }, last)).toEqual([CLOUDGOUV, OWN]);
    });
    test("and what the program does say counts", async () => {
        expect(await placeOf({ ...given, region: "us-east-2" }, stack)).toEqual(["us-east-2", undefined]);
        const endpoint = "https://api.us-west-1.outscale.com/api/v1";
        expect(await placeOf({ ...given, endpoint }, stack)).toEqual(["us-west-1", endpoint]);
        const other = "https://localhost:9443/api/v1";
        expect(await placeOf({ ...given, endpoint: other }, stack)).toEqual([CLOUDGOUV, other]);
    });
});

describe("a file that could not be written is refused at preview", () => {
    const planned = { ...given, secretKey: UNKNOWN };

    test.each<[string, () => void, RegExp]>([
        [
            "a comment",
            () => {
                put(CONFIG, '{\n  // mine\n  "a": {}\n}');
            },
            /config\.json is not valid JSON: syntax error at line 2,/,
        ],
        [
            "a trailing comma",
            () => {
                put(CONFIG, '{\r\n"a": {},\r\n}');
            },
            /config\.json is not valid JSON: syntax error at line 2,/,
        ],
        [
            "a list",
            () => {
                put(CONFIG, "[]");
            },
            /is not a JSON object of profiles/,
        ],
        [
            "UTF-16",
            () => {
                put(CONFIG, Buffer.from("\uFEFF{}", "utf16le"));
            },
            /config\.json is not UTF-8 text, .*UTF-16 from Windows PowerShell; nothing has been written\. Save it as UTF-8\./,
        ],
        ["a folder in its place", () => mkdirSync(join(home, CONFIG), { recursive: true }), /is not a file/],
        [
            "a file in the place of its folder",
            () => {
                put(".osc", "");
            },
            /cannot be looked up \(ENOTDIR\)/,
        ],
        [
            "an older file that it would hide",
            () => {
                put(".osc_sdk/config.json", "{}");
            },
            /would hide/,
        ],
    ])("%s", async (_what, prepare, said) => {
        prepare();
        const { failures } = await check(planned);
        expect(failures).toEqual([expect.stringMatching(said)]);
        expect(failures[0]).toMatch(/^path: /);
    });

    test("a folder without permission", async () => {
        put(CONFIG, "{}");
        expect((await check(planned)).failures).toEqual([]);
        // Root has every permission, so the answer is made here.
        const denied = Object.assign(new Error("permission denied"), { code: "EACCES", errno: -13 });
        const access = jest.spyOn(promises, "access").mockRejectedValue(denied);
        syncBuiltinESMExports();
        try {
            expect((await check(planned)).failures).toEqual([expect.stringMatching(/written \(EACCES\)/)]);
            expect(access).toHaveBeenCalledWith(join(home, ".osc"), constants.W_OK | constants.X_OK);
        } finally {
            access.mockRestore();
            syncBuiltinESMExports();
        }
        expect((await check(planned)).failures).toEqual([]);
    });

    test("but not while the profile stays as it is", async () => {
        const last = (await check(given)).inputs;
        put(CONFIG, "// mine");
        expect((await check(given, {}, last)).failures).toEqual([]);
        expect((await check({ ...given, secretKey: "another" }, {}, last)).failures).toHaveLength(1);
    });

    test.each(['{ "a": {} }', '\uFEFF{\r\n"a": {}\r\n}\r\n', undefined])("nor %j", async (text) => {
        if (text !== undefined) put(CONFIG, text);
        expect((await check(planned)).failures).toEqual([]);
    });

    test("a certificate file that no client reads", async () => {
        put("client.pem", "-----BEGIN PKCS7-----\nMIIB\n-----END PKCS7-----\n");
        const file = join(home, "client.pem");
        const { failures } = await check({ ...planned, clientCertificateFile: "~/client.pem" });
        expect(failures).toEqual([
            expect.stringContaining(`clientCertificateFile: ${file} contains no PEM certificate in UTF-8`),
        ]);
        expect((await check({ ...planned, clientCertificateFile: "/missing.pem" })).failures).toEqual([]);
    });
});
