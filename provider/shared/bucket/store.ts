/** Defines the bucket operations that this package uses. */

/** An entry in a bucket's listing. */
export interface StoredObject {
    readonly key: string;
    /** The size in bytes. */
    readonly size: number;
    /** The time according to the server's clock. */
    readonly lastModified: Date;
}

/** A multipart upload. The object is not visible in the bucket until the upload is completed. */
export interface Upload {
    /** Uploads the next part, at least 5 MiB unless it is the last. The buffer can be reused once this resolves. */
    write(part: Uint8Array): Promise<void>;
    complete(): Promise<void>;
    /** Waits for parts in flight, then aborts. Never rejects: if the abort fails, it resolves to the error's text. */
    abort(): Promise<string | undefined>;
}

/** A bucket. Every method throws `StoreFailed` on failure. */
export interface ObjectStore {
    upload(key: string): Upload;
    /** Writes a small object in one request. Fails if it exists, unless `overwrite` is set. */
    put(key: string, text: string, options?: { readonly overwrite?: boolean }): Promise<void>;
    /** Streams an object's bytes. */
    get(key: string): AsyncIterable<Uint8Array>;
    /** Returns the text of a small object, or undefined if it does not exist. */
    getText(key: string): Promise<string | undefined>;
    /** Lists every object whose key has the prefix. Throws rather than return an incomplete list. */
    list(prefix: string): Promise<readonly StoredObject[]>;
    /** Deletes objects in batches, in the given order. */
    delete(keys: readonly string[]): Promise<void>;
    close(): void;
}
