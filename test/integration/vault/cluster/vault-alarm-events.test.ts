/** The patterns of Vault's alarms, applied by EventBridge's own matcher to events in AWS's documented formats. */
import assert from "node:assert/strict";
import { before, describe, it } from "mocha";
import { buildKeyEventPattern } from "../../../../components/vault/key-alarms";
import { buildFailedRefreshPattern } from "../../../../components/vault/vault-cluster/audit/alarms";
import { findEventRuler, listMatches } from "../../../oracles/aws/event-ruler";
import { foundOrSkip } from "../../../support/shared/skip";

const toArn = (id: string, region = "eu-west-3"): string => `arn:aws:kms:${region}:123456789012:key/${id}`;

/** The caller names the key by its id. Only `resources` has the ARN in every call. */
const kmsEvent = (eventName: string, id: string, region?: string) => ({
    source: "aws.kms",
    "detail-type": "AWS API Call via CloudTrail",
    resources: [],
    detail: {
        eventSource: "kms.amazonaws.com",
        eventName,
        requestParameters: { keyId: id },
        resources: [{ accountId: "123456789012", type: "AWS::KMS::Key", ARN: toArn(id, region) }],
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

    it("are the calls that make the key or its replica unusable", () => {
        const pattern = buildKeyEventPattern([toArn("mrk-1"), toArn("mrk-1", "eu-central-1")]);
        const events = {
            disabled: kmsEvent("DisableKey", "mrk-1"),
            enabled: kmsEvent("EnableKey", "mrk-1"),
            deleted: kmsEvent("ScheduleKeyDeletion", "mrk-1"),
            replicaDeleted: kmsEvent("ScheduleKeyDeletion", "mrk-1", "eu-central-1"),
            otherDeleted: kmsEvent("ScheduleKeyDeletion", "mrk-2"),
        };
        assert.deepEqual(listMatches(jars, pattern, events), ["disabled", "deleted", "replicaDeleted"]);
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
