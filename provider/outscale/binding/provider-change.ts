/**
 * Lets a deletion see the resources that other providers have in its account. Pulumi sends a deletion to the resource's
 * former provider, which has not seen what the program now declares. The stack's checkpoint has that (docs/adr/0053).
 */
import { z } from "zod";
import { isSameJson } from "../../engine/changes";
import { PACKAGE, parseUrn } from "../../engine/engine-names";
import type { ExportedResource } from "../../engine/state/exported-state";
import { fromEngine } from "../../engine/unknown-sentinels";
import { exportStack } from "../../engine/state/stack-export";
import { filterByToken, findOwner } from "../../engine/state/stored-resources";
import { PortcullisError } from "../../shared/errors";
import { groupBy } from "../../shared/group-by";
import type { OutscaleApi } from "../api/client";
import { isRefusedByRules } from "../api/errors";
import { withFallbackCertificates, type ApiContext } from "../lockout/account-access";
import { getApiForDeletion } from "../lockout/deletion";
import { parsePlans, PLAN_TOKEN, PROOF_TOKEN } from "../plan/plan-inputs";
import { recordedRuleSchema } from "../rule/recorded-rule";
import { getRunState, type RunContext } from "../run-state";
import type { CertificateInputs } from "../schemas";
import { storedCertificates } from "../stored-certificates";
import { extractAccountEvidence, type Evidence } from "./evidence";
import { runIfOnline } from "./online";
import { ACCOUNT_TOKENS, filterByCurrentProvider, readStack, readStackRecords } from "./stack-records";
import { areDifferentAccounts, isLiveAccount, readAdoptedAccountId } from "./verify-account";

type Resources = readonly ExportedResource[];

export interface Deletion {
    readonly token: string;
    readonly id: string;
    readonly state: CertificateInputs;
}

/** The types of which a new resource reuses an identical object. */
const REUSABLE_TOKENS = ["outscale:ApiAccessRule", "outscale:Ca"];
const finalProofSchema = z.object({ component: z.string(), restores: z.array(z.array(recordedRuleSchema)) });

/** Returns the context in which to delete a resource, or undefined if its object must stay as it is. */
export async function prepareDeletion(
    deletion: Deletion,
    context: ApiContext,
): Promise<ApiContext | undefined> {
    const { token, id, state } = deletion;
    const plans = parsePlans(context.declared.listInputs(PLAN_TOKEN));
    // Deleting a record makes no call.
    if (plans.some(({ name }) => name === state.plan) || token.endsWith("Record")) return context;
    const checkpoint = await readCheckpoint(deletion, context);
    if (checkpoint === undefined) return context;
    const { own, resources } = checkpoint;
    if (hasMovedToOtherAccount(own, resources, context)) return undefined;
    if (groupByOtherProviders(own, resources).length === 0) return context;

    const isOwn = (stack: Resources): boolean =>
        stack.some(({ providerId }) => providerId === own.providerId);
    const revealed = await exportStack(context, { showSecrets: true, isOwn });
    const groups = groupByOtherProviders(own, revealed);
    const others = await filterByLiveAccount(groups, getApiForDeletion(context, state));
    const isReused = REUSABLE_TOKENS.includes(token) && others.some((other) => other.id === id);
    return isReused ? undefined : declareResources(others, revealed, own, context);
}

/** Checks whether a deployed component's children are in this provider's account. Throws if nothing can tell. */
export async function isInOwnAccount(children: Resources, context: ApiContext): Promise<boolean> {
    const names = children.map(({ urn }) => parseUrn(urn).name);
    const hasChild = async () => (await readStackRecords(context)).some(({ name }) => names.includes(name));
    if (await hasChild().catch(() => false)) return true;
    const found = await runIfOnline(context, ({ client }) =>
        filterByLiveAccount([children], client).catch((error: unknown) => {
            // The component's own account would admit its certificate.
            if (isRefusedByRules(error)) return [];
            throw error;
        }),
    );
    return found === undefined ? hasChild() : found.length > 0;
}

/** Returns the resources of the groups that are in the client's account, which may admit only their certificates. */
async function filterByLiveAccount(groups: readonly Resources[], client: OutscaleApi): Promise<Resources> {
    const certificates = groups.flat().map(({ outputs: { clientCertificates } }) => ({ clientCertificates }));
    const api = withFallbackCertificates(client, ...parsePlans(certificates));
    const found: ExportedResource[] = [];
    for (const group of groups) if (await isLiveAccount(api, group.map(getEvidence))) found.push(...group);
    return found;
}

/** Reads the state as the running update has saved it so far. Returns undefined if no program runs. */
async function readCheckpoint({ token, id }: Deletion, context: RunContext) {
    if ((await context.declared.findRunningStack()) === undefined) return undefined;
    const isOwn = (stack: Resources): boolean => filterByToken(stack, token).some((each) => each.id === id);
    const resources = await exportStack(context, { isOwn }).catch((error: unknown) => {
        if (context.declared.accounts?.isOnlyProvider === true) return [];
        throw error;
    });
    // Pulumi lists what it has yet to delete after everything that the program has declared.
    const own = filterByToken(filterByCurrentProvider(resources, context), token).findLast(
        (each) => each.id === id,
    );
    return own && { own, resources };
}

/** Returns the OUTSCALE resources of each other provider, unless they have recorded another account. */
function groupByOtherProviders(own: ExportedResource, resources: Resources): readonly Resources[] {
    const others = ACCOUNT_TOKENS.flatMap((token) => filterByToken(resources, token)).filter(
        ({ providerId, isPendingDelete }) => providerId !== own.providerId && !isPendingDelete,
    );
    return [...groupBy(others, ({ providerId }) => providerId).values()].filter(
        (group) => !group.some((other) => areDifferentAccounts(getAccountId(own), getAccountId(other))),
    );
}

/** Checks whether the user has moved the resource's siblings to another account, which leaves the former untouched. */
function hasMovedToOtherAccount(
    own: ExportedResource,
    resources: Resources,
    { declared }: RunContext,
): boolean {
    const adopted = readAdoptedAccountId();
    return (
        ACCOUNT_TOKENS.every((token) => declared.list(token).length === 0) &&
        areDifferentAccounts(getAccountId(own), adopted) &&
        resources.some((other) => other.parent === own.parent && getAccountId(other) === adopted)
    );
}

/** Returns a context in which the resources count as declared, as if this process had checked them. */
function declareResources(
    resources: Resources,
    stack: Resources,
    own: ExportedResource,
    context: ApiContext,
): ApiContext {
    const declared = context.declared.copy();
    for (const token of ACCOUNT_TOKENS) {
        for (const resource of filterByToken(resources, token)) {
            const inputs = token === PLAN_TOKEN ? decodePlan(resource, stack) : decodeState(resource);
            declared.add(token, { inputs, last: inputs });
        }
    }
    const finalProofs = filterByToken(resources, PROOF_TOKEN).flatMap(
        ({ outputs }) => finalProofSchema.safeParse(outputs).data ?? [],
    );
    // A state of 0.2.0 has no account id, and its object may be gone. The rest of its component shows the account.
    const siblings = resources.filter((other) => findOwner(other).id === findOwner(own).id);
    const runState = getRunState(context);
    Object.assign(getRunState({ declared }), runState, {
        evidence: [...runState.evidence, ...siblings.map(getEvidence)],
        preventsSelfLockout: runState.preventsSelfLockout || filterByToken(resources, PLAN_TOKEN).length > 0,
        retiredRules: new Map([
            ...runState.retiredRules,
            ...finalProofs.map(({ component, restores }) => [component, restores.flat()] as const),
        ]),
    });
    return { ...context, declared };
}

/** A plan that has certificates stores only a summary of its other inputs. The proofs beside it store them in full. */
function decodePlan(plan: ExportedResource, stack: Resources): object {
    const proofs = filterByToken(stack, PROOF_TOKEN).filter(
        ({ parent, isPendingDelete }) => parent === plan.parent && !isPendingDelete,
    );
    const sources = parsePlans([plan, ...proofs].map(decodeState));
    return {
        ...decodeState(plan),
        rules: sources.flatMap(({ rules }) => rules),
        protect: sources.flatMap(({ protect }) => protect),
    };
}

function decodeState({ outputs }: ExportedResource): object {
    // The cast is safe: `fromEngine` turns an object into an object.
    return storedCertificates.unpack(fromEngine(outputs) as typeof outputs);
}

function getEvidence({ outputs }: ExportedResource): Evidence {
    return extractAccountEvidence(outputs);
}

function getAccountId(resource: ExportedResource): string | undefined {
    return getEvidence(resource).accountId;
}

/** @throws PortcullisError `InvalidConfiguration` if the resource changes its provider in a run without checkpoints */
export async function assertProviderCanChange(
    token: string,
    state: object,
    context: RunContext,
): Promise<void> {
    if (!/^(1|true)$/i.test(process.env.PULUMI_SKIP_CHECKPOINTS ?? "")) return;
    const evidence = extractAccountEvidence(state);
    // If the CLI cannot read the state, the former provider refuses to delete.
    const stored = filterByToken(await readStack(context).catch(() => []), token).filter(({ outputs }) =>
        isSameJson(extractAccountEvidence(outputs), evidence),
    );
    const { isPlugin, provider: name } = context.declared;
    const withoutVersion = (provider = "default"): string => provider.replace(/^default_\d.*/, "default");
    const isOwn = ({ type, provider }: ExportedResource): boolean =>
        type.startsWith(`${PACKAGE}:`) === isPlugin && withoutVersion(provider) === withoutVersion(name);
    if (stored.length === 0 || stored.some(isOwn)) return;
    throw new PortcullisError({
        code: "InvalidConfiguration",
        problem:
            "This update changes the resource's provider, and the former provider needs Pulumi's checkpoints to delete anything safely.",
        remedy: "Run this one update without PULUMI_SKIP_CHECKPOINTS.",
    });
}
