/** Reads everything that determines access from a live OUTSCALE account, without changing anything. */
import { listVisibleKeys } from "../../../provider/outscale/access-key/account-keys";
import type { OutscaleApi } from "../../../provider/outscale/api/client";
import { isPermissionDenied } from "../../../provider/outscale/api/errors";
import { extractAccountEvidence } from "../../../provider/outscale/binding/evidence";
import { isRealAccountId } from "../../../provider/outscale/binding/verify-account";
import { WITHOUT_CA_CALLS } from "../../../provider/outscale/api/remedies";
import { readCasIfOffered } from "../../../provider/outscale/rule/rule-calls";
import { PortcullisError } from "../../../provider/shared/errors";
import type { OutscaleSettings } from "../../../provider/outscale/settings";
import { addPlaceholderCas, type AccountSnapshot } from "./explain";

/** Reads the rules, CAs, policy and access keys. The rules must be readable; any other denied read adds a note. */
export async function readAccount(
    api: OutscaleApi,
    { endpoint, region, accessKey }: Pick<OutscaleSettings, "endpoint" | "region" | "accessKey">,
): Promise<AccountSnapshot> {
    const { ApiAccessRules: rules } = await api.call("ReadApiAccessRules", {});
    const notes: string[] = [];
    const cas = await readIfPermitted(
        "The CAs",
        readCasIfOffered(api).then((all) => all ?? void notes.push(WITHOUT_CA_CALLS)),
        notes,
    );
    const policy = await readIfPermitted("The API access policy", api.call("ReadApiAccessPolicy", {}), notes);
    const visible = await readIfPermitted("The access keys", listVisibleKeys(api), notes);
    // Only a user of EIM, OUTSCALE's IAM, is named as the caller.
    if (visible?.caller !== undefined)
        notes.push(
            `The root user's access keys are not shown: the caller is the EIM user ${visible.caller}. Use an access key of the root user to see them.`,
        );
    return {
        source: { kind: "account", endpoint, region },
        rules,
        cas: cas ?? addPlaceholderCas([], rules),
        policy: policy?.ApiAccessPolicy,
        keys: visible?.keys,
        callingKey: accessKey,
        notes,
    };
}

/**
 * Throws if the resources have recorded account ids, and the credentials belong to none of these accounts. Does nothing
 * if the caller may not read its account's id.
 */
export async function verifySameAccount(api: OutscaleApi, resourceOutputs: readonly object[]): Promise<void> {
    const recordedIds = resourceOutputs
        .map((outputs) => ("accountId" in outputs ? outputs.accountId : undefined))
        .filter((id) => typeof id === "string")
        .filter(isRealAccountId);
    if (recordedIds.length === 0) return;
    const account = await readIfPermitted("The account's id", api.call("ReadAccounts", {}), []);
    const liveId = account?.Accounts[0]?.AccountId;
    if (liveId === undefined || recordedIds.includes(liveId)) return;
    throw new PortcullisError({
        code: "InvalidConfiguration",
        problem: `The stack belongs to the OUTSCALE account ${recordedIds[0] ?? ""}, but the credentials are those of the account ${liveId}.`,
        remedy: "Use the credentials of the stack's account: name its profile with --profile.",
    });
}

/**
 * Checks that the credentials are those of a state's account. Older states have no account id, and some keys may not
 * read theirs, so this returns a warning if the account has none of the state's rules and authorities.
 */
export async function checkStateAccount(
    api: OutscaleApi,
    resourceOutputs: readonly object[],
): Promise<readonly string[]> {
    await verifySameAccount(api, resourceOutputs);
    const ids = new Set(resourceOutputs.flatMap((outputs) => extractAccountEvidence(outputs).objectIds));
    if (ids.size === 0) return [];
    const notes: string[] = [];
    const answer = await readIfPermitted("The account's rules", api.call("ReadApiAccessRules", {}), notes);
    const rules = answer?.ApiAccessRules;
    if (rules === undefined) return notes;
    if (rules.some((rule) => [rule.ApiAccessRuleId, ...rule.CaIds].some((id) => ids.has(id)))) return [];
    return [
        `The account of the access key ${api.accessKeyId} has none of this stack's rules, and may be another account. ` +
            "If so, this report is wrong: name the profile of the stack's account with --profile.",
    ];
}

/** Turns a permission error into one of the report's notes. Other errors are thrown. */
async function readIfPermitted<T>(
    subject: string,
    read: Promise<T>,
    notes: string[],
): Promise<T | undefined> {
    try {
        return await read;
    } catch (error) {
        if (!isPermissionDenied(error)) throw error;
        notes.push(`${subject} could not be read: ${error.message}`);
        return undefined;
    }
}
