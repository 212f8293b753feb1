/** Fails the Pulumi run when a component finds an error after its constructor has returned. */
import * as pulumi from "@pulumi/pulumi";
import { canRunProviders } from "../../../provider/engine/classes/engine";
import { Refusal } from "../../../provider/engine/classes/refusal";
import { HINTS_INPUT, REFUSED_ID } from "../../../provider/engine/engine-names";
import { invalidArgsError } from "../../../provider/shared/invalid-args";
import { maskError } from "../../../provider/shared/text/mask-arguments";
import { getNaming, withNaming } from "../../../provider/shared/text/naming";
import { isPlain, valueIfKnown, resolveUrn } from "../arguments/plain-values";
import { listResolvedSecrets } from "../arguments/secret-values";
import { foreseenValues } from "./output-dependencies";
import { logError } from "./warn";
import { isRefusal } from "../../../provider/shared/errors";

/** Runs work that other resources wait for, and fails the run if the work throws. */
export type Guard = <T>(work: () => T | Promise<T>) => Promise<T>;

const failureReports = new WeakMap<pulumi.Resource, Promise<unknown>>();

/**
 * Creates a guard, which reports a component's first error by declaring a Refusal, a resource that always fails.
 * Rethrowing is not enough: Pulumi's SDK would never settle the outputs, and an Automation API program would hang.
 * The values of the component's secret arguments are masked in the error.
 */
export function createGuard(name: string, parent: pulumi.Resource): Guard {
    // Another component may be the caller.
    const naming = getNaming();
    return async (work) => {
        try {
            return await withNaming(naming, work);
        } catch (error) {
            const masked = listResolvedSecrets(parent).then((secrets) => maskError(error, secrets));
            if (error instanceof Error && canRunProviders()) {
                // The Refusal is declared at once, so that the program cannot end while the message is being masked.
                const message = masked.then(() => error.message);
                const args = { message, [HINTS_INPUT]: isRefusal(error) };
                if (!failureReports.has(parent)) failureReports.set(parent, failRun(name, parent, args));
                await failureReports.get(parent);
            }
            await masked;
            throw error;
        }
    };
}

/** Makes the engine fail the run with the message. Once the engine has done so, the returned promise never resolves. */
async function failRun(
    name: string,
    parent: pulumi.Resource,
    args: { message: Promise<string> },
): Promise<void> {
    await resolveUrn(new Refusal(`${name}-check`, args, { parent }).urn);
    // Reached if `--target` made the engine skip the first Refusal. A resource with an `id` is read instead of created,
    // and the engine never skips a read. It repeats the error of a read, so the message is logged separately.
    await logError(await args.message, parent);
    const summary = `The change is refused: see the error of "${name}".`;
    await resolveUrn(new Refusal(`${name}-refused`, { message: summary }, { parent, id: REFUSED_ID }).urn);
    // Reached with `--continue-on-error`, which goes on after a failed read. Nothing goes on after a duplicate URN.
    await resolveUrn(new Refusal(`${name}-check`, { message: summary }, { parent }).urn);
}

/** Delays an input until a check passes, without making it unknown or adding dependencies (docs/adr/0030). */
export type InputGate = <T>(input: T) => pulumi.Output<pulumi.Unwrap<T>>;

export function createInputGate(check: Promise<unknown>): InputGate {
    // Avoid an unhandled rejection: each gated input reports the failure itself.
    check.catch(() => undefined);
    return <T>(input: T) => {
        const gated = pulumi.output<T>(check.then(() => input));
        foreseenValues.set(gated, input);
        return gated;
    };
}

/**
 * Checks several arguments together. Plain values are checked immediately, so that an error points to the program's
 * line; outputs are checked once known. Resolves to the result, or to undefined if a preview has unknown values.
 */
export function checkWhenKnown<Args, Result>(
    guard: Guard,
    args: Args,
    check: (values: pulumi.Unwrap<Args>) => Result,
): Promise<Result | undefined> {
    // The cast is safe: a plain value contains no outputs or promises, so there is nothing to unwrap.
    if (isPlain(args)) return Promise.resolve(check(args as pulumi.Unwrap<Args>));
    const checked = pulumi.output(args).apply(async (values) => {
        const result = await guard(() => check(values));
        // Pulumi copies objects that pass through an output, but not functions. The wrapper keeps the result intact.
        return (): Result => result;
    });
    return valueIfKnown<() => Result>(checked).then((getResult) => getResult?.());
}

/** Fails the run because of one argument. */
export function refuseArgument(
    { kind, name, guard }: { readonly kind: string; readonly name: string; readonly guard: Guard },
    property: string,
    reason: string,
): Promise<never> {
    return guard(() => Promise.reject(invalidArgsError(kind, name, [{ property, reason }])));
}
