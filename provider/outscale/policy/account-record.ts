/** Defines the record of an OUTSCALE account's original access keys and policy, as they were before any change. */
import { z } from "zod";
import { ignoreIf } from "../../shared/errors";
import type { OwnedKey } from "../access-key/account-keys";
import { CACHED, type CallOptions, type OutscaleApi } from "../api/client";
import { isPermissionDenied } from "../api/errors";
import type { Policy } from "./trusted-session";

export const ownedKeySchema = z.object({
    accessKeyId: z.string(),
    userName: z.string().optional(),
    state: z.enum(["ACTIVE", "INACTIVE"]),
    tag: z.string().optional(),
    expirationDate: z.string().optional(),
    creationDate: z.string().optional(),
    isTrusted: z.boolean().optional(),
});

const policySchema = z.object({
    maxAccessKeyExpirationSeconds: z.number(),
    requireTrustedEnv: z.boolean(),
    secureMode: z.boolean().optional(),
});

export const accountRecordSchema = z.object({ keys: z.array(ownedKeySchema), policy: policySchema });

/** An account's access keys, without their secrets, and its API access policy. */
export interface AccountRecord {
    /** The keys of the root user and of all users in EIM, OUTSCALE's equivalent of IAM. */
    readonly keys: readonly OwnedKey[];
    readonly policy: Policy;
}

export async function readPolicy(api: OutscaleApi, options: CallOptions = {}): Promise<Policy> {
    const { ApiAccessPolicy } = await api.call("ReadApiAccessPolicy", {}, options);
    const { MaxAccessKeyExpirationSeconds, RequireTrustedEnv, RequireTrustedEnvSecureMode } = ApiAccessPolicy;
    return {
        maxAccessKeyExpirationSeconds: MaxAccessKeyExpirationSeconds,
        requireTrustedEnv: RequireTrustedEnv,
        ...(RequireTrustedEnvSecureMode === true && { secureMode: true }),
    };
}

/** Returns undefined if a preview may not read the policy: previews often run with a key that has fewer rights. */
export function readPolicyForPlan(api: OutscaleApi, isDeployment: boolean): Promise<Policy | undefined> {
    return readPolicy(api, CACHED).catch(ignoreIf((error) => !isDeployment && isPermissionDenied(error)));
}
