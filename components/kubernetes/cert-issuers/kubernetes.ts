/** Loads modules of @pulumi/kubernetes on demand for the CertIssuers component. */
import { createKubernetesLoader } from "../../shared/pulumi/kubernetes";

export const kubernetes = createKubernetesLoader("CertIssuers");
