/** Builds Go programs at the versions that a `go.mod` in this repository pins. */
import { runProgram } from "../../pulumi/processes";

/** Omits inlining and debug information, which shortens a build. Builds share compiled packages only if their flags match. */
export const GO_COMPILER_FLAGS = "-gcflags=all=-l -dwarf=false";
export const GO_BUILD_ENVIRONMENT = { GOFLAGS: "-mod=readonly -buildvcs=false", GOWORK: "off" };

interface GoBuildOptions {
    /** The folder that contains the `go.mod`. */
    readonly folder: string;
    /** The import path of the main package, or "." for the package in `folder`. */
    readonly path: string;
    /** The file to write. */
    readonly output: string;
    /** The program's name for error messages, such as "Kubernetes' API server". */
    readonly name: string;
    /** Variables for the linker to set, each as `<package>.<name>=<value>`. */
    readonly variables?: readonly string[];
    readonly tags?: readonly string[];
    readonly timeoutMs: number;
}

/** Builds one program. Rejects with a one-line reason on failure. */
export async function buildGo(options: GoBuildOptions): Promise<void> {
    const { folder, path, output, name, variables = [], tags = [], timeoutMs } = options;
    // -s and -w omit the symbol table and debug information.
    const linkerFlags = ["-s", "-w", ...variables.map((variable) => `-X ${variable}`)].join(" ");
    const flags = [GO_COMPILER_FLAGS, `-tags=${tags.join(",")}`, "-ldflags", linkerFlags];
    const args = ["build", ...flags, "-o", output, path];
    const environment = GO_BUILD_ENVIRONMENT;
    const result = await runProgram("go", args, { cwd: folder, environment, timeoutMs }).catch(() => {
        throw new Error(`building ${name} needs Go, which is not installed`);
    });
    if (result.timedOut) throw new Error(`building ${path} with Go took too long`);
    if (result.code !== 0) {
        throw new Error(`building ${path} with Go failed: ${result.stderr.trim().split("\n").at(-1) ?? ""}`);
    }
}
