/** Marks a refusal that ends the program. Pulumi prints only its message, which would pass for any other failure. */
import { PortcullisError } from "../../shared/errors";
import { markRefused } from "../../shared/text/log-entries";

export function markUncaughtRefusals(): void {
    const addMark = (error: unknown): void => {
        if (!(error instanceof PortcullisError)) return;
        const message = markRefused(error.message);
        Object.defineProperty(error, "message", { get: () => message });
    };
    process.prependListener("uncaughtException", addMark).prependListener("unhandledRejection", addMark);
}
