/** Asks the real engine for the plan of a program. */
import type { EngineStack, ProgramRunOptions } from "../../../tools/pulumi/engine";

/** Returns what `pulumi preview --json --show-sames` prints. */
export async function printRealPlan(stack: EngineStack, options: ProgramRunOptions = {}): Promise<string> {
    const environment = {
        PULUMI_OPTION_JSON: "true",
        PULUMI_OPTION_SHOW_SAMES: "true",
        ...options.environment,
    };
    return (await stack.preview({ ...options, environment })).stdout;
}
