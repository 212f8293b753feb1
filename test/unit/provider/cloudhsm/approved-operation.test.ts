/** What previews say and refuse of an operation, before anything is called. */
import { describe, expect, test } from "@jest/globals";
import { sign } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { approvedOperation } from "../../../../provider/cloudhsm/approved-operation";
import { connectHsm } from "../../../../provider/cloudhsm/connect";
import { EMPTY_LEDGER, type LedgerEntry } from "../../../../provider/cloudhsm/ledger/ledger";
import { GENESIS } from "../../../../provider/cloudhsm/ledger/ledger";
import {
    manifestDigest,
    manifestText,
    createManifest,
} from "../../../../provider/cloudhsm/manifest/manifest";
import type { HsmOperation } from "../../../../provider/cloudhsm/operation/operation";
import { policyDigest } from "../../../../provider/cloudhsm/quorum/policy";
import {
    describeApprovalStatus,
    type ProposedOperation,
} from "../../../../provider/cloudhsm/approval-status";
import { Declarations } from "../../../../provider/engine/declarations";
import { makeApprovers, policyOf } from "../../../support/cloudhsm/quorum";

const NOW = new Date("2026-05-01T00:00:00Z");
const approvers = makeApprovers(3);
const policy = policyOf(approvers);
const cluster = "cluster-likphkxygsn";
const operation: HsmOperation = { action: "createUser", username: "payments", role: "crypto-user" };
const manifest = createManifest({
    cluster,
    requester: "admin1",
    operation,
    policy: policyDigest(policy),
    previous: GENESIS,
    notAfter: new Date("2026-05-08T00:00:00Z"),
});
const inputs = {
    cluster,
    requester: "admin1",
    operation,
    policy,
    approvals: [],
    manifest: manifestText(manifest),
    ledger: "ledger.jsonl",
};
const approved = {
    ...inputs,
    approvals: approvers.map(({ key }) =>
        sign("sha256", Buffer.from(inputs.manifest), key).toString("base64"),
    ),
};
const refusals = (given: object, last: object = {}): string =>
    approvedOperation
        .check({ ...inputs, ...given }, NOW, last)
        .failures.map(({ property, reason }) => `${property}: ${reason}`)
        .join("\n");

describe("a preview refuses", () => {
    test("nothing of an operation as it was approved, or that has no manifest yet", () => {
        expect(refusals({})).toBe("");
        expect(refusals({ manifest: undefined })).toBe("");
    });

    test("parameters that were changed after the approval", () => {
        const changed = { operation: { ...operation, role: "admin" } };
        expect(refusals(changed)).toMatch(/^manifest: The operation is not the one in the manifest\./);
        expect(refusals(changed, inputs)).toMatch(/not the one in the manifest/);
        expect(refusals({ requester: "admin2" })).toMatch(/lets admin1 run the operation, not admin2/);
        expect(refusals({ cluster: "cluster-aaaaaaaaaaa" })).toMatch(/is for cluster-likphkxygsn/);
    });

    test("what would leave fewer approvers than are needed, and no longer once it was done", () => {
        const strict = policyOf(approvers, { approvals: { user: 3, quorum: 3 } });
        const last = {
            operation: { action: "deleteUser", username: "admin3", role: "admin" },
            policy: strict,
        };
        const own = manifestText({ ...manifest, operation: last.operation as HsmOperation });
        const given = { ...last, manifest: own };
        expect(refusals(given)).toMatch(
            /^operation: The operation would leave 2 who can approve.*nobody could administer/,
        );
        expect(refusals(given, { manifest: own })).toBe("");
    });

    test("a manifest that is none, without its text", () => {
        expect(refusals({ manifest: '{ "x": "secret" }' })).toMatch(
            /^manifest: This is not a valid manifest/,
        );
        expect(refusals({ manifest: '{ "x": "secret" }' })).not.toContain("secret");
    });
});

test("an update refuses a manifest that the state has as done, whichever ledger it has", async () => {
    const folder = mkdtempSync(join(tmpdir(), "portcullis-operation-"));
    const declared = new Declarations();
    const other = manifestText({ ...manifest, nonce: "0".repeat(32) });
    const add = (last: object): void => {
        declared.add("cloudhsm:ApprovedOperation", { inputs, last });
    };
    const create = () => {
        const refused = new Error("It logged in.");
        const client = connectHsm(() => undefined, {});
        const open = (): never => {
            throw refused;
        };
        const context = {
            client: { ...client, username: open },
            declared,
            now: () => NOW,
            sleep: async () => {},
        };
        return approvedOperation.create({ ...approved, ledger: join(folder, "new.jsonl") }, context);
    };
    try {
        add({});
        add({ cluster, manifest: other });
        await expect(create()).rejects.toThrow("It logged in.");
        add({ cluster, manifest: approved.manifest, ledger: "old.jsonl" });
        await expect(create()).rejects.toThrow("already used");
    } finally {
        rmSync(folder, { recursive: true, force: true });
    }
});

test("an update runs nothing where the settings log in as another than the manifest names", async () => {
    const client = { ...connectHsm(() => undefined, {}), username: () => "bob" };
    const context = { client, declared: new Declarations(), now: () => NOW, sleep: async () => {} };
    await expect(approvedOperation.create(approved, context)).rejects.toThrow(
        /The operation must be run by admin1, but the settings of this machine log in as bob\. Nothing was changed\./,
    );
});

describe("a preview says", () => {
    const proposed: ProposedOperation = { ...inputs, path: "operations/payments.json", ledger: EMPTY_LEDGER };
    const entry = (event: LedgerEntry["event"]): ProposedOperation => {
        const { nonce } = manifest;
        const { requester } = inputs;
        const own = {
            at: NOW.toISOString(),
            manifest: manifestDigest(manifest),
            nonce,
            cluster,
            requester,
            operation,
        };
        const found = { ...own, event, approvers: [], previous: GENESIS, digest: "a".repeat(64) };
        return { ...proposed, ledger: { ...EMPTY_LEDGER, entries: [found] } };
    };

    test.each<[HsmOperation, string]>([
        [operation, "--create-user payments --role crypto-user"],
        [{ action: "deleteUser", username: "bob", role: "admin" }, "--delete-user bob --role admin"],
        [{ action: "removeMfa", username: "bob", role: "admin" }, "--remove-mfa bob --role admin"],
        [{ action: "setQuorumValue", service: "user", value: 3 }, "--set-quorum user=3"],
    ])("which command writes the manifest: %j", (own, words) => {
        const said = describeApprovalStatus({ ...proposed, operation: own, manifest: undefined }, NOW);
        expect(said?.level).toBe("info");
        expect(said?.text).toMatch(
            `portcullis propose operations/payments.json ${words} --policy quorum.json --cluster ${cluster} --requester admin1`,
        );
    });

    test("commands in which a shell runs nothing of the manifest's path", () => {
        const path = "operations/$(reboot).json";
        for (const given of [inputs.manifest, undefined]) {
            const said = describeApprovalStatus({ ...proposed, path, manifest: given }, NOW)?.text;
            expect(said).toMatch(/portcullis (approve|propose) 'operations\/\$\(reboot\)\.json' --/);
        }
    });

    test("that approvals are for another operation than the program's, and how to get a manifest for this one", () => {
        const other: HsmOperation = { ...operation, role: "admin" };
        const changed: ProposedOperation = { ...proposed, approvals: approved.approvals, operation: other };
        expect(describeApprovalStatus(changed, NOW)).toEqual({
            level: "warn",
            text:
                'To create "payments" as administrator: an update will refuse the manifest. The operation is not the one in the ' +
                "manifest. Undo the change to the operation, or write a new manifest and have it approved. To write a " +
                "new manifest, delete this one and its approvals (operations/payments.json*), and run: portcullis propose " +
                "operations/payments.json --create-user payments --role admin --policy quorum.json --cluster " +
                `${cluster} --requester admin1`,
        });
    });

    test("that a manifest has ended, that a run was stopped, and nothing once the operation was done", () => {
        expect(describeApprovalStatus(proposed, new Date("2026-06-01T00:00:00Z"))?.text).toMatch(
            /will refuse the manifest\. The manifest expired/,
        );
        expect(describeApprovalStatus(entry("begun"), NOW)?.text).toMatch(/a run was interrupted/);
        expect(describeApprovalStatus(entry("undone"), NOW)?.text).toMatch(/has 0 of 2 approvals/);
        expect(describeApprovalStatus(entry("done"), NOW)).toBeUndefined();
    });
});
