/** Keeps a deployed stack that names no profile with its account, wherever octl's mark is. */
import { z } from "zod";
import type { Context, ReadConfig } from "../../engine/resource";
import { parseValidItems } from "../../engine/declarations";
import { filterByToken } from "../../engine/state/stored-resources";
import { PortcullisError } from "../../shared/errors";
import { createOutscaleApi, type OutscaleApi } from "../api/client";
import { withFallbackCertificates } from "../lockout/account-access";
import { getApiForRefresh, listPlanCertificates } from "../lockout/fallback-certificates";
import { PLAN_TOKEN } from "../plan/plan-inputs";
import { protectionFields } from "../schemas";
import { getRunState } from "../run-state";
import {
    hasProfileMarks,
    loadDefaultProfile,
    loadProfileCandidates,
    loadSettings,
    readStackSettings,
    withDefaultProfile,
    type ArgumentSettings,
} from "../settings";
import { extractAccountEvidence } from "./evidence";
import { ACCOUNT_TOKENS, loadStackCertificates, readStackRecords } from "./stack-records";
import { isLiveAccount } from "./verify-account";

/** The types that exist only once an account has been called. A plan can be created without credentials. */
const BOUND_TOKENS = ACCOUNT_TOKENS.filter((token) => token !== PLAN_TOKEN);
const certificatesSchema = z.object({ clientCertificates: protectionFields.clientCertificates });
const stateSchema = z.object({
    markedProfile: z.string().optional().catch(undefined),
    plan: z.string().optional().catch(undefined),
});

/**
 * Returns the stack's configuration with the profile that all resources of this run use.
 * @param stored the resource's state or last inputs; empty for a new resource
 * @throws AmbiguousProfile for an account's resource in a new stack
 */
export async function applyStackProfile(
    config: ReadConfig,
    { token, stored }: { readonly token: string; readonly stored: object },
    context: Context<unknown>,
): Promise<ReadConfig> {
    const isBound = BOUND_TOKENS.includes(token);
    // In a refresh or destroy the other types call no account, and their states do not show it.
    if (!isBound && !context.declared.hasProgram) return config;
    // Only the CA of an AccountMfa calls the account.
    if (token.startsWith("pki:") && context.declared.accounts === undefined) return config;
    const runState = getRunState(context);
    const own = isBound && Object.keys(stored).length > 0 ? [stored] : [];
    try {
        runState.profileChoice ??= chooseStackProfile(readStackSettings(config), own, context);
        runState.profile = await runState.profileChoice;
    } catch (error) {
        // A certificate authority or a profile file needs no account.
        if (ACCOUNT_TOKENS.includes(token) || !(error instanceof PortcullisError)) throw error;
    }
    return withDefaultProfile(config, runState.profile);
}

async function chooseStackProfile(
    args: ArgumentSettings,
    ownStates: readonly object[],
    context: Context<unknown>,
): Promise<string | undefined> {
    if (!hasProfileMarks(args)) return undefined;
    // A wrong choice does no harm: `verifyAccount` refuses it.
    const records = await readStackRecords(context).catch(() => context.declared.accounts?.resources ?? []);
    const others = BOUND_TOKENS.flatMap((token) => filterByToken(records, token));
    const states = [...ownStates, ...others.map(({ outputs }) => outputs)];
    if (states.length === 0) return loadDefaultProfile(args);
    const { declared, now, sleep } = context;
    return findDeployedProfile(args, states, async (client) => {
        // A closed account only answers to the stack's certificates.
        if (declared.hasProgram && listPlanCertificates(context).length === 0)
            await loadStackCertificates(context);
        const state = { plan: stateSchema.parse(ownStates[0] ?? {}).plan, clientCertificates: [] };
        const api = declared.hasProgram
            ? client
            : await getApiForRefresh({ client, declared, now, sleep }, state);
        const stored = parseValidItems(certificatesSchema, ownStates);
        const clientCertificates = listPlanCertificates(context);
        const certified = withFallbackCertificates(api, { clientCertificates }, ...stored);
        return declared.hasProgram && !declared.isDeployment ? certified.withoutRetries() : certified;
    });
}

/**
 * Returns the first profile that leads to the states' account: one that they record, `default`, or a marked one. If
 * none is shown to, returns the first, so the caller must still verify the account.
 */
export async function findDeployedProfile(
    args: ArgumentSettings,
    states: readonly object[],
    prepareClient: (client: OutscaleApi) => OutscaleApi | Promise<OutscaleApi>,
): Promise<string | undefined> {
    const recorded = states.flatMap((state) => stateSchema.parse(state).markedProfile ?? []);
    const candidates = loadProfileCandidates(args, recorded);
    if (candidates.length < 2) return candidates[0];
    const evidence = states.map(extractAccountEvidence);
    for (const defaultProfile of candidates) {
        try {
            const api = await prepareClient(createOutscaleApi(loadSettings({ ...args, defaultProfile })));
            if (await isLiveAccount(api, evidence)) return defaultProfile;
        } catch (error) {
            // Another account may refuse the call, and a profile may be broken.
            if (!(error instanceof PortcullisError)) throw error;
        }
    }
    return candidates[0];
}
