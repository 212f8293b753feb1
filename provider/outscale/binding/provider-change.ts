/**
 * Lets a deletion see the resources that other providers have in its account. Pulumi sends a deletion to the resource's
 * former provider, which has not seen what the program now declares. So it asks those that have (docs/adr/0053).
 */
import type { Declaration } from "../../engine/declarations";
import { parseUrn } from "../../engine/engine-names";
import type { ExportedResource } from "../../engine/state/exported-state";
import type { ClientCertificate } from "../api/client";
import { isRefusedByRules } from "../api/errors";
import { withFallbackCertificates, type ApiContext } from "../lockout/account-access";
import { getApiForDeletion } from "../lockout/deletion";
import { listPlanCertificates } from "../lockout/fallback-certificates";
import { parsePlans, PLAN_TOKEN } from "../plan/plan-inputs";
import type { RecordedRule } from "../rule/recorded-rule";
import { getRunState } from "../run-state";
import type { CertificateInputs } from "../schemas";
import { extractAccountEvidence, NO_EVIDENCE, type Evidence } from "./evidence";
import { connectIfPossible, runIfOnline } from "./online";
import { ACCOUNT_TOKENS, readStackRecords } from "./stack-records";
import { areDifferentAccounts, isLiveAccount, readAdoptedAccountId } from "./verify-account";

/** What a provider knows of this run, as far as a deletion needs it. */
interface SharedRun {
    readonly accountId: string | undefined;
    /** Shows the account even if a key may not read its id. */
    readonly evidence: readonly Evidence[];
    readonly declarations: Readonly<Record<string, readonly Declaration[]>>;
    readonly claimedIds: readonly string[];
    readonly clientCertificates: ClientCertificate[];
    readonly retiredRules: readonly (readonly [string, readonly RecordedRule[]])[];
    readonly isWithoutCertificates: boolean;
    readonly confirmedLockouts: readonly string[];
    readonly secrets: readonly string[];
}

type DeletedState = CertificateInputs & { readonly accountId?: string | undefined };

/** Lets former providers ask this one. Call it for each declared resource, with its state if it has one. */
export function shareRun(context: ApiContext, state: object = {}): Promise<void> {
    getRunState(context).declaredEvidence.push(extractAccountEvidence(state));
    return context.declared.peers.offer(() => describeRun(context));
}

function describeRun(context: ApiContext): SharedRun {
    const { declared } = context;
    const { accountId, declaredEvidence, retiredRules, isWithoutCertificates, confirmedLockouts } =
        getRunState(context);
    return {
        accountId,
        evidence: [{ ...NO_EVIDENCE, accountId }, ...declaredEvidence],
        declarations: Object.fromEntries(ACCOUNT_TOKENS.map((token) => [token, declared.list(token)])),
        claimedIds: [...(connectIfPossible(context)?.claimedIds ?? [])],
        clientCertificates: listPlanCertificates(context),
        retiredRules: [...retiredRules],
        isWithoutCertificates,
        confirmedLockouts,
        secrets: [...declared.secrets],
    };
}

/** Returns the context in which to delete a resource, or undefined if its object must stay as it is. */
export async function prepareDeletion(
    token: string,
    state: DeletedState,
    context: ApiContext,
): Promise<ApiContext | undefined> {
    const { declared } = context;
    // Deleting a record makes no call.
    if (hasPlanOf(state, declared.listInputs(PLAN_TOKEN)) || token.endsWith("Record")) return context;
    // The cast is safe: only `describeRun` answers, and one program has one version of this package.
    const runs = (await declared.peers.ask()) as readonly SharedRun[];
    if (hasMovedToOtherAccount(state, runs, context)) return undefined;
    const others: SharedRun[] = [];
    for (const run of runs.filter(({ accountId }) => !areDifferentAccounts(state.accountId, accountId))) {
        const api = withFallbackCertificates(getApiForDeletion(context, state), run);
        if (await isLiveAccount(api, run.evidence)) others.push(run);
    }
    return others.length === 0 ? context : joinRuns(others, state, context);
}

/** Checks whether the user has moved the resource's siblings to another account, which leaves the former untouched. */
function hasMovedToOtherAccount(
    state: DeletedState,
    runs: readonly SharedRun[],
    { declared }: ApiContext,
): boolean {
    const adopted = readAdoptedAccountId();
    return (
        ACCOUNT_TOKENS.every((token) => declared.list(token).length === 0) &&
        areDifferentAccounts(state.accountId, adopted) &&
        runs.some((run) => run.accountId === adopted && (state.plan === undefined || hasSiblings(state, run)))
    );
}

/** Returns a context in which this process seems to have checked and created the other providers' resources too. */
function joinRuns(runs: readonly SharedRun[], state: DeletedState, context: ApiContext): ApiContext {
    const declared = context.declared.copy();
    for (const { declarations, claimedIds, secrets } of runs) {
        for (const [token, list] of Object.entries(declarations))
            for (const declaration of list) declared.add(token, declaration);
        for (const id of claimedIds) context.client.claimedIds.add(id);
        for (const secret of secrets) context.declared.secrets.add(secret);
    }
    const own = getRunState(context);
    // A state of 0.2.0 has no account id, and its object may be gone. The rest of its component shows the account.
    const siblings = runs.filter((run) => hasSiblings(state, run));
    Object.assign(getRunState({ declared }), own, {
        evidence: [...own.evidence, ...siblings.flatMap(({ evidence }) => evidence)],
        stackCertificates: [...own.stackCertificates, ...runs.flatMap((run) => run.clientCertificates)],
        retiredRules: new Map([own, ...runs].flatMap(({ retiredRules }) => [...retiredRules])),
        isWithoutCertificates: [own, ...runs].some(({ isWithoutCertificates }) => isWithoutCertificates),
        confirmedLockouts: [own, ...runs].flatMap(({ confirmedLockouts }) => confirmedLockouts),
    });
    return { ...context, declared };
}

function hasSiblings(state: DeletedState, { declarations }: SharedRun): boolean {
    return hasPlanOf(state, declarations[PLAN_TOKEN]?.map(({ inputs }) => inputs) ?? []);
}

function hasPlanOf({ plan }: DeletedState, plans: readonly object[]): boolean {
    return parsePlans(plans).some(({ name }) => name === plan);
}

/** Checks whether a deployed component's children are in this provider's account. Throws if nothing can tell. */
export async function isInOwnAccount(
    children: readonly ExportedResource[],
    context: ApiContext,
): Promise<boolean> {
    const names = children.map(({ urn }) => parseUrn(urn).name);
    const hasChild = async () => (await readStackRecords(context)).some(({ name }) => names.includes(name));
    if (await hasChild().catch(() => false)) return true;
    const plans = parsePlans(children.map(({ outputs: { clientCertificates } }) => ({ clientCertificates })));
    const evidence = children.map(({ outputs }) => extractAccountEvidence(outputs));
    const isLive = await runIfOnline(context, ({ client }) =>
        isLiveAccount(withFallbackCertificates(client, ...plans), evidence).catch((error: unknown) => {
            // The component's own account would admit its certificate.
            if (isRefusedByRules(error)) return false;
            throw error;
        }),
    );
    return isLive ?? hasChild();
}
