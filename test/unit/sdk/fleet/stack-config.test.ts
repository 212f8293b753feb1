/** Tests the file that a run gets, for states and stack files of each kind. The rehearsal has the real CLI. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "@jest/globals";
import { parse } from "yaml";
import { readStackFile, writeRunConfig } from "../../../../sdk/fleet/stack-config";
import { useTemporaryFolders } from "../../cleanup";

const createFolder = useTemporaryFolders();

const PASSPHRASE = { type: "passphrase", state: { salt: "v1:state" } };
const SERVICE = { type: "service", state: { url: "https://api.example.org" } };
const cloud = (url: string) => ({ type: "cloud", state: { url, encryptedkey: "a2V5" } });

async function write(text: string, provider: unknown, secretsProvider?: string, remote = "[]") {
    const [ownPath, path] = [join(createFolder(), "own.yaml"), join(createFolder(), "run.yaml")];
    writeFileSync(ownPath, text);
    const answers: Record<string, string> = {
        "stack export": JSON.stringify({ deployment: { secrets_providers: provider } }),
        "config env ls --json": remote,
    };
    const config = {
        team: { literal: { new: ["1", 1] }, secrets: [] },
        "aws:region": { value: "no", secret: false },
    };
    const warnings: string[] = [];
    await writeRunConfig(path, {
        account: { name: "a", stack: "a", config, environment: {}, secrets: [] },
        project: "p",
        own: readStackFile(ownPath),
        stackFile: "Pulumi.<stack>.yaml",
        secretsProvider,
        runPulumi: (args) => Promise.resolve(answers[args.join(" ")] ?? ""),
        warn: (warning) => warnings.push(warning),
    });
    const written = readFileSync(path, "utf8");
    return { written, value: parse(written, { version: "1.1" }) as unknown, warnings: warnings.join("\n") };
}

const config = { "p:team": { new: ["1", 1] }, "aws:region": "no" };

test.each(["", "config:\n", "config: { team: { old: a }, p:team: b, aws:config:region: c }"])(
    "the fleet's settings replace the file's as a whole: %j",
    async (text) => {
        const { value, warnings } = await write(text, PASSPHRASE);
        expect(value).toEqual({ encryptionsalt: "v1:state", config });
        expect(warnings).toMatch(
            text.includes("team")
                ? /^\S+ also has these settings of the fleet file: team, p:team, aws:config:region\. /
                : /^$/,
        );
    },
);

test("escapes what Pulumi's parser refuses, and keeps the key of an empty value in a flow map", async () => {
    const text = `config:\n  odd: "a\\x7Fb\\Nc"\n  map: { empty: , last: 1 }\n`;
    const { written, value } = await write(text, PASSPHRASE);
    expect(written).toContain(String.raw`"a\u007fb\u0085c"`);
    expect(written).toMatch(/^ +empty:$/m);
    expect(value).toMatchObject({ config: { map: { empty: null, last: 1 } } });
});

test("keeps the file's other settings as they are written, and names them without their values", async () => {
    const text = `environment: [shared]
config:
  team: &team { mode: 0755, id: "12", secure: true }
  copy: *team
  key: { secure: v1:hidden }
  ranges: [192.0.2.0/24, 198.51.100.0/24]
  none: {}
`;
    const { written, value, warnings } = await write(text, SERVICE);
    expect(written).toMatch(/mode: 0755\s+id: "12"\s+secure: true/);
    expect(value).toMatchObject({
        environment: ["shared"],
        config: { ...config, key: { secure: "v1:hidden" } },
    });
    expect(warnings).toContain(": copy.mode, copy.id, copy.secure, key, ranges[], none.\n");
});

test.each([
    [cloud("awskms://a"), undefined, { secretsprovider: "awskms://a", encryptedkey: "a2V5" }],
    [PASSPHRASE, "awskms://a", { encryptionsalt: "v1:state" }],
    [SERVICE, undefined, {}],
    [null, undefined, { encryptionsalt: "v1:file" }],
    [null, "awskms://a", { secretsprovider: "awskms://a" }],
])("takes the state's key, if it has one: %j, %s", async (provider, wanted, key) => {
    expect((await write("encryptionsalt: v1:file", provider, wanted)).value).toEqual({ ...key, config });
});

test.each([
    [PASSPHRASE, "awskms://a", true],
    [SERVICE, "awskms://a", true],
    [cloud("awskms://alias/a/b"), "awskms://alias/a", true],
    [cloud("awskms://a"), "passphrase", true],
    [cloud("awskms://a"), "default", true],
    [cloud("awskms://a"), "awskms://a", false],
    [cloud("azurekeyvault://v/keys/k/0a1b"), "azurekeyvault://v/keys/k", false],
    [PASSPHRASE, "passphrase", false],
    [PASSPHRASE, "default", false],
    [SERVICE, "default", false],
])("warns if the state has another provider: %j, %s", async (provider, wanted, warns) => {
    expect((await write("", provider, wanted)).warnings.includes("change-secrets-provider")).toBe(warns);
});

test("keeps the configuration that Pulumi Cloud stores", async () => {
    expect((await write("", SERVICE, undefined, '["p/a"]')).value).toEqual({ environment: ["p/a"], config });
});
