/** Groups and sorts items by a key, which Node 20 cannot do by itself. */

/** Keeps the order in which the keys first appear. */
export function groupBy<T, Key>(
    items: readonly T[],
    getKey: (item: T) => Key,
): ReadonlyMap<Key, readonly T[]> {
    const groups = new Map<Key, T[]>();
    for (const item of items) {
        const key = getKey(item);
        const group = groups.get(key) ?? [];
        group.push(item);
        groups.set(key, group);
    }
    return groups;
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
