/** Reads and writes the cluster's record of its recovery shares, from which any later run can continue a change. */
import { post, type Session } from "../client/calls";
import { RECORD_MOUNT } from "../initialization/policies";
import { pickShareDelivery, readEntry, readRecord, writeRecord } from "../initialization/record";
import { sharesRecordSchema, type SharesRecord } from "./model";
import { isSameDelivery } from "./share-sets";

const RECORD_PATH = `${RECORD_MOUNT}/shares`;

export function readSharesRecord(session: Session): Promise<SharesRecord | undefined> {
    return readEntry(session, RECORD_PATH, sharesRecordSchema);
}

/** Also replaces the shares in the initialisation record, which a takeover reads. */
export async function writeSharesRecord(session: Session, record: SharesRecord): Promise<void> {
    const secrets = [record.change?.holdersToken ?? []].flat();
    await post(session, RECORD_PATH, record, { secrets });
    const initialization = await readRecord(session);
    if (initialization === undefined || isSameDelivery(initialization, record.live)) return;
    const { owner, complete, rootAccessor, update } = initialization;
    await writeRecord(session, { owner, complete, rootAccessor, update, ...pickShareDelivery(record.live) });
}
