/** Parses the options of the Pulumi policies for access, set in a policy pack's program or configuration. */
import type { PolicyConfigSchema } from "@pulumi/policy";
import { z } from "zod";
import { DURATION_FORMAT, tryParseDuration } from "../provider/shared/duration";
import { PortcullisError } from "../provider/shared/errors";
import { isRange } from "../provider/shared/ranges";

/** What happens when a policy is violated. */
export type AccessEnforcement = "advisory" | "mandatory" | "disabled";

/** How strict the policies are. */
export interface AccessPolicyOptions {
    /**
     * What a violation does: `advisory` only reports it, `mandatory` also blocks the preview and the update. Default:
     * `mandatory`. `no-plain-private-key` always blocks unless this is `disabled`.
     */
    readonly enforcementLevel?: AccessEnforcement;
    /**
     * What happens to a component or resource that controls access, and lists nobody in `protect`. It does not
     * follow `enforcementLevel`. Default: `disabled`.
     */
    readonly requireProtect?: AccessEnforcement;
    /**
     * What happens to a FederatedCredentials role whose subject leaves the owner open at a public issuer, as `repo:*`
     * does at GitHub. Default: `enforcementLevel`.
     */
    readonly requireOwner?: AccessEnforcement;
    /** The maximum lifetime of an access key, for example "90d" or "12h". Default: "90d". */
    readonly maxKeyLifetime?: string;
    /** IP ranges that an access rule may allow without a client certificate, however broad. Default: none. */
    readonly openRanges?: readonly string[];
    /** The shortest IPv4 prefix, 0 to 32, that a rule without a certificate may allow. Default: 8. */
    readonly broadestIpv4Prefix?: number;
    /** The shortest IPv6 prefix, 0 to 128, that a rule without a certificate may allow. Default: 16. */
    readonly broadestIpv6Prefix?: number;
}

const RANGE_FORMAT = 'an address or CIDR range: "192.0.2.7", "192.0.2.0/24" or "2001:db8::/32"';

const enforcementSchema = z.enum(["advisory", "mandatory", "disabled"]);

const optionsSchema = z.strictObject({
    enforcementLevel: enforcementSchema.default("mandatory"),
    requireProtect: enforcementSchema.default("disabled"),
    requireOwner: enforcementSchema.optional(),
    maxKeyLifetime: z
        .string()
        .refine((text) => tryParseDuration(text) !== undefined, `Use ${DURATION_FORMAT}.`)
        .default("90d"),
    openRanges: z.array(z.string().refine(isRange, `Use ${RANGE_FORMAT}.`)).default([]),
    broadestIpv4Prefix: z.int().min(0).max(32).default(8),
    broadestIpv6Prefix: z.int().min(0).max(128).default(16),
});

/** The options with defaults applied. */
export type AccessPolicySettings = z.output<typeof optionsSchema>;

/**
 * Validates the options and applies defaults. The pack's configuration overrides the program's options.
 * @throws PortcullisError `InvalidInput` if an option is malformed or unknown
 */
export function resolvePolicySettings(
    options: AccessPolicyOptions,
    packConfig: object = {},
): AccessPolicySettings {
    const parsed = optionsSchema.safeParse({ ...options, ...packConfig });
    if (parsed.success) return parsed.data;
    const issue = parsed.error.issues[0];
    const property = issue?.path.join(".") ?? "";
    throw new PortcullisError({
        code: "InvalidInput",
        problem: `Invalid option of the access policies: ${property === "" ? "" : `${property}: `}${issue?.message ?? ""}`,
        remedy: "Correct it in the policy pack's program or configuration.",
        ...(property === "" ? {} : { property }),
    });
}

export const RANGE_CONFIG_SCHEMA: PolicyConfigSchema = {
    properties: {
        openRanges: { type: "array", items: { type: "string" } },
        broadestIpv4Prefix: { type: "integer", minimum: 0, maximum: 32 },
        broadestIpv6Prefix: { type: "integer", minimum: 0, maximum: 128 },
    },
};

export const LIFETIME_CONFIG_SCHEMA: PolicyConfigSchema = {
    properties: { maxKeyLifetime: { type: "string" } },
};
