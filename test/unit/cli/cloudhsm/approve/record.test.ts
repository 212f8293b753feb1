/** What an approver agreed to, over restarts: policies, and tokens for one manifest. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "@jest/globals";
import { policyDigest } from "../../../../../provider/cloudhsm/quorum/policy";
import { readAcceptedPolicies, recordPolicy, recordToken } from "../../../../../cli/cloudhsm/approve/record";
import { makeApprovers, policyOf } from "../../../../support/cloudhsm/quorum";

const CLUSTER = "cluster-likphkxygsn";
const MANIFEST = "a".repeat(64);
const at = (minutes: number): Date => new Date(Date.UTC(2026, 2, 1, 12, minutes));
let folder: string;

beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), "portcullis-record-"));
});
afterAll(() => {
    rmSync(folder, { recursive: true, force: true });
});

test("signs one token, and another only where it may and the one before has ended", async () => {
    const path = join(folder, "two.json");
    const tokenOf = (minute: number) => ({
        manifest: MANIFEST,
        id: minute.toString().padStart(64, "0"),
        expiresAt: at(minute + 10),
    });
    const note = (tokens: number, minute: number) =>
        recordToken(path, tokenOf(minute), { maxTokens: tokens, now: at(minute) });
    const first = at(10).toISOString();
    expect(await note(1, 0)).toBeUndefined();
    // The same token again: its agent was stopped before it handed the signature over.
    expect(await note(1, 0)).toBeUndefined();
    expect(await note(1, 11)).toEqual([first]);
    expect(await note(2, 10)).toEqual([first]);
    expect(await note(2, 11)).toBeUndefined();
    expect(await note(2, 30)).toHaveLength(2);
    expect(await recordToken(path, tokenOf(30))).toBeUndefined();
    const other = { ...tokenOf(30), manifest: "b".repeat(64) };
    expect(await recordToken(path, other, { maxTokens: 1, now: at(30) })).toBeUndefined();
    expect(JSON.parse(readFileSync(path, "utf8"))).toEqual({
        policies: {},
        tokens: {
            [MANIFEST]: Object.fromEntries(
                [0, 11, 30].map(tokenOf).map(({ id, expiresAt }) => [id, expiresAt.toISOString()]),
            ),
            [other.manifest]: { [other.id]: other.expiresAt.toISOString() },
        },
    });
});

test("signs nothing without a sound record", async () => {
    const path = join(folder, "broken.json");
    writeFileSync(path, '{"a": "b"}');
    await expect(
        recordToken(
            path,
            { manifest: MANIFEST, id: MANIFEST, expiresAt: at(0) },
            { maxTokens: 1, now: at(0) },
        ),
    ).rejects.toThrow(`The file ${path} is not a history of approvals; nothing was signed.`);
    expect(readFileSync(path, "utf8")).toBe('{"a": "b"}');
});

test("keeps the policy of each cluster, and none that another command has replaced meanwhile", async () => {
    const path = join(folder, "policies.json");
    const approvers = makeApprovers(2);
    const policy = policyOf(approvers);
    const changed = { ...policy, requesterMayApprove: false };
    expect([...(await readAcceptedPolicies(path))]).toEqual([]);
    await recordPolicy(path, CLUSTER, policy, undefined);
    await recordToken(path, { manifest: MANIFEST, id: MANIFEST, expiresAt: at(0) });
    await recordPolicy(path, CLUSTER, changed, policyDigest(policy));
    await recordPolicy(path, "cluster-aaaaaaaaaaa", policy, undefined);
    await expect(recordPolicy(path, CLUSTER, policy, undefined)).rejects.toThrow(
        "Another policy for cluster-likphkxygsn was accepted in the meantime; nothing was signed. Run the command again",
    );
    const known = await readAcceptedPolicies(path);
    expect([...known].map(([cluster, one]) => [cluster, policyDigest(one)])).toEqual([
        [CLUSTER, policyDigest(changed)],
        ["cluster-aaaaaaaaaaa", policyDigest(policy)],
    ]);
});

test("says where the record cannot be read", async () => {
    await expect(readAcceptedPolicies(folder)).rejects.toThrow(
        `The history file ${folder} cannot be read (it is a folder); nothing was signed. Give the path of a file.`,
    );
});
