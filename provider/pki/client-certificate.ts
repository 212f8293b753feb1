/** Implements the ClientCertificate resource: a TLS client certificate that is renewed before it expires. */
import { z } from "zod";
import { findChangedProperties } from "../engine/changes";
import { durationField, parseDuration } from "../shared/duration";
import { checkInputs, isKnown } from "../engine/inputs";
import { parseValidItems } from "../engine/declarations";
import {
    NOTHING_CHANGED,
    type CheckFailure,
    type Context,
    type PlannedInputs,
    type ResourceType,
} from "../engine/resource";
import { findAuthorityProblem, readValidityPeriod, verifyClientCertificate } from "./x509/chain";
import { updateCredentials, type Credential } from "./credentials";
import * as fields from "./fields";
import { issueClientCertificate, KEY_MISMATCH_REMEDY, type IssuedCertificate } from "./issue";
import { DEFAULT_KEY_ALGORITHM, keyMatchesCertificate, normalisePrivateKey } from "./x509/keys";
import { invalidInput } from "../shared/errors";
import { isRenewalDue, DURATION_COMPARATORS } from "./renewal-timing";
import { fingerprintSha1 } from "./x509/pem";
import { normaliseRequest } from "./x509/request";
import { HINTS_INPUT } from "../engine/engine-names";
import { isSecretInput } from "../engine/secret-inputs";
import { recordClientInRun, recordHandover, recordReplaced } from "./clients/client-run";
import {
    describePending,
    formatIssueNotice,
    listHistoryPems,
    readHistory,
    updateEarlierPems,
} from "./clients/earlier";
import { mergeHistories, type CertificateList } from "./clients/history";
import { hasUnlistedCertificates } from "./clients/stored-clients";
import { isConfirmed } from "./valid-certificates";
import { readSingleCertificate } from "./x509/file-formats";
import { spellArgument } from "../shared/text/naming";

/** `ClientCertificateArgs` documents them. `authorityPrivateKeyPem` is never stored in state. */
export interface ClientCertificateInputs extends z.output<typeof inputsSchema> {
    /** `<component>/<client>` for a client of AccountMfa, which announces the certificates itself. Set by `check`. */
    readonly clientPath?: string | undefined;
}

/** The inputs and the issued certificate. `privateKeyPem` is secret, and absent with `csrPem`. */
export interface ClientCertificateState extends ClientCertificateInputs, IssuedCertificate {
    /**
     * The current and unexpired earlier certificates, with their generated keys, newest first. Secret. Empty for a client
     * of AccountMfa, which needs only `certificatePem` and `privateKeyPem`, unless an older release has stored them.
     */
    readonly credentials: readonly Credential[];
    /** The replaced certificates, oldest first: those that are valid, and the last one until its successor is confirmed. */
    readonly earlierCertificatePems?: readonly string[] | undefined;
}

const inputsSchema = z.object({
    commonName: fields.nameSchema("client's common name"),
    authorityCertificatePem: fields.pemSchema("CA's certificate", normaliseAuthorityPem),
    authorityPrivateKeyPem: fields
        .pemSchema("CA's private key", (pem) => normalisePrivateKey(pem))
        .optional(),
    authorityKeyFile: fields.keyFileSchema.optional(),
    csrPem: fields.pemSchema("CSR", (pem) => normaliseRequest(pem)).optional(),
    keyAlgorithm: fields.keyAlgorithmSchema.optional(),
    validity: durationField().default(fields.DEFAULT_VALIDITY),
    renewBefore: durationField().default("30d"),
    inUse: z.array(z.string()).optional(),
});
const hintsSchema = z.object({ component: z.string(), part: z.string() }).optional();

/** Matches the inputs of any ClientCertificate that has the CA's private key. */
const issuerSchema = z.object({ authorityCertificatePem: z.string(), authorityPrivateKeyPem: z.string() });

/** Changing one of these issues a new certificate. */
const REISSUE_PROPERTIES = ["commonName", "csrPem", "keyAlgorithm", "validity"] as const;
/** These can change without a new certificate. */
const OTHER_PROPERTIES = ["authorityCertificatePem", "authorityKeyFile", "renewBefore", "inUse"] as const;

const TOKEN = "pki:ClientCertificate";

/**
 * The CAs' certificates that `check` has seen, by fingerprint. A client of AccountMfa stores only the fingerprint in
 * `authorityCertificatePem`, because the engine rewrites the whole state at every step.
 */
const authorityPems = new Map<string, string>();

/**
 * The resource is never replaced: an update issues a new certificate, and the previous one stays valid until it
 * expires. Each new certificate gets a new key, unless there is a CSR. Renewing the CA with the same key keeps the
 * certificate.
 */
export const clientCertificate: ResourceType<ClientCertificateInputs, ClientCertificateState, unknown> = {
    token: TOKEN,
    schema: inputsSchema,

    check(inputs, _now, previousInputs) {
        // Require the CA's key only for a new resource: an existing resource's stored inputs never include the key.
        const isNew = Object.keys(previousInputs ?? {}).length === 0;
        const result = checkInputs(inputsSchema, inputs, (planned) => findCrossFieldFailures(planned, isNew));
        // The program passes the CA's key on every run, so it is left out of each client's state.
        const { authorityPrivateKeyPem: _key, ...storedInputs } = result.inputs;
        const { csrPem, keyAlgorithm = DEFAULT_KEY_ALGORITHM, ...otherInputs } = storedInputs;
        return {
            inputs: csrPem === undefined ? { ...otherInputs, keyAlgorithm } : storedInputs,
            failures: result.failures,
            declaredInputs: result.inputs,
        };
    },

    checkInRun(inputs, oldInputs, { now, declared }) {
        const result = clientCertificate.check(inputs, now(), oldInputs);
        const hints = hintsSchema.parse(inputs[HINTS_INPUT]);
        if (hints !== undefined) {
            const pem = result.inputs.authorityCertificatePem;
            const authorityCertificatePem =
                isKnown<string>(pem) && result.failures.length === 0 ? rememberAuthority(pem) : pem;
            const clientPath = `${hints.component}/${hints.part}`;
            return Promise.resolve({
                ...result,
                inputs: { ...result.inputs, authorityCertificatePem, clientPath },
            });
        }
        const isFirstPreview =
            Object.keys(oldInputs).length === 0 && !declared.isDeployment && result.failures.length === 0;
        return Promise.resolve(
            isFirstPreview ? { ...result, note: formatNotice(inputs, [], now()) } : result,
        );
    },

    verify(state, inputs, { now, declared, log }) {
        const isKept = !isReissued(state, inputs, now());
        if (inputs.clientPath === undefined && isKnown<readonly string[] | undefined>(inputs.inUse))
            recordHandover({ ...state, inUse: inputs.inUse }, declared, now());
        if (typeof inputs.clientPath === "string")
            recordClientInRun(inputs.clientPath, { pems: listHistoryPems(state), isKept }, declared);
        else if (!isKept && declared.hasProgram && !declared.isDeployment)
            log?.(
                formatNotice(
                    inputs,
                    mergeHistories(readHistory("", state), new Map([["", describePending("")]])),
                    now(),
                ),
            );
        return Promise.resolve();
    },

    /** One update lists the earlier certificates that an older release kept only among its secrets. */
    drift: (id, state) =>
        Promise.resolve(
            hasUnlistedCertificates(id, state) ? { changed: ["credentials"], replaces: [] } : NOTHING_CHANGED,
        ),

    diff(state, inputs, now) {
        const properties = [...REISSUE_PROPERTIES, ...OTHER_PROPERTIES];
        const changed = findChangedProperties(state, inputs, properties, {
            ...DURATION_COMPARATORS,
            authorityCertificatePem: isSameAuthority,
        });
        const isDue = isRenewalUseful(state, withKnownRenewalInputs(state, inputs), now);
        return { changed: isDue ? [...changed, "notAfter"] : changed, replaces: [] };
    },

    async create(inputs, context) {
        const now = context.now();
        const issued = await issue(inputs, context);
        const credentials = inputs.clientPath === undefined ? updateCredentials([], issued, now) : [];
        if (inputs.clientPath === undefined) context.log?.(formatNotice(inputs, [], now));
        return { id: issued.serialNumber, state: { ...inputs, ...issued, credentials } };
    },

    /** There is no remote object to refresh. */
    read: (id, state) => Promise.resolve({ id, state }),

    async update(id, state, inputs, context) {
        const now = context.now();
        const isNew = isReissued(state, inputs, now);
        const issued = isNew ? await issue(inputs, context) : pickIssuedFields(state);
        const before = updateCredentials(state.credentials, state, now);
        // AccountMfa's plan keeps the one replaced key that Pulumi may still need.
        if (isNew) recordReplaced(issued.certificatePem, before, context.declared);
        const earlier = isConfirmed(issued.serialNumber, inputs.inUse ?? []) ? [] : before;
        const earlierCertificatePems = updateEarlierPems(state, { ...inputs, ...issued }, now);
        const next = {
            ...inputs,
            ...issued,
            credentials: inputs.clientPath === undefined ? updateCredentials(earlier, issued, now) : [],
            ...((isNew ||
                hasUnlistedCertificates(id, state) ||
                state.earlierCertificatePems !== undefined) && { earlierCertificatePems }),
        };
        if (inputs.clientPath === undefined) recordHandover(next, context.declared, now);
        if (isNew && inputs.clientPath === undefined)
            context.log?.(formatNotice(inputs, readHistory("", next), now));
        return next;
    },

    /** Nothing is revoked. The certificate works until it expires, or until no access rule trusts its CA. */
    delete: () => Promise.resolve(),
};

function rememberAuthority(pem: string): string {
    const fingerprint = fingerprintSha1(pem);
    authorityPems.set(fingerprint, pem);
    return fingerprint;
}

/** Returns the CA's certificate. Undefined only if the program has not given it in this run, as in a refresh. */
function findAuthorityPem({ authorityCertificatePem: stored }: ClientCertificateInputs): string | undefined {
    return stored.startsWith("-----") ? stored : authorityPems.get(stored);
}

/** The state of an older release has the certificate where the inputs have its fingerprint. */
function isSameAuthority(stored: unknown, input: unknown): boolean {
    return (
        stored === input || (String(stored).startsWith("-----") && fingerprintSha1(String(stored)) === input)
    );
}

/** In a preview, an authority whose certificate is unknown is taken to be renewed with the same key. */
function isReissued(
    state: ClientCertificateState,
    inputs: PlannedInputs<ClientCertificateInputs>,
    now: Date,
): boolean {
    if (findChangedProperties(state, inputs, REISSUE_PROPERTIES, DURATION_COMPARATORS).length > 0)
        return true;
    const known = withKnownRenewalInputs(state, inputs);
    if (!isKnown<string>(inputs.authorityCertificatePem))
        return isRenewalDue(state.notAfter, known.renewBefore, now);
    if (isRenewalUseful(state, known, now)) return true;
    const authorityPem = findAuthorityPem(known);
    return (
        authorityPem !== undefined &&
        !isSameAuthority(state.authorityCertificatePem, known.authorityCertificatePem) &&
        !isStillTrusted(state, authorityPem, now)
    );
}

function formatNotice(
    inputs: { readonly commonName?: unknown; readonly csrPem?: unknown },
    history: CertificateList,
    now: Date,
): string {
    const { commonName, csrPem } = inputs;
    const who =
        typeof commonName === "string" && !isSecretInput("commonName", inputs)
            ? `"${commonName}"`
            : "a client";
    return formatIssueNotice(who, history, csrPem === undefined, now);
}

/** Issues a certificate. Stored inputs lack the CA's key, so it comes from a ClientCertificate in the program. */
async function issue(
    inputs: ClientCertificateInputs,
    { declared, now }: Context<unknown>,
): Promise<IssuedCertificate> {
    const authorityCertificatePem = findAuthorityPem(inputs);
    if (authorityCertificatePem === undefined) throw new Error("a client was not checked in this run");
    const issuersWithKey = parseValidItems(issuerSchema, [inputs, ...declared.listInputs(TOKEN)]);
    const issuer = issuersWithKey.find((ca) => ca.authorityCertificatePem === authorityCertificatePem);
    const validity = parseDuration(inputs.validity, "validity");
    return issueClientCertificate({ ...inputs, ...issuer, authorityCertificatePem, validity }, now());
}

function pickIssuedFields(state: ClientCertificateState): IssuedCertificate {
    const { certificatePem, notBefore, notAfter, serialNumber, privateKeyPem } = state;
    return {
        certificatePem,
        notBefore,
        notAfter,
        fingerprintSha1: state.fingerprintSha1,
        serialNumber,
        ...(privateKeyPem === undefined ? {} : { privateKeyPem }),
    };
}

/** Overlays the state with the renewal-related inputs whose values are known during a preview. */
function withKnownRenewalInputs(
    state: ClientCertificateState,
    inputs: PlannedInputs<ClientCertificateInputs>,
): ClientCertificateInputs {
    const known = { ...state };
    for (const key of ["authorityCertificatePem", "renewBefore", "validity"] as const) {
        const value = inputs[key];
        if (isKnown<string>(value)) known[key] = value;
    }
    return known;
}

/**
 * Checks whether the certificate is due for renewal and a new one would last longer. A certificate that was capped at
 * the CA's expiry waits for the CA's renewal, instead of being reissued on every update. An expired certificate is
 * always renewed.
 */
function isRenewalUseful(state: ClientCertificateState, inputs: ClientCertificateInputs, now: Date): boolean {
    const authorityPem = findAuthorityPem(inputs);
    if (authorityPem === undefined || !isRenewalDue(state.notAfter, inputs.renewBefore, now)) return false;
    const expiry = Date.parse(state.notAfter);
    const authorityExpiry = readValidityPeriod(authorityPem).notAfter.getTime();
    const nextExpiry = Math.min(now.getTime() + parseDuration(inputs.validity, "validity"), authorityExpiry);
    // X.509 times have whole seconds, so round down before comparing.
    return now.getTime() >= expiry || Math.floor(nextExpiry / 1000) * 1000 > expiry;
}

/** Checks that the certificate verifies against the CA's current certificate, and does not outlive it. */
function isStillTrusted(state: ClientCertificateState, authorityPem: string, now: Date): boolean {
    return (
        verifyClientCertificate(state.certificatePem, authorityPem, now).trusted &&
        Date.parse(state.notAfter) <= readValidityPeriod(authorityPem).notAfter.getTime()
    );
}

/** Normalises and validates a CA certificate. Its validity period is only checked when a certificate is issued. */
function normaliseAuthorityPem(text: string): string {
    const pem = readSingleCertificate(text);
    const problem = findAuthorityProblem(pem);
    if (problem === undefined) return pem;
    throw invalidInput(undefined, problem, "Give the certificate of a root CA.");
}

function findCrossFieldFailures(
    inputs: PlannedInputs<ClientCertificateInputs>,
    isNew: boolean,
): readonly CheckFailure[] {
    const failures: CheckFailure[] = [...fields.findRenewalFailures(inputs)];
    const { authorityCertificatePem, authorityPrivateKeyPem, authorityKeyFile, csrPem, keyAlgorithm } =
        inputs;
    const addFailure = (property: string, reason: string) => failures.push({ property, reason });
    if (authorityPrivateKeyPem === undefined && authorityKeyFile === undefined) {
        const reason = `The CA's key is missing. Give it here or as ${spellArgument("authorityKeyFile")}.`;
        if (isNew) addFailure("authorityPrivateKeyPem", reason);
    } else if (authorityPrivateKeyPem !== undefined && authorityKeyFile !== undefined) {
        addFailure(
            "authorityKeyFile",
            `Cannot be combined with ${spellArgument("authorityPrivateKeyPem")}. Remove one of them.`,
        );
    } else if (
        isKnown<string>(authorityCertificatePem) &&
        authorityPrivateKeyPem !== undefined &&
        isKnown<string>(authorityPrivateKeyPem) &&
        !keyMatchesCertificate(authorityPrivateKeyPem, authorityCertificatePem)
    ) {
        addFailure(
            "authorityPrivateKeyPem",
            `The private key does not match the CA's certificate. ${KEY_MISMATCH_REMEDY}`,
        );
    }
    if (csrPem !== undefined && keyAlgorithm !== undefined) {
        addFailure(
            "keyAlgorithm",
            `Cannot be combined with ${spellArgument("csrPem")}, which already has a key. Remove one of them.`,
        );
    }
    return failures;
}
