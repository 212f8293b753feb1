/** Loads the modules of @pulumi/aws that HsmCluster needs, on demand. */
import { createAwsLoader } from "../../shared/pulumi/aws";

export const aws = createAwsLoader("HsmCluster");
