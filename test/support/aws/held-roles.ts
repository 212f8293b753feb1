/** Roles with a policy and credentials of its own each, for moto, which holds them to it, and for emulated services. */
import assert from "node:assert/strict";
import type { Caller } from "../../../tools/services/aws/aws-json";
import type { PolicyDocument } from "../../../components/shared/aws/policies";
import type { Moto, RunningMoto } from "../../../tools/services/aws/moto";
import { callAws, type AwsCall } from "../../oracles/aws/boto";

const ACCOUNT = "123456789012";
const ANYBODY = { accessKeyId: "test", secretAccessKey: "test" };
const TRUST = JSON.stringify({
    Version: "2012-10-17",
    Statement: [{ Effect: "Allow", Principal: { AWS: "*" }, Action: "sts:AssumeRole" }],
});

export interface HeldRole extends Caller {
    readonly arn: string;
    readonly policy: PolicyDocument;
    /** For the AWS SDKs. */
    readonly environment: Readonly<Record<string, string>>;
}

/** Makes a role for each policy, by its name, while moto enforces nothing yet. */
export async function makeRoles(
    { python }: Moto,
    { url }: RunningMoto,
    policies: Readonly<Record<string, PolicyDocument>>,
): Promise<ReadonlyMap<string, HeldRole>> {
    const calls = Object.entries(policies).flatMap(([name, policy], index): AwsCall[] => [
        {
            service: "iam",
            operation: "create_role",
            parameters: { RoleName: `role-${index}`, AssumeRolePolicyDocument: TRUST, Description: name },
        },
        {
            service: "iam",
            operation: "put_role_policy",
            parameters: {
                RoleName: `role-${index}`,
                PolicyName: "own",
                PolicyDocument: JSON.stringify(policy),
            },
        },
        {
            service: "sts",
            operation: "assume_role",
            parameters: { RoleArn: arnOf(index), RoleSessionName: "test" },
        },
    ]);
    const results = await callAws(python, url, ANYBODY, calls);
    assert.deepEqual(new Set(results.map(({ code }) => code)), new Set(["ok"]));
    return new Map(
        Object.entries(policies).map(([name, policy], index): [string, HeldRole] => {
            // As the SDK's documentation has it.
            const { Credentials: given } = results[3 * index + 2]?.answer as {
                Credentials: Readonly<Record<"AccessKeyId" | "SecretAccessKey" | "SessionToken", string>>;
            };
            const { AccessKeyId, SecretAccessKey, SessionToken } = given;
            return [
                name,
                {
                    arn: arnOf(index),
                    policy,
                    accessKeyId: AccessKeyId,
                    secretAccessKey: SecretAccessKey,
                    sessionToken: SessionToken,
                    environment: {
                        AWS_ACCESS_KEY_ID: AccessKeyId,
                        AWS_SECRET_ACCESS_KEY: SecretAccessKey,
                        AWS_SESSION_TOKEN: SessionToken,
                    },
                },
            ];
        }),
    );
}

function arnOf(index: number): string {
    return `arn:aws:iam::${ACCOUNT}:role/role-${index}`;
}
