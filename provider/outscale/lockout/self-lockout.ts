/**
 * Keeps a change to an API access rule from locking out Pulumi, which does not know its own source address. A risky
 * change gets a trial: it is applied, tested with a call, and undone if the call is refused. During the trial, a
 * temporary rule admits a "rescue" certificate, so that undoing always works (docs/adr/0023). Without certificates
 * nothing could undo it, so the account's log tells the address (docs/adr/0114).
 */
import { createAuthorityCertificate } from "../../pki/x509/certificates";
import { issueClientCertificate } from "../../pki/issue";
import { generatePrivateKey } from "../../pki/x509/keys";
import { ignoreIf, PortcullisError } from "../../shared/errors";
import { ANY_IPV4, coversAllRanges, parseRange } from "../../shared/ranges";
import { decideAccess, type AccessRule } from "./access-decision";
import { readAccess, type AccountAccess, type ApiRule, type ApiContext } from "./account-access";
import { CACHED, isRefusedByRules, type ClientCertificate, type OutscaleApi } from "../api/client";
import { isPermissionDenied, isRemovedCall } from "../api/errors";
import { findOwnAddress } from "./own-address";
import { listPlanCertificates } from "./fallback-certificates";
import { ENFORCEMENT_DELAY_MS, probeAccess } from "./probe";
import { listDeclaredAuthorities } from "./protected-identities";
import {
    createRule,
    overwriteRule,
    readCasIfOffered,
    readRules,
    removeCa,
    removeRule,
} from "../rule/rule-calls";
import { findNarrowedCriteria, toCriteria, type DescribedCriteria } from "../rule/rule-criteria";
import { getRunState } from "../run-state";
import { nameArgument, nameSetting } from "../../shared/text/naming";

const TRIAL_DESCRIPTION = "Portcullis: temporary, while a change is tried";

export interface RuleChange {
    readonly id: string;
    /** The rule's new criteria; absent if the rule is deleted. */
    readonly criteria?: DescribedCriteria;
    /** Returns the rules as they would be after the change. */
    readonly simulate: (access: AccountAccess) => readonly AccessRule[];
    readonly execute: (api: OutscaleApi) => Promise<void>;
}

/** The changed rule as it is, and the rules after the change. */
interface Effect {
    readonly rule: AccessRule;
    readonly after: readonly AccessRule[];
}

/**
 * Executes the change, unless it locks out Pulumi.
 * @throws PortcullisError `Lockout`, with the rule as it was
 */
export async function guardSelfLockout(change: RuleChange, context: ApiContext): Promise<void> {
    const { client } = context;
    const access = await readAccess(client, listDeclaredAuthorities(context), CACHED);
    const [rule, after] = [access.rules.find(({ id }) => id === change.id), change.simulate(access)];
    if (rule === undefined || keepsEveryCaller({ rule, after })) return change.execute(client);
    const certificates = listPlanCertificates(context);
    const needsCertificate = rule.authorities.length > 0;
    if (getRunState(context).isWithoutCertificates || !client.hasCertificate) {
        if (!needsCertificate) await assertAddressAdmitted({ rule, after }, undefined, context);
        else if (client.hasCertificate) await assertAdmittedByKey(rule, context);
    } else if (
        !needsCertificate &&
        (await readCasIfOffered(client, CACHED).catch(ignoreDenial)) === undefined
    ) {
        // Without its calls for CAs, nothing shows that OUTSCALE still accepts a certificate.
        await assertAddressAdmitted({ rule, after }, undefined, context);
    } else if (certificates.length === 0 || !keepsEveryAddress([rule], after, certificates, context.now())) {
        // The plan lists a configured certificate only if its rules admit it. Any other one always needs a trial.
        if (await changeAfterTrial(change, certificates[0], context)) return;
        await assertAddressAdmitted(
            { rule, after },
            certificates[0] ?? client.configuredCertificate,
            context,
        );
    }
    return change.execute(client);
}

function ignoreDenial(error: unknown): readonly never[] {
    if (!isPermissionDenied(error)) throw error;
    return [];
}

/** Checks that whoever the rule admits is still admitted, whatever certificate they have. */
function keepsEveryCaller({ rule, after }: Effect): boolean {
    const read = (each: AccessRule) => ({ ...each, caIds: each.authorities.map(({ id }) => id) });
    const open = after.flatMap(({ authorities, ipRanges }) => (authorities.length === 0 ? ipRanges : []));
    const ranges = rule.ipRanges.length === 0 ? [ANY_IPV4] : rule.ipRanges;
    return (
        coversAllRanges(open.map(parseRange), ranges.map(parseRange)) ||
        after.some(
            (other) =>
                other.authorities.length > 0 && findNarrowedCriteria(read(rule), read(other)).length === 0,
        )
    );
}

async function assertAddressAdmitted(
    { rule, after }: Effect,
    certificate: ClientCertificate | undefined,
    context: ApiContext,
): Promise<void> {
    const sourceIp = await findOwnAddress(context);
    const identity = { name: "Pulumi", sourceIp, certificatePem: certificate?.certificatePem };
    const isAffected =
        rule.ipRanges.length === 0 || coversAllRanges(rule.ipRanges.map(parseRange), [parseRange(sourceIp)]);
    if (isAffected && decideAccess(after, identity, context.now()).verdict !== "admitted")
        throw addressError(rule, `no rule admits its address, ${sourceIp}`);
}

/** So far, Pulumi may only get in with a certificate that the program has dropped. */
async function assertAdmittedByKey(rule: AccessRule, context: ApiContext): Promise<void> {
    const refusal = await probeAccess(context.client.withOnlyCertificate(undefined), context);
    if (refusal !== undefined)
        throw addressError(rule, "no rule admits its calls from here without a certificate");
}

function addressError({ id, description = "" }: AccessRule, reason: string): PortcullisError {
    return new PortcullisError({
        code: "Lockout",
        problem: `This change would lock out Pulumi itself: once the access rule ${id} "${description}" is changed or deleted, ${reason}. This change was not made.`,
        remedy: `First deploy another rule for this machine's address, or run Pulumi from one that the new rules admit. To destroy the stack, first add such a rule outside it, or deploy this one with ${nameArgument("retainOnDelete")}. \`pulumi up\` restores what a \`destroy\` has deleted.`,
    });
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
export async function removeTrialObjects(api: OutscaleApi, mayHaveCas = true): Promise<void> {
    for (const rule of (await readRules(api, CACHED)).filter(isTrialObject))
        await removeRule(api, rule.ApiAccessRuleId);
    const cas = mayHaveCas ? await readCasIfOffered(api, CACHED) : undefined;
    for (const { CaId } of (cas ?? []).filter(isTrialObject)) await removeCa(api, CaId);
}

/** Returns false, with nothing changed, if no CA can be created for the trial. */
async function changeAfterTrial(
    { id, criteria, execute }: RuleChange,
    certificate: ClientCertificate | undefined,
    context: ApiContext,
): Promise<boolean> {
    const { client } = context;
    const rules = await readRules(client);
    const rule = rules.find(({ ApiAccessRuleId }) => ApiAccessRuleId === id);
    if (rule === undefined) return false;
    const rescue = await createRescueCertificate(context.now());
    const request = { CaPem: rescue.authorityPem, Description: TRIAL_DESCRIPTION };
    const isImpossible = (error: unknown): boolean => isRemovedCall(error) || isPermissionDenied(error);
    const { Ca } = (await client.call("CreateCa", request).catch(ignoreIf(isImpossible))) ?? {};
    if (Ca === undefined) return false;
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
    return true;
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
