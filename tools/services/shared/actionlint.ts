/** Installs actionlint, which checks GitHub workflows. */
import { findCondaProgram } from "./conda";

export function findActionlint(): ReturnType<typeof findCondaProgram> {
    return findCondaProgram({ name: "actionlint", version: "1.7.12" });
}
