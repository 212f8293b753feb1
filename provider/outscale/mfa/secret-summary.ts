/**
 * Keeps the values of secret arguments out of the plain part of the plan's access summary. A stack with such arguments
 * stores a masked summary, and the real one in `secretSummary`, which Pulumi encrypts.
 */
import { z } from "zod";
import { hasUnknown } from "../../engine/inputs";
import { UNKNOWN, type PlannedInputs, type UncheckedInputs } from "../../engine/resource";
import { maskStrings } from "../../shared/text/mask-arguments";
import type { AccessSummary } from "../plan/access-summary";
import type { CertificateList } from "../../pki/clients/history";

type Summary = AccessSummary & { readonly certificateList: CertificateList };

const valuesSchema = z.array(z.string()).catch([]);
const declaredSchema = z
    .object({ secret: valuesSchema, plain: valuesSchema })
    .catch({ secret: [], plain: [] });
const storedSchema = z.looseObject({ secret: valuesSchema }).catch({ secret: [] });

/**
 * Lists the secret values of this deployment and of earlier ones, since the table also names who loses access. A value
 * is no longer secret once the program gives it in plain text.
 */
export function listSecretValues(declared: unknown, stored: unknown): readonly string[] {
    const { secret, plain } = declaredSchema.parse(declared);
    const former = storedSchema.parse(stored).secret.filter((value) => !plain.includes(value));
    return [...new Set([...secret, ...former])].sort();
}

/** Returns the stored inputs with the real summary in place of the masked one. */
export function revealSummary(oldInputs: UncheckedInputs): UncheckedInputs {
    const { secret: _secret, ...summary } = storedSchema.parse(oldInputs.secretSummary);
    return { ...oldInputs, ...summary };
}

/** `holders` needs no mask: it is an input too, so Pulumi encrypts it if a part of it is secret. */
export function concealSummary(
    summary: PlannedInputs<Summary>,
    secret: readonly string[],
): PlannedInputs<Summary & { readonly secretSummary?: object }> {
    if (secret.length === 0) return summary;
    const { holders, ...derived } = summary;
    // Masking changes only strings, so the cast is safe.
    const masked = maskStrings(derived, secret) as typeof derived;
    return { ...masked, holders, secretSummary: hasUnknown(derived) ? UNKNOWN : { ...derived, secret } };
}
