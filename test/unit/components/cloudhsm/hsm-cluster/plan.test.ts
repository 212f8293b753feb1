/** The arguments of HsmCluster: what they come to, and what is refused. */
import { expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import type { HsmClusterArgs } from "../../../../../components/cloudhsm/hsm-cluster/args";
import { planCluster } from "../../../../../components/cloudhsm/hsm-cluster/plan";
import { createClusterSchema } from "../../../../../components/cloudhsm/hsm-cluster/schema";
import { findArgFailures, parseArgs } from "../../../../../components/shared/arguments/parse-args";
import { refusalsOf } from "../../../../support/shared/refusals";
import { ceremony, LEAST } from "./fixture";

const { cluster, issuer: authority, intermediates, belowIntermediates, longIssuers } = ceremony();
const signed = { cluster, authority };
const store = { password: pulumi.output("Kmsuser0123456789") };

function plan(changes: Partial<HsmClusterArgs> = {}, name = "keys") {
    const [args, now] = [{ ...LEAST, ...changes }, new Date()];
    const owner = { kind: "HsmCluster", name, guard: () => new Promise<never>(() => undefined) };
    return planCluster(name, parseArgs(owner, args, createClusterSchema(name, now, args)));
}

test("there is an HSM for each subnet, and one alone is warned of", () => {
    expect(plan()).toEqual({ stage: "requested", hsmCount: 2, warnings: [] });
    expect(plan({ hsmCount: 1 })).toMatchObject({
        warnings: [expect.stringContaining("created since the last backup are lost")],
    });
});

test("the stage follows from what was given", () => {
    expect(plan({ activated: false }).stage).toBe("requested");
    expect(plan({ signed }).stage).toBe("signed");
    expect(plan({ signed, activated: true }).stage).toBe("active");
});

test("what stands around a certificate in its file reaches no command", () => {
    const around = `It's mine'; rm -r *\n${cluster}`;
    expect(plan({ signed: { cluster: around, authority } }).signed).toEqual(signed);
});

test("a chain reaches AWS from the signer up to the root, however its file was put together", () => {
    const [first = "", second = ""] = intermediates;
    const file = `\uFEFF${first.replaceAll("\n", "\r\n")}It's the root\n${authority.trim()}${second}${authority}`;
    const { signed: normal } = plan({ signed: { cluster: belowIntermediates[1] ?? "", authority: file } });
    expect(normal?.authority).toBe(second + first + authority);
});

test.each<[string, unknown, string]>([
    ["one zone", { subnetIds: ["subnet-0a"] }, "subnetIds: With only one zone"],
    [
        "a list as an output, without a count",
        { subnetIds: pulumi.output(LEAST.subnetIds) },
        "hsmCount: subnetIds is an output",
    ],
    [
        "a client without a group",
        { clientSecurityGroupIds: { app: undefined } },
        'clientSecurityGroupIds["app"]: ',
    ],
    ["no HSM", { hsmCount: 0 }, "hsmCount: Give a whole number from 1 to 28."],
    ["half an HSM", { hsmCount: 1.5 }, "hsmCount: Give a whole number from 1 to 28."],
    [
        "a key store in one HSM",
        { hsmCount: 1, customKeyStore: store },
        "hsmCount: KMS requires two HSMs in different zones",
    ],
    ["active without certificates", { activated: true }, "activated: A cluster must be initialised before"],
    ["backups for less than a week", { backupRetentionDays: 6 }, "backupRetentionDays: Give a whole number"],
    ["backups for more than AWS keeps", { backupRetentionDays: 380 }, "backupRetentionDays: Give a whole"],
    [
        "a name with a slash",
        { clientSecurityGroupIds: { "a/b": "sg-1" } },
        'clientSecurityGroupIds["a/b"]: The keys of this map',
    ],
    [
        "a password in the program",
        { customKeyStore: { password: "Kms01234" } },
        "customKeyStore.password: It",
    ],
    ["a request in place of a certificate", { signed: { cluster: "x", authority } }, "signed.cluster: "],
    ["an empty name of the key store", { customKeyStore: { ...store, name: "" } }, "customKeyStore.name: "],
])("%s is refused", (_, args, said) => {
    // Programs without types may give anything.
    expect(refusalsOf(() => plan(args as Partial<HsmClusterArgs>))).toEqual([expect.stringContaining(said)]);
});

test("a chain that CloudHSM takes and KMS does not is warned of, and refused with a key store", () => {
    const [long = "", longer = ""] = longIssuers;
    const args = { signed: { cluster, authority: long } };
    expect(plan(args).warnings).toEqual([expect.stringContaining("KMS allows at most 5000")]);
    expect(refusalsOf(() => plan({ ...args, customKeyStore: store }))).toEqual([
        expect.stringMatching(/^customKeyStore: .*KMS allows at most 5000/),
    ]);
    expect(refusalsOf(() => plan({ signed: { cluster, authority: longer } }))).toEqual([
        expect.stringMatching(/^signed.authority: .*at most 4 and 16384/),
    ]);
});

test("the key store's default name is checked", () => {
    const refused = refusalsOf(() => plan({ customKeyStore: store }, "k".repeat(256)));
    expect(refused).toEqual([expect.stringMatching(/^customKeyStore.name: .* Give a name of 1 to 256/)]);
});

test("IDs are checked although others are unknown", () => {
    const unknown = new Promise<string>(() => undefined);
    const clients = { a: unknown, b: unknown };
    expect(
        refusalsOf(() => plan({ subnetIds: [unknown, unknown], clientSecurityGroupIds: clients })),
    ).toEqual([]);
    const args = {
        subnetIds: ["vpc-1", unknown, "subnet-1", "subnet-1"],
        clientSecurityGroupIds: { ...clients, runner: "runner", one: "sg-1", two: "sg-1" },
    };
    expect(refusalsOf(() => plan(args))).toEqual([
        expect.stringContaining("subnetIds[0]: Invalid subnet ID"),
        expect.stringContaining('["runner"]: Invalid security group ID'),
        expect.stringContaining("subnetIds[3]: It is the same as subnetIds[2]"),
        expect.stringContaining('["two"]: It is the same as clientSecurityGroupIds["one"]'),
    ]);
});

test("the password of kmsuser is one that KMS takes", () => {
    const args = { ...LEAST, signed, activated: true, customKeyStore: store };
    const schema = createClusterSchema("keys", new Date(), args);
    const of = (password: string) =>
        findArgFailures("HsmCluster", args, schema, new Map([[store.password, password]])).map(
            ({ reason }) => reason,
        );
    expect(of("Kmsuser0123456789")).toEqual([]);
    for (const password of ["Short1", "x".repeat(33), "with-hyphens"]) {
        expect(of(password)).toEqual([expect.stringContaining("7 to 32 letters and digits")]);
        expect(of(password).join()).not.toContain(password);
    }
});
