/** Reads and writes the registry: a DynamoDB table of SSH keys and of the machines ("workers") that get them. */
import { marshall, unmarshall } from "@aws-sdk/util-dynamodb";
import { z } from "zod";
import { buildAwsClientOptions } from "../lambda/client-options";
import { CERTIFIED_KEY_TYPES, type FleetRecord, type KeyRecord, type WorkerRecord } from "./records";

export interface Records {
    readonly workers: readonly WorkerRecord[];
    readonly keys: readonly KeyRecord[];
    readonly fleet?: FleetRecord | undefined;
}

export interface Registry {
    /** Returns all records, with a strongly consistent read. */
    list(): Promise<Records>;
    put(record: WorkerRecord | KeyRecord): Promise<void>;
    remove(id: string): Promise<void>;
    setFleet(fleet: FleetRecord | undefined): Promise<void>;
}

const FLEET_ID = "fleet";

/** The one record about all workers: the tag that selects them, and the SSM document that is run on them. */
const fleetSchema = z
    .object({
        id: z.literal(FLEET_ID),
        tag: z.object({ key: z.string(), value: z.string() }),
        document: z.string(),
    })
    .transform(({ tag, document }): FleetRecord => ({ tag, document }));

const workerSchema = z.object({
    id: z.string(),
    /** "quarantined" if the last test login (an SSH login that verifies a key) failed. `reason` then says why. */
    status: z.enum(["ready", "quarantined"]),
    /** When the worker entered this status. All times in the table are ISO 8601, in UTC. */
    since: z.string(),
    reason: z.string().optional(),
    login: z
        .object({
            user: z.string(),
            address: z.string(),
            port: z.number(),
            hostKeys: z.array(z.string()),
            onlyKeyType: z.enum(CERTIFIED_KEY_TYPES).optional(),
        })
        .optional(),
    /** Maps each key's fingerprint to the time of the last successful test login with that key. */
    seen: z.record(z.string(), z.string()),
    /** The managed public keys that the worker last reported, through the SSM document named in `document`. */
    keys: z.array(z.string()).optional(),
    document: z.string().optional(),
    removalFailure: z.string().optional(),
});

const keySchema = z.object({
    id: z.string().startsWith("SHA256:"),
    publicKey: z.string(),
    /** The version of the Secrets Manager secret that contains the key. */
    versionId: z.string(),
    /** When the key came into use, or was restored by a rollback. */
    since: z.string(),
    /** When the key was first seen with the staging label AWSCURRENT. */
    currentSince: z.string().optional(),
    /** When the key was first seen to have been replaced. Absent while the key is current or pending. */
    supersededAt: z.string().optional(),
    /** When a replaced key ends. No later setting postpones that. */
    opensUntil: z.string().optional(),
});

/** Parses items into records, and ignores items that match no schema, such as those of other programs. */
function parseRecords(items: readonly unknown[]): Records {
    return {
        keys: items.flatMap((item) => keySchema.safeParse(item).data ?? []),
        workers: items.flatMap((item) => workerSchema.safeParse(item).data ?? []),
        fleet: items.flatMap((item) => fleetSchema.safeParse(item).data ?? []).at(0),
    };
}

export async function openRegistry(tableName: string, region?: string): Promise<Registry> {
    const sdk = await import("@aws-sdk/client-dynamodb");
    const client = new sdk.DynamoDBClient(buildAwsClientOptions(region));
    const put = async (item: object): Promise<void> => {
        const Item = marshall(item, { removeUndefinedValues: true });
        await client.send(new sdk.PutItemCommand({ TableName: tableName, Item }));
    };
    const remove = async (id: string): Promise<void> => {
        await client.send(new sdk.DeleteItemCommand({ TableName: tableName, Key: { id: { S: id } } }));
    };
    return {
        async list() {
            const items: unknown[] = [];
            const pages = sdk.paginateScan({ client }, { TableName: tableName, ConsistentRead: true });
            for await (const { Items = [] } of pages) items.push(...Items.map((item) => unmarshall(item)));
            return parseRecords(items);
        },
        put,
        remove,
        setFleet: (fleet) => (fleet === undefined ? remove(FLEET_ID) : put({ id: FLEET_ID, ...fleet })),
    };
}
