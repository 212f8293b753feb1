/** A pipeline's jobs, which begin with a ledger that is behind the stack's state. */
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, test } from "@jest/globals";
import {
    approvedOperation,
    type ApprovedOperationState,
} from "../../../../../provider/cloudhsm/approved-operation";
import { manifestText } from "../../../../../provider/cloudhsm/manifest/manifest";
import { PortcullisError } from "../../../../../provider/shared/errors";
import { useTemporaryFolders } from "../../../cleanup";
import { APPROVERS, buildManifest, CLUSTER, FakeCluster, POLICY, signManifest } from "../fake-cluster";
import { logTo } from "../../../../support/shared/results";

const createFolder = useTemporaryFolders();
let cluster: FakeCluster;
let ledger: string;
let first: ApprovedOperationState;
let second: ApprovedOperationState;
let whole: string;
let printed: string[];

const read = () => readFileSync(ledger, "utf8");

function approve(username: string, more = {}) {
    const operation = { action: "createUser", username, role: "crypto-user" } as const;
    const manifest = { ...buildManifest(operation), ...more };
    const approvals = APPROVERS.slice(0, 2).map((approver) => signManifest(manifest, approver));
    return {
        cluster: CLUSTER,
        requester: "admin1",
        operation,
        policy: POLICY,
        manifest: manifestText(manifest),
        approvals,
        ledger,
    };
}

async function startJob(states: readonly ApprovedOperationState[], isDeployment = true) {
    const context = { ...cluster.createContext(), log: logTo(printed) };
    if (isDeployment) context.declared.markDeployment();
    for (const state of states) {
        context.declared.add(approvedOperation.token, { inputs: state, last: state });
        await approvedOperation.verify?.(state, state, context);
    }
    return context;
}

beforeEach(async () => {
    [cluster, ledger, printed] = [new FakeCluster(), join(createFolder(), "ledger.jsonl"), []];
    first = (await approvedOperation.create(approve("payments"), await startJob([]))).state;
    cluster.beforeChange = () => {
        throw new PortcullisError({ code: "ServiceError", problem: "Refused.", remedy: "" });
    };
    await expect(approvedOperation.create(approve("failed"), await startJob([first]))).rejects.toThrow(
        "Refused",
    );
    cluster.beforeChange = () => undefined;
    second = (await approvedOperation.create(approve("billing"), await startJob([first]))).state;
    whole = read();
});

test("a whole ledger gets no warning", async () => {
    await startJob([first, second]);
    expect([printed, read()]).toEqual([[], whole]);
});

test.each([0, 1, 2, 3, 4, 5])(
    "an update restores the same bytes after %i lines, in any order",
    async (count) => {
        writeFileSync(ledger, whole.split("\n").slice(0, count).join("\n"));
        await startJob([second, first]);
        expect(read()).toBe(whole);
    },
);

test("a preview and a refresh only warn", async () => {
    rmSync(ledger);
    await approvedOperation.read("", second, await startJob([first], false));
    expect(printed.join()).toMatch(/lacks the operation.*payments.*lacks the operation.*billing/);
    expect(printed.join()).not.toContain("remove");
    expect(existsSync(ledger)).toBe(false);
});

test("a new operation continues the chain, also if its manifest names a missing entry", async () => {
    rmSync(ledger);
    await approvedOperation.create(
        approve("next", { previous: second.entry }),
        await startJob([first, second], false),
    );
    expect(read().startsWith(whole)).toBe(true);
    expect(cluster.changes).toHaveLength(3);
});

test("takes no line of another ledger", async () => {
    rmSync(ledger);
    await startJob([{ ...first, ledger: `${ledger}.other` }, second]);
    expect(existsSync(ledger)).toBe(false);
});

test.each<[string, () => ApprovedOperationState]>([
    ["a state of 0.4.0", () => ({ ...first, ledgerLines: undefined })],
    ["an earlier operation that has left the program", () => second],
])("with %s, the next operation runs, and none runs twice", async (_case, getState) => {
    rmSync(ledger);
    const job = await startJob([getState()]);
    await approvedOperation.create(approve("next"), job);
    await approvedOperation.read("", getState(), job);
    await expect(approvedOperation.create(getState(), job)).rejects.toThrow("already used");
    expect(printed.join()).toContain("remove the finished operation");
    expect(cluster.changes).toHaveLength(3);
});

test.each([
    ["an earlier line", /admin2/, "admin3"],
    ["the last line", /admin2(?=.*\n$)/, "admin3"],
    ["a start whose outcome is missing", /admin2(.*\n).*\n$/, "admin3$1"],
    ["the last outcome", /"done"(?=.*\n$)/, '"undone"'],
])("a change of %s stops a refresh and the next operation", async (_case, from, to) => {
    writeFileSync(ledger, whole.replace(from, to));
    const job = await startJob([first, second]);
    await expect(approvedOperation.read("", second, job)).rejects.toThrow("who changed it");
    await expect(approvedOperation.create(approve("next"), job)).rejects.toThrow("who changed it");
    expect([cluster.changes.length, read()]).toEqual([2, whole.replace(from, to)]);
});
