/** Converts an OUTSCALE profile to and from the two incompatible formats that clients read. */
import { z } from "zod";
import type { ProfileValue } from "../../shared/files/drift";
import { normalizeEndpoint } from "../settings/endpoint";

/**
 * `sdk` covers octl, osc-sdk-python, the Go SDK, the Terraform provider and this package. `osc-cli` is OUTSCALE's
 * former tool. No program may ask for its format: a stored or imported profile has it until its update or removal.
 */
type Client = "osc-cli" | "sdk";

/** A profile's settings, independent of its format. */
export interface ProfileContent {
    readonly client: Client;
    readonly accessKeyId: string;
    readonly secretKey: string;
    readonly region: string;
    /** Base URL, ending in `/api/v1`. */
    readonly endpoint?: string | undefined;
}

/** Builds the profile's JSON value. `certificateFile` is the path of one file with the certificate and its key. */
export function buildProfileValue(
    content: ProfileContent,
    certificateFile: string | undefined,
): ProfileValue {
    const { client, accessKeyId: access_key, secretKey: secret_key, region, endpoint } = content;
    switch (client) {
        case "osc-cli":
            return {
                access_key,
                secret_key,
                // osc-cli prepends the service and the region to `host`, and appends `/api/latest` to `endpoint`.
                ...(endpoint === undefined
                    ? { host: "outscale.com" }
                    : { endpoint: endpoint.replace(/\/api\/v1$/, "") }),
                https: true,
                method: "POST",
                region,
                ...(certificateFile !== undefined && { client_certificate: certificateFile }),
            };
        case "sdk":
            return {
                access_key,
                secret_key,
                region,
                ...(certificateFile !== undefined && {
                    x509_client_cert: certificateFile,
                    x509_client_key: certificateFile,
                }),
                ...(endpoint !== undefined && { endpoints: { api: endpoint } }),
            };
    }
}

const optionalString = z.string().optional();
const storedProfileSchema = z.looseObject({
    access_key: z.string(),
    secret_key: z.string(),
    region: z.string(),
    endpoint: optionalString,
    endpoints: z.looseObject({ api: optionalString }).optional(),
    client_certificate: optionalString,
    x509_client_cert: optionalString,
});

/** Parses a profile in either format. Returns undefined if it lacks the access key, the secret key or the region. */
export function parseProfileContent(
    value: unknown,
): (ProfileContent & { readonly clientCertificateFile?: string }) | undefined {
    const { data: profile } = storedProfileSchema.safeParse(value);
    if (profile === undefined) return undefined;
    const client = ["host", "https", "method"].some((key) => key in profile) ? "osc-cli" : "sdk";
    const url = client === "osc-cli" ? profile.endpoint : profile.endpoints?.api;
    const endpoint = url === undefined ? undefined : normalizeEndpoint(url);
    const file = client === "osc-cli" ? profile.client_certificate : profile.x509_client_cert;
    return {
        client,
        accessKeyId: profile.access_key,
        secretKey: profile.secret_key,
        region: profile.region,
        ...(endpoint !== undefined && { endpoint }),
        ...(file !== undefined && { clientCertificateFile: file }),
    };
}

/** Returns the profile keys that hold the certificate's path in this client's format. */
export function listCertificateKeys(client: Client): readonly string[] {
    return client === "osc-cli" ? ["client_certificate"] : ["x509_client_cert", "x509_client_key"];
}

/** Returns the profile's keys that only osc-cli's format has. osc-sdk-python fails on keys that it does not know. */
export function findOscCliKeys(profile: ProfileValue): readonly string[] {
    const keys = ["host", "https", "method", "endpoint", "region_name", "client_certificate"];
    return keys.filter((key) => key in profile);
}
