/** Defines the zod schemas of inputs that several OUTSCALE resources share. */
import { z } from "zod";
import { findKeyPairProblem } from "../pki/x509/keys";
import { isRange } from "../shared/ranges";
import { readSingleCertificate } from "../pki/x509/file-formats";
import { quoteArgument } from "../shared/text/naming";

/** A PEM certificate, normalised so that white space and surrounding text never cause a diff. */
export const pemSchema = z.string().transform((text, context) => {
    try {
        return readSingleCertificate(text);
    } catch (error) {
        context.addIssue({ code: "custom", message: error instanceof Error ? error.message : String(error) });
        return z.NEVER;
    }
});

export const ipRangeSchema = z
    .string()
    .refine(
        isRange,
        'Not an IP address or CIDR range. Use the form "192.0.2.7", "192.0.2.0/24" or "2001:db8::/32".',
    );

export const clientCertificateSchema = z
    .object({ certificatePem: pemSchema, privateKeyPem: z.string() })
    .superRefine((pair, context) => {
        const message = findKeyPairProblem(pair.privateKeyPem, pair.certificatePem);
        if (message !== undefined) context.addIssue({ code: "custom", path: ["privateKeyPem"], message });
    });

/** A caller of the API that no change may lock out. */
export const identitySchema = z
    .strictObject({
        name: z.string().min(1, "Give the identity a name: error messages use it."),
        sourceIp: ipRangeSchema.optional(),
        certificatePem: pemSchema.optional(),
        authorityPems: z.array(pemSchema).default([]),
    })
    .refine(
        (identity) => identity.sourceIp !== undefined || identity.certificatePem !== undefined,
        `Set the address that the identity calls from (${quoteArgument("sourceIp")}), or its client certificate (${quoteArgument("certificatePem")}).`,
    );

/** The values of `protectionFields` for a resource that has just been imported. */
export const NO_PROTECTION = { protect: [], clientCertificates: [] };

/** The inputs for lock-out protection: who must keep access, and which certificates the provider may present. */
export const protectionFields = {
    protect: z
        .array(identitySchema)
        .default([])
        .refine(
            (identities) => new Set(identities.map(({ name }) => name)).size === identities.length,
            "Two identities have the same name. Give each its own: error messages use it.",
        ),
    clientCertificates: z.array(clientCertificateSchema).default([]),
};

/** The certificates that the provider may present. `plan` names an ApiAccessPlan resource that supplies them instead. */
export const certificateFields = {
    clientCertificates: protectionFields.clientCertificates,
    plan: z.string().optional(),
};

/** The plan then supplies `protect` too. */
export const protectionOrPlanFields = { ...protectionFields, ...certificateFields };

export type ProtectionInputs = Readonly<z.output<z.ZodObject<typeof protectionFields>>>;
export type CertificateInputs = Readonly<z.output<z.ZodObject<typeof certificateFields>>>;
export type ProtectionOrPlanInputs = ProtectionInputs & CertificateInputs;

/** Builds the schema of a list of strings that defaults to empty and drops duplicates. */
export const stringSetSchema = (item: z.ZodType<string, string>): z.ZodType<string[], string[] | undefined> =>
    z
        .array(item)
        .default([])
        .transform((items) => [...new Set(items)]);

/** The certificate common names (`cns`) and the addresses that an access rule admits. */
export const callerFields = {
    cns: stringSetSchema(z.string().min(1, "A common name cannot be empty.")),
    ipRanges: stringSetSchema(ipRangeSchema),
};
