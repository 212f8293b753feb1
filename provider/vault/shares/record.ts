/** Reads and writes the cluster's record of its recovery shares, from which any later run can continue a change. */
import { z } from "zod";
import { anySchema } from "../client/client";
import type { Session } from "../client/session";
import { RECORD_MOUNT } from "../initialization/policies";
import { pickShareDelivery, readRecord, writeRecord } from "../initialization/record";
import { sharesRecordSchema, type SharesRecord } from "./model";
import { isSameDelivery } from "./share-sets";

const RECORD_PATH = `${RECORD_MOUNT}/shares`;

const responseSchema = z.object({ data: sharesRecordSchema }).or(z.object({ errors: z.array(z.unknown()) }));

export async function readSharesRecord({ server, token }: Session): Promise<SharesRecord | undefined> {
    const { data } = await server.call("GET", RECORD_PATH, responseSchema, { token, acceptStatuses: [404] });
    return "data" in data ? data.data : undefined;
}

/** Also replaces the shares in the initialisation record, which a takeover reads. */
export async function writeSharesRecord(session: Session, record: SharesRecord): Promise<void> {
    const secrets = [record.change?.holdersToken ?? []].flat();
    await session.server.call("POST", RECORD_PATH, anySchema, {
        token: session.token,
        body: record,
        secrets,
    });
    const initialization = await readRecord(session);
    if (initialization === undefined || isSameDelivery(initialization, record.live)) return;
    const { owner, complete, rootAccessor, update } = initialization;
    await writeRecord(session, { owner, complete, rootAccessor, update, ...pickShareDelivery(record.live) });
}
