/** Describes the trusted session that an update turns on, so that the plan can refuse it before the account is closed. */
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { hasTestingMocks } from "../../../../provider/engine/classes/engine";
import { parseValidItems } from "../../../../provider/engine/declarations";
import type { DeployedChild } from "../../../shared/state/find-deployment";
import type { AccountSettings } from "../schema";
import { nameArgument } from "../../../../provider/shared/text/naming";

const ownRuleSchema = z.object({ ruleId: z.string(), isKept: z.literal(false).optional() });

export function isSessionDeployed(children: readonly DeployedChild[]): boolean {
    return children.some(({ suffix, outputs }) => suffix === "policy" && outputs.requireTrustedEnv === true);
}

/** Returns undefined once the session is deployed: from then on, a refused change of the policy shuts nobody out. */
export function describePendingSession(
    { trustedSession, accessKeys, defaultRule, knownRules }: AccountSettings,
    children: readonly DeployedChild[],
): pulumi.Output<object> | undefined {
    const findOutputs = (suffix: string) => children.find((child) => child.suffix === suffix)?.outputs ?? {};
    if (trustedSession === undefined || isSessionDeployed(children)) return undefined;
    // A program cannot name the key of a unit test's account, so every such preview would be refused.
    if (hasTestingMocks() && pulumi.runtime.isDryRun()) return undefined;
    const keys = Object.entries(accessKeys).map(([name, key]) => {
        const { accessKeyId: adoptId = key.adoptId, since } = findOutputs(`key-${name}`);
        const { lifetime, expirationDate } = key;
        // The user's name is only for the message, and may be that of a user who is still to be created.
        const userName = typeof key.userName === "object" ? `in ${nameArgument("userName")}` : key.userName;
        return { tag: `accessKeys.${name}`, lifetime, expirationDate, userName, adoptId, since };
    });
    const listed = ["proof", "settled"]
        .map(findOutputs)
        .flatMap(({ rules, leftRules }) => [rules, leftRules]);
    const ruleIds = parseValidItems(ownRuleSchema, listed.flat()).map(({ ruleId }) => ruleId);
    const { expire, dates } = findOutputs("keys");
    // Which rules stay depends on the last two, so the session is unknown for as long as they are.
    return pulumi.secret({
        ...trustedSession,
        keys,
        ruleIds,
        lastAudit: { expire, dates },
        defaultRule,
        knownRules,
    });
}
