/** Defines the error with which a mocked deployment fails. */

/** A resource was refused, or failed. The message contains the text that `pulumi up` would print. */
export class DeploymentError extends Error {
    constructor(
        /** The name of the resource. */
        public readonly resource: string,
        reason: unknown,
    ) {
        const text = isError(reason) ? reason.message : String(reason);
        const separator = text.trim().includes("\n") ? "\n" : " ";
        super(`${resource}:${separator}${text.trim()}`, isError(reason) ? { cause: reason } : {});
        this.name = "DeploymentError";
    }
}

/** `instanceof` would miss Node's own errors in jest's sandbox. */
export function isError(value: unknown): value is { readonly message: string } {
    return typeof value === "object" && value !== null && "message" in value;
}
