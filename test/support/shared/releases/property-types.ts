/** The type of each property in the plugin's schema, from which the SDKs of other languages get theirs. */
import type { Properties, Schema, TypeSpec } from "../../../../sdk/plugin/schema";

/** Returns a line for each property, such as "index:VaultCluster inputs subnets: list of index:Subnet". */
export function listPropertyTypes({ resources, types }: Schema): string[] {
    const list = (token: string, part: string, properties: Properties): string[] =>
        Object.entries(properties).map(
            ([name, type]) => `${shortenToken(token)} ${part} ${name}: ${describeType(type)}`,
        );
    return [
        ...Object.entries(resources).flatMap(([token, { inputProperties, properties }]) => [
            ...list(token, "inputs", inputProperties),
            ...list(token, "outputs", properties),
        ]),
        ...Object.entries(types).flatMap(([token, { properties }]) => list(token, "has", properties)),
    ];
}

function describeType({ type, $ref, items, additionalProperties, oneOf }: TypeSpec): string {
    if (oneOf !== undefined) return `(${oneOf.map(describeType).join(" or ")})`;
    if (items !== undefined) return `list of ${describeType(items)}`;
    if (additionalProperties !== undefined) return `map of ${describeType(additionalProperties)}`;
    return $ref === undefined ? String(type) : shortenToken($ref);
}

function shortenToken(token: string): string {
    return token.replace(/^(?:#\/types\/)?portcullis:/, "");
}
