/**
 * Locates and validates the Pulumi project and program of a fleet: a set of accounts that each get a stack of the same
 * program.
 */
import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { extname, join } from "node:path";
import { pathToFileURL } from "node:url";
import type { PulumiFn } from "@pulumi/pulumi/automation";
import { z } from "zod";
import { PortcullisError } from "../../provider/shared/errors";
import type { FleetSource } from "./fleet";
import { readFileText } from "../../provider/shared/input/file-text";
import { LIMITS } from "../../provider/shared/input/limits";
import { parseYaml } from "../../provider/shared/input/yaml";

export interface FleetProject {
    readonly workDir: string;
    readonly name: string;
    /** Where Pulumi looks for a stack's own file, relative to `workDir`, such as `Pulumi.<stack>.yaml`. */
    readonly stackFile: string;
    /** A program to run inside this process. */
    readonly program?: PulumiFn;
    /** The path of a program's module, to run in a child process for each account. */
    readonly programPath?: string;
}

const projectFileSchema = z.object({
    name: z.string().min(1),
    stackConfigDir: z.string().catch(""),
    // As a string, this is the former name of `stackConfigDir`.
    config: z.string().catch(""),
});
const moduleSchema = z.object({ default: z.unknown() });

/**
 * Validates the fleet's project and returns it. `program`, if given, overrides `source.program`.
 * @throws PortcullisError (InvalidInput, InvalidConfiguration) if the Pulumi engine could not run the project.
 */
export async function openProject(source: FleetSource, program?: PulumiFn): Promise<FleetProject> {
    const { workDir } = source;
    if (workDir === undefined) {
        throw new PortcullisError({
            code: "InvalidInput",
            property: "source.workDir",
            problem: "The fleet has no folder to run the program from.",
            remedy: "Give `source.workDir`, the folder of Pulumi.yaml. Or print Kubernetes manifests, and let the Pulumi Kubernetes Operator run the program.",
        });
    }
    const project = readProject(workDir);
    if (program !== undefined) {
        assertSdkInstalled(workDir);
        return { ...project, program };
    }
    if (source.program === undefined) return project;
    assertSdkInstalled(workDir);
    // Load the program now, so that a broken module fails before any account starts.
    await loadProgram(source.program);
    return { ...project, programPath: source.program };
}

function readProject(workDir: string): FleetProject {
    const path = ["json", "yaml", "yml"]
        .map((ending) => join(workDir, `Pulumi.${ending}`))
        .find((file) => existsSync(file));
    const parsed =
        path === undefined
            ? undefined
            : projectFileSchema.safeParse(parseYaml(readFileText(path, LIMITS.yaml), `The file ${path}`));
    if (path !== undefined && parsed?.success === true) {
        const { name, stackConfigDir, config } = parsed.data;
        return {
            workDir,
            name,
            stackFile: join(".", stackConfigDir || config, `Pulumi.<stack>${extname(path)}`),
        };
    }
    throw new PortcullisError({
        code: "InvalidInput",
        property: "source.workDir",
        problem: `There is no project in ${workDir}: ${parsed === undefined ? "it has no Pulumi.yaml" : "its Pulumi.yaml has no name"}.`,
        remedy:
            parsed === undefined
                ? "Set `source.workDir` to the folder of a Pulumi project."
                : "Add `name` to that file.",
    });
}

/**
 * Imports a module and returns its default export.
 * @throws PortcullisError (InvalidInput) if the module cannot be loaded, or that export is not a function.
 */
export async function loadProgram(path: string): Promise<PulumiFn> {
    let loaded: unknown;
    try {
        loaded = await import(pathToFileURL(path).href);
    } catch (cause) {
        throw new PortcullisError({
            code: "InvalidInput",
            property: "source.program",
            problem: `The program ${path} cannot be loaded: ${cause instanceof Error ? cause.message : String(cause)}.`,
            remedy: "Correct that, or set `source.program` to a module that Node can load directly.",
            cause,
        });
    }
    // For a CommonJS module, `default` is the whole exports object, and the program is at `default.default`.
    const { default: defaultExport } = moduleSchema.parse(loaded);
    const nested = moduleSchema.safeParse(defaultExport);
    const program =
        typeof defaultExport === "function" || !nested.success ? defaultExport : nested.data.default;
    // The cast is safe for any function: Pulumi awaits whatever the program returns.
    if (typeof program === "function") return program as PulumiFn;
    throw new PortcullisError({
        code: "InvalidInput",
        property: "source.program",
        problem: `The default export of the program ${path} is not a function.`,
        remedy: "Export the program as a function, and declare the resources in its body: it runs once for each account.",
    });
}

/** Throws if @pulumi/pulumi is not installed. Without it, the engine hangs silently on dynamic resources. */
function assertSdkInstalled(workDir: string): void {
    try {
        createRequire(join(workDir, "package.json")).resolve("@pulumi/pulumi/cmd/dynamic-provider");
    } catch (cause) {
        throw new PortcullisError({
            code: "InvalidConfiguration",
            property: "source.workDir",
            problem: `@pulumi/pulumi is not installed for ${workDir}.`,
            remedy: "Install the project's packages there (`npm install`).",
            cause,
        });
    }
}
