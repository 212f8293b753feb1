/** Reads the running stack's state with the Pulumi CLI, because the engine shows a provider one resource at a time. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { z } from "zod";
import { toExportedState, type ExportedResource } from "./exported-state";
import { tryParseJson } from "../shared/json";
import { listStackNames, parseUrn, toEngineTypes } from "./engine-names";

const EXEC_LIMITS = { timeout: 60_000, maxBuffer: 512 * 1024 * 1024 };
const stackListSchema = z.array(z.object({ name: z.string() })).catch([]);

/**
 * Returns a stack's custom resources, or undefined if the CLI is not on PATH or cannot read the stack.
 * @param stack `<organization>/<project>/<stack>`, or only `<stack>`
 */
export function exportStack(
    stack: string,
    { showSecrets = false } = {},
): Promise<readonly ExportedResource[] | undefined> {
    return readExport(
        stack,
        showSecrets ? ["--show-secrets"] : [],
        (json, name) => toExportedState(json, name).resources,
    );
}

const nodeSchema = z.object({
    urn: z.string(),
    type: z.string(),
    dependencies: z.array(z.string()).nullish(),
});
const graphSchema = z.object({
    deployment: z.object({
        resources: z.array(nodeSchema),
        pending_operations: z.array(z.object({ type: z.string(), resource: nodeSchema })),
    }),
});

/**
 * Names the resources that still depend on a resource of this type that the running update is deleting. Returns none
 * if the checkpoint cannot be read, or does not show the deletion.
 */
export async function listDependentsOfDeleted(stack: string, token: string): Promise<readonly string[]> {
    const { resources = [], pending_operations: operations = [] } =
        (await readExport(stack, [], (json) => graphSchema.parse(json).deployment)) ?? {};
    const deleted = operations
        .filter(({ type, resource }) => type === "deleting" && toEngineTypes(token).includes(resource.type))
        .map(({ resource }) => resource.urn);
    return resources
        .filter(({ dependencies }) => (dependencies ?? []).some((urn) => deleted.includes(urn)))
        .map(({ urn }) => parseUrn(urn).name);
}

async function readExport<T>(
    stack: string,
    flags: readonly string[],
    parse: (json: unknown, name: string) => T,
): Promise<T | undefined> {
    for (const name of listStackNames(stack)) {
        const result = await runPulumi(["stack", "export", `--stack=${name}`, "--non-interactive", ...flags])
            .then((json) => parse(json, name))
            .catch(() => undefined);
        if (result !== undefined) return result;
    }
    return undefined;
}

/** Yields the name, and then its namesakes in other organizations, since a bare name only means the default one. */
export async function* listQualifiedNames(stack: string): AsyncGenerator<string> {
    yield stack;
    if (stack.includes("/")) return;
    const stacks = await runPulumi(["stack", "ls", "--json", "--non-interactive"]).catch(() => []);
    for (const { name } of stackListSchema.parse(stacks)) if (name.endsWith(`/${stack}`)) yield name;
}

const runningCommands = new Map<string, Promise<unknown>>();

/** Returns a command's JSON output. Pulumi deletes many resources at once, so equal commands share one process. */
function runPulumi(args: readonly string[]): Promise<unknown> {
    const env = { ...process.env, PULUMI_SKIP_UPDATE_CHECK: "1" };
    const key = args.join(" ");
    const output =
        runningCommands.get(key) ??
        promisify(execFile)("pulumi", args, { ...EXEC_LIMITS, env })
            .then(({ stdout }) => tryParseJson(stdout))
            .finally(() => runningCommands.delete(key));
    runningCommands.set(key, output);
    return output;
}
