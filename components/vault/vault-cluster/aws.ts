/** Loads modules of @pulumi/aws on demand for the VaultCluster component. */
import { createAwsLoader } from "../../shared/pulumi/aws";

export const aws = createAwsLoader("VaultCluster");
