/** The names of a part's arguments, for its own user and for a ProductionVault's. */
import { expect, test } from "@jest/globals";
import { z } from "zod";
import { mapNamings, NAMING_INPUT } from "../../../../../provider/engine/engine-names";
import { NOTHING_CHANGED, type ResourceType } from "../../../../../provider/engine/resource";
import { createProvider } from "../../../../../provider/engine/serve";
import { storedRecordSchema, upgradeRecord } from "../../../../../provider/shared/access/stored/record";
import { invalidInput } from "../../../../../provider/shared/errors";
import { collectFailures } from "../../../../../provider/shared/invalid-args";
import {
    nameArgument,
    nameProperty,
    withNaming,
    type Naming,
} from "../../../../../provider/shared/text/naming";

const ISSUER: Naming = {
    vault: "main",
    part: "issuer",
    arguments: ["role", "generation"],
    sources: [
        ["signed.issuer", "role.d/issuer.pem"],
        ["administrators[0].certificatePem", "ada.pem"],
    ],
};

test.each([
    ["role", "`issuer.role`", "issuer.role"],
    ["domains[0]", "`domains[0]`", "domains[0]"],
    ["signed.issuer", "issuer.pem", "role.d/issuer.pem"],
])("names %s in a sentence and in a failure", (path, ...expected) => {
    const name = () => [nameArgument(path), nameProperty(path)];
    expect(withNaming(ISSUER, name)).toEqual(expected);
    expect(name()).toEqual([`\`${path}\``, path]);
});

test("finds a file by its item's index, and takes no file for an argument", () => {
    const paths = ['administrators[0] "ada".certificatePem', "role.d/issuer.pem"];
    expect(withNaming(ISSUER, () => paths.map(nameProperty))).toEqual(["ada.pem", "role.d/issuer.pem"]);
});

test("a collected failure has its property once", () => {
    const check = () => {
        throw invalidInput("role", "It is taken.", "Use another.");
    };
    expect(withNaming(ISSUER, () => collectFailures(check))).toEqual([
        { property: "role", reason: "It is taken. Use another." },
    ]);
});

test("a state's component is a part only if a ProductionVault declares that very URN", () => {
    const start = "urn:pulumi:dev::app::portcullis:index:ProductionVault";
    const namings = mapNamings([`${start}::main`]);
    const find = (type: string, name: string) =>
        namings.get(`${start}$portcullis:index:${type}::${name}`)?.part;
    expect([find("VaultPki", "main-pki"), find("VaultCluster", "main")]).toEqual(["issuer", "cluster"]);
    expect([find("VaultPki", "second-pki"), find("VaultCluster", "other")]).toEqual([undefined, undefined]);
});

test("a step that release 0.6.0 stored for a ProductionVault's issuer names what its user has", () => {
    const renewal =
        "Set `generation: 2` and run `pulumi up`. Sign the output `request` with the intermediate (`portcullis sign csr --tier issuer`), replace `signed.issuer`, and run `pulumi up`.";
    const expiries = [{ what: "the issuer", at: "2030-01-01T00:00:00.000Z", renewal }];
    const read = () =>
        upgradeRecord(storedRecordSchema.parse({ access: { gates: [], expiries } })).access.expiries[0]
            ?.renewal;
    expect(read()).toBe(renewal);
    expect(withNaming(ISSUER, read)).toMatch(
        /`issuer\.generation: 2`.*`issuerRequest`.* replace issuer\.pem,/,
    );
});

test.each([
    [[ISSUER], "role.d/issuer.pem: Set `issuer.role`."],
    [[ISSUER, { ...ISSUER, vault: "second" }], "signed.issuer: Set `issuer.role`."],
    [[ISSUER, undefined], "signed.issuer: Set `role`."],
])(
    "a provider's error has what its resources agree on, and no input keeps it: %#",
    async (namings, expected) => {
        const fail = () =>
            Promise.reject(new Error(`${nameProperty("signed.issuer")}: Set ${nameArgument("role")}.`));
        const type: ResourceType<object, object, undefined> = {
            token: "pki:SignedCertificates",
            schema: z.object({}),
            check: (inputs) => ({ inputs: inputs as object, failures: [] }),
            diff: () => NOTHING_CHANGED,
            create: fail,
            read: fail,
            update: fail,
            delete: fail,
        };
        const provider = createProvider(type, () => undefined);
        for (const naming of namings) {
            const { inputs } = await provider.check({}, { [NAMING_INPUT]: JSON.stringify(naming) });
            expect(inputs).toEqual({});
        }
        await expect(provider.create({})).rejects.toThrow(expected);
    },
);
