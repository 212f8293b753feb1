/** Finds out which strings in a component's arguments are secret, so that its messages can leave them out. */
import { setImmediate } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { isPlainObject } from "../../../provider/shared/text/mask-arguments";
import { valueIfKnown } from "./plain-values";
import { getUnwrappedSecrets } from "./unwrapped-secrets";

export interface ArgumentStrings {
    readonly secret: Set<string>;
    readonly plain: Set<string>;
}

const watches = new WeakMap<
    pulumi.Resource,
    { readonly secret: Set<string>; readonly done: Promise<void> }
>();

/** Starts to collect the component's secrets as its arguments resolve. */
export function watchSecrets(component: pulumi.Resource, args: unknown): void {
    const strings = { secret: new Set<string>(), plain: new Set<string>() };
    watches.set(component, { secret: strings.secret, done: collectStrings(args, strings, () => true) });
}

/** Returns the secrets that have resolved so far. No message can quote the others, and they may never resolve. */
export async function listResolvedSecrets(component: pulumi.Resource): Promise<readonly string[]> {
    const { secret = [], done } = watches.get(component) ?? {};
    // An output's value and its secrecy are separate promises, which may settle a few ticks apart.
    await Promise.race([done, setImmediate()]);
    return [...secret, ...getUnwrappedSecrets(component)];
}

/** Waits for the arguments, and returns their strings. Leaves out what a preview does not know. */
export async function readArgumentStrings(
    args: unknown,
    includesKey: (key: string) => boolean,
): Promise<ArgumentStrings> {
    const strings = { secret: new Set<string>(), plain: new Set<string>() };
    await collectStrings(args, strings, includesKey);
    return strings;
}

async function collectStrings(
    args: unknown,
    strings: ArgumentStrings,
    includesKey: (key: string) => boolean,
): Promise<void> {
    const visit = async (value: unknown, isSecret: boolean): Promise<void> => {
        if (typeof value === "string") (isSecret ? strings.secret : strings.plain).add(value);
        else if (pulumi.Output.isInstance<unknown>(value))
            await visit(...(await Promise.all([valueIfKnown<unknown>(value), pulumi.isSecret(value)])));
        else if (value instanceof Promise) await visit(await value, isSecret);
        else if (Array.isArray(value) || isPlainObject(value)) {
            const parts = Object.entries<unknown>(value).filter(([key]) => includesKey(key));
            // An argument that fails is reported where it is used.
            await Promise.allSettled(parts.map(([, part]) => visit(part, isSecret)));
        }
    };
    await visit([args], false);
}
