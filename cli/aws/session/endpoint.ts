/** Chooses the AWS STS endpoint at which a role is assumed. */
import { PARTITIONS, type StsPreferences } from "../../../provider/aws/api/partitions";
import type { NetworkOptions } from "../../../provider/shared/https/agent";
import { isRegion } from "../../../provider/shared/region";
import { SignInFailed } from "../sign-in/failure";
import { findEndpointVariable } from "./endpoint-override";

export interface SignInNetwork extends NetworkOptions {
    readonly sts?: StsPreferences;
}

/**
 * Returns the STS endpoint for a role's ARN.
 * @param region the value of `--region`
 * @param override the value of AWS_ENDPOINT_URL_STS or AWS_ENDPOINT_URL
 */
export function chooseStsEndpoint(
    roleArn: string,
    region: string | undefined,
    override: string | undefined,
    { regions, useFips }: StsPreferences = { regions: [], useFips: false },
): URL {
    if (override !== undefined) return parseEndpoint(override);
    const [, partitionName = ""] = roleArn.split(":");
    const partition = PARTITIONS.get(partitionName);
    if (partition === undefined) {
        throw new SignInFailed(
            "settings",
            `Unknown partition ${JSON.stringify(partitionName)} in ${roleArn}.`,
            "Correct the role's ARN, or set AWS_ENDPOINT_URL_STS to the partition's STS endpoint.",
        );
    }
    if (region !== undefined && !isRegion(region)) {
        const problem = `Invalid region ${JSON.stringify(region)}.`;
        throw new SignInFailed("settings", problem, "Correct `--region`, or leave it out.");
    }
    const [defaultRegion, suffix, regionPattern] = partition;
    const stsRegion =
        region ??
        regions.find((candidate) => isRegion(candidate) && regionPattern.test(candidate)) ??
        defaultRegion;
    // GovCloud's ordinary endpoints are its FIPS endpoints.
    const service = useFips && partitionName !== "aws-us-gov" ? "sts-fips" : "sts";
    return new URL(`https://${service}.${stsRegion}.${suffix}/`);
}

/** Requires HTTPS except on loopback, because anyone who reads the request can assume the role. */
export function parseEndpoint(
    override: string,
    variable = findEndpointVariable() ?? "AWS_ENDPOINT_URL_STS",
): URL {
    const url = URL.canParse(override) ? new URL(override) : undefined;
    const isLoopback = /^(localhost|127(\.\d+){3}|\[::1\])$/.test(url?.hostname ?? "");
    if (url?.protocol === "https:" || (url?.protocol === "http:" && isLoopback)) return url;
    throw new SignInFailed(
        "settings",
        `${variable} must be an https:// address (http:// is only allowed for this machine).`,
        "Correct it, or unset it.",
        { property: variable },
    );
}
