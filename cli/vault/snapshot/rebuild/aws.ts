/** Connects a rebuild to AWS, in the region of the cluster's group. */
import { getSelectedProfile, readProfiles } from "../../../../provider/shared/aws-profiles";
import { isRegion } from "../../../../provider/shared/region";
import { invalidSettingError } from "../../../../provider/vault/snapshot/errors";
import { createAwsApi, type AwsApi } from "../../../../provider/aws/api/calls";
import { PARTITIONS, readStsPreferences } from "../../../../provider/aws/api/partitions";

/** @param flag the value of --group-region. Default: the region of the environment or the profile. */
export function connectToRegion(flag: string | undefined): AwsApi {
    const profile = readProfiles().get(getSelectedProfile()) ?? {};
    const region = flag ?? readStsPreferences(process.env, profile).regions.find((each) => each !== "") ?? "";
    const isKnown = [...PARTITIONS.values()].some(([, , regions]) => regions.test(region));
    if (!isKnown || !isRegion(region)) {
        throw invalidSettingError(
            "--group-region",
            region === ""
                ? "No region is configured for the Auto Scaling group."
                : `Unknown region ${JSON.stringify(region.slice(0, 80))}.`,
            'Set AWS_REGION or --group-region to the region of the cluster, such as "eu-west-3".',
        );
    }
    return createAwsApi(region);
}
