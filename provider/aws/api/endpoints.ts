/** Chooses the endpoint of an AWS service, and the region for which its requests are signed. */
import type { ProfileSettings } from "../../shared/aws-profiles";
import { invalidInput } from "../../shared/errors";
import { PARTITIONS, readStsPreferences } from "./partitions";

export type QueryService = "sts" | "iam" | "ec2" | "autoscaling" | "elasticloadbalancing";
export type JsonService = "kms" | "secretsmanager";
export type Service = QueryService | JsonService | "lambda";

/** The suffixes of AWS_ENDPOINT_URL_… that are not the service's name in capitals. */
const VARIABLE_SUFFIXES: Readonly<Partial<Record<Service, string>>> = {
    secretsmanager: "SECRETS_MANAGER",
    autoscaling: "AUTO_SCALING",
    elasticloadbalancing: "ELASTIC_LOAD_BALANCING_V2",
};
/** In GovCloud, the ordinary endpoints of these services are their FIPS endpoints. */
const FIPS_IN_GOVCLOUD: readonly Service[] = ["sts", "iam", "ec2", "autoscaling", "elasticloadbalancing"];

/** IAM's hosts that do not have the form `iam.<region>.<suffix>`, by partition. */
const IAM_HOSTS: Readonly<Partial<Record<string, string>>> = {
    aws: "iam.amazonaws.com",
    "aws-us-gov": "iam.us-gov.amazonaws.com",
};

/** As in the AWS CLI, AWS_ENDPOINT_URL_<SERVICE>, AWS_ENDPOINT_URL and the profile's `endpoint_url` take precedence. */
export function chooseEndpoint(
    service: Service,
    partition: string,
    resourceRegion: string | undefined,
    profile: ProfileSettings,
    environment: NodeJS.ProcessEnv = process.env,
): { readonly url: string; readonly region: string } {
    const [defaultRegion, suffix] = PARTITIONS.get(partition) ?? [];
    if (defaultRegion === undefined || suffix === undefined)
        throw invalidInput(undefined, `Unknown AWS partition ${partition}.`, "Upgrade pulumi-portcullis.");
    // IAM is global, and is served from the partition's first region.
    const region = service === "iam" ? defaultRegion : (resourceRegion ?? defaultRegion);
    const variable = `AWS_ENDPOINT_URL_${VARIABLE_SUFFIXES[service] ?? service.toUpperCase()}`;
    const overrides = [environment[variable], environment.AWS_ENDPOINT_URL, profile.endpoint_url];
    const override = overrides.find((url = "") => url !== "");
    if (override !== undefined && environment.AWS_IGNORE_CONFIGURED_ENDPOINT_URLS?.toLowerCase() !== "true")
        return { url: override, region };
    const isAlwaysFips = partition === "aws-us-gov" && FIPS_IN_GOVCLOUD.includes(service);
    const name =
        readStsPreferences(environment, profile).useFips && !isAlwaysFips ? `${service}-fips` : service;
    const globalHost = service === "iam" ? IAM_HOSTS[partition]?.replace("iam", name) : undefined;
    return { url: `https://${globalHost ?? `${name}.${region}.${suffix}`}`, region };
}
