/** Prints a component's warnings and notes in the diagnostics of a Pulumi run, without its secret arguments. */
import * as pulumi from "@pulumi/pulumi";
import { canRunProviders, oncePerRun } from "../../provider/engine/classes/engine";
import { keepRunning } from "../../provider/engine/classes/internals";
import type { AccessResult } from "../../provider/shared/access/result";
import { escapeMultiline } from "../../provider/shared/text/escape-controls";
import { toLogEntries, type LogEntry } from "../../provider/shared/text/log-entries";
import { maskArguments } from "../../provider/shared/text/mask-arguments";
import { listResolvedSecrets } from "./arguments/secret-values";
import { resolveUrn } from "./arguments/plain-values";

/** Logs a warning. A failure to deliver it is ignored. */
export function warn(message: string, component: pulumi.Resource): void {
    log({ severity: "warning", text: message }, component);
}

/** Logs a note, or progress that Pulumi's summary omits. A failure to deliver it is ignored. */
export function inform(message: string, component: pulumi.Resource, { isProgress = false } = {}): void {
    log({ severity: isProgress ? "status" : "info", text: message }, component);
}

/** Logs a result's table and its warnings. */
export function report(result: AccessResult, component: pulumi.Resource): void {
    // Pulumi's usual mocks have no last deployment, so a table would only clutter the output of users' tests.
    for (const entry of toLogEntries({ ...result, isPartial: true }))
        if (entry.severity === "warning" || canRunProviders()) log(entry, component);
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
 */
function log(entry: LogEntry, component: pulumi.Resource): void {
    const queue = getQueue();
    keepRunning(async () => {
        const text = maskArguments(entry.text, await listResolvedSecrets(component));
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
