/** What of a manifest and its approvals reaches the provider, however a program gives them. */
import { afterAll, expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { GENESIS } from "../../../../../provider/cloudhsm/ledger/ledger";
import { manifestText, createManifest } from "../../../../../provider/cloudhsm/manifest/manifest";
import { ApprovedOperation } from "../../../../../provider/cloudhsm/classes/approved-operation";
import { policyDigest } from "../../../../../provider/cloudhsm/quorum/policy";
import { children } from "../../../../support/shared/components/children";
import { makeApprovers, policyOf } from "../../../../support/cloudhsm/quorum";

const told = jest.fn(() => Promise.resolve());
for (const level of ["info", "warn"] as const) jest.spyOn(pulumi.log, level).mockImplementation(told);
afterAll(() => void jest.restoreAllMocks());

const policy = policyOf(makeApprovers(2));
const operation = { action: "createUser", username: "payments", role: "crypto-user" } as const;
const own = { cluster: "cluster-likphkxygsn", requester: "admin1", operation };
const text = manifestText(
    createManifest({ ...own, policy: policyDigest(policy), previous: GENESIS, notAfter: new Date() }),
);

test("texts are taken as they are, and files with the approvals beside them, once they are there", async () => {
    const folder = mkdtempSync(join(tmpdir(), "approved-operation-"));
    const manifest = join(folder, "payments.json");
    const given = async (args: { readonly manifest: string; readonly approvals?: string[] }) => {
        const ledger = join(folder, "ledger.jsonl");
        const [made] = await children(
            (opts) => new ApprovedOperation("payments", { ...own, policy, ledger, ...args }, opts),
        );
        // How far the approvals are is told last.
        while (told.mock.calls.length === 0) await sleep(5);
        told.mockClear();
        return [made?.inputs.manifest, made?.inputs.approvals];
    };
    try {
        expect(await given({ manifest: text, approvals: ["one"] })).toEqual([text, ["one"]]);
        expect(await given({ manifest: text })).toEqual([text, []]);
        expect(await given({ manifest })).toEqual([undefined, []]);
        writeFileSync(manifest, text);
        writeFileSync(`${manifest}.alice.sig`, "alice's");
        writeFileSync(join(folder, "other.json.bob.sig"), "bob's");
        expect(await given({ manifest })).toEqual([text, ["alice's"]]);
        expect(await given({ manifest, approvals: ["one"] })).toEqual([text, ["one"]]);
    } finally {
        rmSync(folder, { recursive: true, force: true });
    }
});
