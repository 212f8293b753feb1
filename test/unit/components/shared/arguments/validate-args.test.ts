/** Arguments judged by their types, for programs without any: all faults at once, and nothing harmless refused. */
import { setImmediate } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { afterAll, afterEach, beforeAll, describe, expect, jest, test } from "@jest/globals";
import { z } from "zod";
import { parseArgs } from "../../../../../components/shared/arguments/parse-args";
import { createGuard } from "../../../../../components/shared/pulumi/guard";

const warned: string[] = [];
beforeAll(() => {
    jest.spyOn(pulumi.log, "warn").mockImplementation((message) => {
        warned.push(message);
        return Promise.resolve();
    });
});
afterAll(() => void jest.restoreAllMocks());
/** Warnings are logged once they are masked. */
const readWarnings = (): Promise<string[]> => setImmediate(warned);
afterEach(async () => void (await readWarnings()).splice(0));

const judge = (args: unknown, type = "AccountMfa"): unknown => {
    // Only the log gets it.
    const component = Object.create(pulumi.ComponentResource.prototype) as pulumi.ComponentResource;
    return parseArgs(
        { kind: type, name: "account", guard: createGuard("account", component) },
        args,
        z.unknown(),
    );
};

describe("refuses", () => {
    test.each<[string, unknown, string[]]>([
        ["no arguments", undefined, ["args: They are missing. Give the arguments as one object."]],
        [
            "one that is missing",
            { authority: { privateKeyFile: { passphraseVariable: "PASSPHRASE" } } },
            ["authority.privateKeyFile.path: It is missing. Give the path of the key file"],
        ],
        [
            "misspelt ones at any depth, all at once",
            { clients: { ada: { comonName: "x" } }, keepDefaultRul: true, PROTECT: [] },
            [
                'clients["ada"].comonName: Unknown argument. Did you mean `commonName`?',
                "keepDefaultRul: Unknown argument. Did you mean `keepDefaultRule`?",
                "PROTECT: Unknown argument. Did you mean `protect`?",
            ],
        ],
        [
            "what has another shape",
            { clients: ["ada"], protect: { client: "ada" }, rules: "any" },
            [
                "clients: Give an object, with keys of your choice.",
                "rules: Give an object, with keys of your choice.",
                "protect: Give a list.",
            ],
        ],
        [
            "an output where a preview has to know the value",
            { clients: pulumi.output({ ada: {} }) },
            ["clients: It is an output, which may be unknown during a preview. Give it as a plain value."],
        ],
        [
            "an output as an entry of a map, where the component looks into the entry",
            { clients: { ada: {}, ci: pulumi.secret({ commonName: "ci" }) } },
            [
                'clients["ci"]: It is an output, which may be unknown during a preview. Give a plain object, with outputs as its properties.',
            ],
        ],
        [
            "a misspelt name in snake case, as Python passes it on",
            { clients: { ada: { private_key_pm: "x" } } },
            ['clients["ada"].private_key_pm: Unknown argument. Did you mean `privateKeyPem`?'],
        ],
        [
            "a text in place of true or false, and one of other texts",
            { clients: { ada: { keyAlgorithm: "dsa" } }, keepDefaultRule: "false" },
            [
                'clients["ada"].keyAlgorithm: Give "RSA-2048", "RSA-3072", "RSA-4096", "EC-P256" or "EC-P384".',
                "keepDefaultRule: Give true or false, without quotes.",
            ],
        ],
        [
            "half of what one kind of object needs, and nothing of any",
            { clients: {}, authority: { privateKeyFile: {} }, protect: [{}] },
            [
                `authority.privateKeyFile.path: It is missing. Give the path of the key file, for example "authority.pem".`,
                `authority.privateKeyFile.passphraseVariable: It is missing. Give the name of the environment variable that holds the file's passphrase, for example "KEY_PASSPHRASE".`,
                "protect[0]: It is incomplete. Give { client } or { name }.",
            ],
        ],
        [
            "an entry of another shape",
            { clients: {}, protect: ["ada"] },
            ["protect[0]: Give an object: { client } or { name }."],
        ],
    ])("%s", (_title, args, reasons) => {
        expect(() => {
            judge(args);
        }).toThrow(
            expect.objectContaining({
                code: "InvalidInput",
                message: expect.stringContaining(reasons.join("\n  - ")),
            }),
        );
    });
});

test.each<[string, object, string]>([
    ["FederatedCredentials", { saml: { adopt: "arn" } }, "saml.adopt: Unknown argument."],
    ["FederatedCredentials", { oidc: { adopt: "arn" } }, "oidc.adopt: Unknown argument."],
    [
        "FederatedCredentials",
        { roles: { a: { maxSession: "2h" } } },
        'roles["a"].maxSession: Unknown argument.',
    ],
    ["HsmCluster", { signed: { issuer: "PEM" } }, "signed.issuer: Unknown argument."],
    ["CertIssuers", { vault: { a: { server: "https://vault" } } }, 'vault["a"].server: Unknown argument.'],
    [
        "GatewayTls",
        { certificates: { a: { duration: "48h" } } },
        'certificates["a"].duration: Unknown argument.',
    ],
    ["VaultBackup", { drill: { server: "openbao" } }, "drill.server: Unknown argument."],
    ["VaultBackup", { drill: { server: null } }, "drill.server: Unknown argument."],
    [
        "VaultCluster",
        { mode: "dev" },
        'mode: Give "ha", for several nodes in at least three zones, or "development"',
    ],
])("%s refuses the removed name in %j", (type, args, reason) => {
    expect(() => judge(args, type)).toThrow(reason);
});

describe("lets pass", () => {
    test("what is known only later, and what is absent", async () => {
        const later = pulumi.output("request");
        judge({ clients: { ada: { csrPem: later } }, rules: undefined });
        judge({ clients: { ada: {} }, backupIpRanges: [pulumi.output("192.0.2.1")] });
        expect(await readWarnings()).toEqual([]);
    });

    test("outputs that work, though the types do not have them", async () => {
        judge({ clients: {}, operator: pulumi.secret({}), knownRules: pulumi.output([]) });
        expect(await readWarnings()).toEqual([]);
    });

    test("an output within a key file's path, but none for a whole that decides on children", () => {
        const privateKeyFile = { path: pulumi.output("{generation}.pem"), passphraseVariable: "PASSPHRASE" };
        judge({ clients: {}, authority: { privateKeyFile } });
        for (const args of [
            { trustedSession: pulumi.output({}) },
            { authority: { certificates: pulumi.output({}) } },
        ])
            expect(() => judge({ clients: {}, ...args })).toThrow("It is an output");
    });

    test("null, which stands for nothing", () => {
        const given = { clients: { ada: { commonName: null } }, rules: null, onlyClients: null };
        expect(judge(given)).toEqual({ clients: { ada: {} } });
        expect(() => judge({ trustedSession: { maxAccessKeyExpiration: null } })).toThrow(
            "maxAccessKeyExpiration: It is missing.",
        );
    });
});

test("an unknown name is refused with the known ones, unless it has no value", () => {
    expect(() => judge({ clients: {}, region: "eu-west-2" })).toThrow(
        "region: Unknown argument. Remove it, or use one of: authority, clients, addresses, rules,",
    );
    expect(() => judge({ clients: {}, client: "ada" })).toThrow("client: Unknown argument. Remove it");
    expect(judge({ clients: {}, team: undefined })).toEqual({ clients: {} });
});

test.each([
    [
        { certificates: { a: "pem" }, generation: 2 },
        "generation: Cannot be combined with the given `certificates`",
    ],
    [{ privateKeyPem: "key" }, "privateKeyPem: Only valid with `certificates`"],
])("an argument of another variant, which would be ignored, is refused: %j", (authority, reason) => {
    expect(() => judge({ clients: {}, authority })).toThrow(`authority.${reason}`);
    judge({ clients: {}, authority: { certificates: { a: "pem" }, privateKeyPem: "key" } });
    judge({ clients: {}, authority: { generation: 2, certificates: undefined, issuer: null } });
});
