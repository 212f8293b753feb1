/** Loads the modules of @pulumi/aws on demand for SshKeyRotation. */
import { createAwsLoader } from "../../shared/pulumi/aws";

export const aws = createAwsLoader("SshKeyRotation");
