/** Derives AccountMfa's access rules from its arguments: those that it manages, and the account's default rules. */
import type * as pulumi from "@pulumi/pulumi";
import type { RecordedRule } from "../../../provider/outscale/rule/recorded-rule";
import { EVERYBODY } from "../../../provider/shared/access/table";
import type { PlannedRuleArgs } from "../../../provider/outscale/classes/api-access-plan";
import type { DeclaredRuleArgs } from "../../../provider/outscale/classes/api-access-proof";
import {
    ApiAccessRuleRecord,
    getRecordedRule,
    type RuleCriteriaArgs,
} from "../../../provider/outscale/classes/retired-api-access-rule";
import type { SharedArgs } from "../../../provider/outscale/classes/shared";
import type { CertificateRuleArgs } from "./args";
import type { AcceptedAuthority } from "./authority";
import type { Client } from "./clients";
import { UNPROTECTED } from "./options";
import { withHints } from "./hints";
import type { AccountSettings } from "./schema";
import type { Setup } from "./setup";

/** A rule that the component creates. */
export interface ManagedRule {
    /** The name in error messages and in `ruleIds`. */
    readonly name: string;
    /** The suffix of the resource name. */
    readonly suffix: string;
    /** The authority whose certificates the rule admits; absent if it requires no certificate. */
    readonly authority?: AcceptedAuthority;
    readonly criteria: CertificateRuleArgs;
    /** Each client's certificate common name, by client name. Set if the rule admits only the component's clients. */
    readonly holders?: Readonly<Record<string, pulumi.Input<string>>>;
    /** The same common names as a list. Used instead of `holders` if removing a client must recreate the rule. */
    readonly cns?: pulumi.Input<string>[];
}

/**
 * Builds one rule for each certificate rule and authority, plus those of `addresses` and `backupIpRanges`. Dropping an
 * authority thus only deletes rules, and Pulumi runs deletions last, after the check that the user keeps API access
 * (docs/adr/0004).
 */
export function buildManagedRules(
    args: AccountSettings,
    authorities: readonly AcceptedAuthority[],
    clients: readonly Client[],
): readonly ManagedRule[] {
    const onlyClients = args.onlyClients ?? true;
    const certificateRules = Object.entries(args.rules).flatMap(([rule, criteria]) =>
        authorities.map((authority): ManagedRule => {
            const name = `${rule}-${authority.label}`;
            const commonNames =
                onlyClients && criteria.cns === undefined ? getClientCommonNames(args, clients) : {};
            return { name, suffix: `rule-${name}`, authority, criteria, ...commonNames };
        }),
    );
    const { addresses, backupIpRanges } = args;
    return [
        ...certificateRules,
        ...Object.entries(addresses).map(([name, ipRanges]) => ({
            name,
            suffix: `address-${name}`,
            criteria: { ipRanges },
        })),
        ...(backupIpRanges
            ? [{ name: "backup", suffix: "backup-rule", criteria: { ipRanges: backupIpRanges } }]
            : []),
    ];
}

/** Checks whether the component creates the authority. */
export function isAuthorityManaged({ authority }: AccountSettings): boolean {
    return !("certificates" in authority);
}

/** Checks whether the rule's common names come from `clients`, rather than from its own `cns`. */
export function usesClientNames({ holders, cns }: ManagedRule): boolean {
    return holders !== undefined || cns !== undefined;
}

/**
 * Returns the clients' common names as `holders`, which lets the provider remove a client from the rule in place.
 * Returns `cns` instead if `protect` (the callers that must keep access) lists a certificate from outside `clients`.
 * That certificate may share a removed client's common name, so the rule must be recreated and checked for lock-out.
 */
function getClientCommonNames(
    { protect = [] }: AccountSettings,
    clients: readonly Client[],
): Partial<Pick<ManagedRule, "holders" | "cns">> {
    // An empty list would admit any common name, so use a placeholder name.
    if (clients.length === 0) return { cns: ["(no client)"] };
    const hasOtherCertificate = protect.some(
        (item) => !("client" in item) && item.certificatePem !== undefined,
    );
    if (hasOtherCertificate) return { cns: clients.map(({ commonName }) => commonName) };
    return { holders: Object.fromEntries(clients.map(({ name, commonName }) => [name, commonName])) };
}

/** Converts a rule to the form that ApiAccessPlan and ApiAccessProof take. */
export function toPlannedRule(rule: ManagedRule): PlannedRuleArgs & { readonly name: string } {
    const { name, authority, criteria, holders } = rule;
    const { cns = rule.cns ?? (holders && Object.values(holders)), ipRanges } = criteria;
    return {
        name,
        ...(authority === undefined ? {} : { authorityPems: [authority.certificatePem] }),
        ...(cns === undefined ? {} : { cns }),
        ...(ipRanges === undefined ? {} : { ipRanges }),
    };
}

/** A rule that OUTSCALE accounts come with. Unless it is kept, the component deletes it, and restores it on destroy. */
export interface DefaultRule {
    /** The suffix of the resource name. */
    readonly suffix: string;
    readonly isKept: boolean;
    /** The callers that the rule admits, in words. */
    readonly who: string;
    readonly criteria: RuleCriteriaArgs;
}

export function listDefaultRules(args: AccountSettings): readonly DefaultRule[] {
    const { keepDefaultRule, keepCockpitRule, defaultRule = ALLOW_ALL_RULE } = args;
    const cockpitCallers = "Cockpit's own address";
    return [
        { suffix: "default-rule", isKept: keepDefaultRule, who: EVERYBODY, criteria: defaultRule },
        { suffix: "cockpit-rule", isKept: keepCockpitRule, who: cockpitCallers, criteria: COCKPIT_RULE },
    ];
}

/** Records the default rules that are kept, so that the lock-out checks can take them into account. */
export function recordKeptRules(
    { name, parent, hints }: Setup,
    rules: readonly DefaultRule[],
    certificateArgs: Pick<SharedArgs, "clientCertificates">,
): readonly DeclaredRuleArgs[] {
    const rulesToKeep = rules.filter((rule) => rule.isKept);
    return rulesToKeep.map(({ suffix, criteria }) => {
        const inputs = withHints({ ...criteria, ...certificateArgs }, hints);
        const opts = { parent, ...UNPROTECTED };
        const recorded = getRecordedRule(new ApiAccessRuleRecord(`${name}-${suffix}-record`, inputs, opts));
        const ruleId = recorded.apply((rule) => rule?.ruleId);
        return { isKept: true, name: suffix, ruleId, ipRanges: recorded.apply(getAddressOnlyRanges) };
    });
}

/** Returns the ranges that the rule admits without a certificate. A certificate rule counts as admitting none. */
function getAddressOnlyRanges(rule: RecordedRule | undefined): string[] {
    const { caIds = [], ipRanges = [] }: Partial<RecordedRule> = rule ?? {};
    return caIds.length > 0 ? [] : [...ipRanges];
}

/**
 * The rule that admits every IPv4 address, and requires no CA (`caIds`) or common name (`cns`). It is matched by these
 * fields, because its description varies: "Allows all IPv4 domain" on older accounts, "Default Rule" on newer ones.
 * Some regions do not have this rule.
 */
export const ALLOW_ALL_RULE = { ipRanges: ["0.0.0.0/0"], caIds: [] as string[], cns: [] as string[] };

/** The rule of older accounts that admits Cockpit, OUTSCALE's web console. Cockpit's address varies by region. */
export const COCKPIT_RULE = {
    description: "Allows Outscale Cockpit of this region",
    caIds: [] as string[],
    cns: [] as string[],
};
