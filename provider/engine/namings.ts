/** Lets a resource's messages name what the user of its component has written. */
import { argumentNames, withNaming, type ArgumentNames, type Naming } from "../shared/text/naming";
import { ARGUMENTS_INPUT, NAMING_INPUT } from "./engine-names";

export type Namings = readonly [naming: Naming | undefined, names: ArgumentNames];

export function withNamings<T>([naming, names]: Namings, work: () => T): T {
    return argumentNames.run(names, () => withNaming(naming, work));
}

export function readNamings(_olds: unknown, news: unknown): Namings {
    // The casts are safe: only DynamicResource and `nameInputs` set these inputs.
    const inputs = news as { [NAMING_INPUT]?: string; [ARGUMENTS_INPUT]?: ArgumentNames };
    const { [NAMING_INPUT]: naming, [ARGUMENTS_INPUT]: names = {} } = inputs;
    return [naming === undefined ? undefined : (JSON.parse(naming) as Naming), names];
}

/** Returns what all agree on. The same part of two ProductionVaults has the same arguments, but other files. */
export function findCommonNamings(all: readonly Namings[]): Namings {
    const [first, names = {}] = all[0] ?? [];
    const common = Object.fromEntries(
        Object.entries(names).filter(([input, name]) => all.every(([, other]) => other[input] === name)),
    );
    if (first === undefined || all.some(([other]) => other?.part !== first.part)) return [undefined, common];
    return [all.every(([other]) => other?.vault === first.vault) ? first : { ...first, sources: [] }, common];
}
