/** Holds a stack's resources, before or after a change, and finds the one that another's input names. */
import { memoize } from "../memo";

export type Properties = Readonly<Record<string, unknown>>;

/** Stand in for the values that a reader cannot see. Pulumi prints a secret as this text. */
export const SECRET = "[secret]";
export const NOT_KNOWN_YET = "[not known yet]";

export interface Resource {
    readonly urn: string;
    readonly type: string;
    readonly name: string;
    readonly parent?: string | undefined;
    /** False for a component. */
    readonly isCustom?: boolean;
    /** The name of its provider, unless that is a default one. */
    readonly provider?: string | undefined;
    /** Undefined if the change creates or replaces the resource. */
    readonly id?: string | undefined;
    readonly inputs: Properties;
    /** Only identifiers are read from these. Others may repeat another resource's secret in plain text. */
    readonly outputs: Properties;
    /** The URNs that each input comes from. */
    readonly dependencies?: Readonly<Record<string, readonly string[] | null>> | undefined;
    /** The inputs that the change touches. Undefined if it may touch any. */
    readonly changed?: readonly string[] | undefined;
}

export function isUnchanged({ changed }: Resource): boolean {
    return changed?.length === 0;
}

/** Returns the first part of a value that cannot be seen. */
export function findHidden(value: unknown): string | undefined {
    if (value === SECRET || value === NOT_KNOWN_YET) return value;
    if (typeof value !== "object" || value === null) return undefined;
    return Object.values(value).map(findHidden).find(Boolean);
}

export function toList(value: unknown): readonly unknown[] {
    if (value === undefined || value === null || value === "") return [];
    return Array.isArray(value) ? value : [value];
}

export function toProperties(value: unknown): Properties {
    // The cast is safe: every object has unknown values.
    return typeof value === "object" && value !== null ? (value as Properties) : {};
}

/** Returns "" unless the value is a text or a number. */
export function toText(value: unknown): string {
    return typeof value === "string" || typeof value === "number" ? String(value) : "";
}

/** Turns `SecurityGroup` or `boundSubject` into words. */
export function toWords(name: string): string {
    return name.replaceAll(/(?<=[a-z\d])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])/g, " ").toLowerCase();
}

const IDENTIFIERS = ["arn", "name", "url", "bucket", "groupId", "userId", "path", "accessor"];

export class Stack {
    readonly #byUrn: ReadonlyMap<string, Resource>;
    /** Takes the source of a pattern of types. Most types are never looked for. */
    readonly #getIndex = memoize((source) => {
        const type = new RegExp(source);
        return indexByIdentifier(this.resources.filter((resource) => type.test(resource.type)));
    });

    constructor(public readonly resources: readonly Resource[]) {
        this.#byUrn = new Map(resources.map((resource) => [resource.urn, resource]));
    }

    get(urn: string | undefined): Resource | undefined {
        return this.#byUrn.get(urn ?? "");
    }

    /** Lists the resources of a type that have this id, name or ARN. Those of `near`'s provider come first. */
    listNamed(identifier: unknown, type: RegExp, near: Resource): readonly Resource[] {
        if (typeof identifier !== "string" || findHidden(identifier)) return [];
        const found = (this.#getIndex(type.source).get(identifier) ?? []).filter((each) => each !== near);
        const isNear = ({ provider }: Resource): number => Number(provider === near.provider);
        return found.sort((a, b) => isNear(b) - isNear(a));
    }

    /**
     * Returns each value of an input, with the resource that it names. The values that are not known yet stand for the
     * new resources that the input comes from, if there are as many of those.
     */
    resolve(owner: Resource, property: string, type: RegExp, given = owner.inputs[property]): Reference[] {
        const values = toList(given);
        if (values.length === 0) return [];
        const sources = (owner.dependencies?.[property] ?? [])
            .flatMap((urn) => this.get(urn) ?? [])
            .filter((resource) => resource.id === undefined && type.test(resource.type));
        const isEvident = sources.length === values.filter((value) => value === NOT_KNOWN_YET).length;
        return values.map((value) => {
            if (value === NOT_KNOWN_YET) return { value, resource: isEvident ? sources.shift() : undefined };
            const [resource] = this.listNamed(value, type, owner);
            // A name is only unique in one account, which another provider may not have.
            const isOwn =
                resource?.provider === owner.provider ||
                toText(value).startsWith("arn:") ||
                owner.dependencies?.[property]?.includes(resource?.urn ?? "") === true;
            return { value, resource: isOwn ? resource : undefined };
        });
    }
}

export interface Reference {
    readonly value: unknown;
    readonly resource: Resource | undefined;
}

function indexByIdentifier(resources: readonly Resource[]): ReadonlyMap<unknown, readonly Resource[]> {
    const index = new Map<unknown, Resource[]>();
    for (const resource of resources) {
        const { id, inputs, outputs } = resource;
        for (const identifier of [id, ...IDENTIFIERS.map((key) => inputs[key] ?? outputs[key])]) {
            if (identifier === undefined) continue;
            const named = index.get(identifier);
            if (named === undefined) index.set(identifier, [resource]);
            else if (named.at(-1) !== resource) named.push(resource);
        }
    }
    return index;
}
