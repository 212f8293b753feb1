/** Loads the modules of @pulumi/aws on demand for SshCertificates. */
import { createAwsLoader } from "../../shared/pulumi/aws";

/** Loads one module, as in `aws("iam/role")`. If @pulumi/aws is not installed, the error names the component. */
export const aws = createAwsLoader("SshCertificates");
