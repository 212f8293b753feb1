/** Keeps track of the secret strings in a component's arguments, so that its messages can leave them out. */
import { setImmediate } from "node:timers/promises";
import type * as pulumi from "@pulumi/pulumi";
import { collectStrings, type ArgumentStrings } from "../../../provider/engine/classes/argument-strings";
import { getUnwrappedSecrets } from "./unwrapped-secrets";

const watches = new WeakMap<pulumi.Resource, ArgumentStrings>();

/** Starts to collect the component's secrets as its arguments resolve. */
export function watchSecrets(component: pulumi.Resource, args: unknown): void {
    watches.set(component, collectStrings(args));
}

/** Returns the secrets that have resolved so far. No message can quote the others, and they may never resolve. */
export async function listResolvedSecrets(component: pulumi.Resource): Promise<readonly string[]> {
    const { secret = [], done } = watches.get(component) ?? {};
    // An output's value and its secrecy are separate promises, which may settle a few ticks apart.
    await Promise.race([done, setImmediate()]);
    return [...secret, ...getUnwrappedSecrets(component)];
}
