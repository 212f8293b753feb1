/** Defines the zod schemas and checks that the PKI resources share. */
import { z } from "zod";
import { tryParseDuration } from "../shared/duration";
import { PortcullisError } from "../shared/errors";
import { isKnown } from "../engine/inputs";
import type { CheckFailure, Planned } from "../engine/resource";
import { isTokenUri, KEY_ALGORITHMS } from "./x509/keys";
import { spellArgument } from "../shared/text/naming";

/** Builds the schema of a subject name: at most 64 characters (RFC 5280), without any that verifiers disagree on. */
export function nameSchema(label: string) {
    const message = `Give the ${label}: 1 to 64 characters, no control characters, no space at either end.`;
    return z
        .string({ error: message })
        .refine((text) => text.trim() === text && /^[^\p{Cc}\p{Cs}\p{Zl}\p{Zp}]{1,64}$/u.test(text), {
            error: message,
        });
}

export function integerSchema(message: string, min: number, max = Infinity) {
    const error = { error: message };
    return z.number(error).int(error).min(min, error).max(max, error);
}

export const keyAlgorithmSchema = z.enum(KEY_ALGORITHMS, {
    error: `Use one of: ${KEY_ALGORITHMS.join(", ")}.`,
});

export const keyFileSchema = z.strictObject(
    {
        path: z
            .string({ error: "Give the path of the key file." })
            .refine((path) => /^[^~\0][^\0]*$/.test(path), {
                error: 'Give the path of the key file; a leading "~" is not expanded here.',
            })
            .refine((path) => !isTokenUri(path), {
                error: "The path is a PKCS#11 URI, but this key must be an encrypted file. Give a path, or sign with the token outside Pulumi and give the certificates.",
            }),
        passphraseVariable: z
            .string({ error: "Give the name of the environment variable that holds the passphrase." })
            .regex(/^[A-Za-z_][A-Za-z0-9_]*$/, {
                error: "Give the name of an environment variable (letters, digits, _), never the passphrase itself.",
            }),
    },
    {
        error: `Give the key file as { ${spellArgument("path")}, ${spellArgument("passphraseVariable")} }, without other properties.`,
    },
);

/** Builds the schema of a PEM text. `normalise` returns the canonical form, or throws a PortcullisError. */
export function pemSchema(label: string, normalise: (pem: string) => string) {
    return normalisedSchema(`Give the ${label} in PEM form.`, normalise);
}

/** Builds the schema of any text with a canonical form. `typeError` is the message for a value that is not text. */
export function normalisedSchema(typeError: string, normalise: (text: string) => string) {
    return z.string({ error: typeError }).transform((text, context) => {
        try {
            return normalise(text);
        } catch (error) {
            if (!(error instanceof PortcullisError)) throw error;
            // Leave the input out of the zod issue: it may contain a private key.
            context.addIssue({ code: "custom", message: `${error.problem} ${error.remedy}` });
            return z.NEVER;
        }
    });
}

/** Requires `renewBefore` to be shorter than `validity`; otherwise every update would renew the certificate. */
export function findRenewalFailures(inputs: {
    readonly validity: Planned<string>;
    readonly renewBefore: Planned<string>;
}): readonly CheckFailure[] {
    if (!isKnown<string>(inputs.validity) || !isKnown<string>(inputs.renewBefore)) return [];
    // The schema reports an invalid duration. These fallbacks avoid a second error here.
    const validity = tryParseDuration(inputs.validity) ?? Infinity;
    const renewBefore = tryParseDuration(inputs.renewBefore) ?? 0;
    if (renewBefore < validity) return [];
    const reason = `The period must be shorter than validity (${inputs.validity}). Shorten it, or lengthen validity.`;
    return [{ property: "renewBefore", reason }];
}

/** The validity of a client certificate. */
export const DEFAULT_VALIDITY = "365d";
