/** Reads Pulumi.yaml for this package's Pulumi plugin, to find the program's language and any YAML resources. */
import { join } from "node:path";
import { findProjectFile } from "../../provider/engine/installation/project-file";
import { readFileText } from "../../provider/shared/input/file-text";
import { LIMITS } from "../../provider/shared/input/limits";
import { parseYaml } from "../../provider/shared/input/yaml";

export interface Project {
    /** The program's language, such as "python". The engine does not pass it to plugins. */
    readonly runtime?: string;
    /** The unprocessed `resources` section, if the program is written in YAML. */
    readonly resources?: unknown;
}

/** Reads the project of the program in `folder`, the plugin's working directory. Returns `{}` if that fails. */
export function readProject(folder: string): Project {
    const project = readDocument(findProjectFile(folder));
    // `runtime` is either `{ name, options }` or just the name.
    const runtime = getProperty(getProperty(project, "runtime"), "name") ?? getProperty(project, "runtime");
    if (typeof runtime !== "string") return {};
    if (runtime !== "yaml") return { runtime };
    const program = readDocument(join(folder, "Main.yaml")) ?? project;
    return { runtime, resources: getProperty(program, "resources") };
}

export function findProjectName(folder: string): string | undefined {
    const name = getProperty(readDocument(findProjectFile(folder)), "name");
    return typeof name === "string" ? name : undefined;
}

function readDocument(file: string | undefined): unknown {
    try {
        return file === undefined ? undefined : parseYaml(readFileText(file, LIMITS.yaml), file);
    } catch {
        // Ignore the error: if Pulumi needs the file, Pulumi reports it.
        return undefined;
    }
}

function getProperty(value: unknown, name: string): unknown {
    return typeof value === "object" && value !== null ? Reflect.get(value, name) : undefined;
}
