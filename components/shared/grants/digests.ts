/** Keeps a digest of each grant's inputs and outputs, as the last finished update has left them (docs/adr/0083). */
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { hasUnknown } from "../../../provider/engine/inputs";
import { COMPARED_PROPERTIES } from "../../../provider/shared/access/record";
import { packJson, unpackJson } from "../../../provider/shared/access/stored/packed";
import { canonicalJson } from "../../../provider/shared/canonical-json";
import { mapValues, sortBy } from "../../../provider/shared/group-by";
import { memoizeWeak } from "../../../provider/shared/memo";
import { ACCESS_PROPERTIES, digestValue } from "./grant-values";
import { resolveInputs, type Grant } from "./grants";

export const PROPERTIES = [...new Set([...ACCESS_PROPERTIES, ...COMPARED_PROPERTIES])];

const byProperty = z.record(z.string(), z.string());
const digestSchema = z.object({
    type: z.string(),
    suffix: z.string(),
    /** The outputs, which include what transforms and services have made of the inputs. */
    values: byProperty,
    /** The inputs that differ from their outputs. Release 0.7.0 stored none. */
    inputs: byProperty.optional(),
    /** The properties that no update puts back. */
    ignored: z.array(z.string()).optional(),
});
export type GrantDigest = z.output<typeof digestSchema>;

/** Returns undefined if no update has stored any, as in releases up to 0.6.0. */
export function parseDigests(output: unknown): readonly GrantDigest[] | undefined {
    return z.array(digestSchema).safeParse(unpackJson(String(output))).data;
}

/** Returns them as a secret, because an input may be one. A preview leaves them open, for a saved plan. */
export function formatDigests(digests: readonly GrantDigest[] | undefined): unknown {
    // The SDK sends an unknown output without its secret flag, and a plan compares that flag too.
    if (pulumi.runtime.isDryRun()) return pulumi.secret(pulumi.runtime.unknownValue);
    const sorted = digests && sortBy(digests, ({ suffix, type }) => [suffix, type]);
    return pulumi.secret(packJson(canonicalJson(sorted)));
}

export function listProperties({ resource, unmanaged }: Grant): readonly string[] {
    return PROPERTIES.filter((key) => key in resource && !unmanaged.includes(key));
}

/** Returns undefined for a value that is not known. */
export function digestInput(value: unknown): string | undefined {
    return hasUnknown(value) ? undefined : digestValue(value);
}

export const digestInputs = memoizeWeak(async (grant: Grant) =>
    mapValues(await resolveInputs(grant, listProperties(grant)), digestInput),
);

/** Returns whether the program changes a property. Without the last input, any difference from the output counts. */
export function isChanged(
    property: string,
    input: string | undefined,
    known: GrantDigest | undefined,
    outputs: Readonly<Record<string, unknown>>,
): boolean {
    const last = known?.inputs && (known.inputs[property] ?? known.values[property]);
    return last === undefined ? differsFrom(input, outputs[property]) : input !== last;
}

/** An input without a value leaves the output to the service. */
export function differsFrom(input: string | undefined, output: unknown): boolean {
    return input !== digestValue(undefined) && input !== digestValue(output);
}
