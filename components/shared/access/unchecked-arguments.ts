/** Reads the arguments that can affect who gets in, but are in no entry of a gate. */
import * as pulumi from "@pulumi/pulumi";
import { hasUnknown } from "../../../provider/engine/inputs";
import { type ParsedCertificate, parseCertificate } from "../../../provider/pki/x509/parsed-certificate";
import { digestValue } from "../../../provider/shared/access/confirmation";
import type { Gain, PlannedSetting, Setting } from "../../../provider/shared/access/unchecked";
import { canonicalJson } from "../../../provider/shared/canonical-json";
import { formatWholeSeconds, tryParseDuration } from "../../../provider/shared/duration";
import { isDeferred, isObject } from "../arguments/type-guards";
import { resolvePlanned } from "./planned-values";
import { quotesSecret } from "../arguments/unwrapped-secrets";
import { tryReadBundle } from "../../../provider/pki/x509/file-formats";

/** Converts an argument's value, which is undefined if the program omits it. Returns undefined to skip it. */
export type ReadSetting = (value: unknown) => Setting | undefined;

/**
 * By the argument's path, with `*` for a label: how to read it, and what it allows. One with a `fix` must keep one of its
 * deployed values, and the text completes "To fix it:".
 */
export type UncheckedArguments = Readonly<
    Record<string, readonly [read: ReadSetting, gain?: Gain | undefined, fix?: string]>
>;

export const BOUNDARY_GAIN: Gain = { lifted: "the component's IAM roles may have more rights" };

export async function readSettings(
    table: UncheckedArguments,
    args: object,
    unwrappedSecrets: readonly string[],
): Promise<readonly PlannedSetting[]> {
    const settings = Object.entries(table).flatMap(([path, [read, gain]]) =>
        selectValues(args, path.split("."), "").map(async ([argument, input]) => {
            const resolved = await resolveSetting(read, input, unwrappedSecrets);
            return resolved ? [{ argument, gain, ...resolved }] : [];
        }),
    );
    return (await Promise.all(settings)).flat();
}

/** Returns undefined if `read` skips the value. */
export async function resolveSetting(
    read: ReadSetting,
    input: unknown,
    unwrappedSecrets: readonly string[],
): Promise<Pick<PlannedSetting, "setting"> | undefined> {
    const { all, hasSecrets } = await resolvePlanned(input);
    if (hasUnknown(all)) return { setting: undefined };
    const setting = read(all);
    const isSecret = hasSecrets || quotesSecret(all, unwrappedSecrets);
    return setting && { setting: { ...setting, ...(isSecret && { isSecret }) } };
}

/** Lists the values at a path. There are none below an omitted object. */
export function selectValues(
    value: unknown,
    [key, ...rest]: readonly string[],
    argument: string,
): [string, unknown][] {
    if (key === undefined) return [[argument, value]];
    const name = argument === "" ? key : `${argument}.${key}`;
    if (isDeferred(value)) {
        const part = pulumi.all([value]).apply(([whole]) => (isObject(whole) ? whole[key] : undefined));
        return selectValues(part, rest, name);
    }
    if (!isObject(value)) return [];
    if (key !== "*") return selectValues(value[key], rest, name);
    return Object.entries(value).flatMap(([label, part]) =>
        selectValues(part, rest, `${argument}["${label}"]`),
    );
}

export function readText(fallback = ""): ReadSetting {
    return (value = fallback) => ({ value: typeof value === "string" ? value : canonicalJson(value) });
}

export function readDuration(fallback = ""): ReadSetting {
    return (value = fallback) => ({ value: tryParseDuration(String(value)) ?? 0, text: String(value) });
}

/** Reads a lifetime as a service has it, in seconds, or as a duration. Zero is no limit. */
export const readLifetime: ReadSetting = (value) => {
    const seconds = typeof value === "string" ? (tryParseDuration(value) ?? NaN) / 1_000 : Number(value);
    if (Number.isNaN(seconds)) return undefined;
    return seconds === 0
        ? { value: Infinity, text: "no limit" }
        : { value: seconds, text: formatWholeSeconds(seconds) };
};

/** The items are the strings in the value, at any depth, whatever their labels. */
export function readList(): ReadSetting {
    const flatten = (value: unknown): string[] => {
        if (typeof value === "string") return [value];
        return typeof value === "object" && value !== null ? Object.values(value).flatMap(flatten) : [];
    };
    return (value) => ({ value: flatten(value).sort() });
}

/** Reads a list of limits, each of which `expand` turns into patterns. Without the list, everything is allowed. */
export function readPatterns(expand = (item: string): string[] => [item]): ReadSetting {
    return (items = ["*"]) => ({ value: [items].flat().map(String).flatMap(expand) });
}

/** A domain includes its subdomains, which are all that one with a leading dot includes. */
export const readDomains = readPatterns((name) =>
    name.startsWith(".") ? [`*${name}`] : [name, `*.${name}`],
);

/** Reads a map as `key=value` items, of which only those that match count. */
export function readPairs(only = /./): ReadSetting {
    const listPairs = (map: unknown): string[] =>
        Object.entries(isObject(map) ? map : {}).map(([key, value]) => `${key}=${String(value)}`);
    return (map) => ({ value: listPairs(map).filter((pair) => only.test(pair)) });
}

export const readFlag: ReadSetting = (value) => ({
    value: Number(value === true),
    text: String(value === true),
});

/** Only a digest is stored, and nothing is printed. */
export const readSecret: ReadSetting = (value) => ({ value: digestValue(value), isSecret: true });

/** A CA that is renewed with its name and key stays the same. */
export function readAuthorities(pem: unknown, now = new Date(0)): Setting {
    if (pem === undefined) return { value: ["the system's"] };
    const valid = parseCertificates(pem).filter(({ notAfter }) => notAfter > now);
    const names = valid.map(({ commonNames: [name = ""], publicKey }) => {
        const key = digestValue(publicKey.export({ type: "spki", format: "pem" })).slice(0, 8);
        return `"${name}" (key ${key})`;
    });
    return { value: names.sort() };
}

export const readValidAuthorities = (pem: unknown): Setting => readAuthorities(pem, new Date());

export const readServerNames: ReadSetting = (pem) => ({
    value: parseCertificates(pem)
        .flatMap(({ x509 }) => x509.subjectAltName?.toLowerCase().split(", ") ?? [])
        .map((name) => name.replace(/^dns:/, "")),
});

/** The component's validation reports what cannot be parsed. */
function parseCertificates(pem: unknown): readonly ParsedCertificate[] {
    return tryReadBundle(pem).map((block) => parseCertificate(block));
}
