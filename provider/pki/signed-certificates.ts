/** Implements the SignedCertificates resource, which validates certificates that were signed offline. */
import { z } from "zod";
import { findChangedProperties } from "../engine/changes";
import { checkInputs, hasUnknown } from "../engine/inputs";
import type { PlannedInputs, ResourceType } from "../engine/resource";
import { durationField } from "../shared/duration";
import { nameProperty } from "../shared/text/naming";
import { pemSchema } from "./fields";
import {
    checkSignedCertificates,
    throwIfProblems,
    type ExpectedCertificate,
    type SignedCheckResult,
} from "./offline/check-signed";
import { TIERS, type Tier } from "./offline/tiers";
import { findChainEnd, joinChain, listReplacedChains, type ReplacedChain } from "./replaced-chains";
import { decodeCertificates } from "./x509/file-formats";
import { parseBundle } from "./x509/issuance";
import { normaliseRequest } from "./x509/request";

/** An optional value for each tier (level) of the PKI. */
export interface ByTier<T> extends Readonly<Partial<Record<Tier, T | undefined>>> {
    /** The value for the root. */
    readonly root?: T | undefined;
    /** The value for the intermediate CA. */
    readonly intermediate?: T | undefined;
    /** The value for the issuing CA, which runs inside Vault. */
    readonly issuer?: T | undefined;
    /** The value for the TLS certificate of the Vault server. */
    readonly server?: T | undefined;
}

/** `SignedCertificatesArgs` documents them. */
export type SignedCertificatesInputs = z.output<typeof inputsSchema>;

export interface SignedCertificatesState extends SignedCertificatesInputs {
    /** The validated certificates, as normalised PEM. */
    readonly certificates: ByTier<string>;
    /** For each certificate, the index in `requests` of the CSR that it was issued for. The root has none. */
    readonly answered: ByTier<number>;
    /** The earliest expiry of the certificates, ISO 8601 in UTC. */
    readonly notAfter: string;
    /** The chains that were replaced, while their certificates matter. Absent if there are none. */
    readonly replaced?: readonly ReplacedChain[];
}

function byTierSchema<Schema extends z.ZodType>(valueSchema: Schema) {
    const optional = valueSchema.optional();
    return z.strictObject({ root: optional, intermediate: optional, issuer: optional, server: optional });
}

const certificateSchema = pemSchema("certificate", (pem) => decodeCertificates(pem).join(""));
const domainsSchema = byTierSchema(z.array(z.string())).optional();

const inputsSchema = z.object({
    signed: byTierSchema(certificateSchema),
    requests: byTierSchema(z.array(pemSchema("CSR", (pem) => normaliseRequest(pem)))).optional(),
    permittedDnsDomains: domainsSchema,
    issuesFor: domainsSchema,
    overlap: durationField().optional(),
});

const lastInputsSchema = inputsSchema.pick({ signed: true });

const PROPERTIES = ["signed", "requests", "permittedDnsDomains", "issuesFor"] as const;

export const signedCertificates: ResourceType<SignedCertificatesInputs, SignedCertificatesState, unknown> = {
    token: "pki:SignedCertificates",
    schema: inputsSchema,

    check: (inputs, now, lastInputs) =>
        checkInputs(inputsSchema, inputs, (planned) =>
            checkChange(planned, now, lastInputs).problems.map(({ property, problem, remedy }) => ({
                property,
                reason: `${problem} ${remedy}`,
            })),
        ),

    diff: (state, inputs) => ({ changed: findChangedProperties(state, inputs, PROPERTIES), replaces: [] }),

    create: (inputs, context) =>
        Promise.resolve().then(() => ({ id: "signed", state: validateAndBuildState(inputs, context.now()) })),

    /** There is no remote object to refresh. */
    read: (id, state) => Promise.resolve({ id, state }),

    update: (_id, before, inputs, context) =>
        Promise.resolve().then(() => {
            const after = validateAndBuildState(inputs, context.now(), before);
            const replaced = listReplacedChains(before, after, context.now());
            return replaced.length === 0 ? after : { ...after, replaced };
        }),

    /** There is nothing to delete or revoke. */
    delete: () => Promise.resolve(),
};

/** A deployed certificate may stay after its expiry: its renewal, and that of others, may need a deployment first. */
function checkChange(
    planned: PlannedInputs<SignedCertificatesInputs>,
    now: Date,
    last: unknown,
): SignedCheckResult {
    const result = checkSignedCertificates(listCertificates(planned), now);
    const deployed = lastInputsSchema.safeParse(last).data?.signed;
    const isDeployed = (tier: Tier): boolean =>
        deployed?.[tier] !== undefined && deployed[tier] === getKnownValue(planned.signed, tier);
    return {
        ...result,
        problems: result.problems.filter(({ tier, isExpired }) => isExpired !== true || !isDeployed(tier)),
    };
}

/** Lists each certificate with its requirements. Values unknown during a preview are checked on deploy. */
function listCertificates(planned: PlannedInputs<SignedCertificatesInputs>): readonly ExpectedCertificate[] {
    return TIERS.flatMap((tier) => {
        const pem = getKnownValue(planned.signed, tier);
        if (typeof pem !== "string") return [];
        // The schema has already validated these values as lists of strings.
        const getList = (byTier: unknown) => getKnownValue(byTier, tier) as readonly string[] | undefined;
        return {
            tier,
            property: nameProperty(`signed.${tier}`),
            pem,
            requests: getList(planned.requests),
            permittedDnsDomains: getList(planned.permittedDnsDomains),
            issuesFor: getList(planned.issuesFor),
        };
    });
}

/** Returns a tier's value, or undefined if it is missing or not yet known during a preview. */
function getKnownValue(byTier: unknown, tier: Tier): unknown {
    if (typeof byTier !== "object" || byTier === null) return undefined;
    const value: unknown = Object.entries(byTier).find(([key]) => key === tier)?.[1];
    return hasUnknown(value) ? undefined : value;
}

function validateAndBuildState(
    inputs: SignedCertificatesInputs,
    now: Date,
    last?: unknown,
): SignedCertificatesState {
    const result = checkChange(inputs, now, last);
    throwIfProblems(result);
    const { certificates, answered } = result;
    return {
        ...inputs,
        certificates,
        answered,
        notAfter: findChainEnd(parseBundle(joinChain(certificates))).toISOString(),
    };
}
