/** Defines what the readers of resources return: who is given what, by which resources. */
import { findHidden, toList, toText, type Reference, type Resource, type Stack } from "./stack";

/** Who or what has a grant, such as a role, a bucket or a host. */
export interface Holder {
    /** Completes "Who gets in at". */
    readonly place: string;
    /** Is equal for the same holder at a place, before and after a change. */
    readonly key: string;
    readonly label: string;
    /** Undefined if the stack does not declare it. */
    readonly resource?: Resource | undefined;
}

export interface Grant {
    readonly holder: Holder;
    readonly kind: Kind;
    /** What is given, in the form that the kind reads. It may be secret, or not known yet. */
    readonly value: unknown;
    /** The resource and its input that have the value. */
    readonly from: Resource;
    readonly property: string;
    /** The resources that connect the value to the holder, such as an attachment. Default: none. */
    readonly through?: readonly Resource[];
    /** The name of its policy. */
    readonly policy?: string | undefined;
}

export interface Difference {
    /** "?" stands for a change whose effect is not known. */
    readonly sign: "+" | "-" | "?";
    readonly how: string;
    readonly grant: Grant;
    /** Whether it adds or lifts a limit, such as a denial. Default: false. */
    readonly isLimit?: boolean;
    /** Whether it admits people outside the organisation. Default: false. */
    readonly isOpen?: boolean;
    /** The values that another table must have, to say the same. Default: none. */
    readonly terms?: readonly string[];
}

/** One thing that holders have, such as rights or ways in. */
export interface Kind {
    /** Checks that a value has the form that `compare` takes. Default: any has. */
    readonly canRead?: (value: unknown) => boolean;
    /** Compares all that one holder has of it. */
    readonly compare: (before: readonly Grant[], after: readonly Grant[]) => readonly Difference[];
}

/** Returns undefined for a type that it does not know. */
export type Reader = (resource: Resource, stack: Stack) => readonly Grant[] | undefined;

export function namePlace(service: string, { provider }: Resource): string {
    return provider === undefined ? service : `${service}, with the provider "${provider}"`;
}

/** Returns the object's name, or the resource's if Pulumi chooses the former, or hides it. */
export function findName({ name, inputs, outputs }: Resource, property = "name") {
    const given = inputs[property] ?? (Object.keys(inputs).length === 0 ? outputs[property] : undefined);
    const isGiven =
        typeof given === "string" && !findHidden(given) && !toList(inputs.__defaults).includes(property);
    return { isGiven, name: isGiven ? given : name };
}

/** @param noun begins the label, such as "role" */
export function toHolder(service: string, noun: string, resource: Resource, property?: string): Holder {
    const { isGiven, name } = findName(resource, property);
    const label = `${noun} ${name}`;
    return { place: namePlace(service, resource), key: isGiven ? label : resource.urn, label, resource };
}

/** Returns the holder that one of `owner`'s inputs names. */
export function toNamedHolder(service: string, noun: string, owner: Resource, named: Reference): Holder {
    if (named.resource) return toHolder(service, noun, named.resource);
    const label = `${noun} ${toText(named.value)}`;
    return { place: namePlace(service, owner), key: findHidden(named.value) ? owner.urn : label, label };
}

/** Returns a function that makes a grant of one of a resource's own inputs. It makes none of an empty input. */
export function grantInputs(holder: Holder, from: Resource) {
    return (kind: Kind, property: string, value = from.inputs[property]): Grant[] =>
        value === undefined || value === "" ? [] : [{ holder, kind, value, from, property }];
}

/** Calls `list` for the gains, and for the losses, with the side that may have more first. */
export function compareBothWays<T>(
    before: T,
    after: T,
    list: (own: T, others: T, sign: "+" | "-") => readonly Difference[],
): readonly Difference[] {
    return [...list(before, after, "-"), ...list(after, before, "+")];
}

export function reverseSign(sign: "+" | "-"): "+" | "-" {
    return sign === "+" ? "-" : "+";
}
