/** Every action and condition key of the cluster's policies, held against AWS's own reference of them. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { before, describe, it } from "mocha";
import { buildPublishPolicy } from "../../../../components/shared/event-rules";
import { buildAuditPolicy } from "../../../../components/vault/vault-cluster/audit/log-group";
import type { Statement } from "../../../../components/shared/iam-policies";
import {
    buildSealKeyPolicy,
    buildNodePolicy,
    buildSessionManagerPolicy,
    buildNodeTrustPolicy,
} from "../../../../components/vault/vault-cluster/resources/policies";
import { buildDownloadPolicy } from "../../../../components/vault/s3-downloads";
import { findPythonTool } from "../../../../tools/services/shared/python";
import { findSimulator, simulate } from "../../../oracles/aws/iam-simulate";
import { foundOrSkip } from "../../../support/shared/skip";

const PLACE = {
    partition: "aws",
    account: "123456789012",
    region: "eu-west-3",
};
const NODES = buildNodePolicy(PLACE, {
    kmsKeyArn: "arn:aws:kms:eu-west-3:123456789012:key/1",
    tlsSecretArn: "arn:aws:secretsmanager:eu-west-3:123456789012:secret:tls-AbCdEf",
    autoScalingGroupName: "vault",
});
const KEY = buildSealKeyPolicy(PLACE, "arn:aws:iam::123456789012:role/vault", [
    "arn:aws:iam::123456789012:role/backup-drill",
]);
const TOPIC = "arn:aws:sns:eu-west-3:123456789012:ops";
const OWN_KEY = "arn:aws:kms:eu-west-3:123456789012:key/3";
const PUBLISHER = buildPublishPolicy(PLACE, TOPIC);
const AUDIT = buildAuditPolicy(PLACE, "audit", OWN_KEY);
const DEFAULT_KEY_POLICY = {
    Version: "2012-10-17",
    Statement: [
        {
            Effect: "Allow",
            Principal: { AWS: "arn:aws:iam::123456789012:root" },
            Action: "kms:*",
            Resource: "*",
        },
    ],
};
const STATEMENTS = [
    NODES,
    KEY,
    PUBLISHER,
    AUDIT,
    buildSessionManagerPolicy(),
    buildNodeTrustPolicy(PLACE),
].flatMap(({ Statement }) => Statement);

/** What the reference says of an action; null where there is none of that name. */
interface Described {
    /** ARNs' forms that a policy can name for it. */
    readonly resources: readonly string[];
    readonly conditions: readonly string[];
}

describe("the policies of VaultCluster, by AWS's reference of IAM", function () {
    this.timeout(120_000);
    let reference: Readonly<Record<string, Described | null>>;

    before(async function () {
        this.timeout(600_000);
        const environment = foundOrSkip(this, await findPythonTool("policy-sentry"));
        const { stdout, stderr } = spawnSync(
            environment.python,
            [join(__dirname, "../../../oracles/aws/iam_actions.py")],
            { input: JSON.stringify([...actionsOf(STATEMENTS), "kms:Unseal"]), encoding: "utf8" },
        );
        assert.notEqual(stdout, "", stderr);
        // iam_actions.py prints exactly this.
        reference = JSON.parse(stdout) as typeof reference;
    });

    it("name only actions that there are", () => {
        assert.equal(reference["kms:Unseal"], null, "it knows which there are not");
        assert.deepEqual(
            actionsOf(STATEMENTS).filter((action) => reference[action] === null),
            [],
        );
    });

    it("name resources wherever AWS lets a policy name them: all others but one, whose ids nobody knows", () => {
        const open = [...NODES.Statement, ...buildSessionManagerPolicy().Statement].filter(({ Resource }) =>
            Resource?.includes("*"),
        );
        assert.deepEqual(
            actionsOf(open).filter((action) => reference[action]?.resources.length !== 0),
            ["ssm:UpdateInstanceInformation"],
        );
    });

    it("make their conditions of keys that each of their actions knows", () => {
        for (const { Action, Condition = {}, Sid } of STATEMENTS) {
            const keys = Object.values(Condition).flatMap((condition) => Object.keys(condition));
            for (const key of keys.filter((each) => !each.startsWith("aws:")))
                for (const action of Action)
                    assert.ok(reference[action]?.conditions.includes(key), `${Sid}: ${action} knows ${key}`);
        }
        assert.ok(KEY.Statement.some(({ Condition }) => Condition?.StringEquals !== undefined));
    });
});

describe("what nodes may fetch at boot, by a simulator of IAM", function () {
    this.timeout(600_000);

    it("is their own service, the declared objects, and KMS only to read those through S3", async function () {
        const simulator = foundOrSkip(this, await findSimulator());
        const identityPolicy = {
            ...NODES,
            Statement: [...NODES.Statement, ...buildDownloadPolicy(PLACE, ["programs/bao.tar.gz"]).Statement],
        };
        const secrets = "arn:aws:secretsmanager:eu-west-3:123456789012:secret";
        const key = "arn:aws:kms:eu-central-1:123456789012:key/2";
        const decrypt = (service: string, path: string) => ({
            action: "kms:Decrypt",
            resource: key,
            resourcePolicy: DEFAULT_KEY_POLICY,
            context: {
                "kms:ViaService": `${service}.eu-central-1.amazonaws.com`,
                "kms:EncryptionContext:aws:s3:arn": `arn:aws:s3:::${path}`,
            },
        });
        const allowed = [
            { action: "secretsmanager:ListSecretVersionIds", resource: `${secrets}:tls-service-GhIjKl` },
            { action: "s3:GetObject", resource: "arn:aws:s3:::programs/bao.tar.gz" },
            decrypt("s3", "programs/bao.tar.gz"),
            decrypt("s3", "programs"),
        ];
        const denied = [
            { action: "secretsmanager:GetSecretValue", resource: `${secrets}:tls-service-other-GhIjKl` },
            { action: "s3:GetObject", resource: "arn:aws:s3:::programs/bao.tar.gz.old" },
            decrypt("s3", "snapshots"),
            decrypt("ec2", "programs"),
        ];
        const principal = "arn:aws:iam::123456789012:role/vault";
        const attempts = [...allowed, ...denied].map((call) => ({
            principal,
            identityPolicy,
            context: {},
            ...call,
        }));
        assert.deepEqual(await simulate(simulator, attempts), [
            ...allowed.map(() => "Allowed"),
            ...denied.map(() => "ImplicitlyDenied"),
        ]);
    });
});

function actionsOf(statements: readonly Statement[]): readonly string[] {
    return [...new Set(statements.flatMap(({ Action }) => Action))].sort();
}

describe("what alarms and the audit log may use, by a simulator of IAM", function () {
    this.timeout(600_000);

    it("is one topic, and keys only through SNS or CloudWatch Logs", async function () {
        const simulator = foundOrSkip(this, await findSimulator());
        const publish = (resource: string) => ({
            identityPolicy: PUBLISHER,
            action: "sns:Publish",
            resource,
            context: {},
        });
        const useKey = (identityPolicy: object, service?: string, resource = OWN_KEY) =>
            ["kms:Decrypt", "kms:GenerateDataKey"].map((action) => ({
                identityPolicy,
                action,
                resource,
                resourcePolicy: DEFAULT_KEY_POLICY,
                context: {
                    ...(service !== undefined && { "kms:ViaService": `${service}.eu-west-3.amazonaws.com` }),
                },
            }));
        const allowed = [publish(TOPIC), ...useKey(PUBLISHER, "sns"), ...useKey(AUDIT, "logs")];
        const denied = [
            publish(`${TOPIC}-2`),
            ...useKey(PUBLISHER),
            ...useKey(PUBLISHER, "s3"),
            ...useKey(AUDIT),
            ...useKey(AUDIT, "logs", `${OWN_KEY}0`),
        ];
        const principal = "arn:aws:iam::123456789012:role/vault";
        const attempts = [...allowed, ...denied].map((call) => ({ principal, ...call }));
        assert.deepEqual(await simulate(simulator, attempts), [
            ...allowed.map(() => "Allowed"),
            ...denied.map(() => "ImplicitlyDenied"),
        ]);
    });
});
