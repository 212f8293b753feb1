/**
 * Implements the ApiAccessPolicy resource, which sets an OUTSCALE account's maximum key lifetime, its trusted session
 * (`requireTrustedEnv`) and its secure mode. It leaves alone a setting that the program does not mention.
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
import { accountRecordSchema, readPolicy, readPolicyForPlan } from "./account-record";
import { CACHED, type OutscaleApi } from "../api/client";
import { getApiForDeletion, notRestoredError } from "../lockout/deletion";
import { getResourceApi, getApiForRefresh, getProbeCertificate } from "../lockout/fallback-certificates";
import { limitSchema, NO_LIMIT, toMaxExpirationDuration, toMaxExpirationSeconds } from "./inputs";
import { certificateFields, clientCertificateSchema } from "../schemas";
import type { Takeover } from "../takeover";
import {
    describeBlockingKey,
    describeBlockingRule,
    isStricter,
    combineLoosest,
    isSamePolicy,
    keepPrerequisites,
    undoPolicy,
    type BlockingKey,
    type Policy,
} from "./trusted-session";
import { runIfOnline } from "../binding/online";
import { listStackKeys, reviewSecureMode, UNREAD_KEYS } from "./secure-mode";
import { applyPolicy, KEY_REMEDY, RULE_REMEDY } from "./write-policy";
import { toWarnings } from "../../shared/access/result";
import { nameArgument } from "../../shared/text/naming";

const schema = z.object({
    maxAccessKeyExpiration: limitSchema,
    requireTrustedEnv: z.boolean().optional(),
    secureMode: z.boolean().optional(),
    allowLockout: z.string().optional(),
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
    /** The declared policy, in which an omitted setting is off. Present only if the account has another. */
    readonly applied?: Policy | undefined;
    /** The omitted settings that were on in `found`. `delete` does not restore them. */
    readonly leftAlone?: readonly (keyof Policy)[] | undefined;
}

const SETTINGS = ["maxAccessKeyExpiration", "requireTrustedEnv", "secureMode"] as const;
const OFF: Policy = { maxAccessKeyExpirationSeconds: 0, requireTrustedEnv: false };

/** Every account always has exactly one policy, so `create` modifies that policy and `delete` restores the original. */
export const apiAccessPolicy: ResourceType<ApiAccessPolicyInputs, ApiAccessPolicyState, OutscaleApi> = {
    token: "outscale:ApiAccessPolicy",
    schema,

    check(given, _now, lastInputs) {
        const { inputs, failures } = checkInputs(schema, given, (planned) =>
            findPlannedObstacles(planned, lastInputs),
        );
        const isImplied = inputs.secureMode === true && inputs.requireTrustedEnv === undefined;
        return { inputs: isImplied ? { ...inputs, requireTrustedEnv: true } : inputs, failures };
    },

    /** AccountMfa's own policy skips this: its plan has reviewed the secure mode. */
    async checkInRun(given, lastInputs, context) {
        const result = apiAccessPolicy.check(given, context.now(), lastInputs);
        const { secureMode, onlyRelax, allowLockout, clientCertificates, plan } = result.inputs;
        const isOn = secureMode === true;
        const isMentioned = (secureMode ?? lastInputs.secureMode) !== undefined;
        if (
            result.failures.length > 0 ||
            !isMentioned ||
            secureMode === UNKNOWN ||
            (isOn && onlyRelax === true)
        )
            return result;
        const own = z.object(certificateFields).safeParse({ clientCertificates, plan }).data;
        const review = await runIfOnline(context, async (online) => {
            const client = getResourceApi(online, ...(own ? [own] : []));
            const live = await readPolicyForPlan(client, context.declared.isDeployment);
            if (live === undefined) return undefined;
            const isLeftAlone = secureMode === undefined && lastInputs.secureMode !== true;
            if ((live.secureMode === true) === isOn || isLeftAlone) return {};
            const declaredIds = isOn ? await listStackKeys(context) : [];
            const token = typeof allowLockout === "string" ? allowLockout : undefined;
            return reviewSecureMode({ isOn, declaredIds, allowLockout: token }, { ...online, client });
        });
        return {
            ...result,
            ...(review ?? (isOn !== (lastInputs.secureMode === true) && { note: UNREAD_KEYS })),
        };
    },

    diff(state, inputs) {
        const applied = state.applied ? toInputs(state.applied) : state;
        const differs = (from: PolicyInputs, name: (typeof SETTINGS)[number]): boolean =>
            findChangedProperties(from, inputs, [name], { maxAccessKeyExpiration: isSameDuration }).length >
            0;
        const isChanged = (name: (typeof SETTINGS)[number]): boolean => {
            const wasOn = !isSamePolicy(toPolicy({ [name]: applied[name] }), OFF);
            if (inputs[name] === undefined) return wasOn;
            const isOff = inputs[name] === false || inputs[name] === NO_LIMIT;
            return isOff
                ? wasOn || !isSamePolicy(toPolicy({ [name]: state[name] }), OFF)
                : differs(applied, name) || differs(state, name);
        };
        const others = [
            "onlyRelax",
            "blocking",
            "blockingRules",
            "record",
            "probe",
            "clientCertificates",
        ] as const;
        return {
            changed: [...SETTINGS.filter(isChanged), ...findChangedProperties(state, inputs, others)],
            replaces: [],
        };
    },

    /** Detects what the state lacks: a change by hand, or by an update that did not finish. */
    async drift(_id, state, inputs, context) {
        if (inputs.onlyRelax) return NOTHING_CHANGED;
        const live = await readPolicy(getResourceApi(context, inputs, state), CACHED);
        return isSamePolicy(live, toPolicy(inputs, live))
            ? NOTHING_CHANGED
            : { changed: SETTINGS, replaces: [] };
    },

    async create(inputs, context) {
        const api = getResourceApi(context, inputs);
        refuseDuplicatePolicies(context);
        const found = inputs.record?.policy ?? (await readPolicy(api));
        return { id: "policy", state: await setPolicy(inputs, { found }, { ...context, client: api }) };
    },

    async read(id, state, context) {
        const live = await readPolicy(await getApiForRefresh(context, state), CACHED);
        // With `onlyRelax`, a live policy that is no stricter than the declared one is not drift.
        const isSame = state.onlyRelax
            ? !isStricter(live, keepPrerequisites(toPolicy(state, live), live))
            : isSamePolicy(live, toPolicy(state));
        return { id, state: isSame ? state : withLivePolicy(state, state.applied ?? toPolicy(state), live) };
    },

    update(_id, state, inputs, context) {
        refuseDuplicatePolicies(context);
        const last = { found: state.found, applied: state.applied ?? toPolicy(state) };
        return setPolicy(inputs, last, { ...context, client: getResourceApi(context, inputs, state) });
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

/** A setting that has left the program gets its original value, unless that is stricter. */
async function setPolicy(
    inputs: ApiAccessPolicyInputs,
    { found, applied }: Pick<ApiAccessPolicyState, "found" | "applied">,
    context: Context<OutscaleApi>,
): Promise<ApiAccessPolicyState> {
    const choose = (live: Policy): Policy => {
        const base =
            applied && !inputs.onlyRelax ? combineLoosest(undoPolicy(found, applied, live), live) : live;
        const desired = toPolicy(inputs, base);
        if (desired.secureMode === true && inputs.requireTrustedEnv === false) throw undeclaredModeError();
        return keepPrerequisites(inputs.onlyRelax ? combineLoosest(desired, live) : desired, live);
    };
    const live = await applyPolicy(
        choose,
        { ...inputs, probe: getProbeCertificate(context, inputs) },
        context,
    );
    if (inputs.onlyRelax) return { ...inputs, found };
    const [declared, kept] = [toPolicy(inputs), toPolicy(inputs, found)];
    const leftAlone = (["maxAccessKeyExpirationSeconds", "requireTrustedEnv"] as const).filter(
        (key) => declared[key] !== kept[key],
    );
    const state = {
        ...inputs,
        requireTrustedEnv: declared.requireTrustedEnv,
        found,
        ...(leftAlone.length > 0 && { leftAlone }),
    };
    return isSamePolicy(live, declared) ? state : withLivePolicy(state, declared, live);
}

function withLivePolicy(state: ApiAccessPolicyState, applied: Policy, live: Policy): ApiAccessPolicyState {
    const { maxAccessKeyExpiration: _limit, secureMode: _mode, applied: _applied, ...kept } = state;
    return { ...kept, ...toInputs(live), ...(!isSamePolicy(applied, live) && { applied }) };
}

function undeclaredModeError(): PortcullisError {
    return new PortcullisError({
        code: "AmbiguousMatch",
        property: "requireTrustedEnv",
        problem:
            "The account is in the secure mode, which needs the trusted session, and which the program does not mention.",
        remedy: `To turn both off, set ${nameArgument("secureMode", "false")}. To keep both, leave out ${nameArgument("requireTrustedEnv")}. The policy was not changed.`,
    });
}

/** Puts back the original value of each setting, unless somebody else has changed that setting since. */
async function restorePolicy(
    state: ApiAccessPolicyState,
    api: OutscaleApi,
    context: Context<OutscaleApi>,
): Promise<void> {
    const original = {
        ...state.found,
        ...Object.fromEntries((state.leftAlone ?? []).map((key) => [key, OFF[key]])),
    };
    const choose = (live: Policy): Policy => undoPolicy(original, state.applied ?? toPolicy(state), live);
    const restored = await applyPolicy(choose, state, { ...context, client: api });
    if (isSamePolicy(restored, state.found)) return;
    const text = `The API access policy keeps what was changed outside this stack. Now: ${formatPolicy(restored)}. Originally: ${formatPolicy(state.found)}.`;
    context.log?.(toWarnings([text]));
}

export const policyTakeover: Takeover<ApiAccessPolicyInputs> = {
    async review({ maxAccessKeyExpiration, requireTrustedEnv, secureMode }, read) {
        const inputs: PlannedInputs<PolicyInputs> = { maxAccessKeyExpiration, requireTrustedEnv, secureMode };
        if (!isKnown<PolicyInputs>(inputs)) return undefined;
        const live = await read(readPolicy);
        if (live === undefined || !isStricter(live, toPolicy(inputs, live))) return undefined;
        return `The account's API access policy is stricter than the program's, and will be relaxed. Now: ${formatPolicy(live)}.`;
    },
};

function formatPolicy({
    maxAccessKeyExpirationSeconds: seconds,
    requireTrustedEnv,
    secureMode,
}: Policy): string {
    const keys = seconds === 0 ? "keys need not expire" : `keys expire within ${seconds} seconds`;
    return secureMode === true
        ? `${keys}, in the secure mode`
        : `${keys}, ${requireTrustedEnv ? "with" : "without"} a trusted session`;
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

type PolicyInputs = Pick<ApiAccessPolicyInputs, (typeof SETTINGS)[number]>;

/** @param omitted has the settings that the inputs do not mention */
function toPolicy({ maxAccessKeyExpiration: limit, ...inputs }: PolicyInputs, omitted = OFF): Policy {
    return {
        maxAccessKeyExpirationSeconds:
            limit === undefined ? omitted.maxAccessKeyExpirationSeconds : toMaxExpirationSeconds(limit),
        requireTrustedEnv: inputs.requireTrustedEnv ?? omitted.requireTrustedEnv,
        ...((inputs.secureMode ?? omitted.secureMode) === true && { secureMode: true }),
    };
}

function toInputs({ maxAccessKeyExpirationSeconds, ...modes }: Policy): PolicyInputs {
    const limit = toMaxExpirationDuration(maxAccessKeyExpirationSeconds);
    return { ...modes, ...(limit !== undefined && { maxAccessKeyExpiration: limit }) };
}

/**
 * Returns the failures that a preview can detect: the blocking keys and rules that KeyAudit reported, and a trusted
 * session without a maximum key lifetime.
 */
function findPlannedObstacles(
    inputs: PlannedInputs<ApiAccessPolicyInputs>,
    lastInputs: unknown,
): readonly CheckFailure[] {
    const { requireTrustedEnv, secureMode, maxAccessKeyExpiration, blocking, blockingRules: rules } = inputs;
    const hasLimit = maxAccessKeyExpiration !== undefined && maxAccessKeyExpiration !== NO_LIMIT;
    if (secureMode === true && requireTrustedEnv === false)
        return [
            {
                property: "secureMode",
                reason: `The secure mode needs the trusted session. Leave out ${nameArgument("requireTrustedEnv")}.`,
            },
        ];
    if ((requireTrustedEnv === true || secureMode === true) && !hasLimit) {
        const reason = `${secureMode === true ? "The secure mode" : "A trusted session"} requires a maximum lifetime for access keys. Set one, for example "90d".`;
        return [{ property: "maxAccessKeyExpiration", reason }];
    }
    const lastParsed = schema.safeParse(lastInputs);
    const wasDeployed = lastParsed.success && Object.keys(lastInputs ?? {}).length > 0;
    const desired: PlannedInputs<PolicyInputs> = { maxAccessKeyExpiration, requireTrustedEnv, secureMode };
    // Obstacles only matter if the policy becomes stricter than in the last deployment.
    const isNoStricter =
        wasDeployed &&
        isKnown<PolicyInputs>(desired) &&
        !isStricter(toPolicy(desired), toPolicy(lastParsed.data));
    if (inputs.onlyRelax === true || isNoStricter) return [];
    const keyObstacles = blocking === UNKNOWN || !hasLimit ? [] : blocking;
    const ruleObstacles = rules === UNKNOWN || requireTrustedEnv !== true || secureMode === true ? [] : rules;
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
