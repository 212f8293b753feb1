/** Reports who gets in at a gate, with the rights and lifetimes that the component's stored children add to its record. */
import { hasEncrypted, type ExportedResource } from "../../provider/engine/exported-state";
import { parseComponentUrn } from "../../provider/engine/stored-resources";
import {
    isFullyKnown,
    listValidEntries,
    readCondition,
    type Entry,
    type Gate,
} from "../../provider/shared/access/gate";
import { toRow } from "../../provider/shared/access/text";
import { tryParseJson } from "../../provider/shared/json";
import {
    ADMINISTRATOR_POLICY,
    NODE_POLICY,
    TOKEN_SECONDS,
} from "../../provider/vault/initialization/policies";
import { groupBy, sortBy, sortDistinct } from "./group-by";
import type { EntryReport, GateReport } from "./report";

export type ListChildren = (urn: string) => readonly ExportedResource[];
/** Returns the component's child of a class that has these outputs, with its own children. */
type FindChild = (type: string, outputs?: Readonly<Record<string, unknown>>) => Child;
type Child = Partial<Pick<ExportedResource, "outputs">> & { readonly children: readonly ExportedResource[] };

interface GateKind {
    readonly unchecked: readonly string[];
    /** @param is the values of the entry's conditions */
    readonly describe?: (
        is: Readonly<Record<string, string | undefined>>,
        find: FindChild,
        entry: Entry,
    ) => Partial<EntryReport>;
}

export const NOT_KNOWN = "secret or missing in the state";
const IN_VAULT = [
    "tokens that were already issued, and orphan tokens, which outlive their creator's access",
    "what the policies allow, and the auth methods, roles, groups and policies that were added by hand",
];
const ON_WORKERS = [
    "open connections, other keys and CAs on the machines, and who can run commands through Systems Manager",
];
const IAM_ROLES = { unchecked: ["sessions of these roles that have already begun"] };

/** By the gate's id. Where two components use the same id, it follows the class's name. */
const KINDS: Readonly<Record<string, GateKind>> = {
    api: {
        unchecked: [
            "who has a copy of a certificate's key or of an access key",
            "the account's passwords, and its users' policies",
        ],
        describe: ({ certificate }, _find, { notAfter }) =>
            certificate && !notAfter ? { expires: "unknown" } : {},
    },
    "sign-in": {
        unchecked: [
            "sessions that have already begun",
            "policies attached by hand, and the account's other roles, users and keys",
        ],
        describe: ({ role }, find, entry) => describeRole(find("Role", { name: role }), entry),
    },
    administrators: {
        unchecked: ["who has a copy of an administrator's key", ...IN_VAULT],
        describe: () => ({
            rights: [ADMINISTRATOR_POLICY],
            lifetime: describeTokens({
                tokenTtl: TOKEN_SECONDS.administrator,
                tokenMaxTtl: TOKEN_SECONDS.administratorMax,
            }),
        }),
    },
    nodes: {
        unchecked: ["who has a key of the server or of a CA above it, and which CRLs Vault has"],
        describe: () => ({
            rights: [NODE_POLICY],
            lifetime: `a token lasts ${formatSeconds(TOKEN_SECONDS.node)}`,
        }),
    },
    people: {
        unchecked: IN_VAULT,
        describe: ({ authMount: backend, group, policy = "" }, find) => ({
            group,
            rights: [policy],
            lifetime: describeTokens(find("AuthBackendRole", { backend }).outputs),
        }),
    },
    workloads: {
        unchecked: IN_VAULT,
        describe: ({ authMount: backend, role: roleName, policy = "" }, find) => ({
            rights: [policy],
            lifetime: describeTokens(find("AuthBackendRole", { backend, roleName }).outputs),
        }),
    },
    approles: {
        unchecked: ["earlier secret ids, which work until they expire or are destroyed", ...IN_VAULT],
        describe({ authMount: backend, appRole: roleName }, find, { notAfter }) {
            const { outputs = {} } = find("AuthBackendRole", { backend, roleName });
            const { secretIdTtl: ttl, tokenPolicies } = outputs;
            return {
                rights: listTexts(tokenPolicies) ?? [NOT_KNOWN],
                expires: notAfter ?? (ttl === 0 ? "never" : "unknown"),
                lifetime: `a secret id ${ttl === 0 ? "never expires" : `lasts ${formatSeconds(ttl)}`}; ${describeTokens(outputs)}`,
            };
        },
    },
    readers: IAM_ROLES,
    callers: IAM_ROLES,
    "SshKeyRotation logins": {
        unchecked: [
            "copies of the key that readers, also former ones, have kept",
            "which machines still accept an earlier key",
            ...ON_WORKERS,
        ],
        describe(_is, find) {
            const schedule = readAt(find("SecretRotation").outputs, "rotationRules", "scheduleExpression");
            const overlap = readAt(
                find("Function").outputs,
                "environment",
                "variables",
                "PORTCULLIS_ROTATION",
                "overlapSeconds",
            );
            return {
                lifetime: `a key works until it is rotated (${typeof schedule === "string" ? schedule : NOT_KNOWN}), and then for ${formatSeconds(overlap)}`,
            };
        },
    },
    "SshCertificates logins": {
        unchecked: [
            "certificates that were already issued",
            "who else can sign with a CA's key",
            "which machines still trust an earlier CA",
            ...ON_WORKERS,
        ],
        describe({ authority = "" }, find) {
            const validity =
                find(`-authority-${authority}-role`).outputs?.maxTtl ??
                readAt(
                    find("-signer-function").outputs,
                    "environment",
                    "variables",
                    "PORTCULLIS_CERTIFICATES",
                    "validitySeconds",
                );
            return { lifetime: `a certificate lasts ${formatSeconds(validity)}` };
        },
    },
    "VaultCluster clients": { unchecked: ["rules that were added by hand"] },
    "HsmCluster clients": {
        unchecked: [
            "rules that were added by hand",
            "who has the password of a user of the HSMs, such as kmsuser",
        ],
    },
    approvers: {
        unchecked: [
            "who has a copy of an approver's key",
            "users of the HSMs who were created outside this stack",
        ],
    },
};

export function reportGate(
    owner: { id: string; name: string },
    gate: Gate,
    listChildren: ListChildren,
    now: Date,
): GateReport {
    const { id, title, recovery, briefRecovery = recovery } = gate;
    const { unchecked = [], describe } =
        KINDS[id] ?? KINDS[`${parseComponentUrn(owner.id)?.type ?? ""} ${id}`] ?? {};
    const find: FindChild = (wanted, values = {}) => {
        const child = listChildren(owner.id).find(
            ({ type, name, outputs, isPendingDelete, isExternal }) =>
                (type.endsWith(`:${wanted}`) || name === owner.name + wanted) &&
                !(isPendingDelete || isExternal) &&
                Object.entries(values).every(([key, value]) => outputs[key] === value),
        );
        return { ...child, children: child ? listChildren(child.urn) : [] };
    };
    const toReport = (entry: Entry): EntryReport => {
        const { rights, otherRights, limits, notAfter, isSecret, conditions } = entry;
        if (isSecret === true)
            return { ...toRow(entry), rights: ["[secret]"], expires: notAfter ?? "unknown" };
        const is = Object.fromEntries(
            Object.entries(conditions).map(([key, value]) => [key, readCondition(value)]),
        );
        return {
            ...toRow(entry),
            rights,
            otherRights,
            limits,
            expires: notAfter ?? "never",
            ...describe?.(is, find, entry),
        };
    };
    const briefUnchecked = sortDistinct(gate.unchecked ?? []);
    return {
        component: owner.name,
        id,
        title,
        entries: mergeEntries(listValidEntries(gate, now).map(toReport)),
        isComplete: isFullyKnown(gate),
        unchecked: [...briefUnchecked, ...unchecked],
        briefUnchecked,
        recovery,
        briefRecovery,
    };
}

/** Sorts entries, and joins those that read the same, such as one for each address. They last as long as the last. */
export function mergeEntries(entries: readonly EntryReport[]): EntryReport[] {
    const sorted = sortBy(entries, ({ who, how, expires, lifetime }) => [who, how, expires, lifetime]);
    return [...groupBy(sorted, ({ who, how }) => `${who}\0${how}`).values()].flatMap((group) => {
        const join = (key: "rights" | "otherRights" | "limits") =>
            group.some((entry) => entry[key]) && {
                [key]: sortDistinct(group.flatMap((entry) => entry[key] ?? [])),
            };
        return group
            .slice(-1)
            .map((last) => ({ ...last, ...join("rights"), ...join("otherRights"), ...join("limits") }));
    });
}

/** Records of 0.3.0 and earlier have no rights, and none has those that a refresh or an import found on the role. */
function describeRole({ outputs = {}, children }: Child, entry: Entry): Partial<EntryReport> {
    const attached = children
        .filter(({ type }) => type.endsWith("Attachment"))
        .map((child) => child.outputs.policyArn);
    const inline = children.filter(({ type }) => type.endsWith(":RolePolicy")).map(({ name }) => name);
    const declared =
        outputs.name === undefined
            ? undefined
            : listTexts([...attached, ...inline.map((name) => `the inline policy ${name}`)]);
    const found = [
        // The role's own list would reveal a policy that is secret.
        ...(hasEncrypted(attached) ? [] : (listTexts(outputs.managedPolicyArns ?? []) ?? [NOT_KNOWN])).filter(
            (arn) => !attached.includes(arn),
        ),
        ...(
            listTexts([outputs.inlinePolicies ?? []].flat().map((policy) => readAt(policy, "name") ?? "")) ??
            []
        )
            .filter((name) => name !== "" && !inline.some((own) => own.endsWith(`-${name}-policy`)))
            .map((name) => `the inline policy ${name}`),
    ];
    const explain = (items?: readonly string[]) =>
        items?.map((item) => item.replace("(an output)", `(${NOT_KNOWN})`));
    const boundary = listTexts([outputs.permissionsBoundary ?? ""])?.flatMap((arn) =>
        arn ? `the boundary ${arn}` : [],
    );
    return {
        rights: explain(entry.rights) ?? declared ?? [NOT_KNOWN],
        ...(found.length > 0 && {
            otherRights: found.map((right) => `${right} (when the role was last read)`),
        }),
        limits: explain(entry.limits) ?? (boundary?.length ? boundary : undefined),
        lifetime: `a session lasts up to ${formatSeconds(outputs.maxSessionDuration)}`,
    };
}

function describeTokens({ tokenTtl, tokenMaxTtl, tokenPeriod }: ExportedResource["outputs"] = {}): string {
    const limit = tokenPeriod ? "without end" : `up to ${formatSeconds(tokenMaxTtl)}`;
    return `a token lasts ${formatSeconds(tokenTtl)}${tokenMaxTtl === tokenTtl && !tokenPeriod ? "" : `, and can be renewed ${limit}`}`;
}

/** Never rounds. In Vault, zero stands for the default of the mount or the server. */
export function formatSeconds(value: unknown): string {
    const seconds = typeof value === "string" || typeof value === "number" ? Number(value) : NaN;
    if (seconds === 0) return "a time that Vault's defaults set";
    const unit = Object.entries({ d: 86_400, h: 3_600, m: 60, s: 1 }).find(
        ([, length]) => seconds % length === 0,
    );
    return unit ? `${seconds / unit[1]}${unit[0]}` : `an unknown time (${NOT_KNOWN})`;
}

/** Returns undefined unless the value is a list, in which an item that is no text stands as not known. */
export function listTexts(value: unknown): string[] | undefined {
    return Array.isArray(value)
        ? value.map((item) => (typeof item === "string" ? item : NOT_KNOWN))
        : undefined;
}

/** Follows a path through objects, and through JSON in texts. */
export function readAt(value: unknown, ...path: readonly string[]): unknown {
    return path.reduce<unknown>(
        (outer, key) => Reflect.get(Object(typeof outer === "string" ? tryParseJson(outer) : outer), key),
        value,
    );
}
