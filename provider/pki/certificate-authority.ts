/** Implements the CertificateAuthority resource: a self-signed root CA, renewed with the same key before it expires. */
import { createPublicKey } from "node:crypto";
import { z } from "zod";
import { findChangedProperties } from "../engine/changes";
import { durationField, parseDuration } from "../shared/duration";
import { checkInputs, isKnown } from "../engine/inputs";
import type { CheckFailure, PlannedInputs, ResourceType } from "../engine/resource";
import { loadOrMoveKey, createOrAdoptKey } from "./authority-key";
import { computeKeyIdentifier, createAuthorityCertificate } from "./x509/certificates";
import { findRenewalFailures, integerSchema, keyAlgorithmSchema, keyFileSchema, nameSchema } from "./fields";
import { DEFAULT_KEY_ALGORITHM } from "./x509/keys";
import { parseCertificate } from "./x509/parsed-certificate";
import {
    readCertificateDetails,
    isRenewalDue,
    DURATION_COMPARATORS,
    type CertificateDetails,
} from "./renewal-timing";
import { quoteArgument } from "../shared/text/naming";

/** `CertificateAuthorityArgs` documents them. */
export type CertificateAuthorityInputs = z.output<typeof inputsSchema>;

export interface CertificateAuthorityState extends CertificateAuthorityInputs, CertificateDetails {
    /** That of the current certificate. */
    readonly validity: string;
    /** The private key, PKCS#8 PEM. Secret; absent with `privateKeyFile`. */
    readonly privateKeyPem?: string | undefined;
}

export const AUTHORITY_VALIDITY = "3650d";

/** Halfway, a long-lived CA still outlasts its clients' new certificates, and a long pause between two updates. */
function chooseRenewBefore(validity: string): string {
    const days = Math.floor(parseDuration(validity) / parseDuration("2d"));
    return days < 365 ? "30d" : `${days}d`;
}

const inputsSchema = z.object({
    commonName: nameSchema("CA's common name"),
    organization: nameSchema("organization").optional(),
    keyAlgorithm: keyAlgorithmSchema.default(DEFAULT_KEY_ALGORITHM),
    validity: durationField().optional(),
    renewBefore: durationField().optional(),
    pathLength: integerSchema("Give a whole number from 0 to 10.", 0, 10).default(1),
    privateKeyFile: keyFileSchema.optional(),
    permanent: z.boolean().default(true),
});

/** Changing these replaces the CA. A renewal keeps the key and subject, so issued certificates stay valid. */
const REPLACE_PROPERTIES = ["commonName", "organization", "keyAlgorithm", "pathLength"] as const;

export const certificateAuthority: ResourceType<
    CertificateAuthorityInputs,
    CertificateAuthorityState,
    unknown
> = {
    token: "pki:CertificateAuthority",
    schema: inputsSchema,

    check: (inputs, _now, previousInputs) =>
        checkInputs(inputsSchema, inputs, (planned) => {
            const { validity = AUTHORITY_VALIDITY } = planned;
            const { renewBefore = isKnown<string>(validity) ? chooseRenewBefore(validity) : validity } =
                planned;
            return [
                ...findRenewalFailures({ validity, renewBefore }),
                ...findPermanenceFailures(planned, previousInputs),
            ];
        }),

    diff(state, inputs, now) {
        const replaces = findChangedProperties(state, inputs, REPLACE_PROPERTIES);
        return { changed: [...replaces, ...findUpdates(state, inputs, now)], replaces };
    },

    async create(inputs, context) {
        const key = await createOrAdoptKey(inputs.keyAlgorithm, inputs.privateKeyFile);
        const state = buildState(inputs, key, await selfSign(inputs, key, context.now()));
        return { id: computeKeyIdentifier(createPublicKey(key)), state };
    },

    /** There is no remote object to refresh, and the key file may be offline. */
    read: (id, state) => Promise.resolve({ id, state }),

    async update(_id, state, inputs, context) {
        const changed = findUpdates(state, inputs, context.now());
        const shouldRenew = changed.includes("validity") || changed.includes("notAfter");
        const next = shouldRenew ? inputs : { ...inputs, validity: inputs.validity ?? state.validity };
        if (!shouldRenew && !changed.includes("privateKeyFile"))
            return buildState(next, state.privateKeyPem, state.certificatePem);
        const { publicKey } = parseCertificate(state.certificatePem);
        const key = await loadOrMoveKey({ ...state, publicKey }, inputs.privateKeyFile);
        const certificate = shouldRenew ? await selfSign(inputs, key, context.now()) : state.certificatePem;
        return buildState(next, key, certificate);
    },

    /** Leaves the key file in place: the key could not be recreated, and the CA's certificates may still be in use. */
    delete: () => Promise.resolve(),
};

/** An omitted duration is no change: a new certificate would replace the CA's upload, and the rules that name it. */
function findUpdates(
    state: CertificateAuthorityState,
    inputs: PlannedInputs<CertificateAuthorityInputs>,
    now: Date,
): readonly string[] {
    const given = (["validity", "renewBefore"] as const).filter((name) => inputs[name] !== undefined);
    const renewBefore = typeof inputs.renewBefore === "string" ? inputs.renewBefore : undefined;
    const isDue = isRenewalDue(state.notAfter, renewBefore ?? chooseRenewBefore(state.validity), now);
    return [
        ...findChangedProperties(state, inputs, [...given, "privateKeyFile"], DURATION_COMPARATORS),
        ...(isDue ? ["notAfter"] : []),
    ];
}

/** Returns a failure for each changed property that would replace a permanent CA. */
function findPermanenceFailures(
    planned: PlannedInputs<CertificateAuthorityInputs>,
    previousInputs: unknown,
): readonly CheckFailure[] {
    const previous = inputsSchema.safeParse(previousInputs);
    if (planned.permanent !== true || !previous.success) return [];
    const known = REPLACE_PROPERTIES.filter((property) => isKnown(planned[property]));
    return findChangedProperties(previous.data, planned, known).map((property) => ({
        property,
        reason:
            "The change would create a new CA, and the old CA's certificates would be rejected. Restore " +
            `the old value. In AccountMfa, raise ${quoteArgument("authority.generation")} instead. That rotates to a new CA, which gets the new value. ` +
            `Elsewhere, declare a second CA beside this one, or set ${quoteArgument("permanent", "false")} if you mean it.`,
    }));
}

function selfSign(inputs: CertificateAuthorityInputs, key: string, now: Date): Promise<string> {
    return createAuthorityCertificate({
        subject: inputs,
        privateKeyPem: key,
        pathLength: inputs.pathLength,
        validity: parseDuration(inputs.validity ?? AUTHORITY_VALIDITY, "validity"),
        now,
    });
}

function buildState(
    inputs: CertificateAuthorityInputs,
    key: string | undefined,
    certificatePem: string,
): CertificateAuthorityState {
    const { validity = AUTHORITY_VALIDITY, renewBefore = chooseRenewBefore(validity) } = inputs;
    return {
        ...inputs,
        validity,
        renewBefore,
        ...readCertificateDetails(certificatePem),
        ...(inputs.privateKeyFile === undefined ? { privateKeyPem: key } : {}),
    };
}
