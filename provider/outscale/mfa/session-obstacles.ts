/** Finds what would prevent AccountMfa's trusted session, which an update can only turn on after closing the account. */
import { parseValidItems } from "../../engine/declarations";
import { hasKeyExpired, listAllKeys, refuseIfProviderKey, type OwnedKey } from "../access-key/account-keys";
import { planExpirationDates } from "../access-key/key-audit";
import { keyAuditSchema } from "../access-key/key-audit-inputs";
import { computeExpirationDate } from "../access-key/timing";
import { PortcullisError } from "../../shared/errors";
import { toAccessRule, type ApiContext, type ApiRule } from "../lockout/account-access";
import { refuseDuplicatePolicies } from "../policy/api-access-policy";
import { toMaxExpirationSeconds } from "../policy/inputs";
import { describeObstacles } from "../policy/trusted-session";
import { recordedRuleSchema, toApiRule, toRecordedRule } from "../rule/recorded-rule";
import { findRetirements } from "../rule/retired-api-access-rule";
import { plannedKeySchema, type SessionHints } from "./hints";
import { toWarnings } from "../../shared/access/result";
import { quoteArgument } from "../../shared/text/naming";

const listRemedies = (argument: string) => ({
    keys: `Set an expiration date below the maximum, or remove the key: put its id in ${quoteArgument("expire")} or ${quoteArgument("remove")} of ${quoteArgument(argument)}. For a key that the program declares, first try a shorter ${quoteArgument("lifetime")} or ${quoteArgument("expirationDate")}. A key that you take out of the program needs ${quoteArgument("remove")} too.`,
    ownKey: `Give that key more than 7 days in ${quoteArgument(`${argument}.expire`)}, or deploy with another key of the root user.`,
    rules: `Delete each such rule, or add a CA to it, before you set ${quoteArgument("trustedSession")}. If the program manages it, deploy that change first.`,
});

/**
 * Returns the obstacles, each kind followed by its remedy. `otherRules` are those that the component leaves alone, if
 * they must name a CA.
 */
export async function findSessionObstacles(
    session: SessionHints,
    otherRules: readonly ApiRule[] | undefined,
    context: ApiContext,
): Promise<readonly string[]> {
    refuseDuplicatePolicies(context, 1);
    const live = await listAllKeys(context.client).catch((error: unknown) => {
        // Previews often run with a key that has fewer rights.
        if (context.declared.isDeployment || !(error instanceof PortcullisError)) throw error;
        context.log?.(
            toWarnings([
                `The access keys were not checked for ${quoteArgument(session.argument)}. \`pulumi up\` does that first, and needs a key of the root user. ${error.problem}`,
            ]),
        );
    });
    const keys = live ? predictKeys(live, session, context) : [];
    const rules = (otherRules ? predictRules(otherRules, context) : []).map((rule) => toAccessRule(rule));
    const maxSeconds = toMaxExpirationSeconds(session.maxAccessKeyExpiration);
    const found = describeObstacles(keys, rules, maxSeconds, context);
    const kinds = (["keys", "ownKey", "rules"] as const).filter((kind) => found[kind].length > 0);
    return kinds.flatMap((kind) => [...found[kind], `  ${listRemedies(session.argument)[kind]}`]);
}

/** Returns the keys as the update's AccessKey and KeyAudit resources will leave them. Throws what the audit would. */
function predictKeys(live: readonly OwnedKey[], session: SessionHints, context: ApiContext): OwnedKey[] {
    const { client, declared, now } = context;
    const keys = new Map(live.map((key) => [key.accessKeyId, key]));
    const otherKeys = parseValidItems(plannedKeySchema, declared.listInputs("outscale:AccessKey"));
    for (const { adoptId, tag, since, ...planned } of [...session.keys, ...otherKeys]) {
        const old = live.find((key) => (adoptId ? key.accessKeyId === adoptId : key.tag === tag));
        const expirationDate = computeExpirationDate(planned, since ?? now().toISOString());
        const key = { accessKeyId: `"${tag}"`, ...planned, ...old, expirationDate };
        // A key that is older than its new lifetime is rotated, and keeps its date for the overlap.
        if (!hasKeyExpired(key, now())) keys.set(key.accessKeyId, key);
    }
    for (const id of session.remove) refuseIfProviderKey(client, id, "delete");
    for (const { key, date } of planExpirationDates(client, live, session, session.lastAudit, now()))
        keys.set(key.accessKeyId, { ...key, expirationDate: date });
    const otherAudits = parseValidItems(keyAuditSchema, declared.listInputs("outscale:KeyAudit"));
    const handled = otherAudits.flatMap(({ remove, expire }) => [...remove, ...Object.keys(expire)]);
    for (const id of [...session.remove, ...handled]) keys.delete(id);
    return [...keys.values()];
}

const ruleSchema = recordedRuleSchema.omit({ ruleId: true }).loose();

/** Applies the rules and retirements that the program declares beside the component. */
function predictRules(live: readonly ApiRule[], { declared }: ApiContext): readonly ApiRule[] {
    const planned = parseValidItems(ruleSchema, declared.listInputs("outscale:ApiAccessRule"));
    const isChanged = (rule: ApiRule): boolean =>
        findRetirements(toRecordedRule(rule), declared).length > 0 ||
        planned.some(
            (each) => each.adoptId === rule.ApiAccessRuleId || each.description === rule.Description,
        );
    const added = planned.map((rule) => toApiRule({ ...rule, ruleId: "that the program declares as" }));
    return [...live.filter((rule) => !isChanged(rule)), ...added];
}
