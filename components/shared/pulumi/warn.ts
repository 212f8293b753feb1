/** Prints a component's warnings and notes in the diagnostics of a Pulumi run, without its secret arguments. */
import * as pulumi from "@pulumi/pulumi";
import { canRunProviders, oncePerRun } from "../../../provider/engine/classes/engine";
import { keepRunning } from "../../../provider/engine/classes/internals";
import type { AccessResult } from "../../../provider/shared/access/result";
import { escapeMultiline } from "../../../provider/shared/text/escape-controls";
import { findWarningKind, toLogEntries, type LogEntry } from "../../../provider/shared/text/log-entries";
import { maskArguments } from "../../../provider/shared/text/mask-arguments";
import { listResolvedSecrets } from "../arguments/secret-values";
import { resolveUrn } from "../arguments/plain-values";

/** What a component's last update has said about the program, and what this run has. All texts are masked. */
interface Memory {
    readonly readLast: () => Promise<readonly string[]>;
    readonly texts: Promise<string>[];
}

const memories = new WeakMap<pulumi.Resource, Memory>();

/**
 * Keeps a component from repeating its last update's warnings (docs/adr/0116). Returns a function that lists this
 * run's so far, for the component to store. One that comes later is not stored, and so is printed again.
 */
export function rememberWarnings(
    component: pulumi.Resource,
    readLast: Memory["readLast"],
): () => Promise<readonly string[]> {
    const texts: Memory["texts"] = [];
    memories.set(component, { readLast, texts });
    return async () => [...new Set(await Promise.all(texts))].sort();
}

/**
 * Warns about the program, unless the last update has. `status` lists it for as long as each update calls this, so
 * call it in previews and updates alike, with a text that names its cause and does not vary with time.
 */
export function warn(message: string, component: pulumi.Resource): void {
    log({ severity: "warning", text: message }, component, true);
}

/** Warns each time, of what time or this run causes: an expiry, an effect of this change, a check that could not look. */
export function warnNow(message: string, component: pulumi.Resource): void {
    log({ severity: "warning", text: message }, component);
}

/**
 * Logs a note about this run, or progress that Pulumi's summary omits.
 * @param isStanding whether it is about the program, and so is remembered as by `warn`
 */
export function inform(
    message: string,
    component: pulumi.Resource,
    { isProgress = false, isStanding = false } = {},
): void {
    log({ severity: isProgress ? "status" : "info", text: message }, component, isStanding);
}

/**
 * Logs a result's table, and its warnings as `warn` does. Those with a kind are always printed: a verdict needs them.
 * @param isChange whether its warnings are about this change, as for `warnNow`, unless they are marked
 */
export function report(result: AccessResult, component: pulumi.Resource, { isChange = false } = {}): void {
    for (const entry of toLogEntries({ ...result, isPartial: true })) {
        const isWarning = entry.severity === "warning";
        const isMarked =
            result.warnings?.some((each) => each.isStanding && each.text === entry.text) === true;
        const isStanding = isWarning && (isMarked || !isChange) && findWarningKind(entry.text) === undefined;
        // Pulumi's usual mocks have no last deployment, so a table would only clutter the output of users' tests.
        if (isWarning || canRunProviders()) log(entry, component, isStanding);
    }
}

/** Logs a refusal, which fails the run. */
export async function logError(message: string, component?: pulumi.Resource): Promise<void> {
    const secrets = component ? await listResolvedSecrets(component) : [];
    await send({ severity: "error", text: maskArguments(message, secrets) }, component);
}

const getQueue = oncePerRun(() => ({ last: Promise.resolve() }));

/**
 * The SDK has one queue of messages for the whole process, in which each waits for its resource's URN. A refusal ends
 * the run: that URN then never comes, and the SDK prints an error for each message in its queue. So they wait outside it.
 * A failure to deliver one is ignored.
 */
function log(entry: LogEntry, component: pulumi.Resource, isStanding = false): void {
    const queue = getQueue();
    const masked = listResolvedSecrets(component).then((secrets) => maskArguments(entry.text, secrets));
    const memory = memories.get(component);
    if (isStanding) memory?.texts.push(masked);
    keepRunning(async () => {
        const text = await masked;
        // Every message waits for this, so that they keep their order.
        const last = await memory?.readLast().catch(() => undefined);
        if (isStanding && last?.includes(text) === true) return;
        const deliver = () => send({ ...entry, text }, component).catch(() => undefined);
        if (pulumi.runtime.getEngine() === undefined) return deliver();
        await resolveUrn(component.urn);
        return (queue.last = queue.last.then(deliver));
    });
}

function send(entry: LogEntry, component?: pulumi.Resource): Promise<void> {
    const text = escapeMultiline(entry.text);
    if (entry.severity === "error") return pulumi.log.error(text, component);
    if (entry.severity === "warning") return pulumi.log.warn(text, component);
    return pulumi.log.info(text, component, undefined, entry.severity === "status");
}
