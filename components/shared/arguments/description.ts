/** Defines the format of the generated argument descriptions, against which components validate their arguments. */

/** The expected type of a value; `{}` accepts any value. The kind "table" is a map with user-defined keys. */
export interface ValueSpec {
    readonly kind?: "text" | "boolean" | "object" | "list" | "table";
    /** The allowed values of a string, if they are restricted. */
    readonly values?: readonly string[];
    /** The properties of an object. */
    readonly of?: ArgumentSpecs;
    /** The variants of a union of objects. Each maps its properties to a fixed value, or to whether they are required. */
    readonly either?: readonly Readonly<Record<string, string | boolean>>[];
    /** The type of each entry of a list or a table. `plain` means that an entry cannot be an output or a promise. */
    readonly each?: ValueSpec & { readonly plain?: true };
}

export interface ArgumentSpec extends ValueSpec {
    readonly required?: true;
    /** Whether the value must be known in a preview, and so cannot be an output or a promise. */
    readonly plain?: true;
    /** Whether an output without a value counts as omitted. Otherwise it is refused (docs/adr/0054). */
    readonly omissible?: true;
    /** The advice to show if the argument is missing or has the wrong type. */
    readonly remedy?: string;
}

export type ArgumentSpecs = Readonly<Record<string, ArgumentSpec>>;
