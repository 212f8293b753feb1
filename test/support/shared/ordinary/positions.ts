/** Walks a component's arguments by their description, and makes programs that differ in one of them. */
import * as pulumi from "@pulumi/pulumi";
import type { ArgumentSpec } from "../../../../components/shared/arguments/description";
import { isObject } from "../../../../components/shared/arguments/type-guards";

export type Args = Readonly<Record<string, unknown>>;
export type Path = readonly (string | number)[];

/** An argument, or an entry of a list or a map, in a program that has it. */
export interface Position {
    /** Such as "roles.*.managedPolicies": the same for all entries. */
    readonly key: string;
    readonly path: Path;
    readonly described: ArgumentSpec;
    readonly program: Args;
    /** Whether a program may leave it out. */
    readonly isOptional: boolean;
}

/** Gives the value of an argument for which a word or a number will not do. */
export type Sample = (key: string) => unknown;

export function valueAt(value: unknown, path: Path): unknown {
    return path.reduce(
        (within, step) => (within as Record<string | number, unknown> | undefined)?.[step],
        value,
    );
}

/** A copy with another value there; undefined removes it. */
export function withValue<T>(within: T, [step, ...rest]: Path, value: unknown): T {
    if (step === undefined) return value as T;
    const part = withValue(valueAt(within, [step]), rest, value);
    if (Array.isArray(within))
        return within.flatMap((item: unknown, index) =>
            index !== step ? [item] : part === undefined ? [] : [part],
        ) as T;
    const entries = Object.entries({ ...within, [step]: part });
    return Object.fromEntries(entries.filter(([, each]) => each !== undefined)) as T;
}

/** The smallest value of an argument: one entry of a list or map, and the required parts of an object. */
function createValue(
    key: string,
    { kind, values, of, each = {}, either }: ArgumentSpec,
    sample: Sample,
): unknown {
    const given = sample(key);
    if (given !== undefined) return given;
    if (kind === "boolean") return true;
    if (values !== undefined) return values[0];
    if (kind === "list") return [createValue(`${key}.*`, each, sample)];
    if (kind === "table") return { added: createValue(`${key}.*`, each, sample) };
    if (of === undefined) return kind === "text" ? "other" : 2;
    const needed = Object.entries(of).filter(
        ([name, part]) => part.required === true || Boolean(either?.[0]?.[name]),
    );
    return Object.fromEntries(
        needed.map(([name, part]) => [name, createValue(`${key}.${name}`, part, sample)]),
    );
}

/** Each argument that the program has or could have. Of a list or a map, only the first entry. */
export function listPositions(program: Args, root: ArgumentSpec, sample: Sample): readonly Position[] {
    const within = ({
        key,
        path,
        described: { of, each },
        program: outer,
    }: Position): readonly Position[] => {
        const value = valueAt(outer, path);
        const visit = (step: string | number, name: string, described: ArgumentSpec, isOptional: boolean) => {
            const [partKey, partPath] = [key === "" ? name : `${key}.${name}`, [...path, step]];
            const part = valueAt(value, [step]) ?? createValue(partKey, described, sample);
            const position = {
                key: partKey,
                path: partPath,
                described,
                isOptional,
                program: withValue(outer, partPath, part),
            };
            return [position, ...within(position)];
        };
        if (each !== undefined && Array.isArray(value)) return visit(0, "*", each, false);
        if (!isObject(value)) return [];
        if (each !== undefined) return visit(Object.keys(value)[0] ?? "added", "*", each, true);
        return Object.entries(of ?? {}).flatMap(([name, part]) =>
            visit(name, name, part, part.required !== true),
        );
    };
    return within({ key: "", path: [], described: root, program, isOptional: false });
}

/** Values that differ a little from this one, the likeliest to be valid first. */
export function listOthers(value: unknown, { values = [] }: ArgumentSpec): readonly unknown[] {
    if (values.length > 0) return values.filter((each) => each !== value);
    if (typeof value === "boolean") return [!value];
    if (typeof value === "number") return [value + 1, value + 2];
    if (value instanceof Secret) return [new Secret(`${value.text}7`)];
    if (typeof value !== "string") return [];
    const change = (found: string): string => ({ 7: "8", a: "b" })[found] ?? (/\d/.test(found) ? "7" : "a");
    const others = [/\d(?=\D*$)/, /[a-z](?=[^a-z]*$)/, /[a-z]/].map((place) => value.replace(place, change));
    return others.filter((other) => other !== value);
}

/** A value that a program passes as a secret. Outputs can only be made while it runs. */
export class Secret {
    constructor(readonly text: string) {}
}

/** A value that a program passes as an output, as if from another stack. */
export class Known {
    constructor(readonly value: unknown) {}
}

export function withOutputs(value: unknown): unknown {
    if (value instanceof Known) return pulumi.output(withOutputs(value.value));
    if (value instanceof Secret) return pulumi.secret(value.text);
    if (Array.isArray(value)) return value.map(withOutputs);
    if (!isObject(value)) return value;
    return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, withOutputs(part)]));
}
