/**
 * Compares OUTSCALE API access policies, and finds the keys and rules that block a stricter one. A policy sets a
 * maximum key lifetime, and may require a trusted session, which needs a CA in every access rule.
 */
import type { ApiContext } from "../lockout/account-access";
import { findProviderKeyExpiryProblem, type OwnedKey } from "../access-key/account-keys";
import type { AccessRule } from "../lockout/access-decision";
import { describeRule } from "../lockout/protection";

/** An account's API access policy. */
export interface Policy {
    /** In seconds. 0 means that access keys need no expiration date. */
    readonly maxAccessKeyExpirationSeconds: number;
    /** Whether a trusted session is required. */
    readonly requireTrustedEnv: boolean;
    /** Set in the secure mode, in which only trusted access keys work. It needs the trusted session. */
    readonly secureMode?: boolean | undefined;
}

/** A key that a maximum lifetime does not allow. */
export interface BlockingKey {
    /** 20 capital letters and digits. */
    readonly accessKeyId: string;
    /** Absent for root. */
    readonly userName?: string | undefined;
    /** Why the key is not allowed, as the end of a sentence, for example "never expires". */
    readonly reason: string;
}

/**
 * Returns the keys that never expire, or expire too late: OUTSCALE requires the remaining lifetime of every key, even
 * an inactive one, to be below the maximum. If `maxSeconds` is 0, any expiration date is enough.
 * Source: OUTSCALE API specification 1.43.3, UpdateApiAccessPolicy (an older tutorial says "greater or equal").
 */
export function findBlockingKeys(
    keys: readonly Pick<OwnedKey, "accessKeyId" | "userName" | "expirationDate">[],
    maxSeconds: number,
    now: Date,
): readonly BlockingKey[] {
    return keys.flatMap(({ accessKeyId, userName, expirationDate }): BlockingKey[] => {
        const reason = findExpirationProblem(expirationDate, maxSeconds, now);
        if (reason === undefined) return [];
        return [{ accessKeyId, ...(userName === undefined ? {} : { userName }), reason }];
    });
}

function findExpirationProblem(
    expirationDate: string | undefined,
    maxSeconds: number,
    now: Date,
): string | undefined {
    if (expirationDate === undefined) return "never expires";
    const expiresAtMs = Date.parse(expirationDate);
    if (Number.isNaN(expiresAtMs)) return `ends on a date that cannot be read (${expirationDate})`;
    const isWithinMaximum = maxSeconds === 0 || expiresAtMs - now.getTime() < maxSeconds * 1_000;
    if (isWithinMaximum) return undefined;
    return `ends only on ${expirationDate}, not within the maximum of ${maxSeconds} seconds`;
}

/** Checks that an expiration date is in the future and within the maximum. `undefined` means no expiration. */
export function isExpirationAllowed(
    expirationDate: string | undefined,
    maxSeconds: number,
    now: Date,
): boolean {
    if (expirationDate !== undefined && Date.parse(expirationDate) <= now.getTime()) return false;
    return maxSeconds === 0 || findExpirationProblem(expirationDate, maxSeconds, now) === undefined;
}

export function describeBlockingKey({ accessKeyId, userName, reason }: BlockingKey): string {
    return `The access key ${accessKeyId} of ${describeOwner(userName)} ${reason}.`;
}

export function describeOwner(userName: string | undefined): string {
    return userName === undefined ? "the root user" : `the EIM user ${userName}`;
}

/** Describes each rule that names no CA. Such rules prevent the account from requiring a trusted session. */
export function findBlockingRules(rules: readonly AccessRule[]): readonly string[] {
    return rules.filter(({ authorities }) => authorities.length === 0).map(describeRule);
}

export function describeBlockingRule(rule: string): string {
    return `The access rule ${rule} names no CA.`;
}

/** Describes what prevents a policy, in sentences, by the kind of remedy. */
export function describeObstacles(
    keys: readonly OwnedKey[],
    rules: readonly AccessRule[],
    maxSeconds: number,
    { client, now }: ApiContext,
): Readonly<Record<"keys" | "ownKey" | "rules", readonly string[]>> {
    return {
        keys: findBlockingKeys(keys, maxSeconds, now()).map(describeBlockingKey),
        ownKey: [findProviderKeyExpiryProblem(client, keys, now()) ?? []].flat(),
        rules: findBlockingRules(rules).map(describeBlockingRule),
    };
}

/** Checks whether `policy` is stricter than `other` in at least one field. */
export function isStricter(policy: Policy, other: Policy): boolean {
    const getMaxSeconds = ({ maxAccessKeyExpirationSeconds: seconds }: Policy): number =>
        seconds === 0 ? Infinity : seconds;
    return (
        (policy.secureMode === true && other.secureMode !== true) ||
        (policy.requireTrustedEnv && !other.requireTrustedEnv) ||
        getMaxSeconds(policy) < getMaxSeconds(other)
    );
}

/** Combines two policies by taking the looser value of each field. */
export function combineLoosest(left: Policy, right: Policy): Policy {
    const seconds = [left.maxAccessKeyExpirationSeconds, right.maxAccessKeyExpirationSeconds];
    return {
        maxAccessKeyExpirationSeconds: seconds.includes(0) ? 0 : Math.max(...seconds),
        requireTrustedEnv: left.requireTrustedEnv && right.requireTrustedEnv,
        ...(left.secureMode === true && right.secureMode === true && { secureMode: true }),
    };
}

/**
 * Returns `live` with the `original` value of each setting that is still as `applied`. It never turns the secure mode
 * on.
 */
export function undoPolicy(original: Policy, applied: Policy, live: Policy): Policy {
    const undo = <Key extends keyof Policy>(key: Key) => (live[key] === applied[key] ? original : live)[key];
    const undone = {
        requireTrustedEnv: undo("requireTrustedEnv"),
        maxAccessKeyExpirationSeconds: undo("maxAccessKeyExpirationSeconds"),
        secureMode: live.secureMode === true && undo("secureMode"),
    };
    return keepPrerequisites(undone, live);
}

/** A secure mode that stays needs the trusted session, and that needs a maximum. */
export function keepPrerequisites({ secureMode, ...policy }: Policy, live: Policy): Policy {
    const requireTrustedEnv = policy.requireTrustedEnv || secureMode === true;
    const { maxAccessKeyExpirationSeconds } =
        requireTrustedEnv && policy.maxAccessKeyExpirationSeconds === 0 ? live : policy;
    return { maxAccessKeyExpirationSeconds, requireTrustedEnv, ...(secureMode === true && { secureMode }) };
}

export const SECURE_MODE_EFFECT =
    "only access keys work that were made in Cockpit, after multi-factor sign-in";
export const SESSION_EFFECT = "an access key alone works for all calls that do not manage access";

/** Completes "To turn it off, …". The maximum lifetime stays as it is. */
export function formatSessionEnding({ maxAccessKeyExpirationSeconds: seconds }: Policy): string {
    return `call OUTSCALE's \`UpdateApiAccessPolicy\` with \`RequireTrustedEnv\` and \`RequireTrustedEnvSecureMode\` false, and \`MaxAccessKeyExpirationSeconds\` ${seconds}`;
}

export function isSamePolicy(left: Policy, right: Policy): boolean {
    return (
        left.requireTrustedEnv === right.requireTrustedEnv &&
        (left.secureMode === true) === (right.secureMode === true) &&
        left.maxAccessKeyExpirationSeconds === right.maxAccessKeyExpirationSeconds
    );
}
