/** Loads modules of @pulumi/aws on demand for VaultBackup. */
import { createAwsLoader } from "../../../shared/pulumi/aws";
import { spellArgument } from "../../../../provider/shared/text/naming";

export const aws = createAwsLoader(
    "VaultBackup",
    `Or give ${spellArgument("existingBucket")}, which does not need @pulumi/aws.`,
);
