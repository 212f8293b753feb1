/**
 * Tells a resource's functions which inputs are secret, because they only receive plain values. The flags are stored
 * with the inputs, so that a secret also stays hidden in the run that removes it.
 */
import { SECRET_INPUTS } from "./engine-names";
import { getProperty, hasUnknown } from "./inputs";
import { UNKNOWN } from "./resource";
import { RESOURCE_TYPES, type TypeDeclaration } from "../catalogue";
import { listStrings } from "../shared/text/mask-arguments";

type Props = Readonly<Record<string, unknown>>;

const DECLARATIONS: Readonly<Record<string, TypeDeclaration | undefined>> = RESOURCE_TYPES;

/**
 * Lists the strings of the secret inputs, to mask them. Leaves out a type's own secrets, such as keys, and the inputs of
 * records and refusals: no message quotes those, and their public parts would be masked in other messages.
 */
export function listSecretStrings(
    token: string,
    secretNames: unknown,
    ...versions: Props[]
): readonly string[] {
    if (!Array.isArray(secretNames) || token.startsWith("shared:")) return [];
    const names = secretNames.map(String).filter((name) => !DECLARATIONS[token]?.secrets.includes(name));
    return listStrings(versions.map((inputs) => names.map((name) => inputs[name])));
}

/**
 * Returns the internal input with a flag for each of the type's `printed` inputs.
 * @param secretNames the names of the secret inputs, as the program or the plugin sends them
 */
export function buildSecretFlags(token: string, inputs: Props, secretNames: unknown): Props {
    const printed = DECLARATIONS[token]?.printed;
    if (printed === undefined || !Array.isArray(secretNames)) return {};
    // An unknown value may turn out to be secret, and `pulumi up --plan` would reject a flag that changes.
    const flags = printed.map(
        (name) => [name, secretNames.includes(name) || (hasUnknown(inputs[name]) ? UNKNOWN : false)] as const,
    );
    return { [SECRET_INPUTS]: Object.fromEntries(flags) };
}

/** Returns whether the input is flagged as secret in any of the given inputs or states. */
export function isSecretInput(name: string, ...sources: readonly unknown[]): boolean {
    return sources.some((source) => getProperty(getProperty(source, SECRET_INPUTS), name) === true);
}

/** Adds the flags to validated inputs, from which `checkInputs` has dropped them. */
export function keepSecretFlags<Inputs extends object>(checked: Inputs, unchecked: unknown): Inputs {
    return { ...checked, [SECRET_INPUTS]: getProperty(unchecked, SECRET_INPUTS) };
}
