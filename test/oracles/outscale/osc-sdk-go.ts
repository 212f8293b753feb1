/** Builds and runs a client of OUTSCALE's Go SDK, in the version with which octl reads and saves profiles. */
import { join } from "node:path";
import { runProgram } from "../../../tools/pulumi/processes";
import { buildGo } from "../../../tools/services/shared/go-build";
import { ensureCached, hashFolder } from "../../../tools/services/shared/program-cache";

export async function findOscSdkGo(): Promise<{ readonly path: string } | { readonly missing: string }> {
    const name = "osc-sdk-go";
    const folder = join(__dirname, name);
    const found = await ensureCached(`${name}-${hashFolder(folder)}`, name, (draft) =>
        buildGo({ folder, path: ".", output: join(draft, name), name: "it", timeoutMs: 10 * 60_000 }),
    );
    return "why" in found ? { missing: `OUTSCALE's Go SDK could not be built (${found.why})` } : found;
}

/** Runs `use <name>`, `current` or `call`, without this machine's own OUTSCALE settings. */
export async function runOscSdkGo(
    path: string,
    args: readonly string[],
    given: Readonly<Record<string, string>> & { readonly HOME: string },
): Promise<string> {
    const names = Object.keys(process.env).filter((name) => name.startsWith("OSC_"));
    const environment = { ...Object.fromEntries(names.map((name) => [name, undefined])), ...given };
    const { code, stdout, stderr } = await runProgram(path, args, { environment, timeoutMs: 60_000 });
    if (code !== 0) throw new Error(stderr);
    return stdout.trim();
}
