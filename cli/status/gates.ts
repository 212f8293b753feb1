/** Reports who gets in at a gate, with the rights and lifetimes that the component's stored children add to its record. */
import { formatWholeSeconds } from "../../provider/shared/duration";
import { hasEncrypted, type ExportedResource } from "../../provider/engine/state/exported-state";
import { parseComponentUrn } from "../../provider/engine/state/stored-resources";
import {
    isFullyKnown,
    listValidEntries,
    listValues,
    readCondition,
    type Entry,
    type Gate,
} from "../../provider/shared/access/gate";
import { formatLimit, formatRight } from "../../provider/shared/access/statements/text";
import { toRow } from "../../provider/shared/access/text";
import { tryParseJson } from "../../provider/shared/json";
import {
    ADMINISTRATOR_POLICY,
    NODE_POLICY,
    TOKEN_SECONDS,
} from "../../provider/vault/initialization/policies";
import { groupBy, sortBy, sortDistinct } from "../../provider/shared/group-by";
import type { EntryReport, GateReport } from "./report";

export type ListChildren = (urn: string) => readonly ExportedResource[];
interface Lookups {
    readonly listChildren: ListChildren;
    readonly listAttached: (role: string) => readonly string[];
}
type Outputs = ExportedResource["outputs"];

export const NOT_KNOWN = "secret or missing in the state";

const IN_VAULT = [
    "tokens that were already issued, and orphan tokens, which outlive their creator's access",
    "what the policies allow, and the auth methods, roles, groups and policies that were added by hand or outside the component",
];
const ON_WORKERS = [
    "which machines still accept an earlier key or CA, or one that was added by hand",
    "open connections, and who can run commands through Systems Manager",
];
const SESSIONS = "sessions that have already begun";

/** What no state can know, beside what a gate's record names. An id that several classes use follows the class. */
const UNCHECKED: Readonly<Record<string, readonly string[]>> = {
    api: ["who has copies of these credentials", "the account's passwords, and its users' policies"],
    keys: ["who has copies of these keys"],
    "sign-in": [
        SESSIONS,
        "policies attached by hand or outside the stack, and the account's other roles, users and keys",
    ],
    administrators: ["who has a copy of an administrator's key", ...IN_VAULT],
    nodes: ["who has a key of the server or of a CA above it, and which CRLs Vault has"],
    people: IN_VAULT,
    workloads: IN_VAULT,
    approles: ["secret ids that were issued by hand, or that a restore has brought back", ...IN_VAULT],
    readers: [SESSIONS],
    callers: [SESSIONS],
    "SshKeyRotation logins": ["copies of the key that readers, also former ones, have kept", ...ON_WORKERS],
    "SshCertificates logins": ["certificates that were already issued, and who else can sign", ...ON_WORKERS],
    clients: ["rules that were added by hand or outside the component"],
    approvers: ["who has a copy of an approver's key", "users of the HSMs who were created elsewhere"],
};

export function reportGate(
    owner: { id: string; name: string },
    gate: Gate,
    lookups: Lookups,
    now: Date,
): GateReport {
    const { id, title, recovery, briefRecovery = recovery } = gate;
    const kind = Object.hasOwn(UNCHECKED, id) ? id : `${parseComponentUrn(owner.id)?.type ?? ""} ${id}`;
    const children = lookups
        .listChildren(owner.id)
        .filter((child) => !child.isPendingDelete && !child.isExternal)
        .map((child) => ({ ...child, name: child.name.slice(owner.name.length) }));
    const toReport = (entry: Entry): EntryReport => {
        const { role, notAfter, isSecret } = entry;
        if (isSecret === true)
            return { ...toRow(entry), rights: ["[secret]"], expires: notAfter ?? "unknown" };
        const added = describeEntry(kind, entry, children, lookups);
        return { ...toRow(entry), ...formatRole(role), expires: notAfter ?? "never", ...added };
    };
    const entries = mergeEntries(listValidEntries(gate, now).map(toReport));
    const briefUnchecked = sortDistinct(gate.unchecked ?? []);
    const limits = {
        isComplete: isFullyKnown(gate),
        unchecked: [...briefUnchecked, ...(UNCHECKED[kind] ?? [])],
    };
    return { component: owner.name, id, title, entries, ...limits, briefUnchecked, recovery, briefRecovery };
}

function formatRole(role: Entry["role"]): Pick<EntryReport, "rights" | "otherRights" | "limits"> {
    return {
        rights: role?.rights?.map((right) => formatRight(right, NOT_KNOWN)),
        otherRights: role?.otherRights?.map((right) => formatRight(right)),
        limits: role?.limits?.map((limit) => formatLimit(limit, NOT_KNOWN)),
    };
}

/** @param children each named by what follows the component's name */
function describeEntry(
    kind: string,
    entry: Entry,
    children: readonly ExportedResource[],
    { listChildren, listAttached }: Lookups,
): Partial<EntryReport> {
    const read = (attribute: string) => readCondition(entry.conditions[attribute]);
    const find = (suffix: string): Outputs => children.find(({ name }) => name === suffix)?.outputs ?? {};
    const readSetting = (child: string, ...path: string[]) =>
        readAt(find(child), "environment", "variables", ...path);
    const findRole = (role = "people"): Outputs =>
        children.find(
            ({ outputs }) =>
                outputs.backend === read("authMount") && outputs.roleName === role && "tokenTtl" in outputs,
        )?.outputs ?? {};
    switch (kind) {
        case "api": {
            if (read("certificate") === undefined) return {};
            // `how` has only the first few addresses.
            const limits = listValues(entry.conditions.address).map((range) => `from ${range}`);
            return { expires: entry.notAfter ?? "unknown", ...(limits.length > 0 && { limits }) };
        }
        case "sign-in": {
            const role = children.find(
                ({ type, outputs }) => type.endsWith(":Role") && outputs.name === read("role"),
            );
            const report = describeRole(entry, role?.outputs ?? {}, role && listChildren(role.urn));
            const otherRights = [...listAttached(role?.urn ?? ""), ...(report.otherRights ?? [])];
            return { ...report, ...(otherRights.length > 0 && { otherRights }) };
        }
        case "administrators": {
            const { administrator: tokenTtl, administratorMax: tokenMaxTtl } = TOKEN_SECONDS;
            return { rights: [ADMINISTRATOR_POLICY], lifetime: describeTokens({ tokenTtl, tokenMaxTtl }) };
        }
        case "nodes":
            return { rights: [NODE_POLICY], lifetime: `a token lasts ${formatSeconds(TOKEN_SECONDS.node)}` };
        case "people":
        case "workloads": {
            const lifetime = describeTokens(findRole(read("role")));
            return { group: read("group"), rights: [read("policy") ?? NOT_KNOWN], lifetime };
        }
        case "approles": {
            const { secretIdTtl: ttl, tokenPolicies, ...role } = findRole(read("appRole"));
            const lifetime = `a secret id lasts ${ttl === 0 ? "for ever" : formatSeconds(ttl)}; ${describeTokens(role)}`;
            const expires = entry.notAfter ?? (ttl === 0 ? "never" : "unknown");
            return { rights: listTexts(tokenPolicies) ?? [NOT_KNOWN], expires, lifetime };
        }
        case "SshKeyRotation logins": {
            const schedule = toText(readAt(find("-rotation"), "rotationRules", "scheduleExpression"));
            const overlap = formatSeconds(readSetting("-function", "PORTCULLIS_ROTATION", "overlapSeconds"));
            return { lifetime: `a key lasts until its rotation (${schedule}), and then for ${overlap}` };
        }
        case "SshCertificates logins": {
            const validity =
                find(`-authority-${read("authority") ?? ""}-role`).maxTtl ??
                readSetting("-signer-function", "PORTCULLIS_CERTIFICATES", "validitySeconds");
            return { lifetime: `a certificate lasts ${formatSeconds(validity)}` };
        }
        default:
            return {};
    }
}

/** Sorts entries, and joins those that read the same, such as one for each address. They last as long as the last. */
export function mergeEntries(entries: readonly EntryReport[]): EntryReport[] {
    const sorted = sortBy(entries, ({ who, how, expires, lifetime }) => [who, how, expires, lifetime]);
    return [...groupBy(sorted, ({ who, how }) => `${who}\0${how}`).values()].flatMap((same) => {
        const join = (key: "rights" | "otherRights" | "limits") =>
            same.some((entry) => entry[key]) && {
                [key]: sortDistinct(same.flatMap((entry) => entry[key] ?? [])),
            };
        const lists = { ...join("rights"), ...join("otherRights"), ...join("limits") };
        return same.slice(-1).map((last) => ({ ...last, ...lists }));
    });
}

/** Records of 0.3.0 and earlier have no rights, and none has those that a refresh or an import found on the role. */
function describeRole(
    entry: Entry,
    role: Outputs,
    policies?: readonly ExportedResource[],
): Partial<EntryReport> {
    const listOwn = (end: string) => policies?.filter(({ type }) => type.endsWith(end)) ?? [];
    const arns = listOwn(":RolePolicyAttachment").map(({ outputs }) => outputs.policyArn);
    const inline = listOwn(":RolePolicy").map(({ name }) => `the inline policy ${name}`);
    const found = [
        // The role's own list would reveal a policy that is secret.
        ...(hasEncrypted(arns)
            ? []
            : [role.managedPolicyArns ?? []].flat().filter((arn) => !arns.includes(arn))),
        ...(listTexts([role.inlinePolicies ?? []].flat().map((policy) => readAt(policy, "name") ?? "")) ?? [])
            .filter((name) => name !== "" && !inline.some((own) => own.endsWith(`-${name}-policy`)))
            .map((name) => `the inline policy ${name}`),
    ].map((right) => `${toText(right)} (when the role was last read)`);
    const { rights, otherRights, limits } = formatRole(entry.role);
    const boundary = role.permissionsBoundary
        ? [`the boundary ${toText(role.permissionsBoundary)}`]
        : undefined;
    return {
        rights: rights ?? (policies ? [...arns.map(toText), ...inline] : [NOT_KNOWN]),
        otherRights: found.length > 0 ? found : otherRights,
        limits: limits ?? boundary,
        lifetime: describeSessions(role),
    };
}

export function describeSessions({ maxSessionDuration }: Outputs): string {
    return `a session lasts up to ${formatSeconds(maxSessionDuration)}`;
}

function describeTokens({ tokenTtl, tokenMaxTtl, tokenPeriod }: Outputs): string {
    const renewal = tokenMaxTtl === tokenTtl ? "" : `, and with renewals ${formatSeconds(tokenMaxTtl)}`;
    return `a token lasts ${tokenPeriod ? "as long as it is renewed" : formatSeconds(tokenTtl) + renewal}`;
}

/** Never rounds. In Vault, zero stands for the default of the mount or the server. */
export function formatSeconds(value: unknown): string {
    const seconds = typeof value === "number" ? value : Number(toText(value));
    if (seconds === 0) return "Vault's default time";
    return formatWholeSeconds(seconds) ?? `an unknown time (${NOT_KNOWN})`;
}

export function toText(value: unknown): string {
    return typeof value === "string" ? value : NOT_KNOWN;
}

export function listTexts(value: unknown): string[] | undefined {
    return Array.isArray(value) ? value.map(toText) : undefined;
}

/** Follows a path through objects, and through JSON in texts. */
export function readAt(value: unknown, ...path: readonly string[]): unknown {
    const open = (outer: unknown): object =>
        Object(typeof outer === "string" ? tryParseJson(outer) : outer) as object;
    return path.reduce<unknown>((outer, key) => Reflect.get(open(outer), key), value);
}
