/** Creates and deletes OUTSCALE objects exactly once. Responses can get lost, and the API has no idempotency key. */
import { AnswerLost } from "./errors";

interface CreateOnceOptions<T> {
    readonly create: () => Promise<T>;
    /** Looks up the object after a lost response. Must bypass the cache, and ignore objects that existed before. */
    readonly find: () => Promise<T | undefined>;
}

const MAX_CREATE_ATTEMPTS = 3;
/** The delay before each `find`. Several lookups are needed, because a slow service may still be creating. */
const LOOKUP_DELAYS_MS: readonly number[] = [0, 1_000, 2_000, 4_000];

/**
 * Creates the object. If the response is lost, looks the object up before trying again. If that lookup fails, its error
 * is thrown, because another attempt could create a duplicate.
 * @throws AnswerLost if the last response was lost too and the object was not found.
 */
export async function createOnce<T>(options: CreateOnceOptions<T>): Promise<T> {
    for (let attempt = 1; ; attempt += 1) {
        try {
            return await options.create();
        } catch (error) {
            if (!(error instanceof AnswerLost)) throw error;
            for (const waitMs of LOOKUP_DELAYS_MS) {
                if (waitMs > 0) await error.wait(waitMs);
                const created = await options.find();
                if (created !== undefined) return created;
            }
            if (attempt >= MAX_CREATE_ATTEMPTS) throw error;
        }
    }
}

interface DeleteOnceOptions {
    readonly remove: () => Promise<unknown>;
    /** Checks whether the object still exists. Must bypass the cache. */
    readonly exists: () => Promise<boolean>;
}

/** Deletes the object. Ignores an error if the object is gone, because a retry after a lost response fails. */
export async function deleteOnce({ remove, exists }: DeleteOnceOptions): Promise<void> {
    try {
        await remove();
    } catch (error) {
        if (await exists()) throw error;
    }
}
