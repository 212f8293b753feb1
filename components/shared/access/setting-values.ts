/** Converts an argument, or a deployed child's output, to a value that can be compared. */
import { type ParsedCertificate, parseCertificate } from "../../../provider/pki/x509/parsed-certificate";
import type { SettingValue } from "../../../provider/shared/access/settings";
import { canonicalJson, digestValue } from "../../../provider/shared/canonical-json";
import { formatWholeSeconds, tryParseDuration } from "../../../provider/shared/duration";
import { listStrings } from "../../../provider/shared/text/mask-arguments";
import { isObject } from "../arguments/type-guards";
import { tryReadBundle } from "../../../provider/pki/x509/file-formats";

/** The value is undefined if it is omitted. Returns undefined if there is nothing to compare. */
export type ReadValue = (value: unknown) => SettingValue | undefined;

export function readText(fallback = ""): ReadValue {
    return (value = fallback) => ({ value: typeof value === "string" ? value : canonicalJson(value) });
}

/** Reads a lifetime as a service has it, in seconds, or as a duration. Zero is no limit. */
export const readLifetime: ReadValue = (value) => {
    const seconds = (tryParseDuration(String(value)) ?? Number(value) * 1_000) / 1_000;
    if (Number.isNaN(seconds)) return undefined;
    return seconds === 0
        ? { value: Infinity, text: "no limit" }
        : { value: seconds, text: formatWholeSeconds(seconds) };
};

/** The items are the strings in the value, at any depth, whatever their labels. */
export function readList(): ReadValue {
    return (value) => ({ value: listStrings(value).toSorted() });
}

/** Reads a list of limits, each of which `expand` turns into patterns. Without the list, everything is allowed. */
export function readPatterns(expand = (item: string): string[] => [item]): ReadValue {
    return (items = ["*"]) => ({ value: [items].flat().map(String).flatMap(expand) });
}

/** A domain includes its subdomains, which are all that one with a leading dot includes. */
export const readDomains = readPatterns((name) =>
    name.startsWith(".") ? [`*${name}`] : [name, `*.${name}`],
);

/** Reads a map as `key=value` items, of which only those that match count. */
export function readPairs(only = /./): ReadValue {
    const listPairs = (map: unknown): string[] =>
        Object.entries(isObject(map) ? map : {}).map(([key, value]) => `${key}=${String(value)}`);
    return (map) => ({ value: listPairs(map).filter((pair) => only.test(pair)) });
}

export const readFlag: ReadValue = (value) => ({
    value: Number(value === true),
    text: String(value === true),
});

/** A CA that is renewed with its name and key stays the same. */
export function readAuthorities(pem: unknown, now = new Date(0)): SettingValue {
    if (pem === undefined) return { value: ["the system's"] };
    const valid = parseCertificates(pem).filter(({ notAfter }) => notAfter > now);
    const names = valid.map(({ commonNames: [name = ""], publicKey }) => {
        const key = digestValue(publicKey.export({ type: "spki", format: "pem" })).slice(0, 8);
        return `"${name}" (key ${key})`;
    });
    return { value: names.sort() };
}

/** Reads one name or several. Returns undefined without any. */
export const readNames: ReadValue = (names) =>
    names === undefined ? undefined : { value: [names].flat().map(String) };

/** The component's validation reports what cannot be parsed. */
export function parseCertificates(pem: unknown): readonly ParsedCertificate[] {
    return tryReadBundle(pem).map((block) => parseCertificate(block));
}
