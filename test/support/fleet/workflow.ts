/** The examples' workflows, read strictly, and a runner for the scripts of their jobs. */
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { parse } from "yaml";
import { z } from "zod";

export const WORKFLOW = resolve(__dirname, "../../../examples/pull-requests/.github/workflows/preview.yml");
export const STATUS_WORKFLOW = resolve(__dirname, "../../../examples/status/.github/workflows/status.yml");

/** Stands in for `docker exec`, which needs an engine. As there, the command only gets the variables that are passed. */
export const DOCKER = `#!/bin/bash
[ "$1" = exec ] || exit 125
shift
passed=()
while [[ "$1" = -* ]]; do
    [ "$1" = --env-file ] || exit 125
    while IFS= read -r line; do [ -z "$line" ] || passed+=("$line"); done < "$2"
    shift 2
done
exec env -i "PATH=$PATH" "HOME=$HOME" "\${passed[@]}" "\${@:2}"
`;

const texts = z.record(z.string(), z.string());

const step = z.strictObject({
    name: z.string().optional(),
    id: z.string().optional(),
    if: z.enum(["failure()", "${{ !cancelled() }}"]).optional(),
    uses: z.string().optional(),
    with: z.record(z.string(), z.union([z.string(), z.number(), z.boolean()])).optional(),
    env: texts.optional(),
    run: z.string().optional(),
});

const job = z.strictObject({
    name: z.string().optional(),
    needs: z.union([z.string(), z.array(z.string())]).optional(),
    if: z.string().optional(),
    "runs-on": z.string(),
    "timeout-minutes": z.number(),
    permissions: texts.optional(),
    outputs: texts.optional(),
    env: texts.optional(),
    steps: z.array(step),
});

const workflow = z.strictObject({
    name: z.string(),
    on: z.record(z.string(), z.unknown()),
    env: texts.optional(),
    permissions: texts,
    defaults: z.strictObject({ run: z.strictObject({ shell: z.literal("bash") }) }),
    jobs: z.record(z.string(), job),
});

export function readWorkflow(file = WORKFLOW): z.output<typeof workflow> {
    return workflow.parse(parse(readFileSync(file, "utf8"), { strict: true, uniqueKeys: true }));
}

export function readJob(id: string, file = WORKFLOW): z.output<typeof job> {
    return job.parse(readWorkflow(file).jobs[id]);
}

/** The step of this name, which runs a script. */
export function scriptOf(name: string): string {
    const steps = Object.values(readWorkflow().jobs).flatMap((each) => each.steps);
    const found = steps.find((each) => each.name === name)?.run;
    if (found === undefined) throw new Error(`The workflow has no step "${name}" that runs something.`);
    return found;
}

export interface JobOptions {
    readonly file?: string;
    readonly cwd: string;
    /** The runner's own variables. */
    readonly variables: Readonly<Record<string, string>>;
    /** The value of each expression. */
    readonly expressions: Readonly<Record<string, string>>;
}

/** Runs a job's named scripts as GitHub does, except for "Install", which needs Docker and a registry. */
export async function runJob(id: string, options: JobOptions): Promise<{ passed: boolean; log: string }> {
    const { env, steps } = readJob(id, options.file);
    let [passed, log] = [true, ""];
    for (const { name, run, if: condition, env: own } of steps) {
        if (name === undefined || name === "Install" || run === undefined) continue;
        if (condition !== "${{ !cancelled() }}" && passed === (condition === "failure()")) continue;
        const known = { ...options.expressions, "job.status": passed ? "success" : "failure" };
        const declared = Object.entries({ ...readWorkflow(options.file).env, ...env, ...own }).map(
            ([key, value]) => [key, evaluate(value, known)] as const,
        );
        const shell = ["--noprofile", "--norc", "-eo", "pipefail", "-c", run];
        const variables = { ...options.variables, ...Object.fromEntries(declared) };
        const result = await new Promise<{ passed: boolean; log: string }>((done) => {
            execFile("bash", shell, { cwd: options.cwd, env: variables }, (error, out, errors) => {
                done({ passed: error === null, log: out + errors });
            });
        });
        passed &&= result.passed;
        log += result.log;
    }
    return { passed, log };
}

function evaluate(text: string, expressions: JobOptions["expressions"]): string {
    return text.replaceAll(/\$\{\{ (.*?) \}\}/g, (_whole, expression: string) => {
        const value = expressions[expression];
        if (value === undefined) throw new Error(`The test gives no value for ${expression}.`);
        return value;
    });
}
