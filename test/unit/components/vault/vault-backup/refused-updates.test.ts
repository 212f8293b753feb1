/** Tests that VaultBackup refuses updates that would lose snapshots or the jobs' credentials. */
import { beforeAll, expect, test } from "@jest/globals";
import { VaultBackup } from "../../../../../components/vault/vault-backup/vault-backup";
import { deploy, type TestStack } from "../../../../../sdk/testing";
import { currentAuthority } from "../../../../support/pki/certificates";
import { APP_ROLE, backup, DRILL } from "../../../../support/vault/snapshot/backup-arguments";
import { scriptProviders, useQuietConsole } from "../scripted-providers";

const copyTo = { region: "eu-west-1", bucketName: "example-copy" };
let caBundle: string;
let stack: TestStack;
const declare =
    (changes: object = {}, name = "backup") =>
    () => {
        new VaultBackup(name, backup(caBundle, { auth: APP_ROLE, drill: DRILL, copyTo, ...changes }), {
            aliases: name === "backup" ? [] : [{ name: "backup" }],
        });
    };

useQuietConsole();
beforeAll(async () => {
    caBundle = (await currentAuthority()).certificatePem;
    stack = await deploy(declare());
});

test("the copy's bucket cannot move to another region, and nothing changes", async () => {
    const providers = scriptProviders();
    await expect(
        stack.update(declare({ copyTo: { ...copyTo, region: "eu-north-1" } }), providers),
    ).rejects.toThrow("S3 cannot move it");
    expect(providers.changed).toEqual([]);
});

test.each([
    ["Snapshots would go to another folder", declare({ objectName: "backup" }, "renamed")],
    ["would refuse the login", declare({ clusterName: "backup" }, "renamed")],
    [
        "auth.appRole.secretName: This Secret belongs",
        declare({ auth: { appRole: { secretName: "backup-approle" } } }),
    ],
    [
        "drill.auth.appRole.secretName: This Secret belongs",
        declare({ drill: { ...DRILL, auth: { appRole: { secretName: "backup-drill-approle" } } } }),
    ],
])("nothing is changed: %s", async (reason, program) => {
    const providers = scriptProviders();
    await expect(stack.update(program, providers)).rejects.toThrow(reason);
    expect(providers.changed).toEqual([]);
});
