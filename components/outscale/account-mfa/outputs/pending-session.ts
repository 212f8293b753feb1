/** Describes the policy for keys that an update turns on, so that the plan can refuse it before the account is closed. */
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { hasTestingMocks } from "../../../../provider/engine/classes/engine";
import { parseValidItems } from "../../../../provider/engine/declarations";
import { getProperty } from "../../../../provider/engine/inputs";
import { findOutputs, type DeployedChild } from "../../../shared/state/find-deployment";
import type { AccountSettings } from "../schema";
import { nameArgument } from "../../../../provider/shared/text/naming";

const ownRuleSchema = z.object({ ruleId: z.string(), isKept: z.literal(false).optional() });

/** Returns whether the deployed program has turned the setting on. A refresh also stores what others have. */
function hasApplied(children: readonly DeployedChild[], setting: string): boolean {
    const outputs = findOutputs(children, "policy");
    return getProperty(outputs?.applied ?? outputs, setting) === true;
}

export const isSessionDeployed = (children: readonly DeployedChild[]): boolean =>
    hasApplied(children, "requireTrustedEnv");

export function hasOwnSecureMode(children: readonly DeployedChild[]): boolean {
    return (
        hasApplied(children, "secureMode") &&
        getProperty(findOutputs(children, "policy")?.found, "secureMode") !== true
    );
}

export function wantsSession({ trustedSession, secureMode }: AccountSettings): boolean {
    return trustedSession !== undefined || secureMode === true;
}

/** Returns undefined if the update leaves the mode alone. */
export function planSecureMode(
    args: AccountSettings,
    children: readonly DeployedChild[],
): boolean | undefined {
    const declared = (args.trustedSession ?? args.expiringKeys) && args.secureMode;
    return declared ?? (hasOwnSecureMode(children) ? false : undefined);
}

/**
 * Returns undefined once the policy is deployed: from then on, a refused change of it shuts nobody out. The secure mode
 * may have been turned off by hand, which only the provider sees.
 */
export function describePendingSession(
    args: AccountSettings,
    children: readonly DeployedChild[],
): pulumi.Output<object> | undefined {
    const { trustedSession, expiringKeys, secureMode, accessKeys, defaultRule, knownRules } = args;
    const read = (suffix: string) => findOutputs(children, suffix) ?? {};
    const isDeployed = trustedSession
        ? isSessionDeployed(children)
        : findOutputs(children, "policy") !== undefined;
    if ((trustedSession ?? expiringKeys) === undefined || (isDeployed && secureMode !== true))
        return undefined;
    // A program cannot name the key of a unit test's account, so every such preview would be refused.
    if (hasTestingMocks() && pulumi.runtime.isDryRun()) return undefined;
    const keys = Object.entries(accessKeys).map(([name, key]) => {
        const { accessKeyId: adoptId = key.adoptId, since } = read(`key-${name}`);
        const { lifetime, expirationDate, state } = key;
        // The user's name is only for the message, and may be that of a user who is still to be created.
        const userName = typeof key.userName === "object" ? `in ${nameArgument("userName")}` : key.userName;
        return { tag: `accessKeys.${name}`, lifetime, expirationDate, state, userName, adoptId, since };
    });
    const listed = ["proof", "settled"].map(read).flatMap(({ rules, leftRules }) => [rules, leftRules]);
    const ruleIds = parseValidItems(ownRuleSchema, listed.flat()).map(({ ruleId }) => ruleId);
    const { expire, dates } = read("keys");
    // Which rules stay depends on the last two, so the session is unknown for as long as they are.
    return pulumi.secret({
        ...(trustedSession ?? expiringKeys),
        argument: trustedSession ? "trustedSession" : "expiringKeys",
        keys,
        ruleIds,
        lastAudit: { expire, dates },
        defaultRule,
        knownRules,
    });
}
