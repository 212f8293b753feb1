/** Finds out which strings in the arguments of a component or a resource are secret. */
import * as pulumi from "@pulumi/pulumi";
import { isPlainObject } from "../../shared/text/mask-arguments";
import { inspectOutput } from "./internals";

export interface ArgumentStrings {
    readonly secret: ReadonlySet<string>;
    readonly plain: ReadonlySet<string>;
    /** Resolves once all arguments have. Until then, the sets grow. */
    readonly done: Promise<void>;
}

/** Leaves out what a preview does not know. */
export function collectStrings(args: unknown, includesKey?: (key: string) => boolean): ArgumentStrings {
    const [secret, plain] = [new Set<string>(), new Set<string>()];
    const visit = async (value: unknown, isSecret: boolean): Promise<void> => {
        if (typeof value === "string") (isSecret ? secret : plain).add(value);
        else if (pulumi.Output.isInstance<unknown>(value))
            await visit(...(await Promise.all([inspectOutput(value).promise(), pulumi.isSecret(value)])));
        else if (value instanceof Promise) await visit(await value, isSecret);
        else if (Array.isArray(value) || isPlainObject(value)) {
            const parts = Object.entries<unknown>(value).filter(([key]) => includesKey?.(key) !== false);
            // An argument that fails is reported where it is used.
            await Promise.allSettled(parts.map(([, part]) => visit(part, isSecret)));
        }
    };
    return { secret, plain, done: visit([args], false) };
}
