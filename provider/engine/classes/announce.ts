/** Tells `portcullis comment` and a fleet what a run's text would not show, such as that no output changes. */
import * as pulumi from "@pulumi/pulumi";
import { canonicalJson } from "../../shared/canonical-json";
import { removeMark, attachMark, type Mark } from "../../shared/text/marks";
import { hasRealEngine, oncePerRun } from "./engine";
import type { StackState } from "./stack-state";
import { PortcullisError } from "../../shared/errors";

const startRun = oncePerRun(() => {
    announce({ running: 1 });
    return { hasCompared: false };
});

/** With the state, it also compares the outputs, secret ones included. Only a program in Node has them at hand. */
export function announceRun(state?: Promise<StackState>): void {
    if (!hasRealEngine() || !pulumi.runtime.isDryRun()) return;
    const [run, stack] = [startRun(), pulumi.runtime.getStackResource()];
    if (run.hasCompared || state === undefined || stack === undefined) return;
    run.hasCompared = true;
    stack.outputs.apply(async (outputs) => {
        const found = await state;
        const last =
            "resources" in found && found.resources.find(({ type }) => type === "pulumi:pulumi:Stack");
        if (last && toJson(last.outputs) === toJson(outputs)) announce({ sameOutputs: 1 });
    });
}

/** The state has no empty values, and only a preview flags an exported resource. */
function toJson(outputs: unknown = {}): string {
    const omit = (key: string, value: unknown): unknown =>
        key === "@isPulumiResource" ? undefined : (value ?? undefined);
    return canonicalJson(JSON.parse(JSON.stringify(outputs, omit)));
}

function announce(mark: Mark): void {
    const text = attachMark({ severity: "status", text: "", mark });
    pulumi.log.info(text, undefined, undefined, true).catch(() => undefined);
}

/** Marks a refusal that ends the program. Pulumi prints only its message, which would pass for any other failure. */
export function markUncaughtRefusals(): void {
    const addMark = (error: unknown): void => {
        if (!(error instanceof PortcullisError)) return;
        const message = attachMark({
            severity: "error",
            text: removeMark(error.message),
            mark: { refused: 1 },
        });
        Object.defineProperty(error, "message", { get: () => message });
    };
    process.prependListener("uncaughtException", addMark).prependListener("unhandledRejection", addMark);
}
