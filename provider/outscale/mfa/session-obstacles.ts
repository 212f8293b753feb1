/** Finds what would prevent AccountMfa's trusted session, which an update can only turn on after closing the account. */
import { parseValidItems } from "../../engine/declarations";
import {
    findProviderKeyExpiryProblem,
    hasKeyExpired,
    listAllKeys,
    refuseIfProviderKey,
    type OwnedKey,
} from "../access-key/account-keys";
import { planExpirationDates } from "../access-key/key-audit";
import { keyAuditSchema } from "../access-key/key-audit-inputs";
import { computeExpirationDate } from "../access-key/timing";
import { PortcullisError } from "../../shared/errors";
import { toAccessRule, type ApiContext, type ApiRule } from "../lockout/account-access";
import { toMaxExpirationSeconds } from "../policy/inputs";
import {
    describeBlockingKey,
    describeBlockingRule,
    findBlockingKeys,
    findBlockingRules,
} from "../policy/trusted-session";
import { recordedRuleSchema, toApiRule, toRecordedRule } from "../rule/recorded-rule";
import { findRetirements } from "../rule/retired-api-access-rule";
import { plannedKeySchema, type SessionHints } from "./hints";

const KEY_REMEDY =
    "Give each such key an earlier end in `trustedSession.expire`, or list it in `trustedSession.remove`. For a key that the program declares, change its own `lifetime` or `expirationDate`.";
const RULE_REMEDY = "Delete each such rule, or add a CA to it, before you set `trustedSession`.";
const OWN_KEY_REMEDY = "Extend it in `trustedSession.expire`, or deploy with another key of the root user.";

/** Returns the obstacles, each kind followed by its remedy. `otherRules` are those that the component leaves alone. */
export async function findSessionObstacles(
    session: SessionHints,
    otherRules: readonly ApiRule[],
    context: ApiContext,
): Promise<readonly string[]> {
    const { client, declared, now } = context;
    const live = await listAllKeys(client).catch((error: unknown) => {
        // Previews often run with a key that has fewer rights.
        if (declared.isDeployment || !(error instanceof PortcullisError)) throw error;
        context.log?.(
            `warning: The access keys were not checked for the trusted session. \`pulumi up\` does that first, and needs a key of the root user. ${error.problem}`,
        );
    });
    const keys = live ? predictKeys(live, session, context) : [];
    const blocking = findBlockingKeys(keys, toMaxExpirationSeconds(session.maxAccessKeyExpiration), now());
    const rules = predictRules(otherRules, context).map((rule) => toAccessRule(rule, (id) => ({ id })));
    const withRemedy = (problems: string[], remedy: string) =>
        problems.length > 0 ? [...problems, remedy] : [];
    return [
        ...withRemedy(blocking.map(describeBlockingKey), KEY_REMEDY),
        ...withRemedy([findProviderKeyExpiryProblem(client, keys, now()) ?? []].flat(), OWN_KEY_REMEDY),
        ...withRemedy(findBlockingRules(rules).map(describeBlockingRule), RULE_REMEDY),
    ];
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
