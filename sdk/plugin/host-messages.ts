/** Rewrites components' warnings and uncaught errors, which go to the Pulumi engine outside any gRPC response. */
import * as pulumi from "@pulumi/pulumi";
import { setWarningFormatter } from "../../components/shared/warn";
import { loadProjectRecaser } from "./project-recaser";
import { attachMark } from "../../provider/shared/text/marks";

/** Error types that indicate a bug in this package. They keep their stack trace. */
const BUG_ERROR_TYPES = [TypeError, RangeError, ReferenceError];

/**
 * The arguments of all components constructed so far. Rewriting must leave alone the words that the user wrote in the
 * arguments, and an uncaught error does not say which component threw it.
 */
const allArgs: unknown[] = [];

/**
 * Rewrites later messages so that they omit stack traces and spell argument names as the program's language does
 * (`dns_names` in Python). Call this function before constructing each component. Every call records `args`, but only
 * the first call installs the hooks.
 */
export async function installMessageRewriting(args: pulumi.Inputs): Promise<void> {
    const recaser = await loadProjectRecaser();
    allArgs.push(withoutOutputs(args));
    if (allArgs.length > 1) return;
    const reword = (text: string): string => recaser.recaseMessage(text, allArgs);
    setWarningFormatter((text, isTable) => (isTable ? recaser.recaseLogLine(text) : reword(text)));
    // Pulumi's listeners log `error.stack`. These listeners run first, and replace the stack with the message alone.
    const replaceStack = (error: unknown): void => {
        if (!(error instanceof Error) || BUG_ERROR_TYPES.some((ErrorType) => error instanceof ErrorType))
            return;
        const mark = error.name === "PortcullisError" ? { refused: 1 } : undefined;
        error.stack = attachMark({ severity: "error", text: reword(error.message), mark });
    };
    process
        .prependListener("uncaughtException", replaceStack)
        .prependListener("unhandledRejection", replaceStack);
}

/** Returns a deep copy in which Pulumi outputs and resources are replaced by undefined. */
function withoutOutputs(value: unknown): unknown {
    if (pulumi.Output.isInstance(value) || pulumi.Resource.isInstance(value)) return undefined;
    if (typeof value !== "object" || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([key, child]) => [key, withoutOutputs(child)]));
}
