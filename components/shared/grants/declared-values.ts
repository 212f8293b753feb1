/** Lists the values that an update has given a gate's grants, for `status --live` to compare with (docs/adr/0084). */
import * as pulumi from "@pulumi/pulumi";
import { hasUnknown } from "../../../provider/engine/inputs";
import {
    CA_DIGEST,
    COMPARED_PROPERTIES,
    computeCaDigest,
    POLICY_DOCUMENT,
    POLICY_LISTS,
    type DeclaredGrant,
} from "../../../provider/shared/access/record";
import { canonicalJson } from "../../../provider/shared/canonical-json";
import { tryParseJson } from "../../../provider/shared/json";
import { valueIfKnown } from "../arguments/plain-values";
import type { StackPolicy } from "../state/stack-policies";
import type { Compared } from "./grants";
import { resolvePlanned } from "../arguments/planned-values";

/** Both are JSON. */
export interface DeclaredValues {
    readonly plain: string;
    readonly secret: string;
}

/**
 * Takes the grants' outputs, which include what transforms have done. A preview leaves them open, for a saved plan.
 * @param unapplied the properties that have not reached a grant, for which its inputs are taken
 */
export async function listDeclaredValues(
    children: readonly Compared[],
    unapplied: ReadonlyMap<Compared, readonly string[]>,
    policies: readonly StackPolicy[],
): Promise<DeclaredValues> {
    if (pulumi.runtime.isDryRun())
        return { plain: pulumi.runtime.unknownValue, secret: pulumi.runtime.unknownValue };
    const grants = await Promise.all(
        children.map((child) => readValues(child, policies, unapplied.get(child))),
    );
    const format = (hasSecrets: boolean): string => {
        const parts = grants.flat().flatMap(({ properties, ...identity }): DeclaredGrant[] => {
            const own = properties.filter((property) => property.hasSecrets === hasSecrets);
            const values = Object.fromEntries(own.map(({ key, all }) => [key, all ?? null]));
            return hasSecrets && own.length === 0 ? [] : [{ ...identity, values }];
        });
        return canonicalJson(parts.toSorted((a, b) => Number(a.name > b.name) - Number(a.name < b.name)));
    };
    return { plain: format(false), secret: format(true) };
}

interface Values extends Omit<DeclaredGrant, "values"> {
    readonly properties: readonly { key: string; all: unknown; hasSecrets: boolean }[];
}

async function readValues(
    { type, name, props, resource }: Compared,
    policies: readonly StackPolicy[],
    unapplied: readonly string[] = [],
): Promise<Values[]> {
    const id = await valueIfKnown(resource.id);
    if (id === undefined) return [];
    const keys = [...COMPARED_PROPERTIES, ...POLICY_LISTS].filter((key) => key in resource);
    const resolved = keys.map(async (key) => {
        const value: unknown = Reflect.get(unapplied.includes(key) ? props : resource, key);
        return { key, ...(await resolvePlanned(value)) };
    });
    const properties: Values["properties"][number][] = (await Promise.all(resolved)).filter(
        ({ all }) => !hasUnknown(all),
    );
    const { all: config } = await resolvePlanned<unknown>(props.dataJson);
    if (typeof config === "string")
        properties.push({ key: CA_DIGEST, all: computeCaDigest(tryParseJson(config)), hasSecrets: false });
    const arn: unknown = Reflect.get(resource, "policyArn") ?? Reflect.get(resource, "permissionsBoundary");
    const attached: unknown = (await resolvePlanned(arn)).all;
    const policy = policies.find((each) => typeof attached === "string" && each.arn === attached);
    return [{ type, name, id, properties: [...properties, ...(policy ? listDocuments(policy) : [])] }];
}

/** The plain value is empty if the document is secret or unknown, so that `status --live` can say what it leaves out. */
function listDocuments({ document, isSecret }: StackPolicy): Values["properties"] {
    const empty = { key: POLICY_DOCUMENT, all: "", hasSecrets: false };
    if (hasUnknown(document)) return [empty];
    const all = typeof document === "string" ? document : JSON.stringify(document);
    return [...(isSecret ? [empty] : []), { key: POLICY_DOCUMENT, all, hasSecrets: isSecret }];
}
