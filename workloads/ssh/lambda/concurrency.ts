/** Provides helpers to await and split concurrent work. */

/** Like Promise.all, but waits for every promise before it throws the first error, so no work is left running. */
export async function awaitAll(promises: readonly Promise<unknown>[]): Promise<void> {
    const results = await Promise.allSettled(promises);
    const failure = results.find((result) => result.status === "rejected");
    if (failure !== undefined) throw failure.reason;
}

/** Splits a list in two, to bisect for the item that makes a service refuse the entire list. */
export function splitInHalf<T>(items: readonly T[]): T[][] {
    const half = Math.ceil(items.length / 2);
    return [items.slice(0, half), items.slice(half)];
}
