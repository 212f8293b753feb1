/** Reports all invalid arguments of a component in one error, each with its remedy. */
import { getBareProblem, PortcullisError } from "./errors";
import type { CheckFailure } from "../engine/resource";
import { formatTruncatedList } from "./text/shorten";
import { nameComponent, nameProperty } from "./text/naming";

/** Lets `collectFailures` recover the individual failures from an error that `invalidArgsError` created. */
const failuresByError = new WeakMap<PortcullisError, readonly CheckFailure[]>();

/** Creates the error that lists the failures of the component with this type and name. */
export function invalidArgsError(
    type: string,
    name: string,
    failures: readonly CheckFailure[],
): PortcullisError {
    const [first, ...others] = failures;
    const lines = formatTruncatedList(
        failures,
        ({ property, reason }) => `${nameProperty(property)}: ${reason}`,
    );
    const error = new PortcullisError({
        code: "InvalidInput",
        problem: `${nameComponent(type, name)} is refused${others.length === 0 ? ":" : ` for ${failures.length} reasons:`}\n${lines.map((line) => `  - ${line}\n`).join("")}`,
        remedy: "Correct the program, and run it again.",
        ...(first !== undefined && others.length === 0 && { property: first.property }),
    });
    failuresByError.set(error, failures);
    return error;
}

/** @throws PortcullisError `InvalidInput` that lists the failures, if there are any */
export function throwIfFailures(type: string, name: string, failures: readonly CheckFailure[]): void {
    if (failures.length > 0) throw invalidArgsError(type, name, failures);
}

/** Runs every check, and collects the `InvalidInput` errors that they throw as failures. Rethrows other errors. */
export function collectFailures(...checks: readonly (() => unknown)[]): readonly CheckFailure[] {
    return checks.flatMap((check) => {
        try {
            check();
            return [];
        } catch (error) {
            if (!(error instanceof PortcullisError) || error.code !== "InvalidInput") throw error;
            const { property = "args", remedy } = error;
            const reason = `${getBareProblem(error)} ${remedy}`;
            return failuresByError.get(error) ?? [{ property, reason }];
        }
    });
}
