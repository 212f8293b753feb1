// Copies an error's causes into its stack, because the workers of jest and mocha report only that.
const { inspect } = require("node:util");

/** Lists an error's `cause`, the members of an AggregateError, and theirs in turn. */
function listCauses(error, seen = new Set([error])) {
    const direct = [error?.cause, ...(error instanceof AggregateError ? error.errors : [])];
    return direct.flatMap((cause) => {
        if (cause === undefined || seen.has(cause)) return [];
        return [cause, ...listCauses(cause, seen.add(cause))];
    });
}

/** Puts the causes between the message and the frames. Returns the error. */
exports.includeCauses = (error) => {
    if (typeof error?.stack !== "string") return error;
    const causes = listCauses(error)
        .map((cause) => `\nCaused by: ${cause.message === undefined ? inspect(cause) : String(cause)}`)
        .filter((text) => !error.stack.includes(text));
    const stack = error.stack.replace(/(\n +at .*)*$/, (frames) => causes.join("") + frames);
    // A frozen error keeps its stack.
    Reflect.set(error, "stack", stack);
    return error;
};
