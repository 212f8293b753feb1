/** Creates the provider of each resource type, for both Pulumi's dynamic provider process and the native plugin. */
import { Declarations } from "../provider/engine/declarations";
import { exitWithEngine, getEngineAddress } from "../provider/engine/engine-watchdog";
import { createPeers } from "../provider/engine/peers";
import { PortcullisError } from "../provider/shared/errors";
import { REGISTRY, type RegistryEntry } from "../provider/registry";
import { InitializationError, createProvider, type ResourceProvider } from "../provider/engine/serve";
import { readRunningStack, sendLog } from "../provider/engine/classes/root-resource";
import type { LogEntry } from "../provider/shared/text/log-entries";

/** The resources that this run has declared. Each deployment has its own process, so runs never share this. */
const declared = new Declarations();
declared.findRunningStack = () => readRunningStack(getEngineAddress());
declared.peers = createPeers(getEngineAddress);
const registry: Readonly<Record<string, RegistryEntry>> = REGISTRY;
/** Each message waits for the one before it. */
let lastLog = Promise.resolve();

/**
 * Returns the provider for a resource type, and makes this process exit when the Pulumi engine does.
 * @throws PortcullisError if this version of the package has no such type
 */
export function provider(token: string): ResourceProvider {
    exitWithEngine();
    const entry = Object.hasOwn(registry, token) ? registry[token] : undefined;
    if (entry !== undefined) {
        const { type, connect, explain, completeConfig } = entry;
        const write = (message: LogEntry): Promise<void> =>
            (lastLog = lastLog.then(() => sendLog(getEngineAddress(), message)));
        return createProvider(type, connect, declared, explain, write, undefined, completeConfig);
    }
    throw new PortcullisError({
        code: "InvalidInput",
        problem: `This version of pulumi-portcullis serves no resource "${token}".`,
        remedy: "The state was written by a newer version: install that version.",
    });
}

export { cancelWaits } from "../provider/engine/cancellation";
export { exitWithEngine, InitializationError };
