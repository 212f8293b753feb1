/** Reads what IAM's roles, users and groups, and Identity Center's permission sets, are given. */
import {
    findName,
    grantInputs,
    toHolder,
    toNamedHolder,
    type Grant,
    type Holder,
    type Kind,
    type Reader,
} from "../../shared/grants/grant";
import { createLifetimeKind, FACTS } from "../../shared/grants/kinds";
import {
    findHidden,
    toList,
    toProperties,
    toText,
    type Resource,
    type Stack,
} from "../../shared/grants/stack";
import { groupBy } from "../../shared/group-by";
import { AWS_POLICY } from "../../shared/iam/arn";
import { memoizeWeak } from "../../shared/memo";
import { BOUNDARY, RIGHTS, TRUST } from "./statements";

const POLICY = /^aws:iam\/policy:/;
const HOLDER_TYPES = {
    role: /^aws:iam\/role:/,
    user: /^aws:iam\/user:/,
    group: /^aws:iam\/group:/,
    "permission set": /^aws:ssoadmin\/permissionSet:/,
};
type Noun = keyof typeof HOLDER_TYPES;
const NOUNS = ["role", "user", "group"] as const;
const SESSION = createLifetimeKind("the longest session");

type Read = (resource: Resource, stack: Stack) => readonly Grant[];

function listHolders(resource: Resource, stack: Stack, noun: Noun, property: string = noun): Holder[] {
    return stack
        .resolve(resource, property, HOLDER_TYPES[noun])
        .map((named) => toNamedHolder("AWS", noun, resource, named));
}

/** Gives the holder the documents of the stack's policies that an input names, and the ARNs of the others. */
function attach(
    holder: Holder,
    link: Resource,
    stack: Stack,
    property: string,
    kind: Kind = RIGHTS,
    given?: unknown,
): Grant[] {
    return stack.resolve(link, property, POLICY, given).map(({ value, resource }) => {
        const name = AWS_POLICY.test(toText(value)) ? undefined : toText(value).split("/").at(-1);
        // A new policy has no ARN yet, but a program can spell it out.
        const from = resource ?? stack.listNamed(name, POLICY, link).find(({ id }) => id === undefined);
        if (from === undefined) return { holder, kind, value, from: link, property };
        const { policy: document = from.outputs.policy } = from.inputs;
        return {
            holder,
            kind,
            value: document,
            from,
            property: "policy",
            through: [link],
            policy: findName(from).name,
        };
    });
}

const readRole: Read = (role, stack) => {
    const holder = toHolder("AWS", "role", role);
    const grant = grantInputs(holder, role);
    const inline = toList(role.inputs.inlinePolicies).flatMap((each) => {
        const { name, policy = findHidden(each) ?? "" } = toProperties(each);
        return grant(RIGHTS, "inlinePolicies", policy).map((one) => ({ ...one, policy: toText(name) }));
    });
    return [
        ...grant(TRUST, "assumeRolePolicy"),
        ...grant(SESSION, "maxSessionDuration", role.inputs.maxSessionDuration ?? 3600),
        ...inline,
        ...attach(holder, role, stack, "managedPolicyArns"),
        ...attach(holder, role, stack, "permissionsBoundary", BOUNDARY),
    ];
};

function readInline(noun: Noun, holderProperty: string = noun, property = "policy"): Read {
    return (resource, stack) =>
        listHolders(resource, stack, noun, holderProperty)
            .flatMap((holder) => grantInputs(holder, resource)(RIGHTS, property))
            .map((grant) => ({ ...grant, policy: findName(resource).name }));
}

function readAttachment(noun: Noun, holderProperty: string = noun, property = "policyArn"): Read {
    return (resource, stack) =>
        listHolders(resource, stack, noun, holderProperty).flatMap((holder) =>
            attach(holder, resource, stack, property),
        );
}

function readFact(
    noun: Noun,
    property: string,
    describe: (resource: Resource, stack: Stack) => unknown,
): Read {
    return (resource, stack) =>
        listHolders(resource, stack, noun, property).flatMap((holder) =>
            grantInputs(holder, resource)(FACTS, property, describe(resource, stack)),
        );
}

/** Gives each user what its group has, so that an edit of the group's policy names the members too. */
function readMembership(users: string, groups: string): Read {
    return (resource, stack) =>
        listHolders(resource, stack, "user", users).flatMap((holder) =>
            listHolders(resource, stack, "group", groups).flatMap((group) => [
                ...grantInputs(holder, resource)(
                    FACTS,
                    groups,
                    findHidden(group.label.slice(6)) ?? `member of ${group.label}`,
                ),
                ...(listGroupRights(stack).get(group.place + group.key) ?? []).map((grant) => ({
                    ...grant,
                    holder,
                    through: [...(grant.through ?? []), resource],
                })),
            ]),
        );
}

const listGroupRights = memoizeWeak((stack: Stack) =>
    groupBy(
        stack.resources
            .filter(({ type }) => /^aws:iam\/(groupPolicy(Attachment)?|policyAttachment):/.test(type))
            .flatMap((resource) => readIdentity(resource, stack) ?? []),
        ({ holder }) => holder.place + holder.key,
    ),
);

/** Names a user or a group of Identity Center, or returns what hides it. */
function nameMember(owner: Resource, stack: Stack, property: string): string {
    const [named] = stack.resolve(owner, property, /^aws:identitystore\/(user|group):/);
    const { displayName, userName = displayName } = named?.resource?.inputs ?? {};
    return toText(userName ?? named?.value);
}

const describeAssignment = (assignment: Resource, stack: Stack): string => {
    const { principalType, targetId } = assignment.inputs;
    const parts = [
        toText(principalType),
        nameMember(assignment, stack, "principalId"),
        toText(targetId),
    ] as const;
    return findHidden(parts) ?? `can be used by ${parts[0].toLowerCase()} ${parts[1]} in account ${parts[2]}`;
};

const readCenterMembership: Read = (resource, stack) => {
    const [member, group] = ["memberId", "groupId"].map((property) => nameMember(resource, stack, property));
    const holder = toNamedHolder("AWS", "user", resource, { value: member, resource: undefined });
    return grantInputs(holder, resource)(
        FACTS,
        "groupId",
        findHidden(group) ?? `member of group ${toText(group)}`,
    );
};

/** Identity Center names a customer's policy, which each account must have. */
function readReference(kind: Kind, property: string): Read {
    return (resource, stack) =>
        listHolders(resource, stack, "permission set", "permissionSetArn").flatMap((holder) => {
            const given = resource.inputs[property];
            const { managedPolicyArn, customerManagedPolicyReference: reference = given } =
                toProperties(given);
            const { path = "/", name } = toProperties(reference);
            const arn = managedPolicyArn ?? `arn:aws:iam::*:policy${toText(path)}${toText(name)}`;
            return grantInputs(holder, resource)(kind, property, findHidden(given) ?? arn);
        });
}

const READERS = new Map<string, Read>([
    ["iam/role", readRole],
    [
        "iam/user",
        (user, stack) => attach(toHolder("AWS", "user", user), user, stack, "permissionsBoundary", BOUNDARY),
    ],
    ["iam/group", () => []],
    ["iam/policy", () => []],
    ...NOUNS.map((noun) => [`iam/${noun}Policy`, readInline(noun)] as const),
    ...NOUNS.map((noun) => [`iam/${noun}PolicyAttachment`, readAttachment(noun)] as const),
    ["iam/policyAttachment", (...args) => NOUNS.flatMap((noun) => readAttachment(noun, `${noun}s`)(...args))],
    ["iam/groupMembership", readMembership("users", "group")],
    ["iam/userGroupMembership", readMembership("user", "groups")],
    [
        "iam/accessKey",
        readFact(
            "user",
            "user",
            ({ name, inputs }) =>
                findHidden(inputs.status) ??
                (inputs.status === "Inactive" ? "" : `has the access key "${name}"`),
        ),
    ],
    ["iam/userLoginProfile", readFact("user", "user", () => "has a password for the console")],
    [
        "ssoadmin/permissionSet",
        (set) =>
            grantInputs(toHolder("AWS", "permission set", set), set)(
                SESSION,
                "sessionDuration",
                toSeconds(set.inputs.sessionDuration),
            ),
    ],
    ["ssoadmin/permissionSetInlinePolicy", readInline("permission set", "permissionSetArn", "inlinePolicy")],
    [
        "ssoadmin/managedPolicyAttachment",
        readAttachment("permission set", "permissionSetArn", "managedPolicyArn"),
    ],
    ["ssoadmin/customerManagedPolicyAttachment", readReference(RIGHTS, "customerManagedPolicyReference")],
    ["ssoadmin/permissionsBoundaryAttachment", readReference(BOUNDARY, "permissionsBoundary")],
    ["ssoadmin/accountAssignment", readFact("permission set", "permissionSetArn", describeAssignment)],
    ["identitystore/groupMembership", readCenterMembership],
]);

/** Reads a duration such as PT1H30M. */
function toSeconds(duration: unknown = "PT1H"): unknown {
    const read = (unit: string): number =>
        Number(new RegExp(`(\\d+)${unit}`).exec(toText(duration))?.[1] ?? 0);
    return findHidden(duration) ?? read("H") * 3600 + read("M") * 60 + read("S");
}

/** Other readers ask too, so each resource is read once. */
const getReader = memoizeWeak((stack: Stack) =>
    memoizeWeak((resource: Resource) =>
        READERS.get(resource.type.slice(4, resource.type.lastIndexOf(":")))?.(resource, stack),
    ),
);

export const readIdentity: Reader = (resource, stack) =>
    /^aws:(iam|ssoadmin|identitystore)\//.test(resource.type) ? getReader(stack)(resource) : undefined;

/**
 * Gives each policy that nobody in either stack has to the policy itself, because roles elsewhere may have it. Nobody can
 * have one that is created or deleted, unless the stack attaches it.
 */
export function readUnattached(stacks: readonly Stack[]): Reader {
    const listAttached = (stack: Stack) =>
        stack.resources.flatMap((each) => readIdentity(each, stack) ?? []).map(({ from }) => from.urn);
    let attached: ReadonlySet<string> | undefined;
    return (policy) => {
        if (policy.changed?.length === 0 || !POLICY.test(policy.type)) return undefined;
        if (!stacks.every((stack) => stack.get(policy.urn)?.id)) return undefined;
        attached ??= new Set(stacks.flatMap(listAttached));
        return attached.has(policy.urn)
            ? undefined
            : grantInputs(toHolder("AWS", "policy", policy), policy)(RIGHTS, "policy");
    };
}
