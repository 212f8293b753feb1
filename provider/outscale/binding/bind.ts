/** Wraps an OUTSCALE resource type so that it records its account id, and never acts on another account (ADR 22). */
import { isKnown } from "../../engine/inputs";
import { NOTHING_CHANGED, PartialFailure, type ResourceType } from "../../engine/resource";
import { withFallbackCertificates, type ApiContext } from "../lockout/account-access";
import type { OutscaleApi } from "../api/client";
import { isRefusedByRules } from "../api/errors";
import { listPlanCertificates, getResourceApi } from "../lockout/fallback-certificates";
import { getRunState } from "../run-state";
import type { CertificateInputs } from "../schemas";
import { assertNotHeld } from "../takeover";
import { extractAccountEvidence } from "./evidence";
import { isServiceFailure, runIfOnline } from "./online";
import { prepareDeletion, shareRun } from "./provider-change";
import { loadStackCertificates } from "./stack-records";
import {
    areDifferentAccounts,
    bindRun,
    chooseAccountIdToRecord,
    isAdoptingAccount,
    verifyAccount,
} from "./verify-account";

interface AccountBinding {
    readonly accountId?: string | undefined;
    /** The profile that octl's mark chose, by which the account is found again once the mark has moved. */
    readonly markedProfile?: string | undefined;
    /** True between `prepareImport` and `read`. An imported state does not show which account the object is in. */
    readonly isImported?: true;
}

export function bindToAccount<Inputs extends CertificateInputs, State extends Inputs>(
    innerType: ResourceType<Inputs, State, OutscaleApi>,
): ResourceType<Inputs, State & AccountBinding, OutscaleApi> {
    const findDrift = innerType.drift?.bind(innerType);
    const prepareImport = innerType.prepareImport?.bind(innerType);
    return {
        ...innerType,

        async verify(state, inputs, context) {
            // Without a program, this is a refresh, in which `read` has already verified the account.
            if (!context.declared.hasProgram) return;
            await shareRun(context, state);
            const certificates = inputs.clientCertificates;
            const plannedInputs = isKnown<CertificateInputs["clientCertificates"]>(certificates)
                ? [{ clientCertificates: certificates }]
                : [];
            await runIfOnline(context, async (onlineContext) => {
                if (state.plan !== undefined && listPlanCertificates(onlineContext).length === 0)
                    await loadStackCertificates(onlineContext);
                // The evidence is the ids in the state that identify the account. `false` is `isExistingResource`.
                const evidence = extractAccountEvidence(state);
                const verify = (each: ApiContext) =>
                    verifyAccount(getResourceApi(each, ...plannedInputs, state), evidence, false, each);
                await retryIfRefused(onlineContext, state, verify).catch((error: unknown) => {
                    // Only a deployment ignores a service failure here, because its later API calls verify again.
                    if (!onlineContext.declared.isDeployment || !isServiceFailure(error)) throw error;
                });
            });
        },

        async drift(id, state, inputs, context) {
            const { accountId } = getRunState(context);
            // The user is moving the stack to another account: report a change, so that the new id is stored.
            if (isAdoptingAccount(accountId, context) && state.accountId !== accountId) {
                const changes = await findDrift?.(id, state, inputs, withAccountCheck(context, state));
                return { replaces: [], ...changes, changed: [...(changes?.changed ?? []), "accountId"] };
            }
            if (findDrift === undefined) return NOTHING_CHANGED;
            const checkDrift = (driftContext: ApiContext) =>
                callInAccount(driftContext, state, (bound) => findDrift(id, state, inputs, bound));
            return context.declared.isDeployment
                ? checkDrift(context)
                : ((await runIfOnline(context, checkDrift)) ?? NOTHING_CHANGED);
        },

        async create(inputs, context) {
            // A creation that fails may have taken an object over, too.
            await shareRun(context);
            const { id, state } = await innerType
                .create(inputs, withAccountCheck(context))
                .catch(rethrowWithAccountId(undefined, context));
            await shareRun(context, state);
            return { id, state: withAccountId(state, undefined, context) };
        },

        ...(prepareImport && {
            async prepareImport(text, now) {
                const { id, state } = await prepareImport(text, now);
                return { id, state: { ...state, isImported: true } };
            },
        }),

        async read(id, storedState, context) {
            const { isImported, ...rest } = storedState;
            // Without `isImported`, the rest is the resource type's own state.
            const state = rest as State & AccountBinding;
            if (isImported) await assertNotHeld(() => id, context);
            const live = isImported
                ? await innerType.read(id, state, withAccountCheck(await withStackCertificates(context)))
                : await callInAccount(context, state, (bound) => innerType.read(id, state, bound));
            return (
                live && {
                    id: live.id,
                    state: withAccountId(live.state, isImported ? undefined : state, context),
                }
            );
        },

        async update(id, state, inputs, context) {
            const nextState = await callInAccount(context, state, (bound) =>
                innerType.update(id, state, inputs, bound),
            ).catch(rethrowWithAccountId(state, context));
            return withAccountId(nextState, state, context);
        },

        async delete(id, state, context) {
            const { accountId } = getRunState(context);
            const isOtherAccount = areDifferentAccounts(state.accountId, accountId);
            // When the user moves the stack to another account, leave the objects in the former account untouched.
            if (isAdoptingAccount(accountId, context) && isOtherAccount) return;
            const prepared = await prepareDeletion(innerType.token, state, context);
            if (prepared !== undefined) await innerType.delete(id, state, withAccountCheck(prepared, state));
        },
    };
}

type Work<Result> = (context: ApiContext) => Promise<Result>;

function callInAccount<Result>(
    context: ApiContext,
    state: CertificateInputs,
    work: Work<Result>,
): Promise<Result> {
    return retryIfRefused(context, state, (each) => work(withAccountCheck(each, state)));
}

/** An object that was imported, or is older than the rules, may name no certificate. The stack's then stand in. */
async function retryIfRefused<Result>(
    context: ApiContext,
    state: CertificateInputs,
    work: Work<Result>,
): Promise<Result> {
    try {
        return await work(context);
    } catch (error) {
        const isRefused =
            isRefusedByRules(error) || (isServiceFailure(error) && isRefusedByRules(error.cause));
        if (state.plan !== undefined || !isRefused) throw error;
        const admitted = await withStackCertificates(context);
        if (listPlanCertificates(context).length === 0) throw error;
        return work(admitted);
    }
}

/** Returns a context whose client verifies the account before its first call. Omit `state` for a new resource. */
function withAccountCheck(context: ApiContext, state?: object): ApiContext {
    let isVerified = false;
    const verify = async (api: OutscaleApi): Promise<void> => {
        if (!isVerified) await bindRun(api, context, state);
        isVerified = true;
    };
    return withLazyClient(context, () => withVerification(context.client, verify));
}

/** Returns a context that connects only when `client` is used, so resources that make no call need no credentials. */
function withLazyClient(context: ApiContext, connect: () => OutscaleApi): ApiContext {
    const { now, declared, sleep, log } = context;
    return {
        get client() {
            return connect();
        },
        now,
        declared,
        sleep,
        ...(log && { log }),
    };
}

/**
 * Wraps a client so that every call first runs `verify`. Clients derived to test one certificate or key keep the
 * original client as their `verifier`, because OUTSCALE may refuse the certificate or key under test.
 */
function withVerification(
    api: OutscaleApi,
    verify: (api: OutscaleApi) => Promise<void>,
    verifier = api,
): OutscaleApi {
    return {
        call: (name, request, options) => verify(verifier).then(() => api.call(name, request, options)),
        withFallbackCertificate: (certificate) =>
            withVerification(api.withFallbackCertificate(certificate), verify),
        withOnlyCertificate: (certificate) =>
            withVerification(api.withOnlyCertificate(certificate), verify, verifier),
        withAccessKey: (key) => withVerification(api.withAccessKey(key), verify, verifier),
        withoutRetries: () => withVerification(api.withoutRetries(), verify, verifier),
        runExclusively: (work) => api.runExclusively(work),
        claimedIds: api.claimedIds,
        storedCas: api.storedCas,
        hasCertificate: api.hasCertificate,
        configuredCertificate: api.configuredCertificate,
        accessKeyId: api.accessKeyId,
        endpoint: api.endpoint,
        origin: api.origin,
    };
}

async function withStackCertificates(context: ApiContext): Promise<ApiContext> {
    await loadStackCertificates(context, false);
    const client = withFallbackCertificates(context.client, {
        clientCertificates: listPlanCertificates(context),
    });
    return { ...context, client };
}

function withAccountId<State extends object>(
    state: State,
    recorded: AccountBinding | undefined,
    context: ApiContext,
): State & AccountBinding {
    const accountId = chooseAccountIdToRecord(recorded?.accountId, context);
    const { profile } = getRunState(context);
    // A colleague's profile may have another name, which must not change the state.
    const isSameAccount = recorded !== undefined && !areDifferentAccounts(recorded.accountId, accountId);
    const markedProfile = (isSameAccount ? recorded.markedProfile : profile) ?? "default";
    return {
        ...state,
        ...(accountId !== undefined && { accountId }),
        ...(markedProfile !== "default" && { markedProfile }),
    };
}

function rethrowWithAccountId(
    recorded: AccountBinding | undefined,
    context: ApiContext,
): (error: unknown) => never {
    return (error) => {
        if (!(error instanceof PartialFailure)) throw error;
        // The state in a PartialFailure is always that of the failed resource, and so an object.
        const state = withAccountId(error.state as object, recorded, context);
        throw new PartialFailure(error.id, state, error.reason);
    };
}
