/** Tests `status --live` on an IAM that throttles, and that no command blames the credentials for throttling. */
import { expect, test } from "@jest/globals";
import { checkLive } from "../../../../cli/status/live/check-live";
import { createAwsApi } from "../../../../provider/aws/api/calls";
import type { ExportedResource } from "../../../../provider/engine/state/exported-state";
import { explainAwsFailure } from "../../../../provider/shared/https/aws-client";
import { toXmlError, toXmlReply, useFakeAws } from "../../../unit/cli/aws/fake-aws";

const aws = useFakeAws();
const TRUST = JSON.stringify({ Statement: [{ Principal: "sso" }] });
const THROTTLED = toXmlError(400, "Throttling");

/** Declares roles, which two components share. */
function declareRoles(count: number): ExportedResource[] {
    return Array.from({ length: count }, (_, index) => {
        const [type, name] = ["aws:iam/role:Role", `role-${index}`];
        const outputs = { name, arn: `arn:aws:iam::123456789012:role/${name}`, assumeRolePolicy: TRUST };
        const parent = `urn:pulumi:prod::platform::portcullis:index:FederatedCredentials::part-${index % 2}`;
        return {
            urn: `urn:pulumi:prod::platform::${type}::${name}`,
            type,
            name,
            outputs,
            parent,
            isPendingDelete: false,
        };
    });
}

/** Serves IAM from a token bucket, as AWS does. Returns the calls that were served, and counts the others. */
function serveIam(callsPerSecond: number) {
    const iam = { served: new Set<string>(), throttled: 0 };
    let [tokens, filledAt] = [callsPerSecond, Date.now()];
    aws.respond = (body) => {
        const action = new URLSearchParams(body).get("Action") ?? "";
        if (action === "GetCallerIdentity") return toXmlReply(action, "<Account>123456789012</Account>");
        tokens = Math.min(callsPerSecond, tokens + ((Date.now() - filledAt) / 1_000) * callsPerSecond);
        filledAt = Date.now();
        if (tokens < 1) {
            iam.throttled += 1;
            return THROTTLED;
        }
        tokens -= 1;
        iam.served.add(body);
        return toXmlReply(
            action,
            `<Role><AssumeRolePolicyDocument>${TRUST}</AssumeRolePolicyDocument></Role>`,
        );
    };
    return iam;
}

test("200 roles are checked completely at 15 calls a second", async () => {
    const iam = serveIam(15);
    const text = "The objects in AWS are as deployed.";
    expect(await checkLive(declareRoles(200))).toEqual(
        ["part-0", "part-1"].map((component) => ({ component, topic: "drift", state: "ok", text })),
    );
    expect(iam.served.size).toBe(600);
    expect(iam.throttled).toBeGreaterThan(0);
}, 300_000);

test("the check ends if IAM serves no call at all, and says so", async () => {
    serveIam(0);
    expect(await checkLive(declareRoles(1), { timeoutMs: 2_000 })).toMatchObject([
        {
            state: "unknown",
            text: expect.stringContaining("AWS has throttled every call"),
            remedy: expect.stringMatching(/^Run again/),
        },
    ]);
});

test("a call whose last attempt is throttled asks to run again", async () => {
    aws.respond = () => THROTTLED;
    const call = createAwsApi("eu-west-3", { maxAttempts: 1 }).call("iam", "GetRole", { RoleName: "any" });
    await expect(call).rejects.toThrow(/iam:GetRole \(the service is throttling calls\)\.\sRun again/);
});

test.each([
    { name: "ThrottlingException" },
    { name: "RequestLimitExceeded" },
    { name: "ProvisionedThroughputExceededException" },
    { name: "SlowDown" },
    { name: "Unknown", $metadata: { httpStatusCode: 429 } },
    { name: "CredentialsProviderError", message: "TooManyRequestsException: Rate exceeded" },
])("every client explains %j as throttling", (fields) => {
    expect(explainAwsFailure(Object.assign(new Error(), fields))?.why).toContain("throttling");
});

test("a denial is not throttling, whatever it names", () => {
    const error = Object.assign(new Error("role/Throttler may not"), { name: "AccessDenied" });
    expect(explainAwsFailure(error)).toBeUndefined();
});
