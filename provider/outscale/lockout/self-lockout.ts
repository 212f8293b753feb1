/**
 * Keeps a change to an API access rule from locking out Pulumi, which does not know its own source address. A risky
 * change gets a trial: it is applied, tested with a call, and undone if the call is refused. During the trial, a
 * temporary rule admits a "rescue" certificate, so that undoing always works (docs/adr/0023).
 */
import { createAuthorityCertificate } from "../../pki/x509/certificates";
import { issueClientCertificate } from "../../pki/issue";
import { generatePrivateKey } from "../../pki/x509/keys";
import { PortcullisError } from "../../shared/errors";
import { coversAllRanges } from "../../shared/ranges";
import { decideAccess, type AccessRule } from "./access-decision";
import { readAccess, type AccountAccess, type ApiRule, type ApiContext } from "./account-access";
import { CACHED, isRefusedByRules, type ClientCertificate, type OutscaleApi } from "../api/client";
import { listPlanCertificates } from "./fallback-certificates";
import { probeAccess } from "./probe";
import { listDeclaredAuthorities } from "./protected-identities";
import { createRule, overwriteRule, readCas, readRules, removeCa, removeRule } from "../rule/rule-calls";
import { toCriteria, type DescribedCriteria } from "../rule/rule-criteria";
import { getRunState } from "../run-state";
import { nameArgument, nameSetting } from "../../shared/text/naming";

const TRIAL_DESCRIPTION = "Portcullis: temporary, while a change is tried";
/** The wait between a rule change and the test call. OUTSCALE takes a moment to enforce a change. */
const ENFORCEMENT_DELAY_MS = 10_000;

export interface RuleChange {
    readonly id: string;
    /** The rule's new criteria; absent if the rule is deleted. */
    readonly criteria?: DescribedCriteria;
    /** Returns the rules as they would be after the change. */
    readonly simulate: (access: AccountAccess) => readonly AccessRule[];
    readonly execute: (api: OutscaleApi) => Promise<void>;
}

/**
 * Executes the change, after a trial if it might lock out Pulumi.
 * @throws PortcullisError `Lockout` if the trial fails; the rule is then restored
 */
export async function guardSelfLockout(change: RuleChange, context: ApiContext): Promise<void> {
    const { client } = context;
    if (!getRunState(context).preventsSelfLockout) return change.execute(client);
    const access = await readAccess(client, listDeclaredAuthorities(context), CACHED);
    const stackCertificates = listPlanCertificates(context);
    // The plan lists a configured certificate only if its rules admit it. Any other one always needs a trial.
    const usesConfiguredCertificate = stackCertificates.length === 0 && client.hasCertificate;
    const changedRules = access.rules.filter(({ id }) => id === change.id);
    const isSafe = keepsEveryAddress(changedRules, change.simulate(access), stackCertificates, context.now());
    if (isSafe && !usesConfiguredCertificate) return change.execute(client);
    return changeAfterTrial(change, stackCertificates[0], context);
}

/**
 * Checks that the change costs Pulumi no source address. The first certificate is the one for later runs, so it must
 * keep every address that the changed rules may have given it. In a rotation, the account may not admit it yet, and
 * Pulumi falls back on the others. Any certificate may take over their addresses.
 */
function keepsEveryAddress(
    changed: readonly AccessRule[],
    after: readonly AccessRule[],
    certificates: readonly Pick<ClientCertificate, "certificatePem">[],
    now: Date,
): boolean {
    const decide = (rules: readonly AccessRule[], certificatePem: string | undefined) =>
        decideAccess(rules, { name: "Pulumi", certificatePem }, now);
    const pems = [...new Set(certificates.map(({ certificatePem }) => certificatePem)), undefined];
    return [pems.slice(0, 1), pems].every((group) =>
        coversAllRanges(
            group.flatMap((pem) => decide(after, pem).admitted),
            group.flatMap((pem) => decide(changed, pem).possible),
        ),
    );
}

export function isTrialObject({ Description }: Pick<ApiRule, "Description">): boolean {
    return Description === TRIAL_DESCRIPTION;
}

/** Deletes the temporary rules and authorities of trials, including those that a killed run left behind. */
export async function removeTrialObjects(api: OutscaleApi): Promise<void> {
    for (const rule of (await readRules(api, CACHED)).filter(isTrialObject))
        await removeRule(api, rule.ApiAccessRuleId);
    for (const { CaId } of (await readCas(api, CACHED)).filter(isTrialObject)) await removeCa(api, CaId);
}

async function changeAfterTrial(
    { id, criteria, execute }: RuleChange,
    certificate: ClientCertificate | undefined,
    context: ApiContext,
): Promise<void> {
    const { client } = context;
    const rules = await readRules(client);
    const rule = rules.find(({ ApiAccessRuleId }) => ApiAccessRuleId === id);
    if (rule === undefined) return execute(client);
    const rescue = await createRescueCertificate(context.now());
    const request = { CaPem: rescue.authorityPem, Description: TRIAL_DESCRIPTION };
    const { Ca } = await client.call("CreateCa", request);
    const rescueOnlyCriteria = { caIds: [Ca.CaId], cns: [], ipRanges: [], description: TRIAL_DESCRIPTION };
    await createRule(client, rescueOnlyCriteria, rules);
    const rescueApi = client.withFallbackCertificate(rescue);
    try {
        // To try a deletion, make the rule admit only the rescue certificate, so that a rollback keeps the rule's id.
        await overwriteRule(rescueApi, id, criteria ?? rescueOnlyCriteria);
        await context.sleep(ENFORCEMENT_DELAY_MS);
        const pulumiApi = certificate ? client.withOnlyCertificate(certificate) : client;
        await pulumiApi.call("ReadApiAccessRules", {}).catch((error: unknown) => {
            const configuredKey = client.configuredCertificate?.privateKeyPem;
            const isOperator = certificate !== undefined && certificate.privateKeyPem !== configuredKey;
            throw isRefusedByRules(error) ? selfLockoutError(rule, isOperator, error) : error;
        });
    } catch (error) {
        await overwriteRule(rescueApi, id, toCriteria(rule));
        // Wait until the restored rule is enforced: until then, only the temporary rule admits Pulumi.
        await probeAccess(client, context);
        await removeTrialObjects(rescueApi);
        throw error;
    }
    await execute(client);
    await removeTrialObjects(client);
}

async function createRescueCertificate(now: Date): Promise<ClientCertificate & { authorityPem: string }> {
    const commonName = "Portcullis trial";
    const keyAlgorithm = "RSA-2048";
    const validityMs = 3_600_000; // One hour.
    const authorityKey = await generatePrivateKey(keyAlgorithm);
    const authorityPem = await createAuthorityCertificate({
        subject: { commonName: `${commonName} authority` },
        privateKeyPem: authorityKey,
        pathLength: 1,
        validity: validityMs,
        now,
    });
    const issuer = { authorityCertificatePem: authorityPem, authorityPrivateKeyPem: authorityKey };
    const issued = await issueClientCertificate(
        { ...issuer, commonName, keyAlgorithm, validity: validityMs },
        now,
    );
    return { authorityPem, certificatePem: issued.certificatePem, privateKeyPem: issued.privateKeyPem ?? "" };
}

function selfLockoutError(rule: ApiRule, isOperator: boolean, cause: unknown): PortcullisError {
    const remedy = isOperator
        ? `Set ${nameArgument("operator")} to a client that a rule admits from this address`
        : `Add a client whose private key Pulumi has, or configure a certificate that a rule admits (\`${nameSetting("x509CertPath")}\`, \`${nameSetting("x509KeyPath")}\`)`;
    return new PortcullisError({
        code: "Lockout",
        problem: `This change would lock out Pulumi itself: once the access rule ${rule.ApiAccessRuleId} "${rule.Description}" is changed or deleted, the account refuses Pulumi's calls from this address. The rule was restored.`,
        remedy: `${remedy}, or deploy from an address that the new rules admit.`,
        cause,
    });
}
