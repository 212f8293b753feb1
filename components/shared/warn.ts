/** Prints a component's warnings and notes in the diagnostics of a Pulumi run. */
import * as pulumi from "@pulumi/pulumi";
import { isInlineProgram } from "../../provider/engine/classes/engine";
import { getUrnEnd, keepRunning } from "../../provider/engine/classes/internals";
import { escapeMultiline } from "../../provider/shared/text/escape-controls";
import { maskArguments } from "../../provider/shared/text/mask-arguments";
import { findProductionPart, rewordForPart } from "../../provider/shared/text/production-terms";
import { listResolvedSecrets } from "./arguments/secret-values";
import { getUnwrappedSecrets } from "./arguments/unwrapped-secrets";
import { resolveUrn } from "./state/read-state";

let formatWarning = (message: string): string => message;

/** Sets a formatter for all warnings. The provider plugin uses it to write argument names in, say, Python's style. */
export function setWarningFormatter(formatter: (message: string) => string): void {
    formatWarning = formatter;
}

/** Logs a warning. A failure to deliver it is ignored. */
export function warn(message: string, component: pulumi.Resource): void {
    log("warn", formatMessage(message, component), component);
}

/** Logs warnings that quote the values of outputs, any of which may be secret. */
export async function warnWithoutSecrets(
    messages: readonly string[],
    component: pulumi.Resource,
): Promise<void> {
    if (messages.length === 0) return;
    const secrets = await listResolvedSecrets(component);
    for (const message of messages) warn(maskArguments(message, secrets), component);
}

/** Logs a note, such as a table. A failure to deliver it is ignored. */
export function inform(message: string, component: pulumi.Resource): void {
    log("info", formatMessage(message, component), component);
}

/**
 * The SDK has one queue of messages for the whole process, in which each waits for its resource's URN. After a refusal
 * that URN may never come, and every later run of an inline program would hang. So those wait outside the queue.
 */
function log(level: "info" | "warn", text: string, component: pulumi.Resource): void {
    const send = (): Promise<void> => pulumi.log[level](text, component).catch(() => undefined);
    if (isInlineProgram() && pulumi.runtime.getEngine() !== undefined)
        keepRunning(() => resolveUrn(component.urn).then(send, () => undefined));
    else void send();
}

function formatMessage(message: string, component: pulumi.Resource): string {
    const masked = maskArguments(message, getUnwrappedSecrets(component));
    return escapeMultiline(formatWarning(rewordMessage(masked, component)));
}

/** Words the message of a ProductionVault's part for that component's user. Its own messages need no change. */
export function rewordMessage(message: string, component: pulumi.Resource): string {
    const part = findProductionPart(getUrnEnd(component));
    return part === "initialization" ? message : rewordForPart(message, part);
}
