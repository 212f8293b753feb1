/**
 * Verifies that the credentials belong to the OUTSCALE account that the stack was deployed to. The "evidence" is the
 * account id, and the ids of rules, CAs and keys, in the stack's state (ADR 22).
 */
import { createHash } from "node:crypto";
import { fingerprintSha1 } from "../../pki/x509/pem";
import { ignoreIf, PortcullisError } from "../../shared/errors";
import { joinNamesTruncated } from "../../shared/text/join-names";
import type { Context } from "../../engine/resource";
import { listUserKeys } from "../access-key/account-keys";
import { CACHED, type OutscaleApi } from "../api/client";
import { isRefusedByRules, isAccessKeyRejected, isPermissionDenied, OutscaleError } from "../api/errors";
import { getRunState } from "../run-state";
import { extractAccountEvidence, isConclusive, type Evidence } from "./evidence";
import { readStackRecords } from "./stack-records";
import { nameSetting } from "../../shared/text/naming";
import { readCasIfOffered, readRules } from "../rule/rule-calls";

/** The environment variable that moves the stack to another account. Its value is that account's id. */
export const ADOPT_VARIABLE = "PORTCULLIS_ADOPT_ACCOUNT";
export const readAdoptedAccountId = (): string | undefined => process.env[ADOPT_VARIABLE]?.trim();

/** The prefix of a substitute account id, used if the access key has no permission to read the real id. */
const SUBSTITUTE_ID_PREFIX = "key-";

type RunContext = Pick<Context<unknown>, "declared" | "sleep" | "log">;

/**
 * Throws `InvalidConfiguration` unless the evidence shows that the credentials belong to the stack's account. If the
 * stack has no evidence and the resource is new, this is a first deployment, so any account passes.
 */
export async function verifyAccount(
    api: OutscaleApi,
    resourceEvidence: Evidence,
    isExistingResource: boolean,
    context: RunContext,
): Promise<void> {
    const { evidence, verified } = getRunState(context);
    const evidenceFromRun = [resourceEvidence, ...evidence];
    const liveId = await readAccountId(api, context).catch(async (error: unknown) => {
        if (!isRefusedByRules(error)) throw error;
        const stored = await readStackEvidence(context).catch(() => []);
        throw notAdmittedError(api, [...evidenceFromRun, ...stored], error);
    });
    if (isAdoptingAccount(liveId, context)) verified.set();
    else refuseOtherAccount(api, liveId, evidenceFromRun);
    if (!verified.isSet && !(await matchesLiveAccount(api, liveId, evidenceFromRun))) {
        const allEvidence = [...evidenceFromRun, ...(await readStackEvidence(context, liveId))];
        refuseOtherAccount(api, liveId, allEvidence);
        if (!isExistingResource && !allEvidence.some(isConclusive)) return;
        if (!(await matchesLiveAccount(api, liveId, allEvidence)) && !(await waitForVerification(context)))
            throw unverifiedAccountError(api, liveId, allEvidence);
    }
    verified.set();
}

/** Verifies the account before a resource's first call. A new stack thereby becomes bound to it. */
export async function bindRun(api: OutscaleApi, context: RunContext, state?: object): Promise<void> {
    await verifyAccount(api, extractAccountEvidence(state ?? {}), state !== undefined, context);
    getRunState(context).verified.set();
}

export async function readAccountId(api: OutscaleApi, context: RunContext): Promise<string> {
    return (getRunState(context).accountId ??= await identifyAccount(api));
}

/**
 * Checks whether the user is moving the stack to this account. Always false in a refresh or destroy, where no program
 * runs: those commands would create nothing in the new account, and would lose the state of the old account.
 */
export function isAdoptingAccount(accountId: string | undefined, { declared }: RunContext): boolean {
    return declared.hasProgram && accountId !== undefined && readAdoptedAccountId() === accountId;
}

/** Returns the account id to store in state. A real id is only replaced if the stack moves to another account. */
export function chooseAccountIdToRecord(
    recordedId: string | undefined,
    context: RunContext,
): string | undefined {
    const { accountId: liveId, verified } = getRunState(context);
    if (!verified.isSet) return recordedId;
    return isAdoptingAccount(liveId, context) || !isRealAccountId(recordedId)
        ? (liveId ?? recordedId)
        : recordedId;
}

export function isRealAccountId(accountId: string | undefined): accountId is string {
    return accountId !== undefined && !accountId.startsWith(SUBSTITUTE_ID_PREFIX);
}

export function areDifferentAccounts(one: string | undefined, other: string | undefined): boolean {
    return isRealAccountId(one) && isRealAccountId(other) && one !== other;
}

/** Checks whether the evidence is of the account that the client's credentials belong to. */
export async function isLiveAccount(api: OutscaleApi, evidence: readonly Evidence[]): Promise<boolean> {
    return matchesLiveAccount(api, await identifyAccount(api), evidence);
}

/** Returns the account's id, or a substitute derived from the access key if the caller may not read the id. */
export async function identifyAccount(api: OutscaleApi): Promise<string> {
    const response = await ignorePermissionDenied(api.call("ReadAccounts", {}, CACHED));
    const digest = createHash("sha256").update(api.accessKeyId).digest("hex");
    return response?.Accounts[0]?.AccountId ?? `${SUBSTITUTE_ID_PREFIX}${digest.slice(0, 16)}`;
}

async function readStackEvidence(context: RunContext, liveId?: string): Promise<readonly Evidence[]> {
    const all = context.declared.accounts?.resources.map(({ outputs }) => extractAccountEvidence(outputs));
    // If the whole stack is in this account, it does not matter which provider has what.
    if (all?.filter(isConclusive).every(({ accountId = "" }) => accountId === liveId)) return all;
    const records = await readStackRecords(context).catch(async (error: unknown) => {
        if (await getRunState(context).verified.wait(context.sleep)) return [];
        throw error;
    });
    return records.map(({ outputs }) => extractAccountEvidence(outputs));
}

function refuseOtherAccount(api: OutscaleApi, liveId: string, evidence: readonly Evidence[]): void {
    const conflicting = evidence.find(({ accountId }) => isRealAccountId(accountId) && accountId !== liveId);
    if (conflicting === undefined || !isRealAccountId(liveId)) return;
    throw new PortcullisError({
        code: "InvalidConfiguration",
        problem: `This stack belongs to ${describeRecordedAccount([conflicting])}, but the credentials are those of ${describeLiveAccount(api, liveId)}. Nothing was changed there.`,
        remedy: `${describeHowToConnect(api)} To set the stack up again in the other account, and leave the original account unchanged, ${describeHowToAdopt(liveId)}`,
    });
}

/** Checks whether the evidence names the live account's id, or a rule, CA or access key that exists there. */
async function matchesLiveAccount(
    api: OutscaleApi,
    liveId: string,
    evidence: readonly Evidence[],
): Promise<boolean> {
    if (evidence.some(({ accountId }) => accountId === liveId)) return true;
    const ids = new Set(evidence.flatMap(({ objectIds }) => objectIds));
    // Several accounts can register the same CA certificate, so compare certificates only if there are no ids.
    const pems = evidence.some(isConclusive) ? [] : evidence.flatMap(({ authorityPems }) => authorityPems);
    const fingerprints = new Set(pems.filter((pem) => pem.startsWith("-----")).map(fingerprintSha1));
    if (ids.size + fingerprints.size > 0) {
        const rules = await ignorePermissionDenied(readRules(api, CACHED));
        const liveIds = rules?.flatMap((rule) => [rule.ApiAccessRuleId, ...rule.CaIds]);
        if (liveIds?.some((id) => ids.has(id)) === true) return true;
        const hasCas = fingerprints.size > 0 || [...ids].some((id) => id.startsWith("ca-"));
        const cas = (hasCas ? await ignorePermissionDenied(readCasIfOffered(api, CACHED)) : undefined) ?? [];
        if (cas.some((ca) => ids.has(ca.CaId) || fingerprints.has(ca.CaFingerprint))) return true;
    }
    const keys = evidence.flatMap((entry) => entry.keys);
    const keyIds = new Set(keys.map(({ accessKeyId }) => accessKeyId));
    if (keyIds.has(api.accessKeyId)) return true;
    for (const owner of new Set(keys.map(({ userName }) => userName))) {
        const liveKeys = await listUserKeys(api, owner, CACHED).catch((error: unknown) => {
            // The user does not exist, which is expected in another account.
            if (error instanceof OutscaleError && error.status === 400 && !isAccessKeyRejected(error))
                return [];
            if (isPermissionDenied(error)) return [];
            throw error;
        });
        if (liveKeys.some(({ accessKeyId }) => keyIds.has(accessKeyId))) return true;
    }
    return false;
}

/** In a refresh, a deleted object cannot identify the account, so this waits for another resource to verify it. */
async function waitForVerification(context: RunContext): Promise<boolean> {
    const { verified } = getRunState(context);
    return context.declared.hasProgram ? verified.isSet : verified.wait(context.sleep);
}

function ignorePermissionDenied<T>(call: Promise<T>): Promise<T | undefined> {
    return call.catch(ignoreIf(isPermissionDenied));
}

function unverifiedAccountError(
    api: OutscaleApi,
    liveId: string,
    evidence: readonly Evidence[],
): PortcullisError {
    const problem = evidence.some(isConclusive)
        ? `This stack belongs to ${describeRecordedAccount(evidence)}, but none of its objects is in ${describeLiveAccount(api, liveId)}.`
        : `This stack has not recorded which account it belongs to, and nothing shows that it is ${describeLiveAccount(api, liveId)}.`;
    return new PortcullisError({
        code: "InvalidConfiguration",
        problem: `${problem} Nothing was changed there.`,
        remedy: `${describeHowToConnect(api)} If the current credentials are correct, ${describeHowToAdopt(liveId)}`,
    });
}

/** Returns the error for a call that the access rules refused, with a hint that the key may be another account's. */
function notAdmittedError(api: OutscaleApi, evidence: readonly Evidence[], cause: OutscaleError): Error {
    if (!evidence.some(isConclusive)) return cause;
    const targetHint = api.hasCertificate
        ? ""
        : "If the run has `--target`, also target AccountMfa's plan resource, which holds the client certificate: `--target '**-plan'`. ";
    return new PortcullisError({
        code: "ServiceError",
        problem: `This stack belongs to ${describeRecordedAccount(evidence)}, and the account of the access key ${api.accessKeyId} refuses the call: ${cause.problem}`,
        remedy: `${targetHint}Check that the access key is not another account's. ${cause.remedy}`,
        cause,
    });
}

function describeRecordedAccount(evidence: readonly Evidence[]): string {
    const id = evidence.map(({ accountId }) => accountId).find(isRealAccountId);
    if (id !== undefined) return `the OUTSCALE account ${id}`;
    const objects = evidence.flatMap(({ objectIds, keys }) => [
        ...objectIds,
        ...keys.map((key) => key.accessKeyId),
    ]);
    if (objects.length === 0) return "the OUTSCALE account of the access key that deployed it";
    return `the OUTSCALE account that has ${joinNamesTruncated([...new Set(objects)], 2)}`;
}

function describeLiveAccount(api: OutscaleApi, liveId: string): string {
    return isRealAccountId(liveId)
        ? `the account ${liveId}`
        : `the account of the access key ${api.accessKeyId}`;
}

function describeHowToConnect({ origin: { keySource } }: OutscaleApi): string {
    const remedy = "Use the credentials of the stack's account.";
    return keySource?.startsWith("profile") === true
        ? `${remedy} The current ones are from ${keySource}: name another profile in \`${nameSetting("profile")}\`.`
        : remedy;
}

function describeHowToAdopt(liveId: string): string {
    return `run a plain \`pulumi up\` once with ${ADOPT_VARIABLE}=${liveId} in the environment.`;
}
