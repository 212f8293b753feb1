/** Tests which objects on AWS the Vault components import after a lost state. A new key would open no old data. */
import { beforeAll, describe, expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { buildBucketPolicy } from "../../../../components/vault/vault-backup/storage/policies";
import { VaultBackup } from "../../../../components/vault/vault-backup/vault-backup";
import type { VaultClusterArgs } from "../../../../components/vault/vault-cluster/args";
import { VaultCluster } from "../../../../components/vault/vault-cluster/vault-cluster";
import { deploy, preview, type TestStack } from "../../../../sdk/testing";
import {
    CLUSTER,
    clusterArgs,
    tlsFiles,
    type TlsFixture,
} from "../../../support/vault/cluster/cluster-arguments";
import { APP_ROLE, backup, DRILL } from "../../../support/vault/snapshot/backup-arguments";
import {
    scriptProviders,
    useQuietConsole,
    type Lookups,
} from "../../../unit/components/vault/scripted-providers";
import { KEY_ARN } from "../../../unit/components/vault/vault-cluster/declare";
import { describeRunning } from "./vault-cluster/running";

type Declare = (opts?: pulumi.ComponentResourceOptions) => unknown;
const KEY_ID = KEY_ARN.split("/")[1] ?? "";

let tls: TlsFixture;
useQuietConsole();
beforeAll(async () => {
    tls = await tlsFiles();
});

/** Runs the component's transform over its children, as only an engine would. Returns the import ids by child. */
async function listImports(declare: Declare, lookups: Lookups, run = preview) {
    const imports: Record<string, string> = {};
    await run(async () => {
        const declared: pulumi.ResourceTransformationArgs[] = [];
        // A component adds its transform only if the monitor is not a mock.
        const monitor = jest.spyOn(pulumi.runtime, "getMonitor").mockReturnValue({} as never);
        const takeTransforms: pulumi.ResourceTransformation = (resource) => {
            monitor.mockRestore();
            declared.push(resource);
            return { props: resource.props, opts: { ...resource.opts, transforms: [] } };
        };
        declare({ transformations: [takeTransforms] });
        for (const { name, type } of declared) {
            const result = await declared[0]?.opts.transforms?.[0]?.({
                name,
                type,
                custom: true,
                props: {},
                opts: {},
            });
            const { import: id }: pulumi.CustomResourceOptions = result?.opts ?? {};
            if (id !== undefined) imports[name] = id;
        }
    }, scriptProviders(lookups));
    return imports;
}

describe("VaultCluster", () => {
    const declare =
        (changes: Partial<VaultClusterArgs>): Declare =>
        (opts) =>
            new VaultCluster(CLUSTER, { ...clusterArgs(tls), ...changes }, opts);
    let lost: TestStack;
    const readOutputs = (suffix: string) =>
        lost.resources.find(({ name }) => name === `${CLUSTER}-${suffix}`)?.outputs ?? {};
    const describeKey = () => ({ description: readOutputs("key").description, keyState: "Enabled" });
    const describeCluster = () => ({
        ...describeRunning(lost),
        getKey: describeKey(),
        getLaunchTemplate: { ...readOutputs("template"), id: "lt-1", iamInstanceProfiles: [] },
        getListener: { arn: "listener" },
        getSecret: { arn: "service" },
        getSecurityGroupRules: { ids: [] },
    });

    beforeAll(async () => {
        for (const method of ["log", "warn"] as const) jest.spyOn(console, method).mockReturnValue();
        lost = await deploy(declare({}));
    });

    test("adopt imports the group, its seal key, its secret and its load balancer", async () => {
        const imports = await listImports(declare({ adopt: true }), describeCluster());
        expect(imports).toMatchObject({
            [`${CLUSTER}-group`]: CLUSTER,
            [`${CLUSTER}-template`]: "lt-1",
            [`${CLUSTER}-key`]: String(readOutputs("key").arn).split("/")[1],
            [`${CLUSTER}-tls`]: readOutputs("tls").arn,
            [`${CLUSTER}-lb`]: "balancer",
            [`${CLUSTER}-listener`]: "listener",
        });
    });

    test.each([
        [{}, ["retentionInDays"]],
        [{ retention: "731d" }, undefined],
    ])("adopt with audit: %j takes these from the imported log group: %j", async (audit, expected) => {
        let ignored: unknown = "no log group";
        const observe: pulumi.ResourceTransformation = ({ name, opts }) => {
            if (name === `${CLUSTER}-audit`) ignored = opts.ignoreChanges;
            return undefined;
        };
        await preview(() => void declare({ adopt: true, audit })({ transformations: [observe] }));
        expect(ignored).toEqual(expected);
    });

    test("adoptKeyArn imports only the key", async () => {
        expect(await listImports(declare({ adoptKeyArn: KEY_ARN }), { getKey: describeKey() })).toEqual({
            [`${CLUSTER}-key`]: KEY_ID,
        });
    });

    test.each<Partial<VaultClusterArgs>>([{ adopt: true }, { adoptKeyArn: KEY_ARN }])(
        "%j refuses a key with another purpose, whose policy an import would replace",
        async (args) => {
            const lookups = {
                ...(args.adopt === true && describeCluster()),
                getKey: { description: "Payroll" },
            };
            await expect(listImports(declare(args), lookups)).rejects.toThrow(
                "is not a seal key of VaultCluster",
            );
        },
    );
});

describe("VaultBackup", () => {
    const copyTo = { region: "eu-west-1", bucketName: "example-copy" };
    const declare: Declare = (opts) =>
        new VaultBackup(
            "backup",
            backup(tls.authorities, {
                bucketName: "example-backup",
                clusterName: "main",
                auth: APP_ROLE,
                drill: DRILL,
                copyTo,
                adopt: true,
            }),
            opts,
        );
    /** Answers with each bucket's own policy, after an edit of its text. */
    const editPolicy = (from: string, to: string): Lookups => ({
        getBucketPolicy({ bucket }) {
            const place = {
                partition: "aws",
                account: "",
                region: "",
                folder: "",
                bucketName: String(bucket),
            };
            return { policy: JSON.stringify(buildBucketPolicy(place, KEY_ARN)).replace(from, to) };
        },
    });
    // Every release has written this description.
    const description = "Vault's snapshots: restores them to a server of its own, and looks at it";
    const lookups = {
        ...editPolicy('["s3:PutObject"]', '"s3:putobject"'),
        getRole: { name: "drill", description },
    };

    test("imports each bucket with its key, in its region", async () => {
        expect(await listImports(declare, lookups)).toEqual({
            "backup-bucket": "example-backup",
            "backup-key": KEY_ID,
            "backup-copy-bucket": "example-copy@eu-west-1",
            "backup-copy-key": `${KEY_ID}@eu-west-1`,
            "backup-drill-role": "drill",
        });
    });

    test("imports no bucket without its key", async () => {
        expect(
            await listImports(declare, { ...lookups, getBucketPolicy: new Error("NoSuchBucketPolicy") }),
        ).toEqual({
            "backup-drill-role": "drill",
        });
    });

    test.each([
        ["example-backup does not have a VaultBackup's policy", editPolicy("NoOtherKey", "Theirs")],
        ["example-backup does not have a VaultBackup's policy", { getBucketPolicy: { policy: "{}" } }],
        [
            "would delete: the statement Allow s3:GetObject",
            editPolicy("[", '[{"Effect":"Allow","Action":"s3:GetObject"},'),
        ],
        ["s3:TlsVersion NumericLessThan 1.3", editPolicy('"1.2"', '"1.3"')],
        ["example-backup does not have a VaultBackup's policy", editPolicy(KEY_ARN, "alias/backup")],
        ["would replace its trust policy", { getRole: { name: "drill", description: "" } }],
    ])("refuses to import what others have made: %s", async (reason, found) => {
        await expect(listImports(declare, { ...lookups, ...found })).rejects.toThrow(reason);
    });

    test.each(["getBucketPolicy", "getRole"])(
        "does not take a denied %s for an absent object",
        async (lookup) => {
            await expect(
                listImports(declare, { ...lookups, [lookup]: new Error("AccessDenied") }),
            ).rejects.toThrow("AccessDenied");
        },
    );

    test("does not import a bucket of the stack again, which would replace it", async () => {
        const stack = await deploy(declare);
        expect(await listImports(declare, lookups, stack.preview.bind(stack))).toEqual({
            "backup-drill-role": "drill",
        });
    });
});
