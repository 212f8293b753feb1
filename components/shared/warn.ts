/** Prints a component's warnings and notes in the diagnostics of a Pulumi run, without its secret arguments. */
import * as pulumi from "@pulumi/pulumi";
import { canRunProviders, isInlineProgram } from "../../provider/engine/classes/engine";
import { keepRunning } from "../../provider/engine/classes/internals";
import { formatTable, type AccessResult } from "../../provider/shared/access/result";
import { escapeMultiline } from "../../provider/shared/text/escape-controls";
import { maskArguments } from "../../provider/shared/text/mask-arguments";
import { listResolvedSecrets } from "./arguments/secret-values";
import { resolveUrn } from "./state/read-state";

type Formatter = (message: string, isTable: boolean) => string;

let formatWarning: Formatter = (message) => message;

/** Sets a formatter for all warnings. The provider plugin uses it to write argument names in, say, Python's style. */
export function setWarningFormatter(formatter: Formatter): void {
    formatWarning = formatter;
}

/** Logs a warning. A failure to deliver it is ignored. */
export function warn(message: string, component: pulumi.Resource): void {
    log(message, component, (text) => pulumi.log.warn(text, component));
}

/** Logs a note, or progress that Pulumi's summary omits. A failure to deliver it is ignored. */
export function inform(message: string, component: pulumi.Resource, { isProgress = false } = {}): void {
    log(message, component, (text) => pulumi.log.info(text, component, undefined, isProgress));
}

/** Logs a result's table and its warnings. */
export function report(result: AccessResult, component: pulumi.Resource): void {
    // Pulumi's usual mocks have no last deployment, so a table would only clutter the output of users' tests.
    const table = canRunProviders() ? formatTable(result) : undefined;
    if (table !== undefined)
        log(table, component, (text) => pulumi.log.info(text, component, undefined, false), true);
    for (const { text } of result.warnings ?? []) warn(text, component);
}

/** Logs an error, which fails the run. */
export async function logError(message: string, component?: pulumi.Resource): Promise<void> {
    const secrets = component ? await listResolvedSecrets(component) : [];
    await pulumi.log.error(escapeMultiline(maskArguments(message, secrets)), component);
}

/**
 * The SDK has one queue of messages for the whole process, in which each waits for its resource's URN. After a refusal
 * that URN may never come, and every later run of an inline program would hang. So those wait outside the queue.
 */
function log(
    message: string,
    component: pulumi.Resource,
    send: (text: string) => Promise<void>,
    isTable = false,
): void {
    keepRunning(async () => {
        const masked = maskArguments(message, await listResolvedSecrets(component));
        const text = escapeMultiline(formatWarning(masked, isTable));
        const waitsOutside = isInlineProgram() && pulumi.runtime.getEngine() !== undefined;
        await (waitsOutside ? resolveUrn(component.urn).then(() => send(text)) : send(text)).catch(
            () => undefined,
        );
    });
}
