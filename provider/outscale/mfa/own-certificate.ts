/**
 * Checks how Pulumi itself gets in when AccountMfa has no client's private key. Pulumi then presents the certificate in
 * its settings, which is never stored (docs/adr/0023).
 */
import { z } from "zod";
import { UNKNOWN, type CheckFailure } from "../../engine/resource";
import { readCommonName, readValidityPeriod } from "../../pki/x509/chain";
import { findKeyPairProblem } from "../../pki/x509/keys";
import { findCertificateBlocks } from "../../pki/x509/pem";
import { isRefusedByRules, type ClientCertificate } from "../api/client";
import { connectIfPossible, runIfOnline } from "../binding/online";
import type { Warning } from "../../shared/access/result";
import { decideAccess, type AccessRule } from "../lockout/access-decision";
import { toAccessRule, type ApiContext, type ApiRule } from "../lockout/account-access";
import { parsePlannedRule } from "../lockout/planned-access";
import { asArray, type CheckedPlan } from "../plan/api-access-plan";
import { getRunState } from "../run-state";
import { pemSchema } from "../schemas";
import { EVERYBODY } from "../../shared/access/table";
import { ignoreIf } from "../../shared/errors";
import { locatePage } from "../../shared/manual";
import type { PlanHints } from "./hints";
import { nameArgument, nameSetting } from "../../shared/text/naming";
import { readRules } from "../rule/rule-calls";

/** What Pulumi can present with the key in its settings. */
export interface OwnCertificates {
    /** False if the settings are missing or invalid, as in a preview without credentials. */
    readonly hasSettings: boolean;
    /** The configured certificate, followed by the stack's current one for the same name and key. */
    readonly certificates: readonly ClientCertificate[];
    /** Whether the previewed update may issue a certificate for the configured one's name. */
    readonly mayBeRenewed: boolean;
}

export interface OwnAccess {
    /** The certificate with which to test the rules: the first that a planned rule for certificates may admit. */
    readonly probe?: ClientCertificate;
    readonly warning?: Warning;
    /** Whether time may have caused the warning, so that an unchanged plan prints it too. Default: false. */
    readonly isExpiry?: boolean;
    readonly failure?: CheckFailure;
}

const SET_CERTIFICATE = `set OSC_X509_CLIENT_CERT and OSC_X509_CLIENT_KEY (or \`${nameSetting("x509CertPath")}\` and \`${nameSetting("x509KeyPath")}\`) to the files of a client that a rule admits`;
const GUIDE = `See ${locatePage("docs/start/outscale-production.md")}.`;

/** Returns undefined if Pulumi presents a certificate whose key is in the stack. */
export function findOwnCertificates(
    { keylessClients }: PlanHints,
    context: ApiContext,
): OwnCertificates | undefined {
    if (keylessClients === undefined) return undefined;
    const client = connectIfPossible(context);
    const configured = client?.configuredCertificate;
    const [leaf] = findCertificateBlocks(configured?.certificatePem ?? "");
    if (configured === undefined || leaf === undefined)
        return { hasSettings: client !== undefined, certificates: [], mayBeRenewed: false };
    const { privateKeyPem } = configured;
    const ownName = readCommonName(leaf);
    const namesakes = keylessClients.filter(({ commonName }) => commonName === ownName);
    const current = namesakes
        .flatMap(({ certificatePem }) => pemSchema.safeParse(certificatePem).data ?? [])
        .filter((pem) => findKeyPairProblem(privateKeyPem, pem) === undefined);
    return {
        hasSettings: true,
        certificates: [`${leaf}\n`, ...current].map((certificatePem) => ({ certificatePem, privateKeyPem })),
        mayBeRenewed: namesakes.some(({ certificatePem }) => certificatePem === UNKNOWN),
    };
}

/** Fails only if no rule can admit Pulumi. Its address is not known, so a rule for an address leads to a warning. */
export function checkOwnAccess(
    { hasSettings, certificates, mayBeRenewed }: OwnCertificates,
    plan: CheckedPlan,
    otherRules: readonly ApiRule[] | undefined,
    now: Date,
): OwnAccess {
    if (!hasSettings) {
        return {
            warning: {
                text: `Pulumi has no certificate in the stack, and this preview has no usable settings for the account, so Pulumi's own access was not checked. For \`pulumi up\`, ${SET_CERTIFICATE}.`,
                kind: "unknown",
            },
        };
    }
    const rules = asArray(plan.rules).map(parsePlannedRule);
    const mayAdmit = (list: readonly AccessRule[], certificate: ClientCertificate | undefined): boolean => {
        const identity = { name: "Pulumi", certificatePem: certificate?.certificatePem };
        return decideAccess(list, identity, now).possible.length > 0;
    };
    const certificateRules = rules.filter(({ authorities, pending }) => authorities.length > 0 || pending);
    const [configured] = certificates;
    const probe = certificates.find((certificate) => mayAdmit(certificateRules, certificate));
    if (probe !== undefined && probe === configured) return { probe };
    const problem = describeProblem(configured, now);
    if (probe !== undefined || mayBeRenewed) {
        const text = `${problem} This update tries the stack's newest certificate for the same key. Afterwards, replace the configured certificate with that one, from the output ${nameArgument("certificates")}.`;
        return { ...(probe && { probe }), warning: { text }, isExpiry: true };
    }
    // The change that closes the account is checked in its turn.
    if (asArray(plan.stays).includes(EVERYBODY)) return {};
    const others = otherRules?.map((rule) => toAccessRule(rule));
    if (others === undefined || mayAdmit([...rules, ...others], configured)) {
        return {
            isExpiry:
                configured !== undefined && readValidityPeriod(configured.certificatePem).notAfter < now,
            warning: {
                text: `${problem} Once the account requires certificates, Pulumi only works where another rule admits it, such as from ${nameArgument("backupIpRanges")}. To deploy from elsewhere, ${SET_CERTIFICATE}. On a new stack, set ${nameArgument("keepDefaultRule", "true")} until you have these files. ${GUIDE}`,
            },
        };
    }
    const reason = [
        `This change would lock out Pulumi itself. ${problem} The account was not changed.`,
        `  To fix it:          ${SET_CERTIFICATE}`,
        `  On a new stack:     deploy with ${nameArgument("keepDefaultRule", "true")} first, to have that certificate issued`,
        `  Or:                 add a client without ${nameArgument("csrPem")}, whose key is then kept in the state`,
        GUIDE,
    ].join("\n");
    return { failure: { property: "clients", reason } };
}

function describeProblem(configured: ClientCertificate | undefined, now: Date): string {
    if (configured === undefined)
        return "Pulumi has no certificate: no client's private key is in the stack, and its settings name none.";
    const subject = `Pulumi's configured certificate (CN ${readCommonName(configured.certificatePem) ?? "missing"})`;
    const { notAfter } = readValidityPeriod(configured.certificatePem);
    return notAfter < now
        ? `${subject} expired on ${notAfter.toISOString().slice(0, 10)}.`
        : `No rule in ${nameArgument("rules")} admits ${subject}.`;
}

const onlyFormerKeysSchema = z.object({
    clientCertificates: z.array(z.unknown()).length(0),
    formerCertificates: z.array(z.unknown()).min(1),
});

/** Checks whether the plan's state has only keys of former operators, and Pulumi gets in without them. */
export async function canForgetFormerKeys(state: object, context: ApiContext): Promise<boolean> {
    if (!onlyFormerKeysSchema.safeParse(state).success) return false;
    const rules = await runIfOnline(context, async ({ client }) => {
        const own = client.configuredCertificate;
        if (own === undefined && !getRunState(context).isWithoutCertificates) return undefined;
        return readRules(client.withOnlyCertificate(own)).catch(ignoreIf(isRefusedByRules));
    });
    return rules !== undefined;
}
