/** Extracts an OUTSCALE account's API access policy from an exported Pulumi state. */
import { z } from "zod";
import { parseValidItems } from "../../../provider/engine/declarations";
import type { ExportedResource } from "../../../provider/engine/state/exported-state";
import { filterByToken } from "../../../provider/engine/state/stored-resources";
import type { ApiAccessPolicy } from "../../../provider/outscale/api/objects";
import { apiAccessPolicy } from "../../../provider/outscale/policy/api-access-policy";
import { toMaxExpirationSeconds } from "../../../provider/outscale/policy/inputs";

const policySchema = z.object({
    maxAccessKeyExpiration: z.string().optional(),
    requireTrustedEnv: z.boolean().default(false),
    secureMode: z.boolean().optional(),
    /** If true, the resource only loosens the account's policy, and never tightens it. */
    onlyRelax: z.boolean().default(false),
});

/**
 * Returns the policy that the program sets, if any. A policy with `onlyRelax` is ignored, because the account's actual
 * policy may be looser.
 */
export function extractPolicy(resources: readonly ExportedResource[]): ApiAccessPolicy | undefined {
    const stored = filterByToken(resources, apiAccessPolicy.token).map(({ outputs }) => outputs);
    const policies = parseValidItems(policySchema, stored);
    const declared = policies.find(({ onlyRelax }) => !onlyRelax);
    if (declared === undefined) return undefined;
    return {
        MaxAccessKeyExpirationSeconds: toMaxExpirationSeconds(declared.maxAccessKeyExpiration),
        RequireTrustedEnv: declared.requireTrustedEnv,
        ...(declared.secureMode === true && { RequireTrustedEnvSecureMode: true }),
    };
}
