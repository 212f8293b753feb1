/** Parses and validates a CloudHSM approval policy: the approvers, their keys, and the required approvals. */
import { z } from "zod";
import { digestValue } from "../../shared/canonical-json";
import { PortcullisError } from "../../shared/errors";
import { parseJson } from "../../shared/input/json";
import { parseSshKeyBlob } from "../../ssh/key-object";
import { extractSshPublicKey } from "../../ssh/public-key";
import { isApproverKey, getKeyId, parseQuorumKey } from "./approver-key";
import { throwOnViolations, type Violation } from "../violations";
import { usernameSchema } from "../names";
import type { QuorumService } from "../operation/operation";
import { joinNames } from "../../shared/text/join-names";
import { quoteArgument, spellArgument } from "../../shared/text/naming";

export interface Approver {
    /** The administrator's user name in the HSMs. */
    readonly username: string;
    /** The public key that is registered with the HSMs: 2048-bit RSA, PEM. It signs operations and quorum tokens. */
    readonly quorumKey: string;
    /**
     * SSH public keys (`<type> <base64>`) that can approve operations, but cannot sign quorum tokens. Default: none.
     */
    readonly sshKeys?: readonly string[] | undefined;
}

/** The approvals that each "service" (category of operations) requires: 2 to 8. No number may exceed `quorum`. */
export interface ApprovalCounts {
    /** The number of approvals required to create, change or delete a user. */
    readonly user: number;
    /** The number of approvals required to change `user`, `quorum` or `cluster`. */
    readonly quorum: number;
    /** The number of approvals required to change cluster settings. Default: unchanged. */
    readonly cluster?: number | undefined;
}

/** The approvers of a cluster's operations, and the number of approvals required. */
export interface ApprovalPolicy {
    /** The administrators who may approve operations: 2 to 1024 people. */
    readonly approvers: readonly Approver[];
    /** How many approvals each kind of operation requires. */
    readonly approvals: ApprovalCounts;
    /** Whether the requester of an operation may also approve it, as CloudHSM allows. Default: true. */
    readonly requesterMayApprove?: boolean | undefined;
}

export const MIN_QUORUM = 2;
export const MAX_QUORUM = 8;
/** The recommended number of approvers beyond the required approvals, so that losing some causes no lock-out. */
const SPARE_APPROVERS = 2;

type Requirement = readonly [service: QuorumService, approvals: number];

const MISSING_COUNT_MESSAGES = {
    user: `Set the number of approvals for ${quoteArgument("user")}: without it, a single administrator could create and delete the others.`,
    quorum: `Set the number of approvals for ${quoteArgument("quorum")}: without it, a single administrator could lower the other numbers.`,
} as const;

const requiredCountSchema = (service: keyof typeof MISSING_COUNT_MESSAGES) =>
    z.int({ error: ({ input }) => (input === undefined ? MISSING_COUNT_MESSAGES[service] : undefined) });
const approvalsSchema = z.strictObject({
    user: requiredCountSchema("user"),
    quorum: requiredCountSchema("quorum"),
    cluster: z.int().optional(),
});

const approverSchema = z.strictObject({
    username: usernameSchema,
    quorumKey: z.string(),
    sshKeys: z.array(z.string()).optional(),
});

export const approvalPolicySchema = z.strictObject({
    approvers: z.array(approverSchema).min(MIN_QUORUM).max(1024),
    approvals: approvalsSchema,
    requesterMayApprove: z.boolean().optional(),
});

/** Parses and normalises a JSON policy. Throws `InvalidInput` if it is invalid, or repeats a key or an approver. */
export function readPolicy(text: string): ApprovalPolicy {
    const remedy = `Use JSON with \`approvers\` (each with \`username\`, \`quorumKey\` and optionally \`sshKeys\`) and \`approvals\` (\`user\`, \`quorum\` and optionally \`cluster\`: ${MIN_QUORUM} to ${MAX_QUORUM}).`;
    const policy = approvalPolicySchema.safeParse(parseJson(text, "The approval policy", { remedy }));
    if (!policy.success) {
        const [issue] = policy.error.issues;
        // Report only the path of the invalid field, because the policy's text is untrusted.
        const issuePath = issue?.path.join(".");
        const hasCustomMessage =
            issue?.code === "invalid_format" ||
            Object.values<unknown>(MISSING_COUNT_MESSAGES).includes(issue?.message);
        throw new PortcullisError({
            code: "InvalidInput",
            problem: `This is not a valid approval policy${issuePath === undefined || issuePath === "" ? "" : ` (see ${issuePath})`}; nothing was signed or changed.`,
            remedy: (hasCustomMessage ? issue?.message : undefined) ?? remedy,
        });
    }
    throwOnViolations(validatePolicy(policy.data), "The approval policy is refused, and nothing was changed");
    return normalizePolicy(policy.data);
}

/** Normalises a policy, so that the order of approvers and the encoding of keys make no difference. */
export function normalizePolicy(policy: ApprovalPolicy): ApprovalPolicy {
    const { approvers, approvals, requesterMayApprove = true } = policy;
    return { approvers: normalizeApprovers(approvers), approvals, requesterMayApprove };
}

export function normalizeApprovers(approvers: readonly Approver[]): readonly Approver[] {
    const normalized = approvers.map(({ username: name, quorumKey, sshKeys = [] }) => ({
        username: name.toLowerCase(),
        quorumKey: parseQuorumKey(quorumKey)?.export({ type: "spki", format: "pem" }).toString() ?? quorumKey,
        sshKeys: sshKeys.map((line) => extractSshPublicKey(line) ?? line).sort(),
    }));
    return normalized.sort((a, b) => (a.username < b.username ? -1 : 1));
}

/** Returns the SHA-256 of the policy's canonical JSON, in hexadecimal. */
export function policyDigest(policy: ApprovalPolicy): string {
    return digestValue(normalizePolicy(policy));
}

export type PolicyViolation = Violation<
    "key" | "repeated-key" | "repeated-name" | "out-of-range" | "too-few-approvers" | "quorum-not-highest"
>;

/** Validates a policy without contacting the cluster. */
export function validatePolicy(policy: ApprovalPolicy): readonly PolicyViolation[] {
    return [...validateKeys(policy), ...findDuplicates(policy), ...validateCounts(policy)];
}

/** Warns about services that have fewer spare approvers than recommended. */
export function listPolicyWarnings(policy: ApprovalPolicy): readonly string[] {
    const eligibleCount = countEligibleApprovers(policy, policy.approvers.length);
    const atRisk = listRequirements(policy).filter(
        ([, needed]) => eligibleCount >= needed && eligibleCount < needed + SPARE_APPROVERS,
    );
    // Services with the same count share one warning.
    return [...new Set(atRisk.map(([, needed]) => needed))].map((needed) => {
        const services = atRisk.filter(([, other]) => other === needed).map(([service]) => service);
        return `Approvals for ${joinNames(services)} need ${needed} of ${eligibleCount} approvers: once ${eligibleCount - needed + 1} of them are lost, nobody can administer the cluster. Register at least ${needed + SPARE_APPROVERS}.`;
    });
}

/** Returns how many of the approvers may approve one request, assuming that the requester is one of them. */
export function countEligibleApprovers(
    { requesterMayApprove = true }: Pick<ApprovalPolicy, "requesterMayApprove">,
    approverCount: number,
): number {
    return requesterMayApprove ? approverCount : approverCount - 1;
}

/** Lists the IDs of an approver's keys, quorum key first. Unreadable keys are skipped. */
export function listKeyIds({ quorumKey, sshKeys = [] }: Approver): readonly string[] {
    const registeredKey = parseQuorumKey(quorumKey);
    const otherKeys = sshKeys.map((line) => parseSshKeyBlob(decodeSshBlob(line))?.key);
    return [registeredKey, ...otherKeys].filter((key) => key !== undefined).map(getKeyId);
}

function decodeSshBlob(line: string): Buffer {
    return Buffer.from(extractSshPublicKey(line)?.split(" ")[1] ?? "", "base64");
}

function validateKeys({ approvers }: ApprovalPolicy): PolicyViolation[] {
    return approvers.flatMap(({ username: name, quorumKey, sshKeys = [] }) => {
        const registeredKey = parseQuorumKey(quorumKey);
        const isRegistrable = registeredKey !== undefined && isApproverKey(registeredKey);
        const invalidSshKeys = sshKeys.filter((line) => parseSshKeyBlob(decodeSshBlob(line)) === undefined);
        const violations: (PolicyViolation | false)[] = [
            !isRegistrable && {
                kind: "key",
                problem: `The ${spellArgument("quorumKey")} of ${name} is not a 2048-bit RSA public key.`,
                remedy: `Use their public key, PEM: openssl rsa -in ${name}.key -pubout. If they have no key yet, they create one: openssl genrsa -out ${name}.key 2048.`,
            },
            invalidSshKeys.length > 0 && {
                kind: "key",
                problem: `${name} has invalid SSH keys (${invalidSshKeys.length}): only Ed25519, ECDSA and RSA public keys are accepted.`,
                remedy: "Use the line in the key's .pub file.",
            },
        ];
        return violations.filter((violation) => violation !== false);
    });
}

function findDuplicates({ approvers }: ApprovalPolicy): PolicyViolation[] {
    const seenNames = new Map<string, string>();
    const keyOwners = new Map<string, string>();
    return approvers.flatMap((approver): PolicyViolation[] => {
        const { username: name } = approver;
        const earlierName = seenNames.get(name.toLowerCase());
        const keyIds = listKeyIds(approver);
        const [earlierKeyOwner] = keyIds
            .map((key) => keyOwners.get(key))
            .filter((keyOwner) => keyOwner !== undefined);
        seenNames.set(name.toLowerCase(), name);
        for (const key of keyIds) keyOwners.set(key, name);
        if (earlierName !== undefined) {
            const problem = `The HSMs treat ${earlierName} and ${name} as the same user.`;
            return [{ kind: "repeated-name", problem, remedy: "List each approver once." }];
        }
        const problem = `${earlierKeyOwner ?? ""} and ${name} have the same key, so one person could approve twice.`;
        const remedy = "Give each approver a key of their own.";
        return earlierKeyOwner === undefined ? [] : [{ kind: "repeated-key", problem, remedy }];
    });
}

function validateCounts(policy: ApprovalPolicy): PolicyViolation[] {
    const eligibleCount = countEligibleApprovers(policy, policy.approvers.length);
    const violations = listRequirements(policy).flatMap(([service, needed]): PolicyViolation[] => {
        if (!Number.isInteger(needed) || needed < MIN_QUORUM || needed > MAX_QUORUM) {
            const problem = `Invalid number of approvals for the service ${service}: ${needed}.`;
            return [{ kind: "out-of-range", problem, remedy: `Use ${MIN_QUORUM} to ${MAX_QUORUM}.` }];
        }
        const requesterNote =
            eligibleCount === policy.approvers.length
                ? ""
                : ", not counting the requester, who may not approve";
        const problem = `The service ${service} requires ${needed} approvals, but there are only ${eligibleCount} approvers${requesterNote}: nobody could administer the cluster.`;
        const remedy = "Add approvers, or require fewer approvals.";
        return eligibleCount < needed ? [{ kind: "too-few-approvers", problem, remedy }] : [];
    });
    return violations.length > 0 ? violations : validateQuorumIsHighest(policy);
}

/** No service may require more approvals than `quorum`, or fewer people could lower that service's requirement. */
function validateQuorumIsHighest(policy: ApprovalPolicy): PolicyViolation[] {
    const { quorum } = policy.approvals;
    return listRequirements(policy)
        .filter(([, needed]) => needed > quorum)
        .map(([service, needed]) => ({
            kind: "quorum-not-highest",
            problem: `The service ${service} requires ${needed} approvals, but the service quorum only ${quorum}: a smaller group could first lower the number for ${service}.`,
            remedy: `Set quorum to at least ${needed}.`,
        }));
}

function listRequirements({ approvals: { user, quorum, cluster } }: ApprovalPolicy): readonly Requirement[] {
    return [
        ["user", user],
        ["quorum", quorum],
        ...(cluster === undefined ? [] : [["cluster", cluster] as const]),
    ];
}

/** Returns the number of approvals that a service requires: the policy's or the live cluster's, whichever is higher. */
export function getRequiredApprovals(
    service: QuorumService,
    policy: Pick<ApprovalPolicy, "approvals">,
    liveValue?: number,
): number {
    // A service that the policy omits falls back to `quorum`, the highest count, as the safe choice.
    const declared = policy.approvals[service] ?? policy.approvals.quorum;
    return Math.max(declared, liveValue ?? 0);
}
