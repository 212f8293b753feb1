/** Lists AWS's partitions, and reads the settings that choose among their endpoints. */
import type { ProfileSettings } from "../../shared/aws-profiles";

/** The user's general AWS settings that affect the choice of endpoint. */
export interface StsPreferences {
    /** Preferred regions. The first one in the role's partition is used. */
    readonly regions: readonly string[];
    readonly useFips: boolean;
}

/** For each AWS partition: its default region, its DNS suffix, and the pattern of its region names. */
export const PARTITIONS = new Map<string, readonly [region: string, suffix: string, regions: RegExp]>([
    ["aws", ["us-east-1", "amazonaws.com", /^(?!cn-)[a-z]{2}-[a-z]+-\d+$/]],
    ["aws-cn", ["cn-north-1", "amazonaws.com.cn", /^cn-/]],
    ["aws-us-gov", ["us-gov-west-1", "amazonaws.com", /^us-gov-/]],
    ["aws-eusc", ["eusc-de-east-1", "amazonaws.eu", /^eusc-/]],
    ["aws-iso", ["us-iso-east-1", "c2s.ic.gov", /^us-iso-/]],
    ["aws-iso-b", ["us-isob-east-1", "sc2s.sgov.gov", /^us-isob-/]],
    ["aws-iso-e", ["eu-isoe-west-1", "cloud.adc-e.uk", /^eu-isoe-/]],
    ["aws-iso-f", ["us-isof-south-1", "csp.hci.ic.gov", /^us-isof-/]],
]);

/** AWS's sign-in hosts by partition. Regional hosts are subdomains, such as eu-west-3.signin.aws.amazon.com. */
export const SIGN_IN_HOSTS: Readonly<Record<string, string | undefined>> = {
    aws: "signin.aws.amazon.com",
    "aws-cn": "signin.amazonaws.cn",
    "aws-us-gov": "signin.amazonaws-us-gov.com",
    "aws-eusc": "signin.amazonaws-eusc.eu",
};
/** Partitions that have no global sign-in host. */
export const REGIONAL_ONLY_PARTITIONS = ["aws-eusc"];

/** Reads the preferences. As in the AWS CLI, environment variables take precedence over the profile. */
export function readStsPreferences(environment: NodeJS.ProcessEnv, profile: ProfileSettings): StsPreferences {
    const { AWS_REGION, AWS_DEFAULT_REGION, AWS_USE_FIPS_ENDPOINT = "" } = environment;
    const fips = AWS_USE_FIPS_ENDPOINT === "" ? profile.use_fips_endpoint : AWS_USE_FIPS_ENDPOINT;
    return {
        regions: [AWS_REGION, AWS_DEFAULT_REGION, profile.region].filter((region) => region !== undefined),
        useFips: fips?.toLowerCase() === "true",
    };
}
