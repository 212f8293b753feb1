import { afterAll, beforeAll, expect, test } from "@jest/globals";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readFleet } from "../../../../sdk/fleet/read";

let folder: string;
beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), "fleet-read-"));
});
afterAll(() => {
    rmSync(folder, { recursive: true });
});

function file(text: string): string {
    const path = join(folder, "fleet.yaml");
    writeFileSync(path, text);
    return path;
}

test("takes every scalar for the text that it is, and paths from the file's folder", () => {
    const { accounts, rollout, source } = readFleet(
        file(
            "source: { workDir: . }\nrollout: { canary: 2 }\naccounts:\n  - name: a\n    config: { k: 1E5, n: no, z: 007 }\n",
        ),
    );
    expect(accounts[0]?.config).toEqual({ k: "1E5", n: "no", z: "007" });
    expect([rollout.canary, source.workDir]).toEqual([2, folder]);
});

test("takes what accounts have in common by anchors and merge keys", () => {
    const text = `
x-staging: &staging
  environment: { REGION: eu-west-2 }
  config: { tier: staging }
source: {}
accounts:
  - { name: a, <<: *staging }
  - { <<: *staging, name: b, config: { tier: own } }
`;
    const { accounts } = readFleet(file(text));
    expect(accounts.map(({ name, config, environment }) => [name, config, environment])).toEqual([
        ["a", { tier: "staging" }, { REGION: "eu-west-2" }],
        ["b", { tier: "own" }, { REGION: "eu-west-2" }],
    ]);
});

test("repeats a fragment for hundreds of accounts, and names what cannot be repeated", () => {
    const fleet = (lines: string) =>
        readFleet(file(`x-s: &s { config: { a: b } }\nsource: {}\naccounts:\n${lines}`));
    const many = Array.from({ length: 500 }, (_, index) => `  - { name: a${index}, <<: *s }\n`).join("");
    expect(fleet(many).accounts).toHaveLength(500);
    expect(() => fleet("  - { name: a, <<: *t }\n")).toThrow(
        /has an invalid alias at line 4\. Check the name after `\*`/s,
    );
    expect(() => fleet("  - { name: a, config: { region: null } }\n")).toThrow(
        /has no value at line 4 \(null\)/,
    );
    expect(fleet('  - { name: a, config: { region: "null" } }\n').accounts[0]?.config).toEqual({
        region: "null",
    });
});

test.each(["utf16le", "utf8"] as const)("reads a file that Windows saved, in %s", (encoding) => {
    const path = file("");
    writeFileSync(path, "\uFEFFsource: {}\r\naccounts:\r\n  - name: a\r\n", encoding);
    expect(readFleet(path).accounts[0]?.name).toBe("a");
});

test("reads JSON", () => {
    const json = JSON.stringify({ source: {}, accounts: [{ name: "a", config: { n: 3, t: true } }] });
    expect(readFleet(file(json)).accounts[0]?.config).toEqual({ n: "3", t: "true" });
});

test.each([
    [
        "the same key twice",
        "source: {}\nsource: {}\n",
        /^The fleet file \S+ has a duplicate key "source" at line 2\./,
    ],
    ["an open bracket", "source: {\naccounts:", /^The fleet file \S+ is not valid YAML at line \d \(\w+\)\./],
])("refuses %s", (_, text, message) => {
    expect(() => readFleet(file(text))).toThrow(message);
});

test("names the file in what is wrong in it, and says where one is missing", () => {
    const path = file("source: {}\naccounts: []\n");
    expect(() => readFleet(path)).toThrow(
        `${path} is not valid. accounts: Give at least one account. Nothing has been done.`,
    );
    expect(() => readFleet(join(folder, "none.yaml"))).toThrow(
        `The fleet file ${join(folder, "none.yaml")} cannot be read (ENOENT).`,
    );
});

test("reads every spelling of a boolean inside a map, and leaves a whole setting as it is written", () => {
    const text = `
x-more: &more { merged: False }
source: {}
accounts:
  - name: a
    config:
      <<: [*more]
      whole: False
      marked: { plain: TRUE }
      log: { plain: { file: false, environment: 2, color: False, debug: [TRUE] } }
`;
    const [account] = readFleet(file(text)).accounts;
    expect(account?.config).toEqual({ merged: "False", whole: "False", marked: "TRUE" });
    expect(account?.structuredConfig?.log?.literal).toEqual({
        file: false,
        environment: 2,
        color: false,
        debug: [true],
    });
});

test("takes lists and maps with their types, placeholders and secrets, and replaces a default as a whole", () => {
    const text = `
x-typed: &typed [1, "2", 007, 1.10, false, "true", no]
source: {}
defaults:
  config: { team: { old: a }, scalar: [a] }
accounts:
  - name: &id 123
    config:
      scalar: *id
      typed: *typed
      none: []
      tags: { plain: { environment: prod, token: "\${account}" } }
      team: { "\${account}": [{ port: { plain: 1 }, key: { file: 1, secretRef: { name: "s-\${account}", key: 2 } } }] }
`;
    const [account] = readFleet(file(text)).accounts;
    const source = { file: join(folder, "1"), secretRef: { name: "s-123", key: "2" } };
    expect(account?.config).toEqual({ scalar: "123" });
    expect(account?.structuredConfig).toEqual({
        typed: { literal: [1, "2", "007", "1.10", false, "true", "no"], secrets: [] },
        none: { literal: [], secrets: [] },
        tags: { literal: { environment: "prod", token: "123" }, secrets: [] },
        team: { literal: { 123: [{ port: 1, key: "" }] }, secrets: [{ path: ["123", 0, "key"], source }] },
    });
});
