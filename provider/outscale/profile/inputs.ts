/** Defines the input schema of SdkProfile, the resource that writes a profile for OUTSCALE's clients. */
import { z } from "zod";
import { filePathSchema } from "../../shared/files/path";
import { clientCertificateSchema } from "../schemas";
import { normalizeEndpoint, isRegionName } from "../settings/endpoint";

const keySchema = z
    .string()
    .regex(/^[\x21-\x7e]+$/, "Not an OUTSCALE key. Give only the key, without spaces or line breaks.");

export const sdkProfileSchema = z.object({
    client: z
        .enum(["sdk"], {
            error: 'The only format is "sdk", for octl and the SDKs. Remove it: the update converts a profile for osc-cli.',
        })
        .default("sdk"),
    profile: z
        .string()
        .regex(/^[^\p{Cc}\p{Cs}]{1,100}$/u, "Use 1 to 100 characters, without control characters."),
    path: filePathSchema.default("~/.osc/config.json"),
    accessKeyId: keySchema,
    secretKey: keySchema,
    region: z
        .string()
        .refine(isRegionName, "Invalid region name. Use a name such as eu-west-2.")
        .default("eu-west-2"),
    endpoint: z
        .string()
        .transform((text, context) => {
            const url = normalizeEndpoint(text);
            if (url !== undefined) return url;
            const message =
                "Not an HTTPS URL of an API endpoint. Use the form https://api.eu-west-2.outscale.com/api/v1, without a user, query or fragment.";
            context.addIssue({ code: "custom", message });
            return z.NEVER;
        })
        .optional(),
    clientCertificate: clientCertificateSchema.optional(),
    clientCertificateFile: filePathSchema.optional(),
    adopt: z.boolean().default(false),
});
