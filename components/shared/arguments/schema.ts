/** Builds the objects and maps of a component's schema. Names, types and what is required come from its interface. */
import type * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { rule } from "./rules";

/** Arguments in which each property is required that is required in `Values`. Inputs stay inputs. */
export type WithDefaults<Args, Values> = [Values] extends [object] ? Complete<Args, Values> : Args;

type Complete<Args, Values> =
    Args extends Promise<infer Value>
        ? Promise<Complete<Value, Values>>
        : Args extends pulumi.OutputInstance<infer Value>
          ? pulumi.OutputInstance<Complete<Value, Values>>
          : Args extends readonly (infer Item)[]
            ? WithDefaults<Item, PartOf<Values, number>>[]
            : Args extends object
              ? string extends keyof Args
                  ? Record<string, WithDefaults<Args[keyof Args], PartOf<Values, string>>>
                  : Require<
                        { [Key in keyof Args]: WithDefaults<Args[Key], PartOf<Values, Key>> },
                        RequiredKeys<Values>
                    >
              : Args;

type PartOf<Values, Key> = Key extends AnyKey<Values> ? Exclude<AnyPart<Values, Key>, undefined> : unknown;
type AnyPart<Union, Key> = Union extends unknown ? (Key extends keyof Union ? Union[Key] : never) : never;
type RequiredKeys<Values> = {
    [Key in keyof Values]-?: undefined extends Values[Key] ? never : Key;
}[keyof Values];
type Require<Value, Keys> = Value & { [Key in Keys & keyof Value]-?: Exclude<Value[Key], undefined> };
type AnyKey<Union> = Union extends unknown ? keyof Union : never;

/** Only the fields with a default are sure to have a value. */
type FieldValues<Shape extends z.ZodRawShape> = {
    [Key in keyof Shape]:
        | z.output<Shape[Key]>
        | (Shape[Key] extends z.ZodDefault | z.ZodPrefault ? never : undefined);
};

/** What a component's constructor works with: `Settings<VaultPkiArgs, typeof pkiSchema>`. */
export type Settings<Args, Schema> = WithDefaults<
    Args,
    z.output<Schema extends (...parameters: never[]) => infer Created ? Created : Schema>
>;

/**
 * Starts the schema of an interface: `schemaFor<OidcArgs>().fields({ mount: mountField.default("oidc") })`. List the
 * properties that have a default or a limit. Rules see the others too. `.prefault({})` gives an omitted object its
 * defaults. A schema never changes a value that the program has given.
 */
export function schemaFor<Args>(): {
    fields<Shape extends z.ZodRawShape>(
        shape: Shape & Record<Exclude<keyof Shape, AnyKey<Args>>, never>,
    ): z.ZodType<WithDefaults<pulumi.Unwrap<Args>, FieldValues<Shape>>>;
} {
    // The cast is safe: `parseArgs` has compared the value with the description that is generated from `Args`.
    return { fields: (shape: z.ZodRawShape) => z.looseObject(shape).partial() as never };
}

/** A map with keys of the user's choice. Unlike `z.record`, it also checks the entry of a refused key. */
export function mapOf<Value>(
    key: z.ZodType<string>,
    entry: z.ZodType<Value>,
): z.ZodType<Record<string, Value>> {
    return z.record(z.string(), entry).check(
        rule((map, refuse) => {
            for (const name of Object.keys(map))
                for (const { message } of key.safeParse(name).error?.issues ?? [])
                    refuse(`["${name}"]`, message);
        }),
    );
}

/** Lets a map go without the entries whose outputs have no value. Only for what cannot widen access. */
export function allowNoValue<Value>(field: z.ZodType<Value>): z.ZodType<Value> {
    // The cast is safe: `parseArgs` takes the wrapper as a mark, and drops the nulls of arguments.
    return field.nullable() as z.ZodType<Value>;
}

const limitLists = new WeakSet<object>();

/** A list that limits access, and that a program may leave empty for "any". An output must not resolve to that. */
export function limitList<Item extends z.ZodType>(item: Item): z.ZodArray<Item> {
    const list = z.array(item);
    limitLists.add(list);
    return list;
}

export function isLimitList(schema: object | undefined): boolean {
    return schema !== undefined && limitLists.has(schema);
}
