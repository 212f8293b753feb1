/** Groups, sorts and maps lists and records. */

/** Keeps the order in which the keys first appear. */
export function groupBy<T, Key>(
    items: readonly T[],
    getKey: (item: T) => Key,
): ReadonlyMap<Key, readonly [T, ...T[]]> {
    // The cast is safe: a key is there only because an item has it.
    return Map.groupBy(items, getKey) as Map<Key, [T, ...T[]]>;
}

/** Compares the keys by code unit, so that the order is the same in every locale. */
export function sortBy<T>(items: readonly T[], getKey: (item: T) => readonly (string | undefined)[]): T[] {
    return items
        .map((item) => ({ item, key: getKey(item).join("\0") }))
        .sort((a, b) => Number(a.key > b.key) - Number(a.key < b.key))
        .map(({ item }) => item);
}

export function sortDistinct(texts: readonly string[]): string[] {
    return [...new Set(texts)].sort();
}

/** Splits a list into consecutive parts of at most `size` items. */
export function splitIntoBatches<T>(items: readonly T[], size: number): T[][] {
    return Array.from({ length: Math.ceil(items.length / size) }, (_, index) =>
        items.slice(index * size, (index + 1) * size),
    );
}

export function mapValues<T, U>(
    record: Readonly<Record<string, T>>,
    convert: (value: T, key: string) => U,
): Record<string, U> {
    return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, convert(value, key)]));
}
