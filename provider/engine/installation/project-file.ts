/** Finds a Pulumi project's file. Pulumi starts providers in the program's folder, which `main` may put below it. */
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";

const PROJECT_FILES = ["Pulumi.yaml", "Pulumi.yml", "Pulumi.json"];

export function findProjectFile(folder: string): string | undefined {
    const file = PROJECT_FILES.map((name) => join(folder, name)).find((path) => existsSync(path));
    return file ?? (dirname(folder) === folder ? undefined : findProjectFile(dirname(folder)));
}
