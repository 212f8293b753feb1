/** Separates the keys of a profile that SdkProfile writes from those of the user and of octl. */
import { canonicalJson } from "../../shared/canonical-json";
import type { ProfileValue } from "../../shared/files/drift";

/** A profile's values. Each endpoint is a key of its own, because the user may add those of other services. */
export type Keys = ReadonlyMap<string, unknown>;

/** Has a character that no real key has. */
const ENDPOINT_PREFIX = "endpoints\0";

export function isProfileValue(value: unknown): value is ProfileValue {
    return typeof value === "object" && value !== null && !Array.isArray(value);
}

export function flattenProfile(profile: unknown): Keys {
    return new Map(
        Object.entries(isProfileValue(profile) ? profile : {}).flatMap(([key, value]): [string, unknown][] =>
            key === "endpoints" && isProfileValue(value)
                ? Object.entries(value).map(([service, url]) => [ENDPOINT_PREFIX + service, url])
                : [[key, value]],
        ),
    );
}

export function nestKeys(keys: Keys): ProfileValue {
    const isEndpoint = ([key]: [string, unknown]): boolean => key.startsWith(ENDPOINT_PREFIX);
    const endpoints = Object.fromEntries(
        [...keys].filter(isEndpoint).map(([key, url]) => [key.slice(ENDPOINT_PREFIX.length), url]),
    );
    return Object.fromEntries(
        [...keys].map((entry) => (isEndpoint(entry) ? ["endpoints", endpoints] : entry)),
    );
}

export function listKeyNames(keys: Keys): readonly string[] {
    return [...keys.keys()].map((key) => JSON.stringify(key.replace(ENDPOINT_PREFIX, "endpoints.")));
}

export function pickKeys(keys: Keys, wanted: Keys): Keys {
    return new Map([...keys].filter(([key]) => wanted.has(key)));
}

export function omitKeys(keys: Keys, unwanted: Pick<Keys, "has">): Keys {
    return new Map([...keys].filter(([key]) => !unwanted.has(key)));
}

/** Returns the keys whose values are in none of `known`, and would be lost if they were overwritten. */
export function findUnknownValues(keys: Keys, ...known: readonly Keys[]): Keys {
    return new Map(
        [...keys].filter(
            ([key, value]) =>
                !known.some((each) => each.has(key) && canonicalJson(each.get(key)) === canonicalJson(value)),
        ),
    );
}

/** Replaces the keys in `written` with those in `next`. A key in both keeps its position. */
export function replaceKeys(current: Keys, written: Keys, next: Keys): Keys {
    return new Map([...omitKeys(current, omitKeys(written, next)), ...next]);
}
