/** Loads modules of @pulumi/kubernetes on demand for VaultBackup. */
import { createKubernetesLoader } from "../../../shared/pulumi/kubernetes";

export const kubernetes = createKubernetesLoader("VaultBackup");
