/** VaultBackup's `copyTo` under mocks: the second bucket, who reaches it, and the drill from it. */
import { beforeAll, expect, test } from "@jest/globals";
import { VaultBackup } from "../../../../../sdk/kubernetes";
import { deploy } from "../../../../../sdk/testing";
import { tlsFiles } from "../../../../support/vault/cluster/cluster-arguments";
import { backup, DRILL, refusals } from "../../../../support/vault/snapshot/backup-arguments";
import { declare, inputsOf } from "../../../../unit/components/vault/vault-backup/declare";

const region = "eu-central-1";
const EXISTING = { region, bucketName: "elsewhere", kmsKeyArn: `arn:aws:kms:${region}:210987654321:key/k` };

let caBundle: string;
beforeAll(async () => {
    caBundle = (await tlsFiles()).authorities;
}, 60_000);

async function declareWith(changes: object) {
    const { found } = await declare(backup(caBundle, changes));
    return { found, textOf: (suffix: string) => JSON.stringify(inputsOf(found, `backup-${suffix}`)) };
}

test("creates a protected bucket and key in the second region, with their own retention and an alert", async () => {
    const copyTo = { region, keepLast: 90, noncurrentDays: 7 };
    const { found, textOf } = await declareWith({ copyTo, alerts: {} });
    for (const name of ["backup-copy-bucket", "backup-copy-key"])
        expect(found.find((child) => child.name === name)).toMatchObject({
            isProtected: true,
            inputs: { region },
        });
    expect(textOf("copy-lifecycle")).toContain('"noncurrentDays":7');
    expect(textOf("copy-key")).toContain(`s3.${region}.amazonaws.com`);
    expect(textOf("copy-job")).toContain('TO_BUCKET","value":"example-vault-backup-copy"');
    expect(textOf("copy-job")).toContain('KEEP_LAST","value":"90"');
    expect(textOf("alerts")).toContain("VaultBackupCopyTooOld");
});

test("gives only the copy role and the restore role access to the copy", async () => {
    const { found, textOf } = await declareWith({ copyTo: EXISTING, drill: DRILL });
    const roles = ["save", "prune", "restore", "copy", "drill"];
    expect(roles.filter((role) => textOf(`${role}-policy`).includes("elsewhere"))).toEqual([
        "restore",
        "copy",
    ]);
    expect(found.filter(({ inputs }) => inputs.region === region)).toEqual([]);
    expect(textOf("copy-job")).toContain(EXISTING.kmsKeyArn);
});

test("names nothing of the first region in a drill from the copy", async () => {
    const { textOf } = await declareWith({ copyTo: EXISTING, drill: { ...DRILL, source: "copy" } });
    for (const child of ["drill-job", "drill-policy", "drill-seal"]) {
        expect(textOf(child)).toContain(region);
        expect(textOf(child)).not.toMatch(/eu-west-3|example-vault-backup/);
    }
});

test("lets only the drill read its seal plugin from S3", async () => {
    const sealPlugin = { url: "s3://programs/kms-aws.tar.gz", sha256: "ab".repeat(32) };
    const { textOf } = await declareWith({ copyTo: EXISTING, drill: { ...DRILL, sealPlugin } });
    const roles = ["save", "prune", "restore", "copy", "drill"];
    const canRead = (role: string) => textOf(`${role}-policy`).includes("s3:::programs/kms-aws.tar.gz");
    expect(roles.filter(canRead)).toEqual(["drill"]);
});

test("tags the drill's role for a replica's policy, and leaves it alone with another key", async () => {
    const seal = { kmsKeyArn: `arn:aws:kms:${region}:123456789012:key/mrk-0123` };
    const [plain, tagged] = [
        await declareWith({ drill: DRILL }),
        await declareWith({ drill: { ...DRILL, seal } }),
    ];
    expect(tagged.textOf("drill-role")).toContain('"portcullis:seal-key":"mrk-0123"');
    expect(plain.textOf("drill-role") + tagged.textOf("save-role")).not.toContain("seal-key");
});

test("leaves room for Pulumi's suffix in the names of the alarms' rules and targets, under the longest name", async () => {
    const alarms = { topicArn: "arn:aws:sns:eu-west-3:123456789012:ops" };
    const { found } = await declare(
        backup(caBundle, { copyTo: { region: "ap-southeast-2" }, alarms }),
        "n".repeat(40),
    );
    const names = found.map(({ name }) => name).filter((name) => /-(alarm|key-relay)/.test(name));
    expect(names).toHaveLength(9);
    expect(names.filter((name) => `${name}-0123456`.length > 64)).toEqual([]);
});

test("refuses to move the deployed copy, even without deletion protection", async () => {
    const copyTo = (to: string) => () => {
        new VaultBackup("backup", backup(caBundle, { copyTo: { region: to }, deletionProtection: false }));
    };
    const stack = await deploy(copyTo(region));
    await stack.update(copyTo(region));
    await expect(stack.update(copyTo("eu-west-1"))).rejects.toThrow("S3 cannot move it");
});

test("gives every role the permissions boundary", async () => {
    const permissionsBoundary = "arn:aws:iam::123456789012:policy/boundary";
    const alarms = { topicArn: "arn:aws:sns:eu-west-3:123456789012:ops" };
    const { found } = await declareWith({ copyTo: { region }, drill: DRILL, alarms, permissionsBoundary });
    const roles = found.filter(({ type }) => type === "aws:iam/role:Role");
    expect(roles.map(({ inputs }) => inputs.permissionsBoundary)).toEqual(Array(7).fill(permissionsBoundary));
});

test.each<[object, RegExp]>([
    [{ permissionsBoundary: "boundary" }, /Not the ARN of a managed policy/],
    [{ copyTo: { region: "cn-north-1" } }, /another AWS partition/],
    [{ copyTo: { region, bucketName: "example-vault-backup" } }, /source bucket/],
    [
        { copyTo: { region }, bucketName: "b".repeat(60) },
        /copyTo.bucketName.*Invalid bucket name.*"-copy" appended/,
    ],
    [{ copyTo: { region, keepLast: 0 } }, /copyTo.keepLast/],
    [{ copyTo: { region, schedule: "never" } }, /copyTo.schedule/],
    [{ copyTo: { ...EXISTING, region: "eu-west-1" } }, /copyTo.kmsKeyArn/],
    [{ copyTo: { region, kmsKeyArn: EXISTING.kmsKeyArn } }, /name of the existing bucket/],
    [{ copyTo: { ...EXISTING, noncurrentDays: 7 } }, /does not configure the bucket/],
    [{ drill: { ...DRILL, source: "copy" } }, /no copy to restore from/],
])("refuses %j", (changes, reason) => {
    expect(refusals(backup(caBundle, changes))).toEqual([expect.stringMatching(reason)]);
});
