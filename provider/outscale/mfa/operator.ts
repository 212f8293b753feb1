/**
 * Keeps AccountMfa's default operator from changing when this package is upgraded. The operator is the client whose
 * certificate Pulumi presents. Older releases chose it by the order of `clients`, and did not save the choice.
 */
import { z } from "zod";
import { parseValidItems } from "../../engine/declarations";
import { hasUnknown } from "../../engine/inputs";
import { UNKNOWN, type UncheckedInputs } from "../../engine/resource";
import type { ClientCertificate } from "../api/client";
import type { Hints } from "./hints";

const certificateSchema = z.object({ certificatePem: z.string(), privateKeyPem: z.string() });

/** Returns the entries of `clientCertificates` whose values are known. */
export function parseClientCertificates(inputs: UncheckedInputs): readonly ClientCertificate[] {
    return parseValidItems(certificateSchema, inputs.clientCertificates);
}

/** Restores the previous operator's certificates in the inputs, if that client is still a candidate for operator. */
export function keepPreviousOperator(
    inputs: UncheckedInputs,
    oldInputs: UncheckedInputs,
    { operators: candidatePems }: Hints,
): UncheckedInputs {
    // The first entry of `clientCertificates` is the operator's certificate.
    const [previous] = parseClientCertificates(oldInputs);
    // Do not replace unknown certificates: Pulumi's dynamic provider would store the new value unencrypted.
    if (candidatePems === undefined || previous === undefined || hasUnknown(inputs.clientCertificates))
        return inputs;
    const previousPem = previous.certificatePem.trim();
    const isPrevious = (pem: unknown) => typeof pem === "string" && pem.trim() === previousPem;
    if (isPrevious(parseClientCertificates(inputs)[0]?.certificatePem)) return inputs;
    if (candidatePems.some(isPrevious))
        return { ...inputs, clientCertificates: oldInputs.clientCertificates };
    // A candidate that is still unknown may turn out to be the previous operator.
    return hasUnknown(candidatePems) ? { ...inputs, clientCertificates: UNKNOWN } : inputs;
}
