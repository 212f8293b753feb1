/** Lists the ways in that no gate has, such as recovery shares and the seal key, from the stored resources' outputs. */
import { hasEncrypted, type ExportedResource, type StateDetails } from "../../provider/engine/exported-state";
import { filterByToken, findOwner, parseComponentUrn } from "../../provider/engine/stored-resources";
import type { ComponentAccess } from "../../provider/read-access";
import { isFullyKnown, readCondition, type Gate } from "../../provider/shared/access/gate";
import { matchesAny } from "../../provider/shared/access/patterns";
import { formatCondition, listClauses } from "../../provider/shared/iam-statements";
import { WHOLE_STACK } from "./findings";
import { formatSeconds, listTexts, mergeEntries, NOT_KNOWN, readAt, type ListChildren } from "./gates";
import { sortBy } from "./group-by";
import { describeShares } from "./recovery-shares";
import type { AccessReport, Row, Section } from "./report";

interface Component {
    readonly name: string;
    readonly outputs: ExportedResource["outputs"];
    readonly gate: Gate | undefined;
    /** Lists its children of these classes. */
    readonly list: (...types: readonly string[]) => readonly ExportedResource[];
}

const SECTIONS: Readonly<Record<string, (component: Component) => readonly Section[]>> = {
    FederatedCredentials: (component) => [...describeTrust(component), ...describeGuard(component)],
    VaultCluster: (component) => [describeSealKey(component), ...describeMetrics(component)],
    VaultBackup: ({ name, list }) => [
        {
            id: "snapshots",
            title: `the snapshots of VaultBackup "${name}"`,
            rows: list("Role").flatMap((role) =>
                listAllowed(role.outputs.assumeRolePolicy).map((allowed) => ({
                    ...toRoleRow(role, allowed),
                    rights: listTexts([role.outputs.description]),
                })),
            ),
            unchecked: [
                ...listUnread(list("Role"), "assumeRolePolicy"),
                "who may use the service accounts",
                "who else can read the bucket, or has a copy of a snapshot",
            ],
        },
    ],
    VaultPki: ({ name, list }) => [
        {
            id: "leaves",
            title: `the issuer of VaultPki "${name}"`,
            unchecked: [
                `who has the leaves that Vault has issued, which last up to ${formatSeconds(list("SecretBackendRole")[0]?.outputs.maxTtl)}`,
                "who else has a policy that can issue them",
            ],
        },
    ],
    CertIssuers: ({ name }) => [
        {
            id: "issuers",
            title: `CertIssuers "${name}"`,
            unchecked: ["who can request certificates or read Secrets in Kubernetes"],
        },
    ],
};

const STATE: Section = {
    id: "state",
    title: "the state and the key files",
    unchecked: [
        "who can deploy the stack, or read the secrets in its state",
        "who has a copy of the state, of a CA's key or of a server's key",
    ],
};

/** Reads no secret, even if the export has them. */
export function listOtherAccess(
    { state, components, outputs }: StateDetails,
    accesses: readonly ComponentAccess[],
    listChildren: ListChildren,
): readonly AccessReport[] {
    const report = (component: string, sections: readonly Section[]): AccessReport[] =>
        sections.map(({ id, title, rows = [], unchecked }) => ({
            component,
            id,
            title,
            entries: mergeEntries(rows.map((row) => ({ ...row, expires: "never" }))),
            unchecked,
        }));
    const current = state.resources.filter(({ isPendingDelete }) => !isPendingDelete);
    const reports = [
        ...components.flatMap((urn) => {
            const { type = "", name = "" } = parseComponentUrn(urn) ?? {};
            const list = (...types: readonly string[]) =>
                listChildren(urn).filter(
                    (child) => !child.isExternal && types.some((end) => child.type.endsWith(`:${end}`)),
                );
            const gate = accesses.find(({ id }) => id === urn)?.access.gates[0];
            return report(
                name,
                SECTIONS[type]?.({ name, outputs: outputs.get(urn) ?? {}, gate, list }) ?? [],
            );
        }),
        ...filterByToken(current, "vault:VaultInitialization").flatMap((each) =>
            report(findOwner(each).name, describeShares(each)),
        ),
        ...filterByToken(current, "cloudhsm:QuorumPolicy").flatMap((each) =>
            report(findOwner(each).name, [describeHsmUsers(each, current)]),
        ),
    ];
    return [...sortBy(reports, ({ component, id }) => [component, id]), ...report(WHOLE_STACK, [STATE])];
}

/** Lists whom a policy allows something: the subjects or roles in its conditions, or else its principals. */
function listAllowed(policy: unknown) {
    return listClauses(policy)
        .filter(({ effect }) => effect === "Allow")
        .flatMap(({ principal, action, conditions }) => {
            const names = conditions.find(
                ({ operator, key }) =>
                    /:(sub|principalarn)$/.test(key) && /^(String|Arn)(Equals|Like)$/.test(operator),
            );
            const others = conditions.filter((each) => each !== names).map(formatCondition);
            const proviso = others.length === 0 ? "" : `, if ${others.sort().join(" and ")}`;
            return (names?.values ?? [undefined]).map((name) => ({ name, principal, action, proviso }));
        });
}

function listUnread(resources: readonly ExportedResource[], output: string): string[] {
    return resources
        .filter(({ outputs }) => listClauses(outputs[output]).length === 0)
        .map(({ name }) => `whom the policy of ${name} admits: it is ${NOT_KNOWN}`);
}

/** A trust policy can admit more than the record has: that of a role with `adopt`, or one that a refresh has read. */
function describeTrust({ name, gate, list }: Component): readonly Section[] {
    // An imported policy is stored in plain text, even if it repeats a secret argument.
    const hasSecrets = !isFullyKnown(gate) || gate?.entries.some(({ isSecret }) => isSecret) === true;
    const identify = (role: unknown, provider = "", subject = "*") =>
        JSON.stringify([role, provider, subject.replace(/^\?\*$/, "*")]);
    const listed = new Set(
        gate?.entries.map(({ conditions: { role, principal, providerName, issuer, subject } }) =>
            identify(
                readCondition(role),
                readCondition(principal ?? providerName ?? issuer)?.replace("https://", ""),
                readCondition(subject),
            ),
        ),
    );
    const rows = (hasSecrets ? [] : list("Role")).flatMap((role) =>
        listAllowed(role.outputs.assumeRolePolicy)
            .filter(({ name: subject, principal }) =>
                [principal, principal.replace(/^.*?-provider\//, "")].every(
                    (provider) => !listed.has(identify(role.outputs.name, provider, subject)),
                ),
            )
            .map((allowed) => toRoleRow(role, allowed)),
    );
    const unchecked = hasSecrets
        ? ["whom else they admit: some callers are secret"]
        : listUnread(list("Role"), "assumeRolePolicy");
    const title = `the roles of "${name}", by their stored trust policies`;
    return rows.length + unchecked.length === 0 ? [] : [{ id: "trust", title, rows, unchecked }];
}

function toRoleRow(
    { name: label, outputs }: ExportedResource,
    { name, principal, proviso }: ReturnType<typeof listAllowed>[number],
): Row {
    return {
        who: name ?? principal,
        how: `as role ${typeof outputs.name === "string" ? outputs.name : label}${name === undefined ? "" : `, from ${principal}`}${proviso}`,
        lifetime: `a session lasts up to ${formatSeconds(outputs.maxSessionDuration)}`,
    };
}

function describeGuard({ name, outputs: { guardPolicy } }: Component): readonly Section[] {
    if ((guardPolicy ?? "") === "") return [];
    const arns = listClauses(guardPolicy)[0]?.conditions[0]?.values;
    return [
        {
            id: "break-glass",
            title: `long-lived AWS keys, under the guard of "${name}"`,
            rows: (arns ?? []).map((who) => ({ who, how: "as a break-glass identity" })),
            unchecked: [
                arns
                    ? "who can sign in as these identities"
                    : `the break-glass identities: they are ${NOT_KNOWN}`,
                "keys from before the guard, and accounts to which it does not apply",
            ],
        },
    ];
}

function describeSealKey({ name, list }: Component): Section {
    const keys = list("Key", "ReplicaKey");
    const rows = keys.flatMap((key) =>
        listAllowed(key.outputs.policy).flatMap(({ name: role, principal, action, proviso }) => {
            // Whoever can change the policy, or create a grant, can give themselves the rest.
            const rights = ["kms:Decrypt", "kms:PutKeyPolicy", "kms:CreateGrant"].filter((right) =>
                matchesAny([action.toLowerCase()], right.toLowerCase()),
            );
            return rights.length === 0
                ? []
                : { who: role ?? principal, how: `by the policy of ${key.name}${proviso}`, rights };
        }),
    );
    const unchecked = [
        ...(keys.length === 0
            ? ["who can use the key: its policy is not in this stack"]
            : listUnread(keys, "policy")),
        "the key's grants, who can assume its users' roles, and whom their accounts allow to use it",
        "who can log in to a node, or read its disks or its TLS secret",
    ];
    return { id: "seal", title: `the seal key of Vault "${name}"`, rows, unchecked };
}

function describeMetrics({ name, list }: Component): readonly Section[] {
    const sources = list("SecurityGroupIngressRule")
        .filter((rule) => rule.name.startsWith(`${name}-node-metrics-from-`))
        .map(({ outputs }) => outputs.cidrIpv4 || outputs.referencedSecurityGroupId);
    const rows = listTexts(sources)?.map((who) => ({ who, how: "without a token" })) ?? [];
    const unchecked = ["who is in these networks"];
    return rows.length === 0
        ? []
        : [{ id: "metrics", title: `the metrics of Vault "${name}"`, rows, unchecked }];
}

/** The policy's `pending` names the administrators whose signatures the HSMs accept, although it lacks them. */
function describeHsmUsers(
    { name, outputs }: ExportedResource,
    resources: readonly ExportedResource[],
): Section {
    const { pending, approvers, cluster } = outputs;
    const section = {
        id: "hsm-users",
        title: `the HSMs of the CloudHSM quorum "${name}", beside its approvers`,
    };
    const operations = filterByToken(resources, "cloudhsm:ApprovedOperation").filter(
        (each) => each.outputs.cluster === cluster,
    );
    const unlisted = listTexts(pending)?.flatMap(
        (step) =>
            /^(.+) ha(?:s|ve) a (?:registered key|key registered), .* not among the policy's approvers/
                .exec(step)?.[1]
                ?.split(/, | and /) ?? [],
    );
    if (
        unlisted === undefined ||
        hasEncrypted([pending, approvers, cluster, operations.map((each) => each.outputs.operation)])
    )
        return { ...section, unchecked: [`former approvers and other users: they are ${NOT_KNOWN}`] };
    const created = new Map<string, Row>();
    for (const { outputs: done } of sortBy(operations, (each) => listTexts([each.outputs.doneAt]) ?? [])) {
        const [action, who = "", role = ""] =
            listTexts(["action", "username", "role"].map((key) => readAt(done.operation, key))) ?? [];
        if (action === "createUser")
            created.set(`${role} ${who.toLowerCase()}`, { who, how: `as ${role}, with a password` });
        if (action === "deleteUser") created.delete(`${role} ${who.toLowerCase()}`);
    }
    const how = "not in the policy, but could still approve at its last update or refresh";
    return {
        ...section,
        rows: [...unlisted.map((who) => ({ who, how })), ...created.values()],
        unchecked: ["changes of users since then"],
    };
}
