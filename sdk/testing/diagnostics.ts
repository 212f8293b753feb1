/**
 * Records what a program logs, by listening at the console, where Pulumi's SDK prints if it has no engine. A mocked
 * engine would not do: the SDK has one queue of messages for the process, and each message waits for its resource, so
 * one about a refused resource would block all later runs.
 */
import { AsyncLocalStorage } from "node:async_hooks";

export interface Diagnostics {
    /** What the program, its components and this package's providers logged as warnings. */
    readonly warnings: readonly string[];
    /** The other messages, such as the tables of who has access. */
    readonly messages: readonly string[];
}

const CHANNELS = [
    { method: "warn", prefix: "warning: [runtime] ", list: "warnings" },
    { method: "log", prefix: "info: [runtime] ", list: "messages" },
] as const;

const recording = new AsyncLocalStorage<Record<keyof Diagnostics, string[]>>();
let activeRecordings = 0;
let restorers: readonly (() => void)[] = [];

/** Returns the work's result and what it logged, which is still printed. Concurrent calls do not mix. */
export async function recordDiagnostics<T>(work: () => Promise<T>): Promise<[T, Diagnostics]> {
    const diagnostics = { warnings: [], messages: [] };
    if (activeRecordings === 0) restorers = CHANNELS.map(watchChannel);
    activeRecordings += 1;
    try {
        return [await recording.run(diagnostics, work), diagnostics];
    } finally {
        activeRecordings -= 1;
        if (activeRecordings === 0) for (const restore of restorers) restore();
    }
}

/** Returns a function that restores the console's method, unless a test has replaced it since. */
function watchChannel({ method, prefix, list }: (typeof CHANNELS)[number]): () => void {
    const output: Record<typeof method, (...args: unknown[]) => void> = console;
    const original = output[method];
    const listener = (...args: unknown[]): void => {
        const [text] = args;
        if (typeof text === "string" && text.startsWith(prefix))
            recording.getStore()?.[list].push(text.slice(prefix.length));
        original.apply(console, args);
    };
    output[method] = listener;
    return () => {
        if (output[method] === listener) output[method] = original;
    };
}
