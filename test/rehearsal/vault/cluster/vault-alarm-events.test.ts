/** The patterns of Vault's alarms, applied by EventBridge's own matcher to events in AWS's documented formats. */
import assert from "node:assert/strict";
import { before, describe, it } from "mocha";
import { buildKeyEventPattern } from "../../../../components/vault/key-alarms";
import { buildFailedRefreshPattern } from "../../../../components/vault/vault-cluster/audit/alarms";
import { findEventRuler, listMatches } from "../../../oracles/aws/event-ruler";
import { foundOrSkip } from "../../../support/shared/skip";

const toArn = (id: string, region = "eu-west-3"): string => `arn:aws:kms:${region}:123456789012:key/${id}`;

/** The caller names the key by its id. */
const kmsEvent = (eventName: string, id: string, region?: string, changes: object = {}) => ({
    source: "aws.kms",
    "detail-type": "AWS API Call via CloudTrail",
    resources: [],
    detail: {
        eventSource: "kms.amazonaws.com",
        eventName,
        requestParameters: { keyId: id },
        resources: [{ accountId: "123456789012", type: "AWS::KMS::Key", ARN: toArn(id, region) }],
        ...changes,
    },
});

const refreshEvent = (outcome: string, group = "vault") => ({
    source: "aws.autoscaling",
    "detail-type": `EC2 Auto Scaling Instance Refresh ${outcome}`,
    detail: { InstanceRefreshId: "refresh", AutoScalingGroupName: group },
});

describe("the events that raise Vault's alarms", () => {
    let jars: string;
    before(async function () {
        this.timeout(360_000);
        ({ jars } = foundOrSkip(this, await findEventRuler()));
    });

    it("are the calls that make the key or its replica unusable, or change who can use it", () => {
        const pattern = buildKeyEventPattern([toArn("mrk-1"), toArn("mrk-1", "eu-central-1")]);
        const calls = [
            "DisableKey",
            "ScheduleKeyDeletion",
            "DeleteImportedKeyMaterial",
            "PutKeyPolicy",
            "CreateGrant",
            "ReplicateKey",
            "UpdatePrimaryRegion",
        ];
        const callEach = (label: string, id: string, region?: string, changes?: object) =>
            Object.fromEntries(
                calls.map((call) => [`${call} ${label}`, kmsEvent(call, id, region, changes)]),
            );
        const grantFor = (encryptionContextSubset: object) =>
            kmsEvent("CreateGrant", "mrk-1", undefined, {
                requestParameters: {
                    keyId: toArn("mrk-1"),
                    operations: ["Decrypt"],
                    constraints: { encryptionContextSubset },
                },
            });
        const reported = {
            ...callEach("by id", "mrk-1"),
            ...callEach("without parameters", "mrk-1", undefined, { requestParameters: null }),
            ...callEach("by the replica's ARN", "mrk-1", "eu-central-1", {
                requestParameters: { keyId: toArn("mrk-1", "eu-central-1") },
            }),
            promoted: kmsEvent("UpdatePrimaryRegion", "mrk-1", undefined, {
                requestParameters: { keyId: toArn("mrk-1") },
                resources: undefined,
            }),
            grantForSecret: grantFor({ SecretARN: "tls" }),
        };
        const ignored = {
            ...callEach("of another key", "mrk-2"),
            enabled: kmsEvent("EnableKey", "mrk-1"),
            used: kmsEvent("Decrypt", "mrk-1"),
            grantForVolume: grantFor({ "aws:ebs:id": "vol-0a1b2c3d" }),
        };
        assert.deepEqual(listMatches(jars, pattern, { ...reported, ...ignored }), Object.keys(reported));
    });

    it("are the refreshes of this group that end badly", () => {
        const bad = ["Failed", "Cancelled", "Rollback Started", "Rollback Failed"];
        const outcomes = ["Started", "Checkpoint Reached", "Succeeded", ...bad];
        const events = {
            ...Object.fromEntries(outcomes.map((outcome) => [outcome, refreshEvent(outcome)])),
            otherGroup: refreshEvent("Failed", "vault-2"),
        };
        assert.deepEqual(listMatches(jars, buildFailedRefreshPattern("vault"), events), bad);
    });
});
