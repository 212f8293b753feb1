/** Checks the expiry of a role's temporary AWS credentials, and formats them for AWS tools. */

/** Temporary credentials of a role. They are secret. */
export interface Credentials {
    readonly accessKeyId: string;
    readonly secretAccessKey: string;
    readonly sessionToken: string;
    readonly expiration: Date;
    /** The assumed role's ARN, which ends in the session's name. Sessions that 0.6.0 saved lack it. */
    readonly arn?: string | undefined;
}

/**
 * Credentials are renewed when less than this time is left. Below this threshold, the AWS CLI and boto3 rerun the
 * `credential_process` before every request.
 */
const RENEWAL_MS = 15 * 60_000;
/** The time allowed for a request to reach AWS. */
const MIN_REMAINING_MS = 60_000;

/** Checks whether the credentials last long enough to need no renewal yet. */
export function isFresh({ expiration }: Pick<Credentials, "expiration">, now: Date): boolean {
    return expiration.getTime() - now.getTime() > RENEWAL_MS;
}

/** Checks whether the credentials last long enough for one more request. If so, the user is not asked yet. */
export function isUsable({ expiration }: Pick<Credentials, "expiration">, now: Date): boolean {
    return expiration.getTime() - now.getTime() > MIN_REMAINING_MS;
}

/**
 * Formats the output of a `credential_process`: one line of JSON. The expiration has no fractional seconds and ends in
 * `Z`, because the Go SDK rejects `+0000`.
 *
 * @see https://docs.aws.amazon.com/sdkref/latest/guide/feature-process-credentials.html
 */
export function formatCredentials(credentials: Credentials): string {
    const output = {
        Version: 1,
        AccessKeyId: credentials.accessKeyId,
        SecretAccessKey: credentials.secretAccessKey,
        SessionToken: credentials.sessionToken,
        Expiration: credentials.expiration.toISOString().replace(/\.\d+Z$/, "Z"),
    };
    return `${JSON.stringify(output)}\n`;
}

/** Formats the notice that is printed on a terminal instead of the credentials, to keep them out of the scrollback. */
export function formatSignedInNotice({ expiration }: Pick<Credentials, "expiration">): string {
    return `Signed in until ${expiration.toLocaleString()}. Credentials are not printed on a terminal unless you add --json.\n`;
}
