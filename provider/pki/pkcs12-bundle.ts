/** Implements the Pkcs12Bundle resource: a certificate, its key and its chain in one file that browsers import. */
import { z } from "zod";
import { findChangedProperties } from "../engine/changes";
import { checkInputs, isKnown } from "../engine/inputs";
import { UNKNOWN, type CheckFailure, type PlannedInputs, type ResourceType } from "../engine/resource";
import { readCommonName } from "./x509/chain";
import * as fields from "./fields";
import { keyMatchesCertificate, normalisePrivateKey } from "./x509/keys";
import { parseCertificate } from "./x509/parsed-certificate";
import { fingerprintSha1 } from "./x509/pem";
import { createPkcs12, PKCS12_ENCRYPTIONS, type Pkcs12Contents } from "./x509/pkcs12";
import { readSingleCertificate } from "./x509/file-formats";
import { isIssuedBy } from "./x509/issuance";

/**
 * The validated inputs: an ordered chain, a password of 12 to 128 printable ASCII characters, and 10,000 to 600,000
 * iterations. `friendlyName` defaults to the certificate's common name. The key and the password are secret.
 */
export type Pkcs12BundleInputs = Pkcs12Contents;

export interface Pkcs12BundleState extends Pkcs12BundleInputs {
    /** The file, base64. Secret. */
    readonly pkcs12: string;
}

/**
 * Key derivation iterations, by encryption. OWASP recommends 600,000, but .NET rejects more than 300,000. Legacy
 * encryption (Triple DES) derives three blocks instead of one, with a KDF that node:crypto lacks, so 250,000 iterations
 * would take ten seconds.
 */
const DEFAULT_ITERATIONS = { modern: 250_000, legacy: 50_000 } as const;

/**
 * Passwords must be ASCII: PKCS#12 encodes them as UTF-16 for the MAC, PBES2 specifies no encoding, and Java accepts
 * only ASCII. They must be long because anyone with the file can guess offline.
 */
const PASSWORD_MESSAGE =
    "Give 12 to 128 printable ASCII characters, no space at either end: importers read other characters differently.";
const FRIENDLY_NAME_MESSAGE =
    "Give a name without characters beyond U+FFFF, such as emoji: importers read them differently.";

const inputsSchema = z.object({
    certificatePem: fields.pemSchema("certificate", (pem) => readSingleCertificate(pem)),
    privateKeyPem: fields.pemSchema("certificate's private key", (pem) => normalisePrivateKey(pem)),
    chainPems: z.array(fields.pemSchema("CA's certificate", (pem) => readSingleCertificate(pem))).default([]),
    password: z
        .string({ error: PASSWORD_MESSAGE })
        .refine((text) => /^[!-~][ -~]{10,126}[!-~]$/.test(text), { error: PASSWORD_MESSAGE }),
    friendlyName: fields
        .nameSchema("name that importers show")
        .refine(isInBmp, { error: FRIENDLY_NAME_MESSAGE })
        .optional(),
    encryption: z
        .enum(PKCS12_ENCRYPTIONS, { error: `Use one of: ${PKCS12_ENCRYPTIONS.join(", ")}.` })
        .default("modern"),
    iterations: fields.integerSchema("Give a whole number from 10000 to 600000.", 10_000, 600_000).optional(),
});

const PROPERTIES = inputsSchema.keyof().options;

/**
 * The file is rebuilt only when an input changes, because random salts make every build different. The resource is
 * never replaced: it exists only in state.
 */
export const pkcs12Bundle: ResourceType<Pkcs12BundleInputs, Pkcs12BundleState, unknown> = {
    token: "pki:Pkcs12Bundle",
    schema: inputsSchema,

    check(inputs) {
        const result = checkInputs(inputsSchema, inputs, findCrossFieldFailures);
        const { encryption, iterations = defaultIterations(encryption), ...otherInputs } = result.inputs;
        return { inputs: { ...otherInputs, encryption, iterations }, failures: result.failures };
    },

    diff: (state, inputs) => ({ changed: findChangedProperties(state, inputs, PROPERTIES), replaces: [] }),

    async create(inputs) {
        return { id: fingerprintSha1(inputs.certificatePem), state: await buildState(inputs) };
    },

    read: (id, state) => Promise.resolve({ id, state }),

    async update(_id, state, inputs) {
        const isUnchanged = findChangedProperties(state, inputs, PROPERTIES).length === 0;
        return isUnchanged ? { ...inputs, pkcs12: state.pkcs12 } : await buildState(inputs);
    },

    /** There is nothing to delete. Copies of the file that were distributed keep working. */
    delete: () => Promise.resolve(),
};

async function buildState(inputs: Pkcs12BundleInputs): Promise<Pkcs12BundleState> {
    const friendlyName = inputs.friendlyName ?? defaultFriendlyName(inputs.certificatePem);
    const der = await createPkcs12({ ...inputs, friendlyName });
    return { ...inputs, pkcs12: der.toString("base64") };
}

/** Returns the certificate's common name, if it can be encoded as a BMPString. */
function defaultFriendlyName(certificatePem: string): string | undefined {
    const name = readCommonName(certificatePem);
    return name !== undefined && isInBmp(name) ? name : undefined;
}

/** Checks that every character is in the Basic Multilingual Plane, as a BMPString requires. */
function isInBmp(text: string): boolean {
    return !/[\u{10000}-\u{10FFFF}]/u.test(text);
}

function defaultIterations(encryption: unknown): number | typeof UNKNOWN {
    if (!isKnown(encryption)) return UNKNOWN;
    // An invalid value gets the modern default; the schema has already reported it.
    return encryption === "legacy" ? DEFAULT_ITERATIONS.legacy : DEFAULT_ITERATIONS.modern;
}

function findCrossFieldFailures(
    inputs: PlannedInputs<z.output<typeof inputsSchema>>,
): readonly CheckFailure[] {
    const { certificatePem, privateKeyPem, chainPems } = inputs;
    if (!isKnown<string>(certificatePem)) return [];
    const failures: CheckFailure[] = [];
    if (isKnown<string>(privateKeyPem) && !keyMatchesCertificate(privateKeyPem, certificatePem)) {
        const reason =
            "The private key does not match the certificate. Give the key that the certificate was requested with.";
        failures.push({ property: "privateKeyPem", reason });
    }
    if (isKnown<string[]>(chainPems)) failures.push(...findChainFailures(certificatePem, chainPems));
    return failures;
}

/** Returns a failure for each certificate in the chain that did not issue the one before it. */
function findChainFailures(certificatePem: string, chainPems: readonly string[]): readonly CheckFailure[] {
    return chainPems.flatMap((pem, index) => {
        // At index 0 there is no previous entry, so the bundle's own certificate is checked.
        const issued = parseCertificate(chainPems[index - 1] ?? certificatePem);
        const issuer = parseCertificate(pem);
        if (isIssuedBy(issued, issuer)) return [];
        const issuedLabel = index === 0 ? "the certificate" : `chainPems[${index - 1}]`;
        const reason = `This CA did not issue ${issuedLabel}. Give the chain in order, from the certificate's issuer upwards.`;
        return [{ property: `chainPems[${index}]`, reason }];
    });
}
