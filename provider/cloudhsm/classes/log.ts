/** Logs messages about CloudHSM resources from the Pulumi program, so that previews show them. */
import * as pulumi from "@pulumi/pulumi";
import { collectStrings } from "../../engine/classes/argument-strings";
import { keepRunning } from "../../engine/classes/internals";
import { escapeMultiline } from "../../shared/text/escape-controls";
import { maskArguments } from "../../shared/text/mask-arguments";

export type ResourceLog = (level: "info" | "warn", message: string) => void;

/**
 * Returns a log that puts the resource's name first, and masks its secret arguments. No message is attached to the
 * resource, because Pulumi would then hold it, and all later ones, until that is created (log/index.ts of its SDK).
 */
export function createResourceLog(name: string, args: object): ResourceLog {
    const { secret, done } = collectStrings(args);
    return (level, message) => {
        const send = () => pulumi.log[level](escapeMultiline(`${name}: ${maskArguments(message, secret)}`));
        // A failure to log is no reason to stop the program.
        keepRunning(() => done.then(send).catch(() => undefined));
    };
}
