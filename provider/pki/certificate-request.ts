/** Implements the CertificateRequest resource: a private key, and a CSR for it that is signed elsewhere. */
import { createPublicKey } from "node:crypto";
import { z } from "zod";
import { findChangedProperties } from "../engine/changes";
import { invalidInput, PortcullisError } from "../shared/errors";
import { checkInputs, isKnown } from "../engine/inputs";
import type { CheckFailure, PlannedInputs, ResourceType } from "../engine/resource";
import { loadOrMoveKey, createOrAdoptKey } from "./authority-key";
import { computeKeyIdentifier } from "./x509/certificates";
import { isMalformedDerError } from "./x509/der";
import {
    integerSchema,
    keyAlgorithmSchema,
    keyFileSchema,
    nameSchema,
    normalisedSchema,
    pemSchema,
} from "./fields";
import { DEFAULT_OFFLINE_KEY_ALGORITHM } from "./x509/keys";
import { findMatchingRequest } from "./offline/match-request";
import { isDnsName, normaliseIp } from "./offline/general-names";
import { normaliseRange } from "./offline/ip-ranges";
import { normaliseListFolder } from "./offline/list-address";
import { createCsr } from "./offline/create-csr";
import { parseCertificate } from "./x509/parsed-certificate";
import { readStoredPublicKey } from "./x509/request";
import { readSingleCertificate } from "./x509/file-formats";
import { spellArgument } from "../shared/text/naming";

/** The roles that a CSR can be for: an intermediate CA, an issuing CA below it, or a TLS server. */
export const REQUESTED_TIERS = ["intermediate", "issuer", "server"] as const;
export type RequestedTier = (typeof REQUESTED_TIERS)[number];

/** `CertificateRequestArgs` documents them. Names, addresses and the URL are normalised. */
export type CertificateRequestInputs = z.output<typeof inputsSchema>;

/** A CSR and its private key. */
export interface RequestWithKey {
    /** PKCS#10, PEM. */
    readonly requestPem: string;
    /** PKCS#8 PEM; absent if the key is in a file. */
    readonly privateKeyPem?: string | undefined;
}

export interface CertificateRequestState extends CertificateRequestInputs, RequestWithKey {
    /** The earlier CSR and key of the certificate in use, retained until the next CSR. Secret; at most one entry. */
    readonly previous: readonly RequestWithKey[];
}

const DNS_MESSAGE = 'Give DNS names, for example "vault.example.org".';
const IP_MESSAGE = 'Give IP addresses, for example "10.0.0.1".';

const dnsNameSchema = z
    .string({ error: DNS_MESSAGE })
    .refine(isDnsName, { error: DNS_MESSAGE })
    .transform((name) => name.toLowerCase());
const domainSchema = dnsNameSchema.refine((name) => !name.startsWith("*"), {
    error: 'Give DNS domains without "*", for example "example.org".',
});
const ipAddressSchema = z
    .string({ error: IP_MESSAGE })
    .transform(normaliseIp)
    .pipe(z.string({ error: IP_MESSAGE }));
const RANGE_MESSAGE = 'Give IP ranges, for example "10.0.0.0/16", or "10.0.0.7/32" for one address.';
const rangeTextSchema = z.string({ error: RANGE_MESSAGE });
const ipRangeSchema = rangeTextSchema
    .transform(normaliseRange)
    .pipe(rangeTextSchema.refine((range) => !range.endsWith("/0"), { error: RANGE_MESSAGE }));

const inputsSchema = z.object({
    tier: z.enum(REQUESTED_TIERS, { error: `Use one of: ${REQUESTED_TIERS.join(", ")}.` }),
    commonName: nameSchema("subject's common name"),
    organization: nameSchema("organization").optional(),
    country: z
        .string()
        .regex(/^[A-Z]{2}$/, { error: 'Give two capital letters, for example "FR".' })
        .optional(),
    dnsNames: z.array(dnsNameSchema).nonempty({ error: DNS_MESSAGE }).optional(),
    ipAddresses: z.array(ipAddressSchema).optional(),
    permittedDnsDomains: z
        .array(domainSchema)
        .nonempty({ error: "Give at least one domain, or leave it out." })
        .optional(),
    permittedIpRanges: z.array(ipRangeSchema).optional(),
    crlUrl: normalisedSchema("Give a URL.", (url) => normaliseListFolder(url)).optional(),
    keyAlgorithm: keyAlgorithmSchema.default(DEFAULT_OFFLINE_KEY_ALGORITHM),
    generation: integerSchema("Give a whole number of at least 1. Raise it by one for a new key.", 1).default(
        1,
    ),
    privateKeyFile: keyFileSchema.optional(),
    certificatePem: pemSchema("certificate in use", (pem) => readSingleCertificate(pem)).optional(),
});

const KEY_PROPERTIES = ["keyAlgorithm", "generation"] as const;
const CONTENT_PROPERTIES = [
    "commonName",
    "organization",
    "country",
    "dnsNames",
    "ipAddresses",
    "permittedDnsDomains",
    "permittedIpRanges",
    "crlUrl",
] as const;
const UPDATE_PROPERTIES = [...KEY_PROPERTIES, ...CONTENT_PROPERTIES, "privateKeyFile"] as const;

export const certificateRequest: ResourceType<CertificateRequestInputs, CertificateRequestState, unknown> = {
    token: "pki:CertificateRequest",
    schema: inputsSchema,

    check: (inputs) => checkInputs(inputsSchema, inputs, findTierFailures),

    diff(state, inputs) {
        const replaces = findChangedProperties(state, inputs, ["tier"]);
        const changed = findChangedProperties(state, inputs, UPDATE_PROPERTIES);
        return { changed: [...replaces, ...changed], replaces };
    },

    async create(inputs) {
        const key = await createOrAdoptKey(inputs.keyAlgorithm, inputs.privateKeyFile);
        const state = buildState(inputs, key, await createRequestPem(inputs, key), []);
        return { id: computeKeyIdentifier(createPublicKey(key)), state };
    },

    /** There is no remote object to refresh, and the key file may be offline. */
    read: (id, state) => Promise.resolve({ id, state }),

    async update(_id, state, inputs) {
        const publicKey = readStoredPublicKey(state.requestPem, "requestPem");
        const needsNewKey = findChangedProperties(state, inputs, KEY_PROPERTIES).length > 0;
        const needsNewRequest =
            needsNewKey || findChangedProperties(state, inputs, CONTENT_PROPERTIES).length > 0;
        const key = needsNewKey
            ? await createOrAdoptKey(inputs.keyAlgorithm, inputs.privateKeyFile)
            : await loadOrMoveKey({ ...state, publicKey }, inputs.privateKeyFile);
        if (needsNewKey && createPublicKey(key).equals(publicKey)) {
            throw invalidInput(
                "privateKeyFile.path",
                `A new key was requested, but the file ${inputs.privateKeyFile?.path ?? ""} holds the current key, which is never overwritten.`,
                "Give a path where no file exists yet.",
            );
        }
        if (!needsNewRequest) return buildState(inputs, key, state.requestPem, state.previous);
        return buildState(inputs, key, await createRequestPem(inputs, key), findCsrInUse(state, inputs));
    },

    /** Leaves the key file in place: a deleted key is lost forever, and its certificate may still be in use. */
    delete: () => Promise.resolve(),
};

function findTierFailures(planned: PlannedInputs<CertificateRequestInputs>): readonly CheckFailure[] {
    const { tier, dnsNames, ipAddresses, permittedDnsDomains, permittedIpRanges } = planned;
    if (!isKnown<RequestedTier>(tier)) return [];
    const failIfSet = (property: string, value: unknown, reason: string): readonly CheckFailure[] =>
        value === undefined ? [] : [{ property, reason }];
    if (tier !== "server") {
        const serverOnly = "Only a server certificate can have DNS names and IP addresses. Remove them.";
        const needsDomains = `IP ranges have no effect without DNS domains. Add ${spellArgument("permittedDnsDomains")}.`;
        return [
            ...failIfSet("dnsNames", dnsNames, serverOnly),
            ...failIfSet("ipAddresses", ipAddresses, serverOnly),
            ...(permittedDnsDomains === undefined
                ? failIfSet("permittedIpRanges", permittedIpRanges, needsDomains)
                : []),
        ];
    }
    const missingDnsNames = {
        property: "dnsNames",
        reason: `The DNS names are missing: clients verify the server by name. ${DNS_MESSAGE}`,
    };
    const reason = "A server certificate cannot have name constraints. Remove them.";
    return [
        ...(dnsNames === undefined ? [missingDnsNames] : []),
        ...failIfSet("permittedDnsDomains", permittedDnsDomains, reason),
        ...failIfSet("permittedIpRanges", permittedIpRanges, reason),
    ];
}

function createRequestPem(inputs: CertificateRequestInputs, key: string): Promise<string> {
    const { tier, dnsNames = [], ipAddresses = [] } = inputs;
    const names = tier === "server" ? { dnsNames, ipAddresses } : undefined;
    return createCsr({ ...inputs, subject: inputs, names }, key);
}

/** Returns the stored CSR that the certificate in use was issued for, as a list of zero or one. */
function findCsrInUse(
    state: CertificateRequestState,
    inputs: CertificateRequestInputs,
): readonly RequestWithKey[] {
    const { certificatePem, tier } = inputs;
    if (certificatePem === undefined) return [];
    const { requestPem, privateKeyPem } = state;
    const storedRequests = [{ requestPem, privateKeyPem }, ...state.previous];
    const requests = storedRequests.map((stored) => stored.requestPem);
    try {
        const { index } = findMatchingRequest(parseCertificate(certificatePem), tier, requests);
        const match = index === undefined ? undefined : storedRequests[index];
        return match === undefined ? [] : [match];
    } catch (error) {
        // An unparsable certificate cannot be in use. The SignedCertificates resource reports what is wrong with it.
        if (error instanceof PortcullisError || isMalformedDerError(error)) return [];
        throw error;
    }
}

function buildState(
    inputs: CertificateRequestInputs,
    key: string,
    requestPem: string,
    previous: readonly RequestWithKey[],
): CertificateRequestState {
    return {
        ...inputs,
        requestPem,
        previous,
        ...(inputs.privateKeyFile === undefined ? { privateKeyPem: key } : {}),
    };
}
