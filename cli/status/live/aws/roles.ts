/** Compares an IAM role and its policies with the stack's state, and names the policies that the stack lacks. */
import { z } from "zod";
import { foreignAnswerError } from "../../../../provider/aws/api/calls";
import { hasEncrypted, type ExportedResource } from "../../../../provider/engine/exported-state";
import { POLICY_DOCUMENT } from "../../../../provider/shared/access/record";
import { parseAll, parseOutputs } from "../deployed";
import type { Part } from "../probe";
import { skipIfDenied, type AwsApi } from "./api";
import { comparePolicies } from "./policy-drift";

export const ROLE_POLICY_TYPE = "aws:iam/rolePolicy:RolePolicy";
const ATTACHMENT_TYPE = "aws:iam/rolePolicyAttachment:RolePolicyAttachment";

const roleSchema = z.object({
    name: z.string(),
    assumeRolePolicy: z.string(),
    maxSessionDuration: z.number().nullish(),
    permissionsBoundary: z.string().nullish(),
});
type Role = z.output<typeof roleSchema>;
const rolePolicySchema = z.object({ role: z.string(), name: z.string(), policy: z.string() });
const attachmentSchema = z.object({ role: z.string(), policyArn: z.string() });

export function parseRoles(children: readonly ExportedResource[]): readonly Role[] {
    return parseAll(children, "aws:iam/role:Role", roleSchema);
}

export async function compareRole(aws: AwsApi, role: Role): Promise<Part> {
    const { name, assumeRolePolicy, maxSessionDuration, permissionsBoundary } = role;
    const live = await aws.call("iam", "GetRole", { RoleName: name });
    if (live === undefined) return { differences: [`The role ${name} was deleted.`] };
    const trust = decodePolicy(live.Role?.AssumeRolePolicyDocument);
    const differences = [...comparePolicies(`The trust policy of ${name}`, assumeRolePolicy, trust)];
    const seconds = live.Role?.MaxSessionDuration ?? 0;
    const boundary = live.Role?.PermissionsBoundary?.PermissionsBoundaryArn ?? "";
    if (maxSessionDuration && seconds !== maxSessionDuration)
        differences.push(
            `A session of ${name} can last ${seconds} seconds instead of ${maxSessionDuration}.`,
        );
    if (permissionsBoundary && boundary !== permissionsBoundary)
        differences.push(`The role ${name} has lost the permissions boundary ${permissionsBoundary}.`);
    const isAdded = boundary !== "" && boundary !== permissionsBoundary;
    return {
        differences,
        additions: isAdded ? [`The role ${name} has the permissions boundary ${boundary}.`] : [],
    };
}

export async function compareRolePolicy(aws: AwsApi, resource: ExportedResource): Promise<Part> {
    const { role, name, policy } = parseOutputs(resource, rolePolicySchema);
    const live = await aws.call("iam", "GetRolePolicy", { RoleName: role, PolicyName: name });
    const subject = `The policy ${name} of the role ${role}`;
    if (live === undefined) return { differences: [`${subject} was deleted.`] };
    return { differences: comparePolicies(subject, policy, decodePolicy(live.PolicyDocument)) };
}

/** Compares each managed policy and boundary that the stack declares, and that one of these resources gives a role. */
export function compareStackPolicies(aws: AwsApi, resources: readonly ExportedResource[]): Promise<Part>[] {
    const documents = new Map(
        resources.flatMap(({ outputs: { policyArn, permissionsBoundary, [POLICY_DOCUMENT]: document } }) => {
            const arn = policyArn ?? permissionsBoundary;
            return typeof arn === "string" && typeof document === "string" ? [[arn, document] as const] : [];
        }),
    );
    const compare = async (PolicyArn: string, document: string): Promise<Part> => {
        const subject = `The policy ${PolicyArn}`;
        if (document === "") return { unchecked: [`${subject}: its document is a secret, or was not read.`] };
        const policy = await aws.call("iam", "GetPolicy", { PolicyArn });
        const VersionId = policy?.Policy?.DefaultVersionId;
        const live = policy && (await aws.call("iam", "GetPolicyVersion", { PolicyArn, VersionId }));
        if (live === undefined) return { differences: [`${subject} was deleted.`] };
        return {
            differences: comparePolicies(subject, document, decodePolicy(live.PolicyVersion?.Document)),
        };
    };
    return [...documents].map((entry) => skipIfDenied("A managed policy of the stack", compare(...entry)));
}

/** IAM returns a policy URL-encoded. */
function decodePolicy(text = ""): string {
    return text.trimStart().startsWith("{") ? text : decodeURIComponent(text);
}

/** Finds the component's `own` managed policies that a role has lost, and any policy that the `stack` lacks. */
export function compareGrants(
    aws: AwsApi,
    { name }: Role,
    own: readonly ExportedResource[],
    stack: readonly ExportedResource[],
): Promise<Part>[] {
    const declared = listDeclared(name, stack);
    const compare = async (kind: "managed" | "inline"): Promise<Part> => {
        const live = await listPolicies(aws, name, kind);
        if (live === undefined) return { differences: [`The role ${name} was deleted.`] };
        const ofRole = own.filter(({ outputs: { role } }) => role === name || hasEncrypted(role));
        const differences = parseAll(kind === "managed" ? ofRole : [], ATTACHMENT_TYPE, attachmentSchema)
            .filter(({ policyArn }) => !live.includes(policyArn))
            .map(({ policyArn }) => `The role ${name} has lost the policy ${policyArn}.`);
        const additions = live
            .filter((policy) => !declared.includes(policy))
            .map((policy) => `The role ${name} has the ${kind} policy ${policy}.`);
        if (additions.length === 0 || !hasEncrypted(declared)) return { differences, additions };
        return {
            differences,
            unchecked: [`Added policies of ${name}: the name of a declared one is a secret.`],
        };
    };
    return (["managed", "inline"] as const).map((kind) =>
        skipIfDenied(`A role's ${kind} policies`, compare(kind)),
    );
}

/** Lists the ARNs of a role's managed policies, or the names of its inline ones. Undefined if the role is gone. */
async function listPolicies(
    aws: AwsApi,
    RoleName: string,
    kind: "managed" | "inline",
    Marker?: string,
): Promise<readonly string[] | undefined> {
    const action = kind === "managed" ? "ListAttachedRolePolicies" : "ListRolePolicies";
    const page = await aws.call("iam", action, { RoleName, Marker });
    if (page === undefined) return undefined;
    if (page.IsTruncated === true && page.Marker === Marker) throw foreignAnswerError(`iam:${action}`);
    const found =
        "PolicyNames" in page
            ? page.PolicyNames
            : page.AttachedPolicies?.map(({ PolicyArn = "" }) => PolicyArn);
    const rest = page.IsTruncated === true ? await listPolicies(aws, RoleName, kind, page.Marker) : [];
    return rest?.concat(found ?? []);
}

/** Lists the ARNs and names of the policies that any resource gives the role. Some may be encrypted. */
function listDeclared(roleName: string, stack: readonly ExportedResource[]): readonly unknown[] {
    return stack.flatMap(({ type, outputs }) => {
        if (!/^aws(-native)?:iam.*:\w*Polic/.test(type)) return [];
        const roles = [outputs.role, outputs.roleName, outputs.roles].flat();
        const { name, policyName, policyNames, policyArn, policyArns } = outputs;
        const policies = [type === ROLE_POLICY_TYPE ? name : policyName, policyNames, policyArn, policyArns];
        return roles.includes(roleName) ? policies.flat() : roles.filter(hasEncrypted);
    });
}
