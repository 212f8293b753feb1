/** Validates the arguments of SshKeyRotation that may be outputs of other resources, and skips unknown values. */
import type { CheckFailure } from "../../../provider/engine/resource";
import { TOPIC_ARN } from "../../shared/cloudwatch";
import { checkFormat, checkRoleNames, checkVpc } from "../input-checks";
import type { SshKeyRotationArgs } from "./args";
import { MAX_FILTER_PATTERN_LENGTH, buildUnexpectedReadPattern } from "./patterns";

export type Inputs = Pick<SshKeyRotationArgs, "vpc" | "readers" | "kmsKeyArn" | "alarms" | "address">;

const ARN_PREFIX = "arn:aws[a-z-]*";
const KMS_KEY_ARN = new RegExp(`^${ARN_PREFIX}:kms:[a-z0-9-]+:[0-9]{12}:key/[\\w-]+$`);

export function findRotationInputFailures(inputs: Inputs): readonly CheckFailure[] {
    const { vpc, readers = {}, kmsKeyArn, alarms, address } = inputs;
    const { topicArn, trailLogGroup } = alarms ?? {};
    const failures = [
        ...checkVpc(vpc, address !== "public"),
        ...checkRoleNames("readers", readers),
        ...checkFormat(
            "kmsKeyArn",
            kmsKeyArn,
            KMS_KEY_ARN,
            "Not a KMS key ARN. Use key.arn: IAM policies that name a key alias grant no access.",
        ),
        ...checkFormat("alarms.topicArn", topicArn, TOPIC_ARN, "Not an SNS topic ARN. Use topic.arn."),
        ...checkFormat(
            "alarms.trailLogGroup",
            trailLogGroup,
            /^[\w./#-]{1,512}$/,
            "Not a log group name. Use logGroup.name, not the ARN.",
        ),
    ];
    const roles = Object.values(readers).filter((role) => typeof role === "string");
    // An alarm's log filter lists the secret (up to 55 characters), the function's role (53) and all readers.
    const pattern = buildUnexpectedReadPattern("x".repeat(55), ["x".repeat(53), ...roles]);
    if (trailLogGroup !== undefined && pattern.length > MAX_FILTER_PATTERN_LENGTH) {
        const reason =
            "The alarm's log filter lists all readers, and would be longer than CloudWatch allows. Use fewer readers, or remove trailLogGroup.";
        failures.push({ property: "alarms.trailLogGroup", reason });
    }
    return failures;
}
