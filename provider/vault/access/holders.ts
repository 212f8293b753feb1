/** Reads who signs in to Vault and with which policies: the roles of auth methods, groups and entities. */
import { admitsStrangers } from "../../aws/open-subjects";
import { isStatement, readProviso, type Right } from "../../shared/access/rights";
import {
    findName,
    grantInputs,
    namePlace,
    toHolder,
    toNamedHolder,
    type Grant,
    type Holder,
    type Reader,
} from "../../shared/grants/grant";
import { createLifetimeKind, createStatementKind, FACTS, OTHER_SETTINGS } from "../../shared/grants/kinds";
import {
    findHidden,
    toList,
    toProperties,
    toText,
    toWords,
    type Properties,
    type Resource,
    type Stack,
} from "../../shared/grants/stack";
import { readDocument } from "../../shared/iam/documents";
import { memoizeWeak } from "../../shared/memo";
import { POLICIES } from "./policies";

const POLICY = /^vault:index\/policy:/;
const ROLE =
    /^vault:(?:(\w+)\/authBackend(Role|Group|User)|(github)\/(team|user)|index\/(cert)AuthBackend(Role)):/;
const IDENTITY = /^vault:identity\/(group|entity)(Policies|Alias|MemberEntityIds|MemberGroupIds)?:/;
const IDENTITY_TYPES = { group: /^vault:identity\/group:/, entity: /^vault:identity\/entity:/ };

/** Vault's names are only unique within a namespace. */
export function nameService({ inputs: { namespace } }: Resource): string {
    return toText(namespace) === "" ? "Vault" : `Vault's namespace ${toText(namespace)}`;
}

/** Returns the path of the mount that `backend` names. */
export function findMount(resource: Resource, stack: Stack, defaultPath: string) {
    const [named] = stack.resolve(resource, "backend", /^vault:.*(Backend|Mount)$/);
    const { path = named?.value ?? defaultPath } = named?.resource?.inputs ?? {};
    return { path: toText(path).replaceAll(/^\/|\/$/g, ""), inputs: named?.resource?.inputs ?? {} };
}

function listPolicies(holder: Holder, link: Resource, stack: Stack, ...properties: string[]): Grant[] {
    return properties.flatMap((property) =>
        stack.resolve(link, property, POLICY).map(({ value, resource }): Grant => {
            const name = toText(value).toLowerCase();
            const isNear = (policy: Resource): boolean => nameService(policy) === nameService(link);
            const from = findHidden(value)
                ? resource
                : (stack.listNamed(name, POLICY, link).find(isNear) ?? resource);
            const own = { holder, kind: POLICIES };
            if (from === undefined)
                return { ...own, value: findHidden(value) ?? null, from: link, property, policy: name };
            return {
                ...own,
                value: from.inputs.policy,
                from,
                property: "policy",
                through: [link],
                policy: findName(from).name.toLowerCase(),
            };
        }),
    );
}

const ISSUER = "issuer";

function formatSignIn(right: Right): string {
    const clauses = isStatement(right) ? readProviso(right).clauses : [];
    const parts = clauses.map(({ key, values }) => `${key} ${values.join(" or ")}`);
    return `admits ${parts.length === 0 ? "whoever has its credentials" : parts.join(", with ")}`;
}

/** Its values are the conditions of a sign-in, in the form of IAM's, and are compared as those are. */
const SIGN_IN = createStatementKind({
    read: (Condition) => readDocument({ Statement: { Effect: "Allow", Action: "sign-in", Condition } }),
    format: formatSignIn,
    listTerms: () => [],
    isOpen(right) {
        const clauses = isStatement(right) ? readProviso(right).clauses : [];
        const [issuer = ""] = clauses.find(({ key }) => key === ISSUER)?.values ?? [];
        const claims = clauses.map((each) => ({
            ...each,
            key: each.key.replace(/^subject$|^claim /, (word) => (word === "subject" ? "sub" : "")),
        }));
        return admitsStrangers(issuer, claims);
    },
});

const BINDING = /^(bound(?!ClaimsType|ServiceAccount)|allowed|audience$|certificate$|organizations?$)|Cidrs$/;
const LIFETIMES = ["tokenTtl", "tokenMaxTtl", "tokenExplicitMaxTtl", "tokenPeriod", "secretIdTtl"].map(
    (name) => [name, createLifetimeKind(name)] as const,
);
const NAMES = ["roleName", "role", "name", "groupname", "groupName", "username", "team", "user"];
const READ_ELSEWHERE = new Set([
    ...NAMES,
    ...LIFETIMES.map(([name]) => name),
    "backend",
    "path",
    "namespace",
    "policies",
    "tokenPolicies",
    "__defaults",
    "verboseOidcLogging",
    "displayName",
]);

function listAccounts(inputs: Properties): readonly unknown[] {
    const {
        boundServiceAccountNames: names,
        boundServiceAccountNamespaces: namespaces,
        boundServiceAccountNamespaceSelector: selector,
    } = inputs;
    return [...toList(namespaces), ...toList(selector)].flatMap((namespace) =>
        toList(names).map((name) => findHidden([namespace, name]) ?? `${toText(namespace)}/${toText(name)}`),
    );
}

function toConditions(inputs: Properties, mount: Properties): Properties {
    const { boundClaims, boundClaimsType, ...rest } = inputs;
    const bindings = Object.entries(rest).filter(
        ([name, value]) => BINDING.test(name) && toList(value).length > 0,
    );
    const select = (areRanges: boolean) =>
        bindings
            .filter(([name]) => name.endsWith("Cidrs") === areRanges)
            .map(
                ([name, value]) =>
                    [
                        toWords(name.replace(/^bound/, "")),
                        name === "certificate"
                            ? (findHidden(value) ??
                              `…${toText(value)
                                  .replaceAll(/-+[A-Z ]+-+|\s/g, "")
                                  .slice(-16)}`)
                            : value,
                    ] as const,
            );
    const claims = Object.entries(toProperties(boundClaims)).map(
        ([name, value]) =>
            [
                `claim ${name}`,
                toText(value)
                    .split(",")
                    .map((each) => each.trim()),
            ] as const,
    );
    const accounts = listAccounts(inputs);
    const issuer = mount.boundIssuer || mount.oidcDiscoveryUrl;
    const [isGlob, texts] = [boundClaimsType === "glob", select(false)];
    const isExact = ([key]: readonly [string, unknown]): boolean =>
        /^(subject|audiences?|certificate)$/.test(key);
    return {
        StringLike: {
            ...(accounts.length > 0 && { "service account": accounts }),
            ...Object.fromEntries([...texts.filter((each) => !isExact(each)), ...(isGlob ? claims : [])]),
            ...(typeof boundClaims === "string" && { claims: boundClaims }),
        },
        StringEquals: {
            ...Object.fromEntries([...texts.filter(isExact), ...(isGlob ? [] : claims)]),
            ...(typeof issuer === "string" && !findHidden(issuer) && { [ISSUER]: issuer }),
        },
        IpAddress: Object.fromEntries(select(true)),
    };
}

function readRole(role: Resource, stack: Stack, method: string, noun: string): readonly Grant[] {
    const { inputs } = role;
    const mount = findMount(role, stack, method.toLowerCase());
    const { name } = findName(
        role,
        NAMES.find((key) => key in inputs),
    );
    const label = `${noun.toLowerCase()} ${name} at auth/${mount.path}`;
    const holder = { place: namePlace(nameService(role), role), key: label, label, resource: role };
    const grant = grantInputs(holder, role);
    const callers = [...listAccounts(inputs), ...toList(inputs.boundSubject)].filter(
        (each) => !findHidden(each),
    );
    const named = callers.length === 0 ? holder : { ...holder, label: `${label} (${callers.join(", ")})` };
    const others = Object.entries(inputs).filter(
        ([key]) => !READ_ELSEWHERE.has(key) && !BINDING.test(key) && !key.startsWith("bound"),
    );
    const findChanged = (keys: readonly string[]) =>
        keys.find((key) => findHidden(inputs[key]) && role.changed?.includes(key) !== false);
    const bindings = Object.keys(inputs).filter((key) => BINDING.test(key) || key.startsWith("bound"));
    const anyChanged = bindings.find((key) => role.changed?.includes(key) !== false);
    return [
        ...(noun === "Role"
            ? grant(
                  SIGN_IN,
                  findChanged(bindings) ?? anyChanged ?? "its bindings",
                  toConditions(inputs, mount.inputs),
              )
            : []),
        ...listPolicies(named, role, stack, "tokenPolicies", "policies"),
        ...LIFETIMES.flatMap(([key, kind]) => grant(kind, key, inputs[key] ?? 0)),
        ...grant(
            OTHER_SETTINGS,
            others.find(([key]) => role.changed?.includes(key) !== false)?.[0] ?? "its settings",
            Object.fromEntries(others),
        ),
    ];
}

function readIdentity(
    resource: Resource,
    stack: Stack,
    noun: "group" | "entity",
    part?: string,
): readonly Grant[] {
    const service = nameService(resource);
    const property = part === "Alias" ? "canonicalId" : `${noun}Id`;
    const holders =
        part === undefined
            ? [toHolder(service, noun, resource)]
            : stack
                  .resolve(resource, property, IDENTITY_TYPES[noun])
                  .map((named) => toNamedHolder(service, noun, resource, named));
    const listMembers = (key: string, kind: "group" | "entity") =>
        stack
            .resolve(resource, key, IDENTITY_TYPES[kind])
            .map(
                ({ value, resource: member }) =>
                    (member ? undefined : findHidden(value)) ??
                    `has the ${kind} ${member ? findName(member).name : toText(value)} as a member`,
            );
    const describeAlias = (): string => {
        const [mount] = stack.resolve(resource, "mountAccessor", /^vault:.*Backend$/);
        const { name } = resource.inputs;
        const { type, path = type } = mount?.resource?.inputs ?? {};
        const place = mount?.resource ? `auth/${toText(path ?? mount.resource.outputs.path)}` : mount?.value;
        return (
            findHidden([name, place]) ??
            `admits ${noun === "group" ? "the group " : ""}${toText(name)} of ${toText(place)}`
        );
    };
    return holders.flatMap((holder) => {
        const grant = grantInputs(holder, resource);
        if (part === "Alias") return grant(FACTS, "name", describeAlias());
        return [
            ...listPolicies(holder, resource, stack, "policies"),
            ...grant(FACTS, "memberEntityIds", listMembers("memberEntityIds", "entity")),
            ...grant(FACTS, "memberGroupIds", listMembers("memberGroupIds", "group")),
            ...(part === undefined
                ? grant(OTHER_SETTINGS, "disabled", { disabled: resource.inputs.disabled })
                : []),
        ];
    });
}

export const readHolder: Reader = (resource, stack) => {
    if (!resource.type.startsWith("vault:")) return undefined;
    const [method, noun] = ROLE.exec(resource.type)?.slice(1).filter(Boolean) ?? [];
    if (method !== undefined) return readRole(resource, stack, method, noun ?? "");
    const [, kind, part] = IDENTITY.exec(resource.type) ?? [];
    return kind === "group" || kind === "entity" ? readIdentity(resource, stack, kind, part) : undefined;
};

const listHeld = memoizeWeak(
    (stack: Stack) =>
        new Set(stack.resources.flatMap((each) => readHolder(each, stack) ?? []).map(({ from }) => from.urn)),
);

/** Gives each policy that nobody in either stack has to the policy itself, because roles elsewhere may name it. */
export function readUnheld(stacks: readonly Stack[]): Reader {
    return (policy) => {
        if (!POLICY.test(policy.type)) return undefined;
        if (policy.changed?.length === 0 || stacks.some((stack) => listHeld(stack).has(policy.urn)))
            return [];
        return grantInputs(toHolder(nameService(policy), "policy", policy), policy)(POLICIES, "policy");
    };
}
