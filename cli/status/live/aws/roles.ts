/** Compares an IAM role and its policies with the stack's state, and finds the policies that the stack lacks. */
import { z } from "zod";
import { foreignAnswerError, type AwsApi } from "../../../../provider/aws/api/calls";
import { hasEncrypted, type ExportedResource } from "../../../../provider/engine/state/exported-state";
import { POLICY_DOCUMENT } from "../../../../provider/shared/access/record";
import { readRecordedAccess } from "../../../../provider/shared/access/stored/record";
import { listClauses } from "../../../../provider/shared/iam/clauses";
import { filterByType, parseAll, parseOutputs } from "../deployed";
import { added, changed, formatCommand, type Observation, type Observations } from "../drift";
import type { Account } from "./api";
import { comparePolicies } from "./policy-drift";

export const ROLE_POLICY_TYPE = "aws:iam/rolePolicy:RolePolicy";
export const ATTACHMENT_TYPE = "aws:iam/rolePolicyAttachment:RolePolicyAttachment";

export const UNMANAGED_STEP =
    "No update changes a role with `adopt` or the provider in `existingArn`, so correct those in IAM, or accept their change with `pulumi refresh` and then `pulumi up`.";

type PolicyKind = "managed" | "inline";

const nameSchema = z.object({ name: z.string() });
const roleSchema = nameSchema.extend({
    assumeRolePolicy: z.string(),
    maxSessionDuration: z.number().nullish(),
    permissionsBoundary: z.string().nullish(),
});
const foundSchema = z.object({
    managedPolicyArns: z.array(z.string()).nullish(),
    inlinePolicies: z.array(nameSchema.partial()).nullish(),
});
const rolePolicySchema = nameSchema.extend({ role: z.string(), policy: z.string() });
const attachmentSchema = z.object({ role: z.string(), policyArn: z.string() });
const textsSchema = z.union([z.string(), z.array(z.string())]).nullish();
const rolesSchema = z.object({ role: textsSchema, roleName: textsSchema, roles: textsSchema });
const policiesSchema = z.object({
    policyName: textsSchema,
    policyNames: textsSchema,
    policyArn: textsSchema,
    policyArns: textsSchema,
});

export const ROLE_COMPARISONS = [
    compareSettings,
    compareStackPolicy,
    (role: ExportedResource, account: Account) => comparePolicyList(role, "managed", account),
    (role: ExportedResource, account: Account) => comparePolicyList(role, "inline", account),
];

async function compareSettings(role: ExportedResource, { aws, children }: Account): Promise<Observations> {
    const { name, assumeRolePolicy, maxSessionDuration, permissionsBoundary } = parseOutputs(
        role,
        roleSchema,
    );
    const undo = isAdopted(name, children) ? UNMANAGED_STEP : undefined;
    const live = await aws.call("iam", "GetRole", { RoleName: name });
    if (live === undefined) return [changed(`The role ${name} was deleted.`, undo)];
    const trust = decodePolicy(live.Role?.AssumeRolePolicyDocument);
    const seen = [...comparePolicies(`The trust policy of ${name}`, assumeRolePolicy, trust, undo)];
    const seconds = live.Role?.MaxSessionDuration ?? 0;
    const boundary = live.Role?.PermissionsBoundary?.PermissionsBoundaryArn ?? "";
    if (maxSessionDuration && seconds !== maxSessionDuration)
        seen.push(
            changed(
                `A session of ${name} can last ${seconds} seconds instead of ${maxSessionDuration}.`,
                undo,
            ),
        );
    if (permissionsBoundary && boundary !== permissionsBoundary)
        seen.push(
            changed(`The role ${name} has lost the permissions boundary ${permissionsBoundary}.`, undo),
        );
    else if (boundary !== (permissionsBoundary ?? ""))
        seen.push({
            kind: "restricting",
            text: `The role ${name} has the permissions boundary ${boundary}.`,
        });
    return seen;
}

function isAdopted(name: string, children: readonly ExportedResource[]): boolean {
    return filterByType(children, "shared:AccessRecord").some(({ outputs }) =>
        readRecordedAccess(outputs)?.gates.some(({ unmanaged }) => unmanaged?.includes(name)),
    );
}

export async function compareRolePolicy(resource: ExportedResource, { aws }: Account): Promise<Observations> {
    const { role, name, policy } = parseOutputs(resource, rolePolicySchema);
    const live = await readDocument(aws, role, "inline", name);
    const subject = `The policy ${name} of the role ${role}`;
    return live === undefined ? [changed(`${subject} was deleted.`)] : comparePolicies(subject, policy, live);
}

/** Compares the managed policy of an attachment, or a role's boundary, if the stack declares its document. */
export async function compareStackPolicy(
    { outputs }: ExportedResource,
    { aws }: Account,
): Promise<Observations> {
    const { policyArn, permissionsBoundary, [POLICY_DOCUMENT]: document } = outputs;
    const arn = policyArn ?? permissionsBoundary;
    if (typeof arn !== "string" || typeof document !== "string") return [];
    const subject = `The policy ${arn}`;
    if (document === "")
        return [{ kind: "unchecked", text: `${subject}: its document is a secret, or was not read.` }];
    const live = await readDocument(aws, "", "managed", arn);
    return live === undefined
        ? [changed(`${subject} was deleted.`)]
        : comparePolicies(subject, document, live);
}

async function readDocument(
    aws: AwsApi,
    RoleName: string,
    kind: PolicyKind,
    policy: string,
): Promise<string | undefined> {
    if (kind === "inline") {
        const live = await aws.call("iam", "GetRolePolicy", { RoleName, PolicyName: policy });
        return live && decodePolicy(live.PolicyDocument);
    }
    const described = await aws.call("iam", "GetPolicy", { PolicyArn: policy });
    const VersionId = described?.Policy?.DefaultVersionId;
    const live = described && (await aws.call("iam", "GetPolicyVersion", { PolicyArn: policy, VersionId }));
    return live && decodePolicy(live.PolicyVersion?.Document);
}

/** IAM returns a policy URL-encoded. */
function decodePolicy(text = ""): string {
    return text.trimStart().startsWith("{") ? text : decodeURIComponent(text);
}

/** Finds the component's managed policies that a role has lost, and any policy that the whole stack lacks. */
async function comparePolicyList(
    role: ExportedResource,
    kind: PolicyKind,
    { aws, children, stack }: Account,
): Promise<Observations> {
    const { name } = parseOutputs(role, nameSchema);
    const live = await listPolicies(aws, name, kind);
    const isOthers = isAdopted(name, children);
    if (live === undefined)
        return [changed(`The role ${name} was deleted.`, isOthers ? UNMANAGED_STEP : undefined)];
    const own = children.filter(({ outputs }) => outputs.role === name || hasEncrypted(outputs.role));
    const lost = parseAll(kind === "managed" ? own : [], ATTACHMENT_TYPE, attachmentSchema)
        .filter((attachment) => attachment.role === name && !live.includes(attachment.policyArn))
        .map(({ policyArn }) => changed(`The role ${name} has lost the policy ${policyArn}.`));
    const describe = async (policy: string): Promise<Observation> => {
        const text = `The role ${name} has the ${kind} policy ${policy}.`;
        if (isOthers && listFound(role).includes(policy)) return { kind: "beside", text };
        if (await isDenial(aws, name, kind, policy)) return { kind: "restricting", text };
        const [action, flag] =
            kind === "managed"
                ? ["detach-role-policy", "--policy-arn"]
                : ["delete-role-policy", "--policy-name"];
        return added(text, formatCommand("aws", "iam", action, "--role-name", name, flag, policy));
    };
    const declared = listDeclared(name, live, stack);
    return [...lost, ...(await Promise.all(live.filter((each) => !declared.includes(each)).map(describe)))];
}

/** Lists what an adopted role had from its owner at the last update. */
function listFound(role: ExportedResource): readonly unknown[] {
    const { managedPolicyArns, inlinePolicies } = parseOutputs(role, foundSchema);
    return [...(managedPolicyArns ?? []), ...(inlinePolicies ?? []).map(({ name }) => name)];
}

/** Removing a denial, such as the one that revokes stolen sessions, would give access. An unread policy may allow anything. */
async function isDenial(aws: AwsApi, role: string, kind: PolicyKind, policy: string): Promise<boolean> {
    const document = await readDocument(aws, role, kind, policy).catch(() => undefined);
    const clauses = listClauses(document);
    return clauses.length > 0 && clauses.every(({ effect }) => effect === "Deny");
}

/** Lists the ARNs of a role's managed policies, or the names of its inline ones. Undefined if the role is gone. */
async function listPolicies(
    aws: AwsApi,
    RoleName: string,
    kind: PolicyKind,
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

/**
 * Lists the ARNs and names of the policies that any resource gives the role.
 * @throws EncryptedOutput if a `live` policy is not among them, but may be one whose name is a secret
 */
function listDeclared(
    roleName: string,
    live: readonly string[],
    stack: readonly ExportedResource[],
): unknown[] {
    const attachments = stack.filter(
        ({ type, isExternal }) => /^aws(-native)?:iam.*:\w*Polic/.test(type) && !isExternal,
    );
    const list = (read: (resource: ExportedResource, schema: z.ZodType<object>) => object | undefined) =>
        attachments.flatMap((resource): unknown[] => {
            const readValues = (schema: z.ZodType<object>) =>
                Object.values<unknown>({ ...read(resource, schema) }).flat();
            if (!readValues(rolesSchema).includes(roleName)) return [];
            return readValues(resource.type === ROLE_POLICY_TYPE ? nameSchema : policiesSchema);
        });
    const plain = list(({ outputs }, schema) => schema.safeParse(outputs).data);
    return live.every((policy) => plain.includes(policy)) ? plain : list(parseOutputs);
}
