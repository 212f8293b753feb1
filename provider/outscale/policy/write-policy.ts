/** Writes an account's API access policy, unless a key, a rule or the service's own answer speaks against it. */
import { PortcullisError } from "../../shared/errors";
import { nameArgument, quoteArgument } from "../../shared/text/naming";
import { listAllKeys } from "../access-key/account-keys";
import { OutscaleError, type ClientCertificate, type OutscaleApi } from "../api/client";
import { readAccess, type ApiContext } from "../lockout/account-access";
import { ENFORCEMENT_DELAY_MS, probeAccess } from "../lockout/probe";
import { readCasIfOffered, readRules } from "../rule/rule-calls";
import { readPolicy } from "./account-record";
import { decideSecureMode } from "./secure-mode";
import { describeObstacles, isSamePolicy, isStricter, type Policy } from "./trusted-session";

interface ApplyOptions {
    /** A client certificate for test calls. */
    readonly probe?: ClientCertificate | undefined;
    readonly allowLockout?: string | undefined;
}

/**
 * Sets the policy that `choose` makes of the live one, and returns it. If Pulumi's own calls then fail in a trusted
 * session or the secure mode, it restores the previous policy.
 */
export function applyPolicy(
    choose: (live: Policy) => Policy,
    options: ApplyOptions,
    context: ApiContext,
): Promise<Policy> {
    const { client: api } = context;
    return api.runExclusively(async () => {
        const current = await readPolicy(api);
        const desired = choose(current);
        if (isSamePolicy(desired, current)) return current;
        if (isStricter(desired, current)) await refuseObstacles(desired, current, options.probe, context);
        if (desired.secureMode === true && current.secureMode !== true)
            await turnOnSecureMode(desired, current, options, context);
        else {
            await writePolicy(api, desired);
            if (desired.requireTrustedEnv && options.probe)
                await testOrRestore(current, options.probe, context);
        }
        return desired;
    });
}

async function testOrRestore(previous: Policy, probe: ClientCertificate, context: ApiContext): Promise<void> {
    const refusal = await probeAccess(context.client.withOnlyCertificate(probe), context).catch(
        (error: unknown) => error,
    );
    if (refusal === undefined) return;
    await writePolicy(context.client, previous);
    throw new PortcullisError({
        code: "ProofFailed",
        problem:
            "No call with the client certificate succeeded in the trusted session, so the previous policy was restored.",
        remedy: "Check the rule that should admit the certificate, then run again.",
        cause: refusal,
    });
}

const WITHOUT_MODE = `Take ${quoteArgument("secureMode")} out of the program: its rules and expiring keys guard the account without it.`;

/** OUTSCALE documents neither which rules the mode allows, nor which calls it restricts. */
async function turnOnSecureMode(
    desired: Policy,
    current: Policy,
    { allowLockout }: ApplyOptions,
    context: ApiContext,
): Promise<void> {
    const { client: api, now, sleep } = context;
    const keys = await listAllKeys(api);
    const [failure] = decideSecureMode(
        { isOn: true, declaredIds: [], allowLockout },
        keys,
        api.accessKeyId,
        now(),
    ).failures;
    if (failure !== undefined)
        throw new PortcullisError({ code: "Lockout", problem: failure.reason, remedy: "" });
    await writePolicy(api, desired).catch(async (cause: unknown) => {
        const isRefused = cause instanceof OutscaleError && cause.status < 500 && cause.status !== 429;
        if (!isRefused || (await readRules(api)).every(({ CaIds }) => CaIds.length > 0)) throw cause;
        const problem = `${cause.problem} The secure mode may need a CA in every rule, and some name none. The policy was not changed.`;
        throw new PortcullisError({ code: "ServiceError", problem, remedy: WITHOUT_MODE, cause });
    });
    // The lock-out of Pulumi's own key is confirmed.
    if (!keys.some(({ accessKeyId, isTrusted }) => accessKeyId === api.accessKeyId && isTrusted === true))
        return;
    await sleep(ENFORCEMENT_DELAY_MS);
    try {
        for (const read of [readRules, readPolicy, listAllKeys]) await read(api);
        if (api.storedCas.size > 0) await readCasIfOffered(api);
    } catch (cause) {
        if (!(cause instanceof OutscaleError) || ![400, 401, 403].includes(cause.status)) throw cause;
        const isRestored = await writePolicy(api, current).then(
            () => true,
            () => false,
        );
        throw new PortcullisError({
            code: "ProofFailed",
            problem: `In the secure mode, Pulumi cannot read the account. ${cause.problem} ${isRestored ? "The previous policy was restored." : "It could not turn the mode off again."}`,
            remedy: `${isRestored ? "" : "Sign in to Cockpit, and turn it off there. "}${WITHOUT_MODE}`,
            cause,
        });
    }
}

async function writePolicy(api: OutscaleApi, policy: Policy): Promise<void> {
    await api.call("UpdateApiAccessPolicy", {
        MaxAccessKeyExpirationSeconds: policy.maxAccessKeyExpirationSeconds,
        RequireTrustedEnv: policy.requireTrustedEnv,
        RequireTrustedEnvSecureMode: policy.secureMode === true,
    });
}

/** Throws one error for all obstacles on the live account, so that the user can fix them before the next run. */
async function refuseObstacles(
    desired: Policy,
    current: Policy,
    probe: ApplyOptions["probe"],
    context: ApiContext,
): Promise<void> {
    const { maxAccessKeyExpirationSeconds: maxSeconds } = desired;
    // Which rules the secure mode allows is for OUTSCALE to say.
    const isTrusted = desired.requireTrustedEnv && desired.secureMode !== true;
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
    { client: api, sleep }: ApiContext,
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
    if (desired.secureMode === true && current.secureMode !== true) return "turn on the secure mode";
    if (desired.requireTrustedEnv && !current.requireTrustedEnv) return "require a trusted session";
    return `limit the lifetime of access keys to ${desired.maxAccessKeyExpirationSeconds} seconds`;
}

const PROVIDER_KEY_REMEDY = `For the provider's own key: extend it with a duration in ${quoteArgument("expire")} of \`KeyAudit\` or of AccountMfa's ${quoteArgument("trustedSession")}, or configure another key of the root user.`;
const CERTIFICATE_REMEDY = `For the certificate: set ${quoteArgument("probe")}, or AccountMfa's ${quoteArgument("operator")}, to one that a rule admits, or configure one for the provider.`;
export const KEY_REMEDY = `Set an expiration date below the maximum, or remove the key. \`KeyAudit\` or AccountMfa's ${quoteArgument("trustedSession")} can do either, by the key's id.`;
export const RULE_REMEDY = "Retire the rule, or add a CA to it, in an earlier deployment.";
