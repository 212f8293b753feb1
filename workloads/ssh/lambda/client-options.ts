/** Configures the timeouts and retries of AWS SDK clients. */
import { awsClientSettings } from "../../../provider/shared/https/aws-client";

/** Without timeouts, a call from a subnet with no route would hang until Lambda's limit of 15 minutes. */
const TIMEOUTS = { connectionTimeout: 5_000, requestTimeout: 20_000 };

/** Returns the options for a client's constructor. The region defaults to that of the environment or profile. */
export function buildAwsClientOptions(region?: string) {
    return { ...awsClientSettings(TIMEOUTS), maxAttempts: 8, ...(region !== undefined && { region }) };
}
