/** Builds small snapshots, a bucket in memory to hold them, and the answers of an active node. */
import { createHash } from "node:crypto";
import type { ObjectStore } from "../../../../../provider/shared/bucket/store";
import type { Manifest } from "../../../../../provider/vault/snapshot/manifest";
import { formatSnapshotId, snapshotKey } from "../../../../../provider/vault/snapshot/names";
import type { SnapshotRef } from "../../../../../workloads/vault/snapshot-jobs/verify";
import { inChunks, madeArchive } from "../../../../support/vault/snapshot/snapshot-archives";
import { refuse, type Script } from "../scripted-server";

export const LOCATION = { prefix: "", cluster: "vault" };
export const SEAL_KEY = "arn:aws:kms:eu-west-3:123456789012:key/own";
export const OTHER_KEY = "arn:aws:kms:eu-west-3:123456789012:key/other";
export const DOWNLOAD = "GET sys/storage/raft/snapshot";
export const RESTORE = "POST sys/storage/raft/snapshot";
export const READ_CANARY = "GET portcullis-canary/snapshot";
export const STATUS = {
    initialized: true,
    sealed: false,
    recovery_seal: true,
    type: "awskms",
    version: "2.6.2",
    cluster_id: "own",
    cluster_name: "vault",
};
export const LEADER = { ha_enabled: true, is_self: true, leader_address: "self", raft_applied_index: 42 };
export const ACTIVE_NODE = {
    "GET sys/seal-status": STATUS,
    "GET sys/health": STATUS,
    "GET sys/leader": LEADER,
};

export const WRAP = "POST sys/wrapping/wrap";
export const LOOK_UP = "POST sys/wrapping/lookup";
export const UNWRAP = "POST sys/wrapping/unwrap";

/** Answers as a server that has a restore's marker until it is gone. */
export function serveMarker(isGone: () => boolean): Script {
    return {
        [WRAP]: { wrap_info: { token: "s.marker", ttl: 86_400 } },
        [LOOK_UP]: () => (isGone() ? refuse(400, "wrapping token is not valid or does not exist") : {}),
    };
}

/** Answers as an HTTP balancer over three nodes does. */
export function spreadRequests() {
    let count = 0;
    return { "GET sys/leader": () => ({ ...LEADER, is_self: count++ % 3 === 0 }) };
}

function prefixLength(bytes: Buffer): Buffer {
    const { length } = bytes;
    return Buffer.concat([Buffer.from(length < 128 ? [length] : [(length % 128) + 128, length >> 7]), bytes]);
}

function encodeField(number: number, value: string | Buffer): Buffer {
    return Buffer.concat([Buffer.of(number * 8 + 2), prefixLength(Buffer.from(value))]);
}

/** Builds an archive with these storage entries, each below 16 KiB. */
export function buildArchive(
    entries: Readonly<Record<string, string>> = {},
    { sealKey = SEAL_KEY, index = 42 } = {},
): Promise<Buffer> {
    const state = Buffer.concat(
        Object.entries({ "core/cluster/local/info": "own", ...entries }).map(([key, value]) =>
            prefixLength(Buffer.concat([encodeField(1, key), encodeField(2, value)])),
        ),
    );
    const sealed = { name: "SHA256SUMS.sealed", content: encodeField(5, encodeField(3, sealKey)) };
    return madeArchive({ state, index, change: (members) => [...members.slice(0, -1), sealed] });
}

export class MemoryStore implements ObjectStore {
    readonly objects = new Map<string, Buffer>();
    readonly aborted: string[] = [];

    /** Stores an archive with its manifest, as a save on that day of January would. */
    addSnapshot(archive: Buffer, day = 1, changes: Partial<Manifest> = {}): SnapshotRef {
        const savedAt = new Date(Date.UTC(2026, 0, day));
        const manifest: Manifest = {
            version: 1,
            id: formatSnapshotId(savedAt, 42),
            cluster: "vault",
            clusterId: "own",
            address: "https://vault.example.com",
            serverVersion: "2.6.2",
            size: archive.length,
            sha256: createHash("sha256").update(archive).digest("hex"),
            index: 42,
            term: 3,
            savedAt: savedAt.toISOString(),
            canary: { mount: "portcullis-canary", key: "snapshot", nonce: "saved" },
            sealKey: SEAL_KEY,
            ...changes,
        };
        const key = snapshotKey(LOCATION, manifest.id);
        this.objects.set(key, archive).set(`${key}.json`, Buffer.from(JSON.stringify(manifest)));
        return { key, manifest };
    }

    upload(key: string) {
        const parts: Buffer[] = [];
        return {
            write: (part: Uint8Array) => Promise.resolve(void parts.push(Buffer.from(part))),
            complete: () => Promise.resolve(void this.objects.set(key, Buffer.concat(parts))),
            abort: () => Promise.resolve(void this.aborted.push(key)),
        };
    }

    put = (key: string, text: string) => Promise.resolve(void this.objects.set(key, Buffer.from(text)));
    get = (key: string) => inChunks(this.objects.get(key) ?? Buffer.of(), [100]);
    getText = (key: string) => Promise.resolve(this.objects.get(key)?.toString());
    close = () => undefined;

    list(prefix: string) {
        const objects = [...this.objects].map(([key, { length }], order) => ({
            key,
            size: length,
            lastModified: new Date(Date.UTC(2026, 1, 1, order)),
        }));
        return Promise.resolve(objects.filter(({ key }) => key.startsWith(prefix)));
    }

    delete(keys: readonly string[]) {
        for (const key of keys) this.objects.delete(key);
        return Promise.resolve();
    }
}
