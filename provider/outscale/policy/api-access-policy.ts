/**
 * Implements the ApiAccessPolicy resource, which sets an OUTSCALE account's maximum key lifetime and enables its
 * trusted session (`requireTrustedEnv`). In a trusted session, only the calls that manage access need a client
 * certificate.
 */
import { z } from "zod";
import { findChangedProperties } from "../../engine/changes";
import { isSameDuration } from "../../shared/duration";
import { parseValidItems } from "../../engine/declarations";
import { PortcullisError } from "../../shared/errors";
import { checkInputs, isKnown } from "../../engine/inputs";
import {
    NOTHING_CHANGED,
    UNKNOWN,
    type CheckFailure,
    type Context,
    type PlannedInputs,
    type ResourceType,
} from "../../engine/resource";
import { listAllKeys } from "../access-key/account-keys";
import { readAccess } from "../lockout/account-access";
import { accountRecordSchema, readPolicy } from "./account-record";
import { CACHED, type OutscaleApi } from "../api/client";
import { getApiForDeletion, notRestoredError } from "../lockout/deletion";
import { getResourceApi, getApiForRefresh, getProbeCertificate } from "../lockout/fallback-certificates";
import { toMaxExpirationDuration, maxExpirationSchema, toMaxExpirationSeconds } from "./inputs";
import { probeAccess } from "../lockout/probe";
import { certificateFields, clientCertificateSchema } from "../schemas";
import type { Takeover } from "../takeover";
import {
    describeObstacles,
    describeBlockingKey,
    describeBlockingRule,
    isStricter,
    combineLoosest,
    isSamePolicy,
    undoPolicy,
    type BlockingKey,
    type Policy,
} from "./trusted-session";
import { toWarnings } from "../../shared/access/result";
import { nameArgument, quoteArgument } from "../../shared/text/naming";

const schema = z.object({
    maxAccessKeyExpiration: maxExpirationSchema,
    requireTrustedEnv: z.boolean().default(false),
    onlyRelax: z.boolean().default(false),
    blocking: z
        .array(z.object({ accessKeyId: z.string(), userName: z.string().optional(), reason: z.string() }))
        .default([]),
    blockingRules: z.array(z.string()).default([]),
    record: accountRecordSchema.optional(),
    probe: clientCertificateSchema.optional(),
    ...certificateFields,
});

/**
 * With `onlyRelax`, the resource never tightens the policy. `probe` is a client certificate for test calls. A KeyAudit
 * resource supplies three inputs: `blocking` and `blockingRules` list the access keys and the rules that prevent a
 * stricter policy, and `record` holds the account's original policy. `clientCertificates` are fallbacks for the
 * provider's own calls. `plan` names an ApiAccessPlan resource that supplies those certificates instead.
 */
export type ApiAccessPolicyInputs = Readonly<z.output<typeof schema>>;

export interface ApiAccessPolicyState extends ApiAccessPolicyInputs {
    /** The original policy, as this resource found it on the account. `delete` restores it. */
    readonly found: Policy;
    /** The policy that this resource set. Present only after a refresh that found another. */
    readonly applied?: Policy | undefined;
}

/** Every account always has exactly one policy, so `create` modifies that policy and `delete` restores the original. */
export const apiAccessPolicy: ResourceType<ApiAccessPolicyInputs, ApiAccessPolicyState, OutscaleApi> = {
    token: "outscale:ApiAccessPolicy",
    schema,

    check: (inputs, _now, lastInputs) =>
        checkInputs(schema, inputs, (planned) => findPlannedObstacles(planned, lastInputs)),

    diff: (state, inputs) => ({
        changed: findChangedProperties(
            state,
            inputs,
            [
                "maxAccessKeyExpiration",
                "requireTrustedEnv",
                "onlyRelax",
                "blocking",
                "blockingRules",
                "record",
                "probe",
                "clientCertificates",
            ],
            { maxAccessKeyExpiration: isSameDuration },
        ),
        replaces: [],
    }),

    /** Detects what the state lacks: a change by hand, or by an update that did not finish. */
    async drift(_id, state, inputs, context) {
        if (inputs.onlyRelax) return NOTHING_CHANGED;
        const live = await readPolicy(getResourceApi(context, inputs, state), CACHED);
        if (isSamePolicy(live, toPolicy(inputs))) return NOTHING_CHANGED;
        return { changed: ["maxAccessKeyExpiration", "requireTrustedEnv"], replaces: [] };
    },

    async create(inputs, context) {
        const api = getResourceApi(context, inputs);
        refuseDuplicatePolicies(context);
        const originalPolicy = inputs.record?.policy ?? (await readPolicy(api));
        const probe = getProbeCertificate(context, inputs);
        await applyPolicy(toPolicy(inputs), { ...inputs, probe }, api, context);
        return { id: "policy", state: { ...inputs, found: originalPolicy } };
    },

    async read(id, state, context) {
        const api = await getApiForRefresh(context, state);
        const livePolicy = await readPolicy(api, CACHED);
        // With `onlyRelax`, a live policy that is no stricter than the declared one is not drift.
        if (state.onlyRelax && !isStricter(livePolicy, toPolicy(state))) return { id, state };
        const { maxAccessKeyExpiration: _recordedLimit, applied = toPolicy(state), ...kept } = state;
        const rest = isSamePolicy(applied, livePolicy) ? kept : { ...kept, applied };
        const limit = toMaxExpirationDuration(livePolicy.maxAccessKeyExpirationSeconds);
        const limitField = limit === undefined ? {} : { maxAccessKeyExpiration: limit };
        return { id, state: { ...rest, ...limitField, requireTrustedEnv: livePolicy.requireTrustedEnv } };
    },

    async update(_id, state, inputs, context) {
        refuseDuplicatePolicies(context);
        const api = getResourceApi(context, inputs, state);
        const probe = getProbeCertificate(context, inputs);
        await applyPolicy(toPolicy(inputs), { ...inputs, probe }, api, context);
        return { ...inputs, found: state.found };
    },

    async delete(_id, state, context) {
        if (state.onlyRelax) return;
        const api = getApiForDeletion(context, state);
        // If the program declares the policy under another name, that resource takes over restoring the original.
        const [otherResource] = listEnforcingPolicies(context);
        if (otherResource === undefined) return restorePolicy(state, api, context);
        const otherKnowsOriginal =
            otherResource.record !== undefined && isSamePolicy(otherResource.record.policy, state.found);
        if (otherKnowsOriginal || isSamePolicy(state.found, await readPolicy(api))) return;
        const conflict =
            "declares it under another name, and that resource has no record of the original policy";
        throw notRestoredError("The API access policy", conflict);
    },
};

/** Puts back the original value of each setting, unless somebody else has changed that setting since. */
async function restorePolicy(
    state: ApiAccessPolicyState,
    api: OutscaleApi,
    context: Context<OutscaleApi>,
): Promise<void> {
    const restored = undoPolicy(state.found, state.applied ?? toPolicy(state), await readPolicy(api));
    await applyPolicy(restored, state, api, context);
    if (isSamePolicy(restored, state.found)) return;
    const text = `The API access policy keeps what was changed outside this stack. Now: ${formatPolicy(restored)}. Originally: ${formatPolicy(state.found)}.`;
    context.log?.(toWarnings([text]));
}

export const policyTakeover: Takeover<ApiAccessPolicyInputs> = {
    async review({ maxAccessKeyExpiration, requireTrustedEnv }, read) {
        const inputs: PlannedInputs<PolicyInputs> = { maxAccessKeyExpiration, requireTrustedEnv };
        if (!isKnown<PolicyInputs>(inputs)) return undefined;
        const live = await read(readPolicy);
        if (live === undefined || !isStricter(live, toPolicy(inputs))) return undefined;
        return `The account's API access policy is stricter than the program's, and will be relaxed. Now: ${formatPolicy(live)}.`;
    },
};

function formatPolicy({ maxAccessKeyExpirationSeconds: seconds, requireTrustedEnv }: Policy): string {
    const keys = seconds === 0 ? "keys need not expire" : `keys expire within ${seconds} seconds`;
    return `${keys}, ${requireTrustedEnv ? "with" : "without"} a trusted session`;
}

/** Returns the inputs of the program's ApiAccessPolicy resources, except those with `onlyRelax`. */
function listEnforcingPolicies({ declared }: Context<OutscaleApi>): readonly ApiAccessPolicyInputs[] {
    const policies = parseValidItems(schema, declared.listInputs(apiAccessPolicy.token));
    return policies.filter(({ onlyRelax }) => !onlyRelax);
}

export function refuseDuplicatePolicies(context: Context<OutscaleApi>, stillToDeclare = 0): void {
    if (listEnforcingPolicies(context).length + stillToDeclare < 2) return;
    throw new PortcullisError({
        code: "AmbiguousMatch",
        problem: "The program declares the API access policy more than once, but an account has only one.",
        remedy: "Declare one ApiAccessPolicy, or one AccountMfa with a trusted session, for each account. The policy was not changed.",
    });
}

type PolicyInputs = Pick<ApiAccessPolicyInputs, "maxAccessKeyExpiration" | "requireTrustedEnv">;

function toPolicy({ maxAccessKeyExpiration, requireTrustedEnv }: PolicyInputs): Policy {
    return {
        maxAccessKeyExpirationSeconds: toMaxExpirationSeconds(maxAccessKeyExpiration),
        requireTrustedEnv,
    };
}

type ApplyOptions = Pick<ApiAccessPolicyInputs, "probe"> & Partial<Pick<ApiAccessPolicyInputs, "onlyRelax">>;

/**
 * Sets the policy. Refuses a stricter policy if a key, rule or certificate blocks it. If the new policy requires a
 * trusted session, makes a test call with the `probe` certificate, and restores the previous policy if the call fails.
 */
function applyPolicy(
    requested: Policy,
    { probe, onlyRelax = false }: ApplyOptions,
    api: OutscaleApi,
    context: Context<OutscaleApi>,
): Promise<void> {
    return api.runExclusively(async () => {
        const current = await readPolicy(api);
        const desired = onlyRelax ? combineLoosest(requested, current) : requested;
        if (isSamePolicy(desired, current)) return;
        if (isStricter(desired, current))
            await refuseObstacles(desired, current, probe, { ...context, client: api });
        await writePolicy(api, desired);
        if (!desired.requireTrustedEnv || probe === undefined) return;
        const probeApi = api.withOnlyCertificate(probe);
        const refusal = await probeAccess(probeApi, context).catch((error: unknown) => error);
        if (refusal === undefined) return;
        await writePolicy(api, current);
        throw new PortcullisError({
            code: "ProofFailed",
            problem:
                "No call with the client certificate succeeded in the trusted session, so the previous policy was restored.",
            remedy: "Check the rule that should admit the certificate, then run again.",
            cause: refusal,
        });
    });
}

async function writePolicy(api: OutscaleApi, policy: Policy): Promise<void> {
    await api.call("UpdateApiAccessPolicy", {
        MaxAccessKeyExpirationSeconds: policy.maxAccessKeyExpirationSeconds,
        RequireTrustedEnv: policy.requireTrustedEnv,
    });
}

/** Throws one error for all obstacles on the live account, so that the user can fix them before the next run. */
async function refuseObstacles(
    desired: Policy,
    current: Policy,
    probe: ApplyOptions["probe"],
    context: Context<OutscaleApi>,
): Promise<void> {
    const { maxAccessKeyExpirationSeconds: maxSeconds, requireTrustedEnv: isTrusted } = desired;
    const keys = maxSeconds === 0 ? [] : await listAllKeys(context.client);
    const rules = isTrusted ? (await readAccess(context.client, [])).rules : [];
    const found = describeObstacles(keys, rules, maxSeconds, context);
    const certificate = isTrusted && (await findCertificateProblem(probe, found.rules.length === 0, context));
    const obstacles = [
        { problems: found.keys, remedy: `For a key: ${KEY_REMEDY}` },
        { problems: found.ownKey, remedy: PROVIDER_KEY_REMEDY },
        { problems: found.rules, remedy: `For a rule: ${RULE_REMEDY}` },
        { problems: certificate ? [certificate] : [], remedy: CERTIFICATE_REMEDY },
    ].filter(({ problems }) => problems.length > 0);
    if (obstacles.length === 0) return;
    throw new PortcullisError({
        code: "Lockout",
        problem: `Refused to ${describeChange(desired, current)}: ${obstacles.flatMap(({ problems }) => problems).join(" ")}`,
        remedy: `${obstacles.map(({ remedy }) => remedy).join(" ")} The policy was not changed.`,
    });
}

/**
 * Returns why no client certificate would work in a trusted session, or undefined if one would. Tests `probe` if it is
 * set. Otherwise, it is enough that the provider's own calls already use a certificate.
 */
async function findCertificateProblem(
    probe: ApplyOptions["probe"],
    allRulesRequireCertificate: boolean,
    { client: api, sleep }: Context<OutscaleApi>,
): Promise<string | undefined> {
    if (probe === undefined) {
        // If every rule requires a certificate, the provider's earlier calls can only have succeeded with one.
        if (allRulesRequireCertificate || api.hasCertificate) return undefined;
        return "There is no client certificate to call with.";
    }
    if ((await probeAccess(api.withOnlyCertificate(probe), { sleep })) === undefined) return undefined;
    return `A call with the client certificate (${nameArgument("probe")}) was refused by the access rules.`;
}

function describeChange(desired: Policy, current: Policy): string {
    if (desired.requireTrustedEnv && !current.requireTrustedEnv) return "require a trusted session";
    return `limit the lifetime of access keys to ${desired.maxAccessKeyExpirationSeconds} seconds`;
}

const PROVIDER_KEY_REMEDY = `For the provider's own key: extend it with a duration in ${quoteArgument("expire")} of \`KeyAudit\` or of AccountMfa's ${quoteArgument("trustedSession")}, or configure another key of the root user.`;
const CERTIFICATE_REMEDY = `For the certificate: set ${quoteArgument("probe")}, or AccountMfa's ${quoteArgument("operator")}, to one that a rule admits, or configure one for the provider.`;
const KEY_REMEDY = `Set an expiration date below the maximum, or remove the key. \`KeyAudit\` or AccountMfa's ${quoteArgument("trustedSession")} can do either, by the key's id.`;
const RULE_REMEDY = "Retire the rule, or add a CA to it, in an earlier deployment.";

/**
 * Returns the failures that a preview can detect: the blocking keys and rules that KeyAudit reported, and a trusted
 * session without a maximum key lifetime.
 */
function findPlannedObstacles(
    inputs: PlannedInputs<ApiAccessPolicyInputs>,
    lastInputs: unknown,
): readonly CheckFailure[] {
    const { requireTrustedEnv, maxAccessKeyExpiration, blocking, blockingRules: rules } = inputs;
    const requiresTrustedSession = requireTrustedEnv === true;
    if (requiresTrustedSession && maxAccessKeyExpiration === undefined) {
        const reason =
            'A trusted session requires a maximum lifetime for access keys. Set one, for example "90d".';
        return [{ property: "maxAccessKeyExpiration", reason }];
    }
    const lastParsed = schema.safeParse(lastInputs);
    const wasDeployed = lastParsed.success && Object.keys(lastInputs ?? {}).length > 0;
    const desired: PlannedInputs<PolicyInputs> = { maxAccessKeyExpiration, requireTrustedEnv };
    // Obstacles only matter if the policy becomes stricter than in the last deployment.
    const isNoStricter =
        wasDeployed &&
        isKnown<PolicyInputs>(desired) &&
        !isStricter(toPolicy(desired), toPolicy(lastParsed.data));
    if (inputs.onlyRelax === true || isNoStricter) return [];
    const keyObstacles = blocking === UNKNOWN || maxAccessKeyExpiration === undefined ? [] : blocking;
    const ruleObstacles = rules === UNKNOWN || !requiresTrustedSession ? [] : rules;
    const toFailure = (property: string, obstacle: string, remedy: string): CheckFailure => ({
        property,
        reason: `${obstacle} ${remedy} If you have already done that elsewhere, run \`pulumi refresh\`. The policy was not changed.`,
    });
    return [
        ...keyObstacles
            .filter((key) => isKnown<BlockingKey>(key))
            .map((key) => toFailure("blocking", describeBlockingKey(key), KEY_REMEDY)),
        ...ruleObstacles
            .filter((rule) => typeof rule === "string")
            .map((rule) => toFailure("blockingRules", describeBlockingRule(rule), RULE_REMEDY)),
    ];
}
