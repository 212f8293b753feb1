/**
 * Gets the credentials of an AWS profile that has a `credential_process`, and reports that process's failure as the AWS
 * CLI does. The SDK's default chain would instead rerun the process, hide its message, and use the instance role.
 */
import { getSelectedProfile, type ProfileSettings } from "../aws-profiles";
import { PortcullisError } from "../errors";
import { sanitizeLine } from "../text/one-line";

export interface AwsCredentials {
    readonly accessKeyId: string;
    readonly secretAccessKey: string;
    readonly expiration?: Date;
}

type CredentialSource = (callerOptions?: object) => Promise<AwsCredentials>;

/** The SDK requests new credentials this long before they expire. */
const RENEWAL_MS = 5 * 60_000;
const MAX_MESSAGE_LENGTH = 1_000;

/** Credentials by profile settings, so that all clients of a command share one run of the process. */
const cache = new Map<string, Promise<AwsCredentials>>();

/**
 * Returns a credential source, or undefined if the profile has no process and the SDK's default chain applies.
 * @param profileChain the selected profile, then each `source_profile` in turn; the last one supplies the credentials
 * @param clientConfig the settings for the STS client that assumes a profile's role
 */
export function createProcessCredentials(
    profileChain: readonly ProfileSettings[],
    clientConfig: object,
): CredentialSource | undefined {
    const { AWS_PROFILE, AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY } = process.env;
    const usesEnvironmentKeys = !AWS_PROFILE && AWS_ACCESS_KEY_ID && AWS_SECRET_ACCESS_KEY;
    if (usesEnvironmentKeys || profileChain.at(-1)?.credential_process === undefined) return undefined;
    const profile = getSelectedProfile();
    const cacheKey = JSON.stringify(profileChain);
    const fetchCredentials: CredentialSource = async (callerOptions) => {
        try {
            const { fromIni } = await import("@aws-sdk/credential-provider-ini");
            return await fromIni({ profile, clientConfig })(callerOptions);
        } catch (error) {
            cache.delete(cacheKey);
            throw error instanceof Error && error.name === "CredentialsProviderError"
                ? processFailedError(profile, error.message)
                : error;
        }
    };
    return async (callerOptions) => {
        const cached = cache.get(cacheKey);
        if (cached !== undefined && !expiresSoon(await cached)) return cached;
        const pending = fetchCredentials(callerOptions);
        cache.set(cacheKey, pending);
        return pending;
    };
}

function expiresSoon({ expiration }: AwsCredentials): boolean {
    return expiration !== undefined && expiration.getTime() - Date.now() < RENEWAL_MS;
}

/** Builds the error without a `cause`, because the SDK's error repeats the command line, which may contain a secret. */
function processFailedError(profile: string, message: string): PortcullisError {
    const text = sanitizeLine(message.replace(/^Command failed: .*/, "")).slice(-MAX_MESSAGE_LENGTH);
    return new PortcullisError({
        code: "InvalidConfiguration",
        property: "credential_process",
        problem: `The credential_process of the AWS profile ${profile} failed${text === "" ? " without a message" : `: ${text.replace(/\.$/, "")}`}.`,
        remedy: "Fix the credential_process, or select another profile with AWS_PROFILE.",
    });
}
