/** Compares an IAM role and its policies with the stack's state, and names the policies that the stack lacks. */
import { z } from "zod";
import { listElements, readPolicyText, readText } from "../../../../provider/aws/api/xml";
import { hasEncrypted, type ExportedResource } from "../../../../provider/engine/exported-state";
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

const LISTS = [
    { kind: "managed", action: "ListAttachedRolePolicies", element: "PolicyArn" },
    { kind: "inline", action: "ListRolePolicies", element: "member" },
] as const;

export function parseRoles(children: readonly ExportedResource[]): readonly Role[] {
    return parseAll(children, "aws:iam/role:Role", roleSchema);
}

export async function compareRole(aws: AwsApi, role: Role): Promise<Part> {
    const { name, assumeRolePolicy, maxSessionDuration, permissionsBoundary } = role;
    const xml = await aws.query("iam", "GetRole", { RoleName: name });
    if (xml === undefined) return { differences: [`The role ${name} was deleted.`] };
    const trust = readPolicyText(xml, "AssumeRolePolicyDocument");
    const differences = [...comparePolicies(`The trust policy of ${name}`, assumeRolePolicy, trust)];
    const [seconds, boundary] = [
        readText(xml, "MaxSessionDuration"),
        readText(xml, "PermissionsBoundaryArn"),
    ];
    if (maxSessionDuration && Number(seconds) !== maxSessionDuration)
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
    const xml = await aws.query("iam", "GetRolePolicy", { RoleName: role, PolicyName: name });
    const subject = `The policy ${name} of the role ${role}`;
    if (xml === undefined) return { differences: [`${subject} was deleted.`] };
    return { differences: comparePolicies(subject, policy, readPolicyText(xml, "PolicyDocument")) };
}

/** Finds the component's `own` managed policies that a role has lost, and any policy that the `stack` lacks. */
export function compareGrants(
    aws: AwsApi,
    { name }: Role,
    own: readonly ExportedResource[],
    stack: readonly ExportedResource[],
): Promise<Part>[] {
    const declared = listDeclared(name, stack);
    const compare = async ({ kind, action, element }: (typeof LISTS)[number]): Promise<Part> => {
        const live: string[] = [];
        for (let Marker: string | undefined = ""; Marker !== undefined;) {
            const xml = await aws.query("iam", action, { RoleName: name, ...(Marker && { Marker }) });
            if (xml === undefined) return { differences: [`The role ${name} was deleted.`] };
            live.push(...listElements(xml, element).map(({ textContent }) => textContent ?? ""));
            Marker = readText(xml, "IsTruncated") === "true" ? readText(xml, "Marker") : undefined;
        }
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
    return LISTS.map((list) => skipIfDenied(`A role's ${list.kind} policies`, compare(list)));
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
