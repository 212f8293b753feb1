/** Reads and writes the registry: a DynamoDB table of SSH keys and of the machines ("workers") that get them. */
import { marshall, unmarshall } from "@aws-sdk/util-dynamodb";
import { buildAwsClientOptions } from "../lambda/client-options";
import {
    FLEET_ID,
    fleetSchema,
    keySchema,
    workerSchema,
    type FleetRecord,
    type KeyRecord,
    type WorkerRecord,
} from "./records";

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
