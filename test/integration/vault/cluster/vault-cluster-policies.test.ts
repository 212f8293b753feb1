/** What the policies of VaultCluster allow at boot, and to its alarms and audit log, by a simulator of IAM. */
import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { buildDownloadPolicy } from "../../../../components/vault/s3-downloads";
import { buildMetricsPolicy } from "../../../../components/vault/vault-cluster/audit/node-metrics";
import { findSimulator, simulate } from "../../../oracles/aws/iam-simulate";
import { foundOrSkip } from "../../../support/shared/skip";
import {
    AUDIT,
    NODES,
    OWN_KEY,
    PLACE,
    PUBLISHER,
    TOPIC,
} from "../../../support/vault/cluster/sample-policies";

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

describe("what alarms and the audit log may use, by a simulator of IAM", function () {
    this.timeout(600_000);

    it("is one topic, the cluster's own metrics, and keys only through SNS or CloudWatch Logs", async function () {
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
        const putMetric = (namespace: string) => ({
            identityPolicy: buildMetricsPolicy("vault"),
            action: "cloudwatch:PutMetricData",
            resource: "*",
            context: { "cloudwatch:namespace": namespace },
        });
        const allowed = [
            publish(TOPIC),
            putMetric("Portcullis/Vault/vault"),
            ...useKey(PUBLISHER, "sns"),
            ...useKey(AUDIT, "logs"),
        ];
        const denied = [
            publish(`${TOPIC}-2`),
            putMetric("Portcullis/Vault/other"),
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
