/** Fills in the IAM policies of examples/permissions as the manual says, and asks the simulator about them. */
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { z } from "zod";
import { simulate, type Simulator } from "../../oracles/aws/iam-simulate";
import type { Attempted } from "./used-rights";

const FOLDER = "examples/permissions";
export const ACCOUNT = "123456789012";
export const POLICY_FILES = readdirSync(FOLDER).flatMap((file) => /^(.*)\.json$/.exec(file)?.[1] ?? []);
export const PLACEHOLDER = /example-(\w+-id|given-key|\w+)/;

/** What replaces each placeholder, by its name without `example-`. */
export type Names = Readonly<Record<string, readonly string[]>>;

const statementSchema = z.strictObject({
    Sid: z.string(),
    Effect: z.enum(["Allow", "Deny"]),
    Action: z.array(z.string()),
    Resource: z.array(z.string()),
    Condition: z.unknown().optional(),
});
const policySchema = z.strictObject({
    Version: z.literal("2012-10-17"),
    Statement: z.array(statementSchema),
});
export type Policy = z.infer<typeof policySchema>;

/** What the manual says that the files grant beyond the component's own resources, as `<action> <resource>`. */
const UNLIMITED = [
    /^(ec2|autoscaling|elasticloadbalancing|cloudhsm):Describe(?!LaunchConfigurations)\w+ \*$/,
    /^ec2:(DescribeVpcAttribute|GetSecurityGroupsForVpc) /,
    /^(logs:DescribeLogGroups|lambda:GetEventSourceMapping|route53:(Get|List)\w+) /,
    /^(kms:CreateKey|ec2:CreateSecurityGroup|organizations:CreatePolicy|cloudhsm:CreateCluster) /,
    /^(cloudhsm:DeleteHsm|kms:\w+CustomKeyStores?|ec2:(Create|Delete|Detach)NetworkInterface) /,
    /^lambda:(ListTags|TagResource|UntagResource) .*:event-source-mapping:/,
    /^kms:DescribeKey .*\/alias\/aws\/dynamodb$/,
    // Except for tags, these also need the right on a security group.
    /^ec2:\w+ .*:security-group-rule\//,
    /^ec2:RunInstances .*:(image|snapshot|instance|network-interface|spot-instances-request|subnet|volume)\//,
];

/** The policies name no region, so any will do. */
export function buildArn(service: string, resource: string): string {
    if (["s3", "route53"].includes(service)) return `arn:aws:${service}:::${resource}`;
    const region = ["iam", "organizations"].includes(service) ? "" : "eu-west-3";
    return `arn:aws:${service}:${region}:${ACCOUNT}:${resource}`;
}

export function formatRequest({ action, resource }: Attempted): string {
    return `${action} ${resource}`;
}

export function isUnlimited(request: Attempted): boolean {
    return (
        "ec2:CreateAction" in request.context || UNLIMITED.some((rule) => rule.test(formatRequest(request)))
    );
}

/** Repeats a line for each of its placeholder's values. A placeholder without a value stays. */
export function parsePolicy(text: string, names: Names = {}): Policy {
    const fill = (line: unknown): unknown => {
        if (typeof line !== "string") return line;
        const values = names[PLACEHOLDER.exec(line)?.[1] ?? ""] ?? [];
        return values.length === 0 ? line : values.map((value) => line.replace(PLACEHOLDER, value));
    };
    return policySchema.parse(
        JSON.parse(text, (_key, value: unknown) => (Array.isArray(value) ? value.flatMap(fill) : value)),
    );
}

export function readPolicyFile(file: string, names: Names = {}): Policy {
    return parsePolicy(readFileSync(`${FOLDER}/${file}.json`, "utf8"), names);
}

/** Reads a policy together with its second file, if it has one. */
export function readPolicy(name: string, names: Names = {}): Policy {
    const files = [name, ...POLICY_FILES.filter((file) => file === `${name}-compute`)];
    return {
        Version: "2012-10-17",
        Statement: files.flatMap((file) => readPolicyFile(file, names).Statement),
    };
}

export function listActions({ Statement }: Policy): string[] {
    return [...new Set(Statement.flatMap(({ Action }) => Action))];
}

export interface Expectation {
    readonly label: string;
    readonly policy: Policy;
    readonly allows?: readonly Attempted[];
    readonly denies?: readonly Attempted[];
}

/** Runs the simulator once. A request that it does not know fails, whichever verdict was expected. */
export async function assertVerdicts(
    simulator: Simulator,
    expectations: readonly Expectation[],
): Promise<void> {
    const trials = expectations.flatMap(({ label, policy, allows = [], denies = [] }) => [
        ...allows.map((request) => ({ label, policy, request, expected: /^Allowed$/ })),
        ...denies.map((request) => ({ label, policy, request, expected: /^\w+Denied$/ })),
    ]);
    const verdicts = await simulate(
        simulator,
        trials.map(({ policy, request }) => ({
            ...request,
            principal: `arn:aws:iam::${ACCOUNT}:role/pipeline`,
            ...selectStatements(policy, request),
            ...(request.resource.startsWith("arn:aws:kms:") && { resourcePolicy: DEFAULT_KEY_POLICY }),
        })),
    );
    const faults = trials.flatMap(({ label, request, expected }, index) =>
        expected.test(verdicts[index] ?? "") ? [] : `${label}: ${formatRequest(request)}: ${verdicts[index]}`,
    );
    assert.deepEqual(faults, []);
}

/** The simulator validates the whole policy for each request, so leave out what only names other actions. */
function selectStatements(policy: Policy, { action }: Attempted): { identityPolicy?: Policy } {
    const Statement = policy.Statement.map((statement) => ({
        ...statement,
        Action: statement.Action.filter(
            (each) => /[*?]/.test(each) || each.toLowerCase() === action.toLowerCase(),
        ),
    })).filter(({ Action }) => Action.length > 0);
    return Statement.length === 0 ? {} : { identityPolicy: { ...policy, Statement } };
}

/** Leaves the decision to IAM. Without it, every call on a key would be denied, whatever the files say. */
const DEFAULT_KEY_POLICY = {
    Version: "2012-10-17",
    Statement: [
        {
            Effect: "Allow",
            Principal: { AWS: `arn:aws:iam::${ACCOUNT}:root` },
            Action: "kms:*",
            Resource: "*",
        },
    ],
};
