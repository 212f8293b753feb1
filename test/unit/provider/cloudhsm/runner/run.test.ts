/** Tests that concurrent runs of one approved operation exclude each other. */
import { join } from "node:path";
import { expect, test } from "@jest/globals";
import { appendEntry, readLedgerFile } from "../../../../../provider/cloudhsm/ledger/ledger-file";
import type { RunnerDeps } from "../../../../../provider/cloudhsm/runner/deps";
import { runApprovedOperation } from "../../../../../provider/cloudhsm/runner/run";
import { SerialQueue } from "../../../../../provider/shared/serial-queue";
import { useTemporaryFolders } from "../../../cleanup";
import {
    APPROVERS,
    buildManifest,
    DELETE_APPROVER,
    FakeCluster,
    POLICY,
    signManifest,
} from "../fake-cluster";

const createFolder = useTemporaryFolders();

test.each([1, 2])("two runs delete a user once, with a quorum of %i", async (quorum) => {
    const cluster = Object.assign(new FakeCluster(), { values: { user: quorum, quorum } });
    const { client, ...clock } = cluster.createContext();
    const path = join(createFolder(), "ledger.jsonl");
    const [runLock, tokenLock] = [new SerialQueue(), new SerialQueue()];
    const manifest = buildManifest(DELETE_APPROVER);
    const deps: RunnerDeps = {
        ...clock,
        ...client,
        openSession: () => client.open(manifest.cluster),
        acceptsPassword: () => Promise.resolve(false),
        withLock: (name, work) => (name === "run" ? runLock : tokenLock).run(work),
        ledger: { read: () => readLedgerFile(path), append: (event) => appendEntry(path, clock, event) },
    };
    const approvals = APPROVERS.map((approver) => signManifest(manifest, approver));
    const request = { ...manifest, manifest, approvals, policy: POLICY, completedManifests: [] };
    const [first, second] = await Promise.all([
        runApprovedOperation(request, deps),
        runApprovedOperation(request, deps),
    ]);
    expect(second).toEqual(first);
    expect(cluster.changes).toEqual([DELETE_APPROVER]);
});
