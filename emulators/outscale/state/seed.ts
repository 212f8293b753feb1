/** Builds the initial state of an emulated OUTSCALE account: its region, root access key and default rules. */
import { ACCESS_KEY_PATTERN, newAccessKey, newId, newSecretKey, SECRET_KEY_PATTERN } from "../formats";
import type { AccountState, ApiAccessRuleRecord } from "./state";

/** The regions in OUTSCALE's API specification. Any other region is refused. */
export const REGIONS = [
    "ap-northeast-1",
    "cloudgouv-eu-west-1",
    "eu-west-2",
    "us-east-2",
    "us-west-1",
] as const;

/**
 * The API access rules of a new account. OUTSCALE's documentation has described three variants:
 * - `with-cockpit` (older documentation): rules for all of IPv4 and for Cockpit, OUTSCALE's web console;
 * - `world-only` (latest documentation): one rule for all of IPv4;
 * - `none` (cloudgouv-eu-west-1): no rules, so every call is refused until a test replaces the account's state.
 */
export type DefaultRules = "with-cockpit" | "world-only" | "none";

export interface AccountSeed {
    /** Default: `eu-west-2`. */
    readonly region?: string | undefined;
    /** Default: `with-cockpit`. */
    readonly defaultRules?: DefaultRules | undefined;
    /** The root user's access key: 20 capital letters and digits. Default: random. */
    readonly accessKey?: string | undefined;
    /** 40 capital letters and digits. Default: random. */
    readonly secretKey?: string | undefined;
    /** The IDs of the VMs that ReadVms lists. Default: none. */
    readonly vms?: readonly string[] | undefined;
}

function buildIpRule(ipRange: string, description: string): ApiAccessRuleRecord {
    return {
        ApiAccessRuleId: newId("aar"),
        CaIds: [],
        Cns: [],
        IpRanges: [ipRange],
        Description: description,
    };
}

function buildDefaultRules(kind: DefaultRules): ApiAccessRuleRecord[] {
    switch (kind) {
        case "with-cockpit":
            return [
                buildIpRule("0.0.0.0/0", "Allows all IPv4 domain"),
                buildIpRule("46.231.144.177/32", "Allows Outscale Cockpit of this region"),
            ];
        case "world-only":
            return [buildIpRule("0.0.0.0/0", "Default Rule")];
        case "none":
            return [];
    }
}

/** Builds a new account's state at `now` (in milliseconds). Throws if the region or a key is invalid. */
export function initialState(seed: AccountSeed, now: number): AccountState {
    const { region = "eu-west-2", accessKey = newAccessKey(), secretKey = newSecretKey() } = seed;
    if (!REGIONS.some((candidate) => candidate === region)) {
        throw new Error(`The region '${region}' is unknown. Use one of ${REGIONS.join(", ")}.`);
    }
    if (!ACCESS_KEY_PATTERN.test(accessKey))
        throw new Error("An access key must have 20 capital letters and digits.");
    if (!SECRET_KEY_PATTERN.test(secretKey))
        throw new Error("A secret key must have 40 capital letters and digits.");
    return {
        version: 1,
        region,
        rootAccessKey: accessKey,
        rules: buildDefaultRules(seed.defaultRules ?? "with-cockpit"),
        cas: [],
        policy: { MaxAccessKeyExpirationSeconds: 0, RequireTrustedEnv: false },
        keys: [
            {
                AccessKeyId: accessKey,
                SecretKey: secretKey,
                UserName: null,
                State: "ACTIVE",
                Tag: null,
                CreationDate: now,
                LastModificationDate: now,
                ExpirationDate: null,
            },
        ],
        users: [],
        vms: (seed.vms ?? []).map((id) => ({ VmId: id, State: "running" })),
    };
}
