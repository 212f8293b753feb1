/** Installs Helm from conda-forge. */
import { findCondaProgram } from "../shared/conda";

export function findHelm(): ReturnType<typeof findCondaProgram> {
    return findCondaProgram({ name: "kubernetes-helm", version: "3.19.0" }, "helm");
}
