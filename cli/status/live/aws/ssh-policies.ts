/** Compares the AWS policies that decide who gets an SSH key or certificate with those in the stack's state. */
import { z } from "zod";
import type { ExportedResource } from "../../../../provider/engine/exported-state";
import { listComponents, parseAll } from "../deployed";
import { REFRESH_REMEDY, toDriftVerdict, type Probe, type ProbeContext, type Verdict } from "../probe";
import { connectToAws, type AwsApi } from "./api";
import { comparePolicies } from "./policy-drift";
import { readPolicyText } from "../../../../provider/aws/api/xml";

export const rolePolicySchema = z.object({ role: z.string(), name: z.string(), policy: z.string() });
const resourceSchema = z.object({ arn: z.string(), policy: z.string().nullish() });
const responseSchema = z.object({ Policy: z.string().optional(), ResourcePolicy: z.string().nullish() });

type Resource = z.output<typeof resourceSchema>;

export function listSshPolicyProbes(resources: readonly ExportedResource[]): readonly Probe[] {
    const components = ["SshKeyRotation", "SshCertificates"].flatMap((type) =>
        listComponents(resources, type),
    );
    return components.map(({ name, children }) => ({
        component: name,
        topic: "drift",
        subject: "the policies in AWS",
        run: (context) => checkPolicies(children, resources, context),
    }));
}

async function checkPolicies(
    children: readonly ExportedResource[],
    stack: readonly ExportedResource[],
    context: ProbeContext,
): Promise<Verdict> {
    const rolePolicies = parseAll(children, "aws:iam/rolePolicy:RolePolicy", rolePolicySchema);
    const keys = parseAll(children, "aws:kms/key:Key", resourceSchema);
    const secrets = parseAll(children, "aws:secretsmanager/secret:Secret", resourceSchema);
    const signerFunctions = children.filter(({ name }) => name.endsWith("-signer-function"));
    const signers = parseAll(signerFunctions, "aws:lambda/function:Function", resourceSchema);
    const aws = await connectToAws(children, context);
    const differences = await Promise.all([
        ...rolePolicies.map((policy) => compareRolePolicy(aws, policy)),
        ...keys.map((key) => compareKeyPolicy(aws, key)),
        ...secrets.map((secret) => compareSecretPolicy(aws, secret, stack)),
        ...signers.map((signer) => compareSignerPolicy(aws, signer, stack)),
    ]);
    return toDriftVerdict(
        differences.flat(),
        "The component's policies in AWS are as deployed.",
        `${REFRESH_REMEDY} Pulumi leaves a policy that was added to the secret or the signer: delete that in AWS.`,
    );
}

export async function compareRolePolicy(
    aws: AwsApi,
    { role, name, policy }: z.output<typeof rolePolicySchema>,
): Promise<readonly string[]> {
    const xml = await aws.query("iam", "GetRolePolicy", { RoleName: role, PolicyName: name });
    const subject = `The policy ${name} of the role ${role}`;
    if (xml === undefined) return [`${subject} was deleted.`];
    return comparePolicies(subject, policy, readPolicyText(xml, "PolicyDocument"));
}

async function compareKeyPolicy(aws: AwsApi, { arn, policy }: Resource): Promise<readonly string[]> {
    const response = await aws.callJson("kms", "GetKeyPolicy", { KeyId: arn, PolicyName: "default" });
    if (response === undefined) return [`The key ${arn} was deleted.`];
    return comparePolicies(`The policy of ${arn}`, policy ?? "", responseSchema.parse(response).Policy ?? "");
}

/** The component gives its secret no policy, but the program may. */
async function compareSecretPolicy(
    aws: AwsApi,
    { arn }: Resource,
    stack: readonly ExportedResource[],
): Promise<readonly string[]> {
    const ofSecret = stack.filter(({ outputs }) => outputs.secretArn === arn);
    const policySchema = z.object({ policy: z.string() });
    const [declared] = parseAll(ofSecret, "aws:secretsmanager/secretPolicy:SecretPolicy", policySchema);
    const response = await aws.callJson("secretsmanager", "GetResourcePolicy", { SecretId: arn });
    if (response === undefined) return [`The secret ${arn} was deleted.`];
    const live = responseSchema.parse(response).ResourcePolicy ?? "";
    return comparePolicies(`The policy of ${arn}`, declared?.policy ?? "", live);
}

/** The component gives its signer no policy. The program may add statements, which are recognised by their ids. */
async function compareSignerPolicy(
    aws: AwsApi,
    { arn }: Resource,
    stack: readonly ExportedResource[],
): Promise<readonly string[]> {
    const name = arn.slice(arn.lastIndexOf(":") + 1);
    const declaredIds = stack
        .filter(({ outputs }) => outputs.function === arn || outputs.function === name)
        .map(({ outputs }) => outputs.statementId);
    // Lambda answers "not found" for a function without a policy.
    const { Policy = "{}" } = responseSchema.parse((await aws.getFunctionPolicy(name)) ?? {});
    const policySchema = z.object({ Statement: z.array(z.looseObject({ Sid: z.string() })).default([]) });
    const added = policySchema
        .parse(JSON.parse(Policy))
        .Statement.filter(({ Sid }) => !declaredIds.includes(Sid));
    return comparePolicies(`The policy of ${arn}`, "", JSON.stringify({ Statement: added }));
}
