/** Tests VaultBackup beside what a team already has: a bucket, a service account, and a Vault without a private CA. */
import { describe, expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import type { buildCronJobSpec } from "../../../../../components/vault/vault-backup/jobs/cron-job";
import { VaultBackup } from "../../../../../components/vault/vault-backup/vault-backup";
import { deploy, type TestStack } from "../../../../../sdk/testing";
import {
    backup,
    DRILL,
    EXISTING_BUCKET,
    PROVIDER,
    refusals,
} from "../../../../support/vault/snapshot/backup-arguments";
import { scriptProviders, useQuietConsole } from "../../../../unit/components/vault/scripted-providers";

const vault = { address: "https://vault.example.org" };
const ON_AWS = { existingBucket: undefined, region: "eu-west-3", oidcProviderArn: PROVIDER };
const buildArgs = (changes: object = {}) => backup("", { ...EXISTING_BUCKET, vault, ...changes });
const withBucket = (changes: object) => ({
    existingBucket: { ...EXISTING_BUCKET.existingBucket, ...changes },
});
const declare =
    (changes?: object, name = "backup") =>
    () => {
        const { bucketName, kmsKeyArn, writerRoleArn } = new VaultBackup(name, buildArgs(changes));
        return { bucketName, kmsKeyArn, writerRoleArn };
    };
const withoutBackup = () => {
    new pulumi.ComponentResource("test:index:Other", "other");
};
const findInputs = (stack: TestStack, suffix: string) =>
    stack.resources.find(({ name }) => name === `backup-${suffix}`)?.inputs;

function readPod(stack: TestStack, job: string) {
    // The cast is safe: this function has built the spec.
    const pod = (findInputs(stack, `${job}-job`)?.spec as ReturnType<typeof buildCronJobSpec>).jobTemplate
        .spec.template.spec;
    const entries = pod.containers.flatMap(({ env }) =>
        env.map(({ name, ...rest }) => [name, rest.value ?? rest] as const),
    );
    return { ...pod, env: Object.fromEntries(entries) };
}

useQuietConsole();

describe("an existing bucket", () => {
    test("needs nothing of AWS, and has alerts only for its two jobs", async () => {
        const calls: string[] = [];
        const program = declare({ alerts: {} });
        const stack = await deploy(program, { mocks: { call: ({ token }) => void calls.push(token) } });
        expect(
            [...calls, ...stack.resources.map(({ type }) => type)].filter((each) => each.includes("aws")),
        ).toEqual([]);
        expect(stack.outputs).toEqual({
            bucketName: "example-vault-backup",
            kmsKeyArn: "",
            writerRoleArn: "",
        });
        expect(JSON.stringify(findInputs(stack, "alerts")).match(/(?<="alert":")\w+/g)).toEqual([
            "VaultBackupTooOld",
            "VaultBackupUnknown",
            "VaultBackupPruneTooOld",
            "VaultBackupPruneUnknown",
        ]);
        for (const job of ["save", "prune"])
            expect(readPod(stack, job).env).toMatchObject({
                PORTCULLIS_SNAPSHOT_S3_ENDPOINT: "https://store.example.org:9000",
                PORTCULLIS_SNAPSHOT_REGION: "us-east-1",
                AWS_EC2_METADATA_DISABLED: "true",
                AWS_REQUEST_CHECKSUM_CALCULATION: "WHEN_REQUIRED",
                AWS_RESPONSE_CHECKSUM_VALIDATION: "WHEN_REQUIRED",
                AWS_ACCESS_KEY_ID: {
                    valueFrom: { secretKeyRef: { name: "backup-key", key: "AWS_ACCESS_KEY_ID" } },
                },
            });
        expect(JSON.stringify(readPod(stack, "save"))).not.toMatch(/KMS|amazonaws|CACERT|-ca"|PLAIN_HTTP/);
        expect((await stack.preview(program)).changes).toEqual([]);
    });

    test("is protected, until the program gives that up", async () => {
        const stack = await deploy(declare({}));
        await expect(stack.update(withoutBackup)).rejects.toThrow("protected");
        await stack.update(declare({ deletionProtection: false }));
        await stack.update(withoutBackup);
    });

    test.each<readonly [string, string, object]>([
        ["AWS_REGION", "cloudgouv-eu-west-1", { region: "cloudgouv-eu-west-1" }],
        ["PORTCULLIS_SNAPSHOT_REGION", "fr-par", { region: "fr-par", bucketName: "backups.example.org" }],
        [
            "AWS_REQUEST_CHECKSUM_CALCULATION",
            "WHEN_SUPPORTED",
            { pod: { env: { AWS_REQUEST_CHECKSUM_CALCULATION: "WHEN_SUPPORTED" } } },
        ],
        [
            "PORTCULLIS_ALLOW_PLAIN_HTTP",
            "true",
            { vault: { address: "http://vault.vault:8200", allowPlainHttp: true } },
        ],
        [
            "PORTCULLIS_SNAPSHOT_S3_ENDPOINT",
            "http://s3.store:8333",
            withBucket({ endpoint: "http://s3.store:8333", allowPlainHttp: true }),
        ],
    ])("the job gets %s=%s", async (name, value, changes) => {
        expect(readPod(await deploy(declare(changes)), "save").env[name]).toBe(value);
    });

    test.each(
        Object.entries({
            oidcProviderArn: PROVIDER,
            podIdentity: { clusterName: "blue" },
            permissionsBoundary: "arn:aws:iam::123456789012:policy/limit",
            noncurrentDays: 30,
            objectLock: { mode: "GOVERNANCE", days: 1 },
            tags: { team: "platform" },
            alarms: { topicArn: "arn:aws:sns:eu-west-3:123456789012:ops" },
            copyTo: { region: "eu-west-1" },
            drill: DRILL,
            adopt: true,
        }),
    )("refuses %s", (key, value) => {
        expect(refusals(buildArgs({ [key]: value }))).toEqual([
            expect.stringContaining(`${key}: With existingBucket, `),
        ]);
    });

    test.each<readonly [string, object]>([
        [
            "endpoint: Over http://",
            { ...withBucket({ endpoint: "http://s3.store" }), vault: { ...vault, allowPlainHttp: true } },
        ],
        ["endpoint: Invalid endpoint", withBucket({ endpoint: "https://store.example.org/backups" })],
        ["endpoint: Invalid endpoint", withBucket({ endpoint: "https://key:secret@store.example.org" })],
        ["secretName: It is missing", withBucket({ secretName: undefined })],
        ["the same as accessKeyIdKey", withBucket({ secretAccessKeyKey: "AWS_ACCESS_KEY_ID" })],
        ["bucketName: Invalid bucket name", { bucketName: "s3://backups" }],
        [
            "existingBucket.endpoint sets this variable",
            { pod: { env: { PORTCULLIS_SNAPSHOT_S3_ENDPOINT: "https://other" } } },
        ],
        [
            "reserves the name backup-prune",
            { auth: { kubernetes: { role: "snapshot", serviceAccount: "backup-prune" } } },
        ],
        [
            "set createServiceAccount: false",
            { auth: { jwt: { role: "snapshot", serviceAccount: "theirs" } } },
        ],
    ])("refuses with: %s", (reason, changes) => {
        expect(refusals(buildArgs(changes))).toEqual([expect.stringContaining(reason)]);
    });

    test("says what a drill needs, also to a program that has no KMS key", () => {
        expect(refusals(buildArgs({ drill: { image: DRILL.image } })).join()).toMatch(
            /transit seal.*Shamir seal.*never read back/,
        );
    });

    test("the component may have any name if nothing is named after it", () => {
        expect(refusals(buildArgs({ objectName: "a" }), "Our backup")).toEqual([]);
    });

    test("an output with plain HTTP is refused before anything is created", async () => {
        const providers = scriptProviders();
        const program = () => declare(withBucket({ endpoint: pulumi.output("http://s3.store") }))();
        await expect(deploy(program, providers)).rejects.toThrow("Over http://");
        expect(providers.changed).toEqual([]);
    });

    test("cannot replace a deployed bucket on AWS, but can be added beside it", async () => {
        const onAws = declare({ ...ON_AWS, deletionProtection: false });
        const stack = await deploy(onAws);
        const providers = scriptProviders();
        await expect(stack.update(declare(), providers)).rejects.toThrow(
            "in the bucket example-vault-backup on AWS",
        );
        expect(providers.changed).toEqual([]);
        const auth = { kubernetes: { role: "snapshot", serviceAccount: "backup-save" } };
        const { changes } = await stack.preview(() => {
            onAws();
            declare({ auth, createServiceAccount: false }, "backup-oos")();
        });
        expect(new Set(changes.map(({ operation }) => operation))).toEqual(new Set(["create"]));
    });
});

describe("an existing service account", () => {
    test("is not deleted if the component has created it", async () => {
        const stack = await deploy(declare());
        expect((await stack.preview(declare({ createServiceAccount: false }))).changes).toEqual([]);
    });

    test.each(["kubernetes", "jwt"])(
        "runs the save job, and may assume its role, with %s",
        async (method) => {
            const auth = { [method]: { role: "snapshot", serviceAccount: "theirs" } };
            const stack = await deploy(declare({ ...ON_AWS, auth, createServiceAccount: false }));
            expect(findInputs(stack, "save")).toBeUndefined();
            expect(readPod(stack, "save").serviceAccountName).toBe("theirs");
            expect(readPod(stack, "prune").serviceAccountName).toBe("backup-prune");
            expect(findInputs(stack, "save-role")?.assumeRolePolicy).toContain(
                "system:serviceaccount:vault:theirs",
            );
        },
    );
});

test("the drill's NetworkPolicy allows the port of another endpoint for S3", async () => {
    const env = { PORTCULLIS_SNAPSHOT_S3_ENDPOINT: "https://s3.example.org:9000" };
    const stack = await deploy(declare({ ...ON_AWS, drill: DRILL, pod: { env } }));
    expect(findInputs(stack, "drill-network")).toMatchObject({
        spec: { egress: [{}, { ports: [{ port: 443 }, { port: 9_000 }] }] },
    });
});
