/** Formats components' uncaught errors, which go to the Pulumi engine outside any gRPC response. */
import { markRefused } from "../../provider/shared/text/log-entries";

/** Error types that indicate a bug in this package. They keep their stack trace. */
const BUG_ERROR_TYPES = [TypeError, RangeError, ReferenceError];

export function hideStackTraces(): void {
    // Pulumi's listeners log `error.stack`. These listeners run first, and replace the stack with the message alone.
    const replaceStack = (error: unknown): void => {
        if (!(error instanceof Error) || BUG_ERROR_TYPES.some((ErrorType) => error instanceof ErrorType))
            return;
        error.stack = error.name === "PortcullisError" ? markRefused(error.message) : error.message;
    };
    process
        .prependListener("uncaughtException", replaceStack)
        .prependListener("unhandledRejection", replaceStack);
}
