/** SshKeyRotation under mocks: what it is made of, in which order, and what it hands on. */
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import type { SshKeyRotationArgs } from "../../../../../components/ssh/ssh-key-rotation/args";
import { SshKeyRotation } from "../../../../../components/ssh/ssh-key-rotation/ssh-key-rotation";
import { childrenWith, settled, type Child } from "../../../../support/shared/components/children";
import { LEAST } from "./fixture";

const TOPIC = "arn:aws:sns:eu-west-3:123456789012:ops";
const TARGET = "ec2-user-a3954e";

async function declare(args: SshKeyRotationArgs, name = "cluster") {
    let made: SshKeyRotation | undefined;
    const found = await childrenWith((opts) => (made = new SshKeyRotation(name, args, opts)), {
        outputs: ({ name }) => ({ arn: `arn:${name}`, name: `${name}-1` }),
        functions: {
            "aws:index/getCallerIdentity:getCallerIdentity": { accountId: "123456789012" },
            "aws:index/getPartition:getPartition": { partition: "aws", dnsSuffix: "amazonaws.com" },
            "aws:index/getRegion:getRegion": { region: "eu-west-3" },
        },
    });
    if (made === undefined) throw new Error("nothing was made");
    return { made, found };
}

const child = (found: readonly Child[], name: string): Child => {
    const one = found.find((each) => each.name === name);
    if (one === undefined) throw new Error(`no ${name} among ${found.map((each) => each.name).join(", ")}`);
    return one;
};
const names = (found: readonly Child[]): readonly string[] =>
    found.slice(1).map(({ name, type }) => `${name}: ${type.split(":").at(-1) ?? ""}`);

test("is a secret without a value, a function, its document and table, and what calls it", async () => {
    const { made, found } = await declare(LEAST);
    expect(names(found)).toEqual([
        "cluster-key: Key",
        "cluster-secret: Secret",
        "cluster-workers: Table",
        "cluster-role: Role",
        "cluster-log: LogGroup",
        "cluster-dead-letters: Queue",
        "cluster-function-policy: RolePolicy",
        "cluster-runtime-policy: RolePolicy",
        "cluster-function: Function",
        "cluster-network-policy: RolePolicy",
        "cluster-reconcile: EventRule",
        "cluster-reconcile-permission: Permission",
        "cluster-reconcile-target: EventTarget",
        "cluster-instances: EventRule",
        "cluster-instances-queue: Queue",
        "cluster-instances-queue-policy: QueuePolicy",
        "cluster-instances-target: EventTarget",
        "cluster-instances-policy: RolePolicy",
        "cluster-instances-mapping: EventSourceMapping",
        "cluster-rotation-permission: Permission",
        "cluster-rotation: SecretRotation",
        "cluster-access: AccessRecord",
        `cluster-document-${TARGET}: Document`,
        `cluster-workers-policy-${TARGET}: RolePolicy`,
        `cluster-settled-${TARGET}: Invocation`,
    ]);
    expect(found.every(({ name, parent }) => name === "cluster" || parent === "cluster")).toBe(true);
    expect(await settled(made.secretArn)).toBe("arn:cluster-secret");
    expect(await settled(made.tableName)).toBe("cluster-workers-1");
    expect(await settled(made.logGroupName)).toBe("cluster-log-1");
    expect(await settled(made.readPolicy)).toContain('"arn:cluster-workers"');
});

test("protects what would be lost, and the rotation, which all the rest goes after", async () => {
    const { found } = await declare({ ...LEAST, readers: { master: "master" }, alarms: { topicArn: TOPIC } });
    expect(found.filter(({ isProtected }) => isProtected).map(({ name }) => name)).toEqual([
        "cluster-key",
        "cluster-secret",
        "cluster-workers",
        "cluster-rotation",
        "cluster-access",
    ]);
    expect(child(found, "cluster-rotation").dependsOn).toEqual([
        "cluster-rotation-permission",
        `cluster-settled-${TARGET}`,
        "cluster-reconcile-target",
        "cluster-instances-target",
        "cluster-instances-mapping",
        "cluster-network-policy",
        "cluster-reader-master",
        ...[
            "errors",
            "dead-letters",
            "quarantined",
            "failed-target",
            "failed-undelivered",
            "changes-target",
            "changes-undelivered",
        ].map((of) => `cluster-${of}`),
    ]);
    // The keys leave the workers while the function may still reach them, and nothing puts them back.
    const policies = [`cluster-workers-policy-${TARGET}`, "cluster-function-policy"];
    expect(child(found, `cluster-settled-${TARGET}`).dependsOn).toEqual(policies);
    expect(child(found, "cluster-function").dependsOn).toEqual(["cluster-runtime-policy", ...policies]);
    expect(child(found, "cluster-reconcile-target").dependsOn).toEqual([
        "cluster-reconcile-permission",
        `cluster-settled-${TARGET}`,
    ]);
});

test("tells the function all that it asks for, and who may call it", async () => {
    const { found } = await declare({
        ...LEAST,
        schedule: "cron(0 3 1 * ? *)",
        window: "2h",
        rotateImmediately: false,
        tags: { team: "hpc" },
    });
    const { environment, vpcConfig, code, ...rest } = child(found, "cluster-function").inputs;
    expect(rest).toMatchObject({
        runtime: "nodejs24.x",
        handler: "main.handler",
        timeout: 900,
        memorySize: 1024,
        role: "arn:cluster-role",
        deadLetterConfig: { targetArn: "arn:cluster-dead-letters" },
        tags: { team: "hpc" },
    });
    expect(vpcConfig).toEqual(LEAST.vpc);
    const { variables } = environment as { readonly variables: Readonly<Record<string, string>> };
    expect(JSON.parse(variables.PORTCULLIS_ROTATION ?? "")).toEqual({
        secretArn: "arn:cluster-secret",
        table: "cluster-workers-1",
        document: `cluster-document-${TARGET}-1`,
        tag: { key: "RotateSSHKeys", value: "project/stack" },
        overlapSeconds: 86_400,
        maxAbsent: "10%",
        keyType: "ed25519",
        address: "private",
        user: "ec2-user",
    });
    const program = readFileSync("dist/workloads/ssh/functions/rotation.js");
    expect(rest.sourceCodeHash).toBe(createHash("sha256").update(program).digest("base64"));
    expect(code).toBeInstanceOf(pulumi.asset.AssetArchive);
    expect(child(found, "cluster-rotation").inputs).toEqual({
        secretId: "cluster-secret-id",
        rotationLambdaArn: "arn:cluster-function",
        rotateImmediately: false,
        rotationRules: { scheduleExpression: "cron(0 3 1 * ? *)", duration: "2h" },
    });
    expect(child(found, "cluster-rotation-permission").inputs).toEqual({
        action: "lambda:InvokeFunction",
        function: "cluster-function-1",
        principal: "secretsmanager.amazonaws.com",
        sourceAccount: "123456789012",
        sourceArn: "arn:cluster-secret",
    });
    expect(child(found, `cluster-settled-${TARGET}`).inputs).toEqual({
        functionName: "cluster-function-1",
        lifecycleScope: "CRUD",
        input: `{"action":"release","document":"cluster-document-${TARGET}-1","user":"ec2-user","tag":{"key":"RotateSSHKeys","value":"project/stack"}}`,
    });
});

test("connects EC2's events to the function as Lambda and EventBridge require", async () => {
    const { found } = await declare(LEAST);
    const inputsOf = (name: string) => child(found, `cluster-${name}`).inputs;
    const statementOf = (name: string): unknown => JSON.parse(String(inputsOf(name).policy));
    const Resource = ["arn:cluster-instances-queue"];
    expect(inputsOf("instances-queue").visibilityTimeoutSeconds).toBeGreaterThanOrEqual(
        Number(inputsOf("function").timeout),
    );
    expect(statementOf("instances-queue-policy")).toMatchObject({
        Statement: [{ Resource, Condition: { ArnEquals: { "aws:SourceArn": "arn:cluster-instances" } } }],
    });
    expect(inputsOf("instances-policy").role).toBe("cluster-role-1");
    expect(statementOf("instances-policy")).toMatchObject({
        Statement: [
            { Resource, Action: ["sqs:DeleteMessage", "sqs:GetQueueAttributes", "sqs:ReceiveMessage"] },
        ],
    });
    expect(inputsOf("instances-mapping").scalingConfig).toEqual({ maximumConcurrency: 2 });
    // Lambda checks the permission at creation, and no event may put a key back during destroy.
    expect(child(found, "cluster-instances-mapping").dependsOn).toEqual([
        "cluster-instances-policy",
        `cluster-settled-${TARGET}`,
    ]);
});

test("gives AWS no longer id of a target than it takes, and leaves those that are there as they are", async () => {
    const targetOf = async (name: string) => {
        const { found } = await declare(LEAST, name);
        return child(found, `${name}-reconcile-target`).inputs.targetId;
    };
    // Pulumi adds eight characters to the resource's name, and AWS takes 64.
    expect(await targetOf("c".repeat(39))).toBeUndefined();
    expect(await targetOf("c".repeat(40))).toBe(`${"c".repeat(40)}-reconcile-target`);
});

test("takes a key that is given, and outputs for whatever may be one", async () => {
    const kmsKeyArn = "arn:aws:kms:eu-west-3:123456789012:key/1";
    const { found } = await declare({
        user: "admin",
        address: "public",
        kmsKeyArn: pulumi.output(kmsKeyArn),
        readers: { master: pulumi.output("master-role") },
        alarms: { topicArn: pulumi.output(TOPIC), trailLogGroup: "trail" },
        deletionProtection: false,
    });
    expect(names(found)).not.toContain("cluster-key: Key");
    expect(names(found)).not.toContain("cluster-network-policy: RolePolicy");
    expect(found.filter(({ isProtected }) => isProtected)).toEqual([]);
    expect(child(found, "cluster-secret").inputs.kmsKeyId).toBe(kmsKeyArn);
    expect(child(found, "cluster-function").inputs.vpcConfig).toBeUndefined();
    expect(child(found, "cluster-reader-master").inputs.role).toBe("master-role");
    expect(child(found, "cluster-errors").inputs).toMatchObject({
        alarmActions: [TOPIC],
        dimensions: { FunctionName: "cluster-function-1" },
    });
    expect(child(found, "cluster-reads-filter").inputs).toMatchObject({
        logGroupName: "trail",
        pattern:
            '{ ($.eventName = "GetSecretValue") && ($.requestParameters.secretId = "*cluster-secret-1*")' +
            ' && ($.userIdentity.arn != "*:assumed-role/cluster-role-1/*")' +
            ' && ($.userIdentity.arn != "*:assumed-role/master-role/*") }',
    });
    expect(child(found, "cluster-failed").inputs.eventPattern).toContain('"SecretId":["arn:cluster-secret"]');
});

test.each(["aws-workers", "Amazonia", "amzn"])(
    "gives the document of %s a name that SSM accepts",
    async (name) => {
        const { found } = await declare(LEAST, name);
        expect(child(found, `${name}-document-${TARGET}`).inputs.name).toMatch(
            new RegExp(`^ssh-${name}-document-${TARGET}-[0-9a-f]{7}$`),
        );
    },
);

test("names wrong types, wrong values and wrong IDs beside an output in one refusal", async () => {
    const vpc = { subnetIds: [pulumi.output("subnet-1"), "vpc-1"], securityGroupIds: ["sg-1"] };
    const args = {
        ...LEAST,
        vpc,
        overlap: "1s",
        readers: { master: "role/master" },
        rotateImmediately: "yes",
    };
    // Programs without types may give anything.
    await expect(declare(args as unknown as SshKeyRotationArgs)).rejects.toThrow(
        /4 reasons:[^]*rotateImmediately: [^]*vpc\.subnetIds\[1\]: [^]*overlap: [^]*readers\["master"\]: /,
    );
});
