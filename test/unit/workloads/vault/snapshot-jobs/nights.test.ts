/** Saves and prunes for 100 nights, with seeded chances of what happens to a cluster in ordinary operation. */
import { describe, expect, test } from "@jest/globals";
import { SnapshotRefused } from "../../../../../provider/vault/snapshot/errors";
import type { Manifest } from "../../../../../provider/vault/snapshot/manifest";
import type { StoredSnapshot } from "../../../../../workloads/vault/snapshot-jobs/catalogue";
import { findOnlyCluster } from "../../../../../workloads/vault/snapshot-jobs/clusters";
import { selectForPruning } from "../../../../../workloads/vault/snapshot-jobs/prune";
import { buildManifest } from "../../../../support/vault/snapshot/manifests";

const NIGHTS = 100;
const KEEP_LAST = 30;
const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10];
const EVENTS = ["upgrade", "restore", "rebuild", "empty", "laptop", "machine", "address"] as const;
/** How many nights lie between two such events, on average. */
type Row = Partial<Record<(typeof EVENTS)[number], number>>;

/** A folder, and the chance and the clock of the servers that save to it. */
class World {
    /** The newest first. */
    good: readonly StoredSnapshot[] = [];
    private count = 0;
    constructor(private state: number) {}

    /** Park and Miller's generator. */
    random = (): number => (this.state = (this.state * 48_271) % 2_147_483_647) / 2_147_483_647;
    next = (): number => (this.count += 1);
    has = (id: string): boolean => this.good.some((each) => each.id === id);
    findLatest = () => findOnlyCluster(this.good)?.newest.id;
}

/** As on the real servers, the id follows the data, and only a rebuild sets the Raft index back. */
class Server {
    readonly saved: { readonly id: string; readonly index: number }[] = [];
    /** How many snapshots the empty clusters in its place have left. */
    strays = 0;
    private index = 100;
    private nodes: string[];
    private host = "runner";
    private address: string;

    constructor(
        private readonly world: World,
        private readonly clusterId: string,
        readonly savedBy: string | undefined,
    ) {
        this.nodes = this.makeNodes(5);
        this.address = `https://vault-${world.next()}`;
    }

    private makeNodes = (length: number) => Array.from({ length }, () => `i-${this.world.next()}@node`);

    private save(
        night: number,
        changes: Partial<Pick<Manifest, "savedBy" | "host" | "address" | "clusterId" | "index">> = {},
    ): void {
        const savedAt = new Date(Date.UTC(2025, 0, night, 0, 0, this.world.next()));
        const { clusterId, savedBy, nodes, host, address } = this;
        const fields = { clusterId, savedBy, nodes, host, address, index: (this.index += 9), ...changes };
        const manifest = { ...buildManifest("main", savedAt, fields.index), ...fields };
        const { id, index } = manifest;
        const object = { key: id, size: 1, lastModified: savedAt, drill: undefined, isRewritten: false };
        this.world.good = [{ ...object, id, index, savedAt, manifest }, ...this.world.good];
        if (fields.clusterId === clusterId) this.saved.push({ id, index });
    }

    live(night: number, row: Row): void {
        const { random, next } = this.world;
        const happens = new Set(EVENTS.filter((event) => random() < 1 / (row[event] ?? Infinity)));
        if (random() < 0.1) this.nodes = [...this.nodes.slice(1), ...this.makeNodes(1)];
        if (happens.has("machine")) this.host = `runner-${next()}`;
        if (happens.has("address")) this.address = `https://vault-${next()}`;
        if (happens.has("restore")) this.index += 5;
        const isLost = night > 1 && (happens.has("rebuild") || happens.has("empty"));
        if (isLost || happens.has("upgrade")) this.nodes = this.makeNodes(5);
        if (isLost && happens.has("empty")) {
            this.save(night, { clusterId: `empty-${next()}`, index: 40 });
            this.strays += 1;
        }
        if (isLost) this.index = (this.saved.at(-1 - Math.floor(random() * 3))?.index ?? this.index) + 5;
        if (happens.has("laptop"))
            this.save(night, { savedBy: undefined, host: "laptop", address: "https://127.0.0.1:8200" });
        if (random() >= 0.05 || isLost || night === 1 || night === NIGHTS) this.save(night);
    }

    /** Returns false if the prune refuses. */
    prune(): boolean {
        try {
            const catalogue = { good: this.world.good, incomplete: [], damaged: [], orphans: [] };
            this.world.good = selectForPruning(catalogue, KEEP_LAST, this.savedBy).keep;
            return true;
        } catch (error) {
            if (error instanceof SnapshotRefused) return false;
            throw error;
        }
    }

    listKept = () => this.saved.filter(({ id }) => this.world.has(id));

    expectOwnSeries(spare: number): void {
        expect(this.listKept().slice(-KEEP_LAST)).toEqual(this.saved.slice(-KEEP_LAST));
        expect(this.listKept().length).toBeLessThanOrEqual(KEEP_LAST + spare);
        expect(findOnlyCluster(this.world.good, this.savedBy)?.newest.id).toBe(this.saved.at(-1)?.id);
    }
}

const createWorlds = () => SEEDS.map((seed) => new World(seed * 104_729_003));

describe.each([undefined, "backup"])("one cluster, saved by %s", (savedBy) => {
    // No manifest's canary is looked at, so the rows hold with and without one.
    test.each<[string, Row, number]>([
        ["nothing", {}, 0],
        ["rolling upgrades", { upgrade: 30 }, 0],
        ["restores", { restore: 50 }, 0],
        ["rebuilds", { rebuild: 50 }, 0],
        ["empty clusters that are saved before their restore", { empty: 50 }, 1],
        ["saves from a laptop", { laptop: 30 }, savedBy === undefined ? 0 : 4],
        ["moves to another machine", { machine: 50 }, 0],
        ["a new machine each night", { machine: 1 }, 0],
        ["new addresses", { address: 50 }, 0],
        [
            "all of it",
            { upgrade: 30, restore: 50, rebuild: 50, empty: 50, laptop: 30, machine: 50, address: 50 },
            5,
        ],
    ])("keeps about thirty, and restores its latest, through %s", (_title, row, spare) => {
        for (const world of createWorlds()) {
            const server = new Server(world, "prod", savedBy);
            for (let night = 1; night <= NIGHTS; night += 1) {
                server.live(night, row);
                expect(server.prune()).toBe(true);
            }
            server.expectOwnSeries(spare);
            expect(world.good.length).toBe(server.listKept().length + server.strays);
            expect(world.findLatest()).toBe(server.saved.at(-1)?.id);
        }
    });
});

describe.each([
    ["three clusters", ["a", "b", "c"], { upgrade: 30, restore: 50, laptop: 30 }],
    ["a cluster and one that was restored from it", ["a", "a"], { upgrade: 30, restore: 50 }],
])("%s in one folder", (_title, ids, row) => {
    test.each([true, false])("never prune or stand in for each other (named: %s)", (isNamed) => {
        for (const world of createWorlds()) {
            const servers = ids.map((id, at) => new Server(world, id, isNamed ? `backup-${at}` : undefined));
            let hasPruned = false;
            for (let night = 1; night <= NIGHTS; night += 1) {
                // The first one's job breaks, and the others go on for longer than they keep snapshots.
                for (const server of servers.slice(night > 50 ? 1 : 0)) server.live(night, row);
                hasPruned = servers[night % servers.length]?.prune() === true;
            }
            expect(hasPruned).toBe(isNamed);
            expect(world.findLatest).toThrow("Name the snapshot");
            for (const server of servers) {
                server.prune();
                if (isNamed) server.expectOwnSeries(4);
                else expect(server.listKept()).toEqual(server.saved);
            }
        }
    });
});
