/** Loads modules of @pulumi/aws on demand for the FederatedCredentials component. */
import { createAwsLoader } from "../../shared/pulumi/aws";

export const aws = createAwsLoader("FederatedCredentials");
