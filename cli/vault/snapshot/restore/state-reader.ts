/** Reads the seal type and cluster identity from a Vault snapshot's `state.bin`, without decrypting anything. */
import { z } from "zod";
import { tryParseJson } from "../../../../provider/shared/json";
import { createEntryReader } from "../../../../provider/vault/snapshot/archive/entries";

export interface StateInfo {
    /** The type of the seal, such as "shamir" or "awskms". */
    readonly sealType?: string | undefined;
    /**
     * The encrypted entry with the cluster's id, in base64. Vault writes it once, so it is the same in all snapshots of
     * a cluster and differs between clusters.
     */
    readonly clusterEntry?: string | undefined;
}

/** Larger entries are skipped without being held in memory. */
const MAX_ENTRY_BYTES = 64 * 1024;
const sealConfigSchema = z.object({ type: z.string() });

/** Parses `state.bin` chunk by chunk. */
export class StateReader {
    public info: StateInfo = {};

    public readonly add = createEntryReader(MAX_ENTRY_BYTES, (storageKey, value) => {
        if (storageKey === "core/cluster/local/info")
            this.info = { ...this.info, clusterEntry: value.toString("base64") };
        if (storageKey === "core/seal-config") {
            const config = sealConfigSchema.safeParse(tryParseJson(value.toString("utf8"))).data;
            this.info = { ...this.info, sealType: config?.type };
        }
    });
}
