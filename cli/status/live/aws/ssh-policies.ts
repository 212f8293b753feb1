/** Compares the AWS policies that decide who gets an SSH key or certificate with those in the stack's state. */
import { z } from "zod";
import type { ExportedResource } from "../../../../provider/engine/exported-state";
import { filterByType, listComponents, parseAll } from "../deployed";
import { joinParts, REFRESH_REMEDY, type Part, type Probe, type ProbeContext, type Verdict } from "../probe";
import { connectToAws, skipIfDenied, type AwsApi } from "./api";
import { comparePolicies } from "./policy-drift";
import { compareGrants, compareRole, compareRolePolicy, parseRoles, ROLE_POLICY_TYPE } from "./roles";
import { tryParseJson } from "../../../../provider/shared/json";

const resourceSchema = z.object({ arn: z.string(), policy: z.string().nullish() });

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
    const roles = parseRoles(children);
    const keys = parseAll(children, "aws:kms/key:Key", resourceSchema);
    const secrets = parseAll(children, "aws:secretsmanager/secret:Secret", resourceSchema);
    const signerFunctions = children.filter(({ name }) => name.endsWith("-signer-function"));
    const signers = parseAll(signerFunctions, "aws:lambda/function:Function", resourceSchema);
    const aws = await connectToAws(children, context);
    return joinParts(
        [
            ...roles.flatMap((role) => [
                skipIfDenied("The trust policy of the component's role", compareRole(aws, role)),
                ...compareGrants(aws, role, children, stack),
            ]),
            ...filterByType(children, ROLE_POLICY_TYPE).map((policy) => compareRolePolicy(aws, policy)),
            ...keys.map((key) => compareKeyPolicy(aws, key)),
            ...keys.map((key) => skipIfDenied("Whether a key is enabled", checkKeyState(aws, key))),
            ...secrets.map((secret) => compareSecretPolicy(aws, secret, stack)),
            ...signers.map((signer) => compareSignerPolicy(aws, signer, stack)),
        ],
        "The component's policies in AWS are as deployed.",
        [
            ...REFRESH_REMEDY,
            "Pulumi leaves a policy that was added to the secret or the signer: delete that in AWS.",
        ],
    );
}

async function compareKeyPolicy(aws: AwsApi, { arn, policy }: Resource): Promise<Part> {
    const live = await aws.call("kms", "GetKeyPolicy", { KeyId: arn, PolicyName: "default" });
    if (live === undefined) return { differences: [`The key ${arn} was deleted.`] };
    return { differences: comparePolicies(`The policy of ${arn}`, policy ?? "", live.Policy ?? "") };
}

/** A deleted key keeps its policy for the waiting period, but no longer works. */
async function checkKeyState(aws: AwsApi, { arn }: Resource): Promise<Part> {
    const state = (await aws.call("kms", "DescribeKey", { KeyId: arn }))?.KeyMetadata?.KeyState;
    if (state === undefined) return { differences: [`The key ${arn} was deleted.`] };
    return state === "Enabled"
        ? {}
        : { differences: [`The key ${arn} has the state ${state}: restore it in KMS.`] };
}

/** The component gives its secret no policy, but the program may. */
async function compareSecretPolicy(
    aws: AwsApi,
    { arn }: Resource,
    stack: readonly ExportedResource[],
): Promise<Part> {
    const ofSecret = stack.filter(({ outputs }) => outputs.secretArn === arn);
    const policySchema = z.object({ policy: z.string() });
    const [declared] = parseAll(ofSecret, "aws:secretsmanager/secretPolicy:SecretPolicy", policySchema);
    const live = await aws.call("secretsmanager", "GetResourcePolicy", { SecretId: arn });
    if (live === undefined) return { differences: [`The secret ${arn} was deleted.`] };
    const subject = `The policy of ${arn}`;
    return { differences: comparePolicies(subject, declared?.policy ?? "", live.ResourcePolicy ?? "") };
}

/** The component gives its signer no policy. The program may add statements, which are recognised by their ids. */
async function compareSignerPolicy(
    aws: AwsApi,
    { arn }: Resource,
    stack: readonly ExportedResource[],
): Promise<Part> {
    const name = arn.slice(arn.lastIndexOf(":") + 1);
    const declaredIds = stack
        .filter(({ outputs }) => outputs.function === arn || outputs.function === name)
        .map(({ outputs }) => outputs.statementId);
    const live = await aws.call("lambda", "GetPolicy", { FunctionName: name });
    // Lambda answers "not found" both for a function without a policy, and for one that is gone.
    if (live === undefined) return skipIfDenied("Whether the signer exists", findFunction(aws, arn));
    const policySchema = z.object({ Statement: z.array(z.looseObject({ Sid: z.string() })) });
    const added = policySchema
        .parse(tryParseJson(live.Policy ?? ""))
        .Statement.filter(({ Sid }) => !declaredIds.includes(Sid));
    return { differences: comparePolicies(`The policy of ${arn}`, "", JSON.stringify({ Statement: added })) };
}

async function findFunction(aws: AwsApi, arn: string): Promise<Part> {
    const exists = (await aws.call("lambda", "GetFunction", { FunctionName: arn })) !== undefined;
    return exists ? {} : { differences: [`The function ${arn} was deleted.`] };
}
