/** Implements the OUTSCALE API calls that create, read, update and delete client certificate authorities (CAs). */
import { readPem } from "../certificates";
import { newId } from "../formats";
import { parameterErrors, resourceErrors } from "../refusals";
import type { AccountState, CaRecord } from "../state/state";
import { descriptionField, matchesFilter, type Call } from "./call";

/** Formats a CA for a response. The API never returns the PEM. */
function formatCa({ CaId, CaFingerprint, Description }: CaRecord): object {
    return { CaId, CaFingerprint, ...descriptionField(Description) };
}

function findCa(state: AccountState, id: string): CaRecord {
    const match = state.cas.find((ca) => ca.CaId === id);
    if (match === undefined) throw resourceErrors.noSuchCa(id);
    return match;
}

/**
 * Creates a CA, even from a PEM that was uploaded before. An expired CA is accepted too, although no caller can
 * authenticate with it.
 */
export const createCa: Call<"CreateCa"> = (state, { CaPem, Description = "" }) => {
    const certificate = readPem(CaPem);
    if ("unreadable" in certificate) {
        throw parameterErrors.unreadableCertificate("CaPem", `${certificate.unreadable}.`);
    }
    if (certificate.caProblem !== undefined) {
        throw parameterErrors.invalid("CaPem", `it is not a CA, since ${certificate.caProblem}.`);
    }
    const ca = { CaId: newId("ca"), CaFingerprint: certificate.fingerprint, Description, CaPem };
    return { state: { ...state, cas: [...state.cas, ca] }, body: { Ca: formatCa(ca) } };
};

export const readCas: Call<"ReadCas"> = (state, { Filters = {} }) => ({
    body: {
        Cas: state.cas
            .filter(
                (ca) =>
                    matchesFilter(Filters.CaIds, ca.CaId) &&
                    matchesFilter(Filters.CaFingerprints, ca.CaFingerprint) &&
                    matchesFilter(Filters.Descriptions, ca.Description),
            )
            .map(formatCa),
    },
});

export const updateCa: Call<"UpdateCa"> = (state, { CaId, Description }) => {
    const existing = findCa(state, CaId);
    const ca = { ...existing, Description: Description ?? existing.Description };
    const cas = state.cas.map((other) => (other === existing ? ca : other));
    return { state: { ...state, cas }, body: { Ca: formatCa(ca) } };
};

/**
 * Deletes a CA. OUTSCALE does not document whether that is allowed while a rule refers to the CA. By default the
 * emulator allows it, which is the more dangerous case: the rule then admits no caller through that CA.
 */
export const deleteCa: Call<"DeleteCa"> = (state, { CaId }, { refuseDeleteOfUsedCa }) => {
    const ca = findCa(state, CaId);
    const referringRules = state.rules.filter((rule) => rule.CaIds.includes(CaId));
    if (refuseDeleteOfUsedCa && referringRules.length > 0) {
        throw resourceErrors.caInUse(referringRules.map((rule) => rule.ApiAccessRuleId));
    }
    return { state: { ...state, cas: state.cas.filter((other) => other !== ca) }, body: {} };
};
