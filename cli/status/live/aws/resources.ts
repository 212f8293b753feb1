/** Compares the objects of each component that decide who gets in, and its HSMs, with those in AWS. */
import { z } from "zod";
import { COMPONENTS } from "../../../../provider/catalogue";
import type { ExportedResource } from "../../../../provider/engine/state/exported-state";
import { tryParseJson } from "../../../../provider/shared/json";
import { filterByType, listComponents, parseOutputs } from "../deployed";
import { added, changed, formatCommand, judgeDrift, type Observations } from "../drift";
import type { Probe } from "../probe";
import { connectToAws, type Account } from "./api";
import { compareOidcProvider, compareSamlProvider } from "./federation";
import { compareHsms } from "./hsms";
import { comparePolicies } from "./policy-drift";
import {
    compareStackPolicy,
    ROLE_COMPARISONS,
    compareRolePolicy,
    ATTACHMENT_TYPE,
    ROLE_POLICY_TYPE,
} from "./roles";
import { compareGroup, HSM_CLUSTER_TYPE } from "./security-groups";

type Compare = (resource: ExportedResource, account: Account) => Promise<Observations>;

/** Each comparison runs by itself, so that a call that fails hides no other difference. */
const COMPARISONS: Readonly<Record<string, readonly Compare[]>> = {
    "aws:iam/samlProvider:SamlProvider": [compareSamlProvider],
    "aws:iam/openIdConnectProvider:OpenIdConnectProvider": [compareOidcProvider],
    "aws:iam/role:Role": ROLE_COMPARISONS,
    [ROLE_POLICY_TYPE]: [compareRolePolicy],
    [ATTACHMENT_TYPE]: [compareStackPolicy],
    "aws:kms/key:Key": [compareKeyPolicy, checkKeyState, findKeyGrants],
    "aws:kms/replicaKey:ReplicaKey": [compareKeyPolicy, checkKeyState, findKeyGrants],
    "aws:secretsmanager/secret:Secret": [compareSecret],
    "aws:lambda/function:Function": [compareFunction],
    "aws:s3/bucketPolicy:BucketPolicy": [compareBucketPolicy],
    "aws:ec2/securityGroup:SecurityGroup": [compareGroup],
    [HSM_CLUSTER_TYPE]: [compareHsms, compareGroup],
};

const arnSchema = z.object({ arn: z.string() });
const policySchema = z.object({ policy: z.string().nullish() });

export function listAwsProbes(stack: readonly ExportedResource[]): readonly Probe[] {
    const components = [...COMPONENTS.keys()].flatMap((type) => listComponents(stack, type));
    return components.flatMap(({ name, children: direct }): Probe | [] => {
        // A role's policies are its own children.
        const urns = new Set(direct.map(({ urn }) => urn));
        const children = [...direct, ...stack.filter(({ parent = "" }) => urns.has(parent))];
        // The roles rely on an identity provider, even if others own it.
        const compared = children.filter(
            ({ type, isExternal }) => type in COMPARISONS && (!isExternal || type.endsWith("Provider")),
        );
        // A bucket's ARN has no account.
        if (compared.every(({ type }) => type.startsWith("aws:s3/"))) return [];
        return {
            component: name,
            topic: "drift",
            subject: "the objects in AWS",
            run: async (context) => {
                const account = { ...context, aws: await connectToAws(children, context), children, stack };
                return judgeDrift(
                    compared.flatMap((resource) =>
                        (COMPARISONS[resource.type] ?? []).map((compare) => compare(resource, account)),
                    ),
                    "The objects in AWS are as deployed.",
                );
            },
        };
    });
}

/** A replica or a copy is in another region than its component. */
function locate(resource: ExportedResource, { getAwsApi }: Account) {
    const { arn } = parseOutputs(resource, arnSchema);
    const region = arn.split(":")[3] ?? "";
    const toCommand = (...words: string[]) => formatCommand("aws", ...words, "--region", region);
    return { arn, aws: getAwsApi(region), toCommand };
}

async function compareKeyPolicy(key: ExportedResource, account: Account): Promise<Observations> {
    const { arn, aws } = locate(key, account);
    const live = await aws.call("kms", "GetKeyPolicy", { KeyId: arn, PolicyName: "default" });
    if (live === undefined) return [changed(`The key ${arn} was deleted.`)];
    const { policy } = parseOutputs(key, policySchema);
    return comparePolicies(`The policy of ${arn}`, policy ?? "", live.Policy ?? "");
}

/** A deleted key keeps its policy for the waiting period, but no longer works. An update would create another one. */
async function checkKeyState(key: ExportedResource, account: Account): Promise<Observations> {
    const { arn, aws, toCommand } = locate(key, account);
    const state = (await aws.call("kms", "DescribeKey", { KeyId: arn }))?.KeyMetadata?.KeyState;
    if (state === undefined) return [changed(`The key ${arn} was deleted.`)];
    if (state === "Enabled") return [];
    const commands = [...(state.endsWith("Deletion") ? ["cancel-key-deletion"] : []), "enable-key"];
    const id = arn.slice(arn.indexOf("/") + 1);
    const command = commands.map((each) => toCommand("kms", each, "--key-id", id)).join(" && ");
    return [changed(`The key ${arn} has the state ${state}.`, `Run \`${command}\`.`)];
}

/** A grant lets its grantee use the key, whatever the policy says. AWS's own services have no ARN. */
async function findKeyGrants(key: ExportedResource, account: Account): Promise<Observations> {
    const { arn, aws, toCommand } = locate(key, account);
    const declared = filterByType(account.stack, "aws:kms/grant:Grant").map(({ outputs }) => outputs.grantId);
    const live = await aws.call("kms", "ListGrants", { KeyId: arn, Limit: 100 });
    if (live === undefined) return [changed(`The key ${arn} was deleted.`)];
    const found = (live.Grants ?? [])
        .filter(({ GrantId, GranteePrincipal = "" }) => {
            return !declared.includes(GrantId) && !GranteePrincipal.endsWith(".amazonaws.com");
        })
        .map(({ GrantId = "", GranteePrincipal = "", Operations = [] }) =>
            added(
                `The key ${arn} grants ${Operations.join(", ")} to ${GranteePrincipal}.`,
                toCommand("kms", "revoke-grant", "--key-id", arn, "--grant-id", GrantId),
            ),
        );
    const rest = { kind: "unchecked", text: `The grants of ${arn} after the first 100.` } as const;
    return live.Truncated === true ? [...found, rest] : found;
}

/** No component gives its secret a policy, but the program may. */
async function compareSecret(secret: ExportedResource, account: Account): Promise<Observations> {
    const { arn, aws, toCommand } = locate(secret, account);
    const deleted = `The secret ${arn} was deleted.`;
    const described = await aws.call("secretsmanager", "DescribeSecret", { SecretId: arn });
    if (described?.DeletedDate)
        return [
            changed(deleted, `Run \`${toCommand("secretsmanager", "restore-secret", "--secret-id", arn)}\`.`),
        ];
    const live = described && (await aws.call("secretsmanager", "GetResourcePolicy", { SecretId: arn }));
    if (live === undefined) return [changed(deleted)];
    const declared = filterByType(account.stack, "aws:secretsmanager/secretPolicy:SecretPolicy").find(
        ({ outputs }) => outputs.secretArn === arn,
    );
    const policy = declared && parseOutputs(declared, policySchema).policy;
    const differences = comparePolicies(`The policy of ${arn}`, policy ?? "", live.ResourcePolicy ?? "");
    const command = toCommand("secretsmanager", "delete-resource-policy", "--secret-id", arn);
    return declared ? differences : differences.map(({ text }) => added(text, command));
}

const permissionSchema = z.object({
    statementId: z.string(),
    action: z.string().nullish(),
    principal: z.string().nullish(),
    sourceArn: z.string().nullish(),
    sourceAccount: z.string().nullish(),
});

/** Each statement of a function's policy is a resource of its own, which is recognised by its id. */
async function compareFunction(lambda: ExportedResource, account: Account): Promise<Observations> {
    const { arn, aws, toCommand } = locate(lambda, account);
    const name = arn.slice(arn.lastIndexOf(":") + 1);
    const declared = filterByType(account.stack, "aws:lambda/permission:Permission")
        .filter(({ outputs }) => outputs.function === arn || outputs.function === name)
        .map((permission) => parseOutputs(permission, permissionSchema));
    const live = await aws.call("lambda", "GetPolicy", { FunctionName: name });
    // Lambda answers "not found" both for a function without a policy, and for one that is gone.
    if (live === undefined && (await aws.call("lambda", "GetFunction", { FunctionName: arn })) === undefined)
        return [changed(`The function ${arn} was deleted.`)];
    const statementsSchema = z.object({ Statement: z.array(z.looseObject({ Sid: z.string() })) });
    const statements = live ? statementsSchema.parse(tryParseJson(live.Policy ?? "")).Statement : [];
    const subject = `The policy of ${arn}`;
    return [
        ...declared.flatMap(({ statementId, ...values }) => {
            const statement = statements.find(({ Sid }) => Sid === statementId);
            if (statement === undefined) return changed(`${subject} has lost the statement ${statementId}.`);
            // Lambda turns an account's id into an ARN, and each other value is one whole string.
            const has = (value: string) =>
                [`"${value}"`, `:iam::${value}:root"`].some((text) =>
                    JSON.stringify(statement).includes(text),
                );
            return Object.values(values).flatMap((value) =>
                value && !has(value) ? changed(`${subject} has lost ${value} from ${statementId}.`) : [],
            );
        }),
        ...statements
            .filter(({ Sid }) => !declared.some(({ statementId }) => statementId === Sid))
            .flatMap((Statement) => {
                const flags = ["--function-name", name, "--statement-id", Statement.Sid];
                return comparePolicies(subject, "", JSON.stringify({ Statement })).map(({ text }) =>
                    added(text, toCommand("lambda", "remove-permission", ...flags)),
                );
            }),
    ];
}

async function compareBucketPolicy(resource: ExportedResource, account: Account): Promise<Observations> {
    const schema = policySchema.extend({ bucket: z.string(), region: z.string().nullish() });
    const { bucket, region, policy } = parseOutputs(resource, schema);
    const aws = region ? account.getAwsApi(region) : account.aws;
    const live = await aws.call("s3", "GetBucketPolicy", { Bucket: bucket });
    if (live === undefined) return [changed(`The bucket ${bucket}, or its policy, was deleted.`)];
    return comparePolicies(`The policy of the bucket ${bucket}`, policy ?? "", live.Policy ?? "");
}
