/**
 * Implements the OUTSCALE calls for the API access policy, which limits access key lifetimes and can enable a "trusted
 * session" (`RequireTrustedEnv`), in which most calls need no client certificate.
 */
import { needsCaInEveryRule } from "../assumptions";
import { parameterErrors } from "../refusals";
import type { ApiAccessPolicyRecord } from "../state/state";
import type { Call } from "./call";

const MAX_LIFETIME_SECONDS = 3_153_600_000;

export const readApiAccessPolicy: Call<"ReadApiAccessPolicy"> = (state) => ({
    body: { ApiAccessPolicy: { RequireTrustedEnvSecureMode: false, ...state.policy } },
});

export const updateApiAccessPolicy: Call<"UpdateApiAccessPolicy"> = (state, request, context) => {
    const { MaxAccessKeyExpirationSeconds: maxSeconds, RequireTrustedEnv: isTrusted } = request;
    const { now, assumptions } = context;
    if (maxSeconds < 0 || maxSeconds > MAX_LIFETIME_SECONDS) {
        throw parameterErrors.invalid(
            "MaxAccessKeyExpirationSeconds",
            `it must lie between 0 and ${MAX_LIFETIME_SECONDS}.`,
        );
    }
    if (isTrusted && maxSeconds === 0) {
        throw parameterErrors.precondition(
            "A trusted session needs MaxAccessKeyExpirationSeconds greater than 0.",
        );
    }
    if (request.RequireTrustedEnvSecureMode && !isTrusted)
        throw parameterErrors.precondition("The secure mode needs RequireTrustedEnv.");
    if (needsCaInEveryRule(request, assumptions) && state.rules.some((rule) => rule.CaIds.length === 0)) {
        throw parameterErrors.precondition("A trusted session needs every API access rule to name a CA.");
    }
    // Every existing key must expire within the new maximum. A maximum of 0 means no limit, so no key is checked.
    for (const key of maxSeconds === 0 ? [] : state.keys) {
        if (key.ExpirationDate === null) {
            throw parameterErrors.precondition(`The access key ${key.AccessKeyId} has no expiration date.`);
        }
        // The API specification refuses a lifetime equal to the maximum, although an older OUTSCALE tutorial allows it.
        if (key.ExpirationDate - now >= maxSeconds * 1000) {
            throw parameterErrors.precondition(
                `The remaining lifetime of the access key ${key.AccessKeyId} is not below the maximum.`,
            );
        }
    }
    const policy = {
        MaxAccessKeyExpirationSeconds: maxSeconds,
        RequireTrustedEnv: isTrusted,
        ...(request.RequireTrustedEnvSecureMode && { RequireTrustedEnvSecureMode: true }),
    };
    return { ...readApiAccessPolicy({ ...state, policy }, {}, context), state: { ...state, policy } };
};

/** Refuses an expiry (in milliseconds, or null for never) that is in the past or that the policy forbids. */
export function validateKeyExpiry(policy: ApiAccessPolicyRecord, expiry: number | null, now: number): void {
    const maxSeconds = policy.MaxAccessKeyExpirationSeconds;
    if (expiry === null) {
        if (maxSeconds > 0) throw parameterErrors.precondition("The policy requires access keys to expire.");
        return;
    }
    // OUTSCALE does not document this check. It is assumed, because a key that has already expired would be useless.
    if (expiry <= now) throw parameterErrors.invalid("ExpirationDate", "it has passed.");
    if (maxSeconds > 0 && expiry - now > maxSeconds * 1000) {
        throw parameterErrors.precondition(`The policy limits access keys to ${maxSeconds} seconds.`);
    }
}
