/** Implements Pulumi's auto-naming for a Terraform provider that runs as a Pulumi plugin. */
import { createHash } from "node:crypto";
import type { Properties } from "../values";
import type { TypeMapping } from "./catalog";
import { InputError } from "./convert";
import { DEFAULT_AUTO_NAME } from "./overrides";

/** The property that lists which inputs were generated, as in Pulumi's official Terraform bridge. */
const DEFAULTS_KEY = "__defaults";

/** Names a resource whose new inputs set no name or name prefix: it keeps its old name, or gets a new one. */
export function withAutoName(
    mapping: TypeMapping,
    urn: string,
    { news, olds, seed }: { readonly news: Properties; readonly olds: Properties; readonly seed: Uint8Array },
): Properties {
    const rule = findAutoNameRule(mapping);
    if (rule === undefined) return news;
    const { property, maxLength, isLowerCase = false } = rule;
    if ((news[property] ?? news[`${property}Prefix`] ?? null) !== null) return news;
    if (typeof olds[property] === "string")
        return { ...news, [property]: olds[property], [DEFAULTS_KEY]: [property] };
    const suffix = createHash("sha256").update(seed).digest("hex").slice(0, 7);
    // A URN is `urn:pulumi:<stack>::<project>::<type>::<name>`, and the name may itself contain "::".
    const name = `${urn.split("::").slice(3).join("::")}-${suffix}`;
    if (name.length > maxLength) {
        throw new InputError(property, `would be "${name}", which is longer than ${maxLength} characters`);
    }
    return { ...news, [property]: isLowerCase ? name.toLowerCase() : name, [DEFAULTS_KEY]: [property] };
}

/** Checks whether to delete the resource before replacing it, as is necessary if the program sets a fixed name. */
export function deletesBeforeReplace(mapping: TypeMapping, inputs: Properties): boolean {
    if (mapping.override.deleteBeforeReplace === true) return true;
    const property = findAutoNameRule(mapping)?.property;
    return property !== undefined && inputs[property] !== undefined && !isAutoNamed(inputs, property);
}

function findAutoNameRule({ shape, override }: TypeMapping) {
    if (override.autoName === false) return undefined;
    const rule = { ...DEFAULT_AUTO_NAME, ...override.autoName };
    const field = shape.fields[rule.field];
    return field?.isInput && field.shape.kind === "string"
        ? { ...rule, property: field.pulumiName }
        : undefined;
}

function isAutoNamed(inputs: Properties, property: string): boolean {
    const defaults = inputs[DEFAULTS_KEY];
    return Array.isArray(defaults) && defaults.includes(property);
}
