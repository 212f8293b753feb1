/** Uses an S3 bucket for the files that `pulumi up` and CloudHSM approvers exchange, if they share no disk. */
import { PortcullisError } from "../../shared/errors";
import { openS3 } from "../../shared/bucket/s3";
import type { ObjectStore } from "../../shared/bucket/store";
import { StoreFailed, TextTooLong } from "../../shared/bucket/store-failed";
import { MAX_PUT_ATTEMPTS, type SharedFiles } from "./shared-files";
import { LIMITS } from "../../shared/input/limits";

const ADDRESS = /^s3:\/\/([a-z0-9][a-z0-9.-]{1,61}[a-z0-9])(?:\/(.*))?$/;

/** Checks whether a location is a bucket (`s3://bucket/prefix`) rather than a folder. */
export function isBucket(location: string): boolean {
    return location.startsWith("s3://");
}

export function openSharedBucket(address: string): SharedFiles {
    const [, bucket, path = ""] = ADDRESS.exec(address) ?? [];
    const prefix = path === "" || path.endsWith("/") ? path : `${path}/`;
    let cachedStore: Promise<ObjectStore> | undefined;
    const getStore = (): Promise<ObjectStore> => {
        if (bucket === undefined) {
            const problem = `Invalid bucket address: ${address}.`;
            const remedy = "Use the form s3://bucket/prefix, in --watch or the setting `rendezvous`.";
            throw new PortcullisError({ code: "InvalidConfiguration", problem, remedy });
        }
        return (cachedStore ??= openS3({ bucket }));
    };
    return {
        names: async () => {
            const objects = await (await getStore()).list(prefix);
            return objects
                .filter(({ size }) => size <= LIMITS.sharedFile.bytes)
                .map(({ key }) => key.slice(prefix.length))
                .filter((name) => !name.includes("/"));
        },
        read: async (name) => {
            const text = await readObject(await getStore(), `${prefix}${name}`);
            return text === undefined || text.length > LIMITS.sharedFile.bytes ? undefined : text;
        },
        put: async (name, text) => {
            const key = `${prefix}${name}`;
            const store = await getStore();
            for (let attempt = 1; (await readObject(store, key)) !== text; attempt += 1) {
                try {
                    await store.put(key, text);
                } catch (error) {
                    // The write is conditional, and fails if another object has this key. Delete that object and retry.
                    if (!(error instanceof StoreFailed) || attempt === MAX_PUT_ATTEMPTS) throw error;
                    await store.delete([key]);
                }
            }
        },
        remove: async (names) => {
            if (names.length === 0) return;
            const store = await getStore();
            // Ignore failures: leftover files are harmless, because the quorum tokens in them expire.
            await store.delete(names.map((name) => `${prefix}${name}`)).catch(() => undefined);
        },
    };
}

/** Reads an object. An oversized one, which anyone with access may have put there, is treated as empty. */
async function readObject(store: ObjectStore, key: string): Promise<string | undefined> {
    return store.getText(key).catch((error: unknown) => {
        if (error instanceof StoreFailed && error.cause instanceof TextTooLong) return "";
        throw error;
    });
}
