/** What `audit` and `alarms` declare, refuse and warn of, in VaultCluster and VaultBackup. */
import { gunzipSync } from "node:zlib";
import { afterEach, beforeAll, beforeEach, expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { VaultBackup } from "../../../../../../sdk/kubernetes";
import { deploy, type TestStack } from "../../../../../../sdk/testing";
import { VaultCluster, type VaultClusterArgs } from "../../../../../../sdk/vault";
import {
    clusterArgs,
    tlsFiles,
    type TlsFixture,
} from "../../../../../support/vault/cluster/cluster-arguments";
import { backup } from "../../../../../support/vault/snapshot/backup-arguments";
import { declare } from "../../../../../unit/components/vault/vault-cluster/declare";

const topicArn = "arn:aws:sns:eu-west-3:123456789012:ops";
const FOREIGN_TOPIC = topicArn.replace("eu-west-3", "us-east-1");
const KEY = "arn:aws:kms:eu-west-3:123456789012:key/0a1b2c3d";
const ALARMS = { alarms: { topicArn } };
const OPTIONS = { config: { "aws:region": "eu-west-3" } };

/** As from a misspelt `StackReference.getOutput`. */
const noValue = () => pulumi.output(undefined as never);

let tls: TlsFixture;
let warnings: string[];
beforeAll(async () => {
    tls = await tlsFiles();
});
beforeEach(() => {
    warnings = [];
    jest.spyOn(pulumi.log, "info").mockResolvedValue();
    jest.spyOn(pulumi.log, "warn").mockImplementation((text) => Promise.resolve(void warnings.push(text)));
});
afterEach(() => {
    jest.restoreAllMocks();
});

const deployCluster = (changes: () => Partial<VaultClusterArgs>): Promise<TestStack> =>
    deploy(() => {
        const { auditLogGroupName, kmsKeyArn } = new VaultCluster("vault", {
            ...clusterArgs(tls),
            ...changes(),
        });
        return { auditLogGroupName, kmsKeyArn };
    }, OPTIONS);
const inputsOf = (stack: TestStack, name: string) =>
    stack.resources.find((one) => one.name === name)?.inputs ?? {};
const listMonitoring = ({ resources }: TestStack): string[] =>
    resources
        .filter(({ type }) => /MetricAlarm|EventRule/.test(type))
        .map(({ name }) => name)
        .sort();
const readUserData = (stack: TestStack): string =>
    gunzipSync(Buffer.from(String(inputsOf(stack, "vault-template").userData), "base64")).toString();
const parsePattern = (stack: TestStack, name: string): unknown =>
    JSON.parse(String(inputsOf(stack, name).eventPattern));

test("a highly available cluster keeps its audit log for 400 days, without a warning", async () => {
    const stack = await deployCluster(() => ({}));
    expect(inputsOf(stack, "vault-audit")).toMatchObject({ retentionInDays: 400 });
    expect(readUserData(stack)).toContain(`"logGroup":"${String(stack.outputs.auditLogGroupName)}"`);
    expect(warnings).toEqual([]);
});

test.each<Partial<VaultClusterArgs>>([{ audit: { enabled: false } }, { mode: "development" }])(
    "with %j, nothing is added, and the component does not warn",
    async (changes) => {
        const stack = await deployCluster(() => changes);
        expect(stack.outputs.auditLogGroupName).toBeUndefined();
        expect(JSON.stringify(stack.resources)).not.toMatch(
            /aws:cloudwatch|cloudwatch:Put|logs:|enabledMetrics/,
        );
        expect(readUserData(stack)).not.toContain("portcullis-audit");
        expect(warnings).toEqual([expect.stringContaining("will not show as a stack output")]);
    },
);

test("a development cluster can ask for the log", async () => {
    const stack = await deployCluster(() => ({ mode: "development", audit: {} }));
    expect(readUserData(stack)).toContain("portcullis-audit");
});

test.each([
    ["90d", 400],
    ["3653d", 3653],
])(
    "without its argument, a retention of %s becomes %i days, and no entry is deleted",
    async (retention, days) => {
        const keepFor = (audit: VaultClusterArgs["audit"]) => () => {
            new VaultCluster("vault", { ...clusterArgs(tls), ...(audit && { audit }) });
        };
        const stack = await deploy(keepFor({ retention }), OPTIONS);
        await stack.update(keepFor(undefined));
        expect(inputsOf(stack, "vault-audit").retentionInDays).toBe(days);
        expect(warnings).toEqual([]);
    },
);

test("warns of a shorter retention, but not of a longer one", async () => {
    const keepFor = (retention: string) => () => {
        new VaultCluster("vault", { ...clusterArgs(tls), audit: { retention } });
    };
    const stack = await deploy(keepFor("90d"), OPTIONS);
    await stack.update(keepFor("400d"));
    expect(warnings.join()).not.toContain("audit.retention");
    await stack.update(keepFor("30d"));
    expect(warnings.join()).toContain("delete all entries older than 30d");
});

test("audit declares a protected log group, to which the nodes may only append", async () => {
    const stack = await deployCluster(() => ({
        audit: { retention: "9600h", kmsKeyArn: pulumi.secret(KEY) },
    }));
    const group = String(stack.outputs.auditLogGroupName);
    expect(inputsOf(stack, "vault-audit")).toMatchObject({
        retentionInDays: 400,
        kmsKeyId: KEY,
        deletionProtectionEnabled: true,
    });
    expect(JSON.parse(String(inputsOf(stack, "vault-role-audit").policy))).toMatchObject({
        Statement: [
            {
                Action: ["logs:CreateLogStream", "logs:PutLogEvents"],
                Resource: [`arn:aws:logs:eu-west-3:123456789012:log-group:${group}:log-stream:*`],
            },
            {
                Resource: [KEY],
                Condition: { StringEquals: { "kms:ViaService": "logs.eu-west-3.amazonaws.com" } },
            },
        ],
    });
    expect(readUserData(stack)).toContain(
        `"audit":{"file":"/var/log/openbao/audit.log","logGroup":"${group}"}`,
    );
    expect(listMonitoring(stack)).toEqual([]);
});

test("alarms leave the nodes alone, and those for the log need audit", async () => {
    const [plain, watched] = [
        await deployCluster(() => ({ audit: { enabled: false } })),
        await deployCluster(() => ({ audit: { enabled: false }, alarms: { topicArn } })),
    ];
    expect(readUserData(watched)).toBe(readUserData(plain));
    expect(listMonitoring(watched)).toEqual(
        [
            "disk-filling",
            "joining-stalled",
            "key-alarm",
            "key-alarm-undelivered",
            "leaving-stalled",
            "majority-missing",
            "metrics-missing",
            "no-healthy-node",
            "nodes-missing",
            "not-serving",
            "upgrade-failed",
            "upgrade-failed-undelivered",
        ].map((name) => `vault-${name}`),
    );
    expect(inputsOf(watched, "vault-group").enabledMetrics).toEqual(
        ["joining", "leaving"].map((state) => inputsOf(watched, `vault-${state}-stalled`).metricName),
    );
});

test.each([3, 5, 7])(
    "one silent node of %i raises the alarm, and one missed heartbeat does not",
    async (nodes) => {
        const stack = await deployCluster(() => ({ ...ALARMS, nodes }));
        const alarm = inputsOf(stack, "vault-audit-delayed");
        expect(alarm).toMatchObject({
            period: 300,
            statistic: "Sum",
            comparisonOperator: "LessThanThreshold",
            treatMissingData: "breaching",
            alarmActions: [topicArn],
        });
        expect(alarm.threshold).toBeGreaterThan((nodes - 1) * 5);
        expect(alarm.threshold).toBeLessThan(nodes * 5 - 1);
        expect(inputsOf(stack, "vault-audit-delayed-filter").metricTransformation).toMatchObject({
            namespace: alarm.namespace,
            name: alarm.metricName,
        });
    },
);

test.each<[Partial<VaultClusterArgs>, { threshold: number; evaluationPeriods: number }[]]>([
    [{ mode: "development" }, []],
    [
        { nodes: 3 },
        [
            { threshold: 2, evaluationPeriods: 1 },
            { threshold: 3, evaluationPeriods: 10 },
        ],
    ],
    [
        {},
        [
            { threshold: 3, evaluationPeriods: 1 },
            { threshold: 5, evaluationPeriods: 10 },
        ],
    ],
])("with %j, too few healthy nodes raise an alarm, and so does no count at all", async (size, fewer) => {
    const { resources } = await deployCluster(() => ({ ...size, alarms: { topicArn } }));
    const alarms = resources
        .map(({ inputs }) => inputs)
        .filter(({ metricName }) => metricName === "HealthyHostCount");
    expect(alarms.sort((a, b) => Number(a.threshold) - Number(b.threshold))).toMatchObject(
        [{ threshold: 1, evaluationPeriods: 3 }, ...fewer].map((limits) => ({
            ...limits,
            namespace: "AWS/NetworkELB",
            statistic: "Maximum",
            period: 60,
            comparisonOperator: "LessThanThreshold",
            treatMissingData: "breaching",
            dimensions: {
                LoadBalancer: expect.stringMatching(/^net\/vault-lb\/\w+$/),
                TargetGroup: expect.stringMatching(/^targetgroup\/vault-api\/\w+$/),
            },
            alarmActions: [topicArn],
        })),
    );
});

test("failed requests, silence and a filling disk each alarm, from metrics that the nodes may publish", async () => {
    const stack = await deployCluster(() => ({ alarms: { topicArn } }));
    const common = { namespace: "Portcullis/Vault/vault", period: 60, alarmActions: [topicArn] };
    const serving = {
        ...common,
        metricName: "Serving",
        comparisonOperator: "LessThanThreshold",
        threshold: 1,
        evaluationPeriods: 3,
    };
    expect(
        ["not-serving", "metrics-missing", "disk-filling"].map((name) => inputsOf(stack, `vault-${name}`)),
    ).toMatchObject([
        { ...serving, statistic: "Maximum", treatMissingData: "ignore" },
        { ...serving, statistic: "SampleCount", treatMissingData: "breaching" },
        {
            ...common,
            metricName: "DiskUsed",
            statistic: "Maximum",
            threshold: 75,
            comparisonOperator: "GreaterThanOrEqualToThreshold",
        },
    ]);
    expect(inputsOf(stack, "vault-role-metrics").policy).toContain(`"${common.namespace}"`);
    expect(inputsOf(stack, "vault-group").healthCheckType).toBe("EC2");
});

test("rules publish with a role within the boundary, and a failed delivery is an alarm", async () => {
    const permissionsBoundary = "arn:aws:iam::123456789012:policy/boundary";
    const stack = await deployCluster(() => ({ alarms: { topicArn }, permissionsBoundary }));
    expect(inputsOf(stack, "vault-alarms")).toMatchObject({
        permissionsBoundary,
        assumeRolePolicy: expect.stringContaining("events.amazonaws.com"),
    });
    expect(inputsOf(stack, "vault-alarms-policy")).toMatchObject({
        role: "vault-alarms",
        policy: expect.stringContaining(topicArn),
    });
    for (const rule of ["vault-key-alarm", "vault-upgrade-failed"]) {
        expect(inputsOf(stack, `${rule}-target`).roleArn).toBe("arn:aws:iam::123456789012:role/vault-alarms");
        expect(inputsOf(stack, `${rule}-undelivered`)).toMatchObject({
            metricName: "FailedInvocations",
            dimensions: { RuleName: rule },
            alarmActions: [topicArn],
        });
    }
});

test("the key's alarm watches the calls that make the key unusable, or change who can use it", async () => {
    const calls = ["DisableKey", "ScheduleKeyDeletion", "PutKeyPolicy", "CreateGrant"];
    expect(parsePattern(await deployCluster(() => ALARMS), "vault-key-alarm")).toMatchObject({
        detail: { eventName: expect.arrayContaining(calls) },
    });
});

test("the events of a replica are relayed from its region", async () => {
    const stack = await deployCluster(() => ({ ...ALARMS, seal: { replicaRegions: ["eu-central-1"] } }));
    const primary = String(stack.outputs.kmsKeyArn);
    const pattern = {
        detail: {
            $or: [{ resources: { ARN: [primary, primary.replace("eu-west-3", "eu-central-1")] } }, {}],
        },
    };
    expect(parsePattern(stack, "vault-key-alarm")).toMatchObject(pattern);
    expect(parsePattern(stack, "vault-key-relay-eu-central-1")).toMatchObject(pattern);
    expect(inputsOf(stack, "vault-key-relay-eu-central-1-target")).toMatchObject({
        region: "eu-central-1",
        arn: "arn:aws:events:eu-west-3:123456789012:event-bus/default",
    });
});

test("the nodes depend on their permission and on the alarms, so that a refused destroy leaves both", async () => {
    const { child } = await declare(tls, ALARMS);
    expect(child("group").dependsOn).toEqual(
        expect.arrayContaining(
            [
                "role-audit",
                "role-metrics",
                "not-serving",
                "key-alarm-target",
                "root-token",
                "no-healthy-node",
            ].map((name) => `example-vault-${name}`),
        ),
    );
});

test.each<[string, () => Partial<VaultClusterArgs>, RegExp]>([
    ["an odd period", () => ({ audit: { retention: "100d" } }), /audit\.retention.*Use one of 1d, 3d/],
    // The cast stands for a program without types.
    ["false", () => ({ audit: false as never }), /audit: It has the wrong type.*\{ enabled: false \}/],
    ["no period", () => ({ audit: { retention: "400" } }), /audit\.retention/],
    [
        "an alias",
        () => ({ audit: { retention: "1d", kmsKeyArn: "alias/logs" } }),
        /audit\.kmsKeyArn.*Not the ARN/,
    ],
    [
        "a FIFO topic",
        () => ({ alarms: { topicArn: `${topicArn}.fifo` } }),
        /alarms\.topicArn.*standard SNS topic/,
    ],
    [
        "another region",
        () => ({ alarms: { topicArn: pulumi.output(FOREIGN_TOPIC) } }),
        /Give a topic in eu-west-3/,
    ],
    [
        "a topic without a value",
        () => ({ alarms: { topicArn: noValue() } }),
        /alarms\.topicArn: The output has no value/,
    ],
    ["a zone without a value", () => ({ privateZoneId: noValue() }), /privateZoneId: The output has no/],
    [
        "a seal key without a value",
        () => ({ seal: { kmsKeyArn: noValue() } }),
        /seal\.kmsKeyArn: The output has no value/,
    ],
    [
        "subnets without a value",
        () => ({ subnets: undefined, subnetIds: noValue() }),
        /subnetIds: The output has no value/,
    ],
])("refuses %s", async (_name, changes, message) => {
    await expect(deployCluster(changes)).rejects.toThrow(message);
});

test("VaultBackup watches its key in the bucket's region, whatever the provider's is", async () => {
    const deployBackup = (changes: object) =>
        deploy(
            () => ({ key: new VaultBackup("backup", backup(tls.authorities, changes)).kmsKeyArn }),
            OPTIONS,
        );
    const stack = await deployBackup({ region: "us-east-1", alarms: { topicArn: FOREIGN_TOPIC } });
    expect(parsePattern(stack, "backup-key-alarm")).toMatchObject({
        detail: { $or: [{ resources: { ARN: [stack.outputs.key] } }, {}] },
    });
    expect(inputsOf(stack, "backup-key-alarm").region).toBe("us-east-1");
    expect(inputsOf(stack, "backup-key-alarm-target")).toMatchObject({
        region: "us-east-1",
        arn: FOREIGN_TOPIC,
    });
    expect(inputsOf(stack, "backup-key-alarm-undelivered").region).toBe("us-east-1");
    expect(inputsOf(stack, "backup-alarms-policy").policy).toContain("sns.us-east-1.amazonaws.com");
    const copied = await deployBackup({ alarms: { topicArn }, copyTo: { region: "eu-central-1" } });
    expect(parsePattern(copied, "backup-key-alarm")).toMatchObject({
        detail: {
            $or: [
                { resources: { ARN: [copied.outputs.key, expect.stringContaining(":eu-central-1:")] } },
                {},
            ],
        },
    });
    expect(inputsOf(copied, "backup-key-relay-eu-central-1").region).toBe("eu-central-1");
    const copyTo = { region: "eu-central-1", bucketName: "elsewhere", kmsKeyArn: noValue() };
    await expect(deployBackup({ copyTo })).rejects.toThrow(/copyTo\.kmsKeyArn: The output has no value/);
    await expect(deployBackup({ alarms: { topicArn: FOREIGN_TOPIC } })).rejects.toThrow(
        /Give a topic in eu-west-3/,
    );
});
