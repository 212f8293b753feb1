/** Lists the ways in that no gate has, such as recovery shares and the seal key, from the stored resources' outputs. */
import { dropConstantConditions } from "../../provider/aws/claims";
import {
    hasEncrypted,
    type ExportedResource,
    type StateDetails,
} from "../../provider/engine/state/exported-state";
import { filterByToken, findOwner, parseComponentUrn } from "../../provider/engine/state/stored-resources";
import type { ComponentAccess } from "../../provider/read-access";
import { isFullyKnown, readCondition, type Gate } from "../../provider/shared/access/gate";
import { matchesAny } from "../../provider/shared/access/patterns";
import { formatCondition, listClauses } from "../../provider/shared/iam/clauses";
import { namePrincipal } from "../../provider/shared/iam/statements";
import { initializationSchema } from "../../provider/vault/initialization/inputs";
import { parsePgpKey, readPgpName } from "../../provider/vault/initialization/pgp";
import { WHOLE_STACK } from "./findings";
import { describeSessions, formatSeconds, listTexts, mergeEntries, NOT_KNOWN, readAt, toText } from "./gates";
import { sortBy } from "../../provider/shared/group-by";
import type { AccessReport, EntryReport } from "./report";

/** None of these ways in has an end date. */
type Row = Omit<EntryReport, "expires">;
type Section = Omit<AccessReport, "component" | "entries"> & { readonly rows?: readonly Row[] };

interface Component extends Pick<ExportedResource, "name" | "outputs"> {
    readonly gate: Gate | undefined;
    /** Lists its children whose type ends like this. */
    readonly list: (end: string) => readonly ExportedResource[];
}

const SECTIONS: Readonly<Record<string, readonly ((component: Component) => Section | [])[]>> = {
    FederatedCredentials: [describeTrust, describeGuard],
    VaultCluster: [describeSealKey, describeMetrics],
    VaultBackup: [describeSnapshots],
    VaultPki: [describeLeaves],
};

const STATE_UNCHECKED = [
    "who can deploy the stack, or read the secrets in its state or in Kubernetes",
    "who has a copy of the state, of a CA's key, of a server's key, or of a password of an HSM",
];

/** Reads no secret, even if the export has them. */
export function listOtherAccess(
    { state, components, outputs }: StateDetails,
    accesses: readonly ComponentAccess[],
): readonly AccessReport[] {
    const report = (component: string, sections: readonly Section[]): AccessReport[] =>
        sections.map(({ id, title, rows = [], unchecked }) => {
            const entries = mergeEntries(rows.map((row) => ({ ...row, expires: "never" })));
            return { component, id, title, entries, unchecked };
        });
    const current = state.resources.filter(({ isPendingDelete }) => !isPendingDelete);
    const reportEach = (
        token: string,
        describe: (each: ExportedResource, all: typeof current) => Section | [],
    ) =>
        filterByToken(current, token).flatMap((each) =>
            report(findOwner(each).name, [describe(each, current)].flat()),
        );
    const ofComponents = components.flatMap((urn) => {
        const { type = "", name = "" } = parseComponentUrn(urn) ?? {};
        const list = (end: string) =>
            state.resources.filter(
                (each) => each.parent === urn && !each.isExternal && each.type.endsWith(end),
            );
        const gate = accesses.find(({ id }) => id === urn)?.access.gates[0];
        const component = { name, outputs: outputs.get(urn) ?? {}, gate, list };
        return report(name, SECTIONS[type]?.flatMap((describe) => describe(component)) ?? []);
    });
    return [
        ...reportEach("vault:VaultInitialization", describeShares),
        ...reportEach("cloudhsm:QuorumPolicy", describeHsmUsers),
        ...ofComponents,
        ...report(WHOLE_STACK, [
            { id: "state", title: "the state and the keys", unchecked: STATE_UNCHECKED },
        ]),
    ];
}

/** Lists whom a policy allows something: the subjects or roles in its conditions, or else its principals. */
function listAllowed(policy: unknown) {
    const clauses = listClauses(policy).flatMap((clause) => {
        const [isProvider, host] = /:(?:oidc-provider\/(.+)|saml-provider\/.+)/.exec(clause.principal) ?? [];
        return isProvider ? dropConstantConditions(clause, host?.toLowerCase()) : clause;
    });
    return clauses.flatMap(({ effect, principal, action, conditions }) => {
        const names = conditions.find(({ operator, key }) =>
            /(String|Arn)(Equals|Like)\S* .*:(sub|principalarn)$/.test(`${operator} ${key}`),
        );
        const others = conditions.filter((each) => each !== names).map(formatCondition);
        const proviso = others.length === 0 ? "" : `, if ${others.sort().join(" and ")}`;
        const allowed = effect === "Allow" ? (names?.values ?? [undefined]) : [];
        return allowed.map((name) => ({ name, principal, action, proviso }));
    });
}

function listUnread(resources: readonly ExportedResource[], output = "assumeRolePolicy"): string[] {
    return resources
        .filter(({ outputs }) => listClauses(outputs[output]).length === 0)
        .map(({ name }) => `whom the policy of ${name} admits: it is ${NOT_KNOWN}`);
}

/** @param isListed whether a gate has this caller already */
function listTrusted(
    { outputs }: ExportedResource,
    isListed?: (principal: string, subject?: string) => boolean,
): Row[] {
    return listAllowed(outputs.assumeRolePolicy)
        .filter(({ name, principal }) => !isListed?.(principal, name))
        .map(({ name, principal, proviso }) => ({
            who: name ?? principal,
            how: `as role ${toText(outputs.name)}${name === undefined ? "" : `, from ${principal}`}${proviso}`,
            lifetime: describeSessions(outputs),
        }));
}

/** A trust policy can admit more than the record has: that of a role with `adopt`, or one that a refresh has read. */
function describeTrust({ name, gate, list }: Component): Section | [] {
    const section = { id: "trust", title: `the roles of "${name}", by their stored trust policies` };
    // An imported policy is stored in plain text, even if it repeats a secret argument.
    if (!isFullyKnown(gate) || gate?.entries.some(({ isSecret }) => isSecret))
        return { ...section, unchecked: ["whom else they admit: some callers are secret"] };
    const identify = (role: unknown, provider = "", subject = "*"): string =>
        JSON.stringify([
            role,
            namePrincipal(provider).replace(/^https:..|^.*?-provider./, ""),
            subject.replace(/^\?\*$/, "*"),
        ]);
    const listed = new Set(
        gate?.entries.map(({ conditions: { role, principal, providerName, issuer, subject } }) =>
            identify(
                readCondition(role),
                readCondition(principal ?? providerName ?? issuer),
                readCondition(subject),
            ),
        ),
    );
    const rows = list(":Role").flatMap((role) =>
        listTrusted(role, (principal, subject) =>
            // The entry of an AWS principal has `aws:PrincipalArn` among its conditions.
            listed.has(
                identify(role.outputs.name, principal, subject?.startsWith("arn:") === true ? "*" : subject),
            ),
        ),
    );
    const unchecked = listUnread(list(":Role"));
    return rows.length + unchecked.length === 0 ? [] : { ...section, rows, unchecked };
}

function describeGuard({ name, outputs: { guardPolicy } }: Component): Section | [] {
    if (!guardPolicy) return [];
    const arns = listClauses(guardPolicy)[0]?.conditions[0]?.values ?? [NOT_KNOWN];
    const rows = arns.map((who) => ({ who, how: "as a break-glass identity" }));
    const unchecked = ["who can sign in as these", "earlier keys, and accounts that the guard leaves out"];
    return { id: "break-glass", title: `long-lived AWS keys, under the guard of "${name}"`, rows, unchecked };
}

/** Whoever can change a key's policy, or create a grant, can give themselves the rest. */
const KEY_RIGHTS = ["kms:Decrypt", "kms:PutKeyPolicy", "kms:CreateGrant"];

function describeSealKey({ name, list }: Component): Section {
    const keys = list("Key");
    const rows = keys.flatMap((key) =>
        listAllowed(key.outputs.policy).flatMap(({ name: role, principal, action, proviso }) => {
            const rights = KEY_RIGHTS.filter((right) =>
                matchesAny([action.toLowerCase()], right.toLowerCase()),
            );
            const how = `by the policy of ${key.name}${proviso}`;
            return rights.length === 0 ? [] : { who: role ?? principal, how, rights };
        }),
    );
    const unchecked = [
        ...(keys.length === 0
            ? ["who can use the key: the stack lacks its policy"]
            : listUnread(keys, "policy")),
        "the key's grants, who can assume its users' roles, and to whom an account passes its rights on",
        "who can log in to a node, or read its disks or its TLS secret",
    ];
    return { id: "seal", title: `the seal key of Vault "${name}"`, rows, unchecked };
}

function describeMetrics({ name, list }: Component): Section | [] {
    const rules = list("IngressRule").filter((rule) => rule.name.startsWith(`${name}-node-metrics-from-`));
    const sources = rules.map(({ outputs }) => toText(outputs.cidrIpv4 || outputs.referencedSecurityGroupId));
    const rows = sources.map((who) => ({ who, how: "without a token" }));
    const unchecked = ["who is in these networks"];
    return rows.length === 0
        ? []
        : { id: "metrics", title: `the metrics of Vault "${name}"`, rows, unchecked };
}

function describeSnapshots({ name, list }: Component): Section {
    const rows = list(":Role").flatMap((role) =>
        listTrusted(role).map((row) => ({ ...row, rights: [toText(role.outputs.description)] })),
    );
    const others = "who may use the service accounts, who else can read the bucket, and who has a copy";
    const unchecked = [...listUnread(list(":Role")), others];
    return { id: "snapshots", title: `the snapshots of VaultBackup "${name}"`, rows, unchecked };
}

function describeLeaves({ name, list }: Component): Section {
    const lifetime = formatSeconds(list(":SecretBackendRole")[0]?.outputs.maxTtl);
    const unchecked = [
        `who has the leaves that Vault has issued; a new one lasts up to ${lifetime}`,
        "who else has a policy that can issue them, or can request one in Kubernetes",
    ];
    return { id: "leaves", title: `the issuer of VaultPki "${name}"`, unchecked };
}

function describeShares({ name, outputs }: ExportedResource): Section | [] {
    if (outputs.development !== undefined) return [];
    const { liveShares, pgpKeys, pgpFingerprints, shareSecrets, shareStep, recoveryThreshold } = outputs;
    const keys = initializationSchema.shape.pgpKeys.safeParse(pgpKeys).data ?? [];
    const names = new Map(keys.map((key) => [parsePgpKey(key).fingerprint, readPgpName(key)]));
    const secrets = listTexts(shareSecrets) ?? [];
    const describe = (holders: readonly string[], threshold: unknown, when: string): Row[] =>
        holders.map((holder) => ({
            who: secrets.includes(holder) ? holder : (names.get(holder) ?? "a holder whose name is unknown"),
            how:
                (secrets.includes(holder) ? "a secret in Secrets Manager" : `with the PGP key ${holder}`) +
                when,
            rights: [
                `a root token, with ${typeof threshold === "number" ? threshold : "some"} of the ${holders.length} shares`,
            ],
        }));
    const live = [...(listTexts(readAt(liveShares, "holders") ?? pgpFingerprints) ?? []), ...secrets];
    const threshold = readAt(liveShares, "threshold") ?? recoveryThreshold;
    const isSecret = hasEncrypted([
        liveShares,
        pgpKeys,
        pgpFingerprints,
        shareSecrets,
        outputs.secretsManager,
    ]);
    const rows = [
        ...describe(live, threshold, shareStep ? ", until the new shares are verified" : ""),
        ...describe(
            shareStep ? [...names.keys()] : [],
            recoveryThreshold,
            ", once the new shares are verified",
        ),
    ];
    const unchecked = [
        ...(isSecret || live.length === 0 ? [`who holds the shares: that is ${NOT_KNOWN}`] : []),
        `who ${secrets.length > 0 ? "can read these secrets, or " : ""}has a copy of a share, or a root token made with them`,
        "shares made by hand since the last refresh, and earlier ones, which a restored snapshot brings back",
    ];
    return {
        id: "shares",
        title: `the recovery shares of Vault "${name}"`,
        rows: isSecret ? [] : rows,
        unchecked,
    };
}

/** Releases up to 0.6.0 stored a policy's `unlistedAdmins` only in this step of `pending`. */
const UNLISTED_STEP =
    /^(.+) ha(?:s|ve) a (?:registered key|key registered), .* not among the policy's approvers/;

function describeHsmUsers({ name, outputs }: ExportedResource, all: readonly ExportedResource[]): Section {
    const { pending, unlistedAdmins, approvers, cluster } = outputs;
    const section = { id: "hsm-users", title: `the HSMs of "${name}", beside its policy` };
    const done = filterByToken(all, "cloudhsm:ApprovedOperation").map((each) => each.outputs);
    const steps = listTexts(pending);
    if (
        steps === undefined ||
        hasEncrypted([
            pending,
            unlistedAdmins,
            approvers,
            cluster,
            done.map((each) => [each.cluster, each.operation]),
        ])
    )
        return { ...section, unchecked: [`former approvers and other users: they are ${NOT_KNOWN}`] };
    const created = new Map<string, Row>();
    for (const { operation } of sortBy(
        done.filter((each) => each.cluster === cluster),
        ({ doneAt }) => [toText(doneAt)],
    )) {
        const [action, who = "", role = ""] = ["action", "username", "role"].map((key) =>
            toText(readAt(operation, key)),
        );
        if (action === "createUser")
            created.set(who.toLowerCase(), { who, how: `as ${role}, with a password` });
        if (action === "deleteUser") created.delete(who.toLowerCase());
    }
    const how = "not in the policy, but could still approve at its last update or refresh";
    const unlisted =
        listTexts(unlistedAdmins) ??
        steps.flatMap((step) => UNLISTED_STEP.exec(step)?.[1]?.split(/, | and /) ?? []);
    const rows = [...unlisted.map((who) => ({ who, how })), ...created.values()];
    return { ...section, rows, unchecked: ["changes of users since the policy's last update or refresh"] };
}
