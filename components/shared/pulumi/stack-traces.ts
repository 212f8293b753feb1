/**
 * Declares children without formatting stack traces. Pulumi's SDK formats four for each property, to find leaked
 * promises, and stores one more in the state. That is a quarter of a large program's time, and of its state.
 */
import * as pulumi from "@pulumi/pulumi";

/** Returns a view of a provider's package, a module or a class. The original stays as it is, for the program's own use. */
export function withoutStackTraces<T>(exported: T): T {
    if (process.env.PULUMI_DEBUG_PROMISE_LEAKS) return exported;
    if (typeof exported === "object" && exported !== null)
        return new Proxy(exported, {
            get: (target, name) => withoutStackTraces<unknown>(Reflect.get(target, name)),
        });
    const isResourceClass = typeof exported === "function" && exported.prototype instanceof pulumi.Resource;
    return isResourceClass
        ? new Proxy<typeof exported>(exported, { construct: constructResource })
        : exported;
}

/** V8 formats a trace when it is first read, so an error that the constructor throws keeps its own. */
function constructResource(type: CallableFunction, args: unknown[]): object {
    const prepareStackTrace: unknown = Reflect.get(Error, "prepareStackTrace");
    Error.prepareStackTrace = String;
    try {
        // The cast is safe: the result is a resource.
        return Reflect.construct(type, args) as object;
    } finally {
        Object.assign(Error, { prepareStackTrace });
    }
}
