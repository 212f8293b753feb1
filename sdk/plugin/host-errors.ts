/** Formats components' uncaught errors, which go to the Pulumi engine outside any gRPC response. */
import { attachMark } from "../../provider/shared/text/marks";

/** Error types that indicate a bug in this package. They keep their stack trace. */
const BUG_ERROR_TYPES = [TypeError, RangeError, ReferenceError];

export function hideStackTraces(): void {
    // Pulumi's listeners log `error.stack`. These listeners run first, and replace the stack with the message alone.
    const replaceStack = (error: unknown): void => {
        if (!(error instanceof Error) || BUG_ERROR_TYPES.some((ErrorType) => error instanceof ErrorType))
            return;
        const mark = error.name === "PortcullisError" ? { refused: 1 } : undefined;
        error.stack = attachMark({ severity: "error", text: error.message, mark });
    };
    process
        .prependListener("uncaughtException", replaceStack)
        .prependListener("unhandledRejection", replaceStack);
}
