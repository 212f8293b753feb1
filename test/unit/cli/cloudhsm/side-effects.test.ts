/** What proposers, reviewers and approvers are told before they sign, and which signatures the HSMs would reject. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, jest, test } from "@jest/globals";
import { runApprove } from "../../../../cli/cloudhsm/approve/approve";
import { runPropose } from "../../../../cli/cloudhsm/propose/propose";
import { manifestText } from "../../../../provider/cloudhsm/manifest/manifest";
import type { UserOperation } from "../../../../provider/cloudhsm/operation/operation";
import { ApprovedOperation } from "../../../../sdk/cloudhsm";
import { deploy, preview } from "../../../../sdk/testing";
import { approvalData, tokenText } from "../../../support/cloudhsm/quorum";
import { useTemporaryFolders } from "../../cleanup";
import {
    APPROVERS,
    buildManifest,
    CLUSTER,
    POLICY,
    signManifest,
} from "../../provider/cloudhsm/fake-cluster";

const createFolder = useTemporaryFolders();
let folder: string;
let printed: string;

const locate = (name: string) => join(folder, name);
const describeRequest = () => ({ cluster: CLUSTER, requester: "admin1", ledger: locate("ledger") });
const propose = ({ action, username, role }: UserOperation) =>
    runPropose(locate("file"), {
        ...describeRequest(),
        policy: locate("policy"),
        for: 3_600_000,
        role,
        [action]: username,
    });
const approve = (more = {}) =>
    runApprove(locate("file"), {
        policy: locate("policy"),
        key: locate("key"),
        record: locate("record"),
        yes: true,
        ...more,
    });
const declare =
    (operation: UserOperation, more = {}) =>
    () => {
        new ApprovedOperation("change", {
            ...describeRequest(),
            operation,
            policy: POLICY,
            manifest: locate("file"),
            ...more,
        });
    };

beforeEach(() => {
    [folder, printed] = [createFolder(), ""];
    writeFileSync(locate("policy"), JSON.stringify(POLICY));
    writeFileSync(locate("key"), APPROVERS[0].privatePem, { mode: 0o600 });
    for (const method of ["log", "warn"] as const) jest.spyOn(console, method).mockReturnValue();
    jest.spyOn(process.stderr, "write").mockImplementation((text) => {
        printed += String(text);
        return true;
    });
});
afterEach(() => {
    jest.restoreAllMocks();
});

test.each<[UserOperation, string]>([
    [{ action: "deleteUser", username: "admin1", role: "crypto-user" }, "key under quorum"],
    [{ action: "deleteUser", username: "payments", role: "crypto-user" }, "who owns keys"],
    [{ action: "deleteUser", username: "payments", role: "crypto-user" }, "logged in as payments"],
    [{ action: "changePassword", username: "payments", role: "crypto-user" }, "logged in as payments"],
    [{ action: "changePassword", username: "admin1", role: "admin" }, "logged in as admin1"],
    [{ action: "removeMfa", username: "admin2", role: "admin" }, "register it again"],
    [{ action: "changePassword", username: "Admin1", role: "admin" }, "settings file"],
    [{ action: "removeMfa", username: "admin1", role: "admin" }, "settings file"],
])("the preview, propose and approve all warn of %j", async (operation, phrase) => {
    expect((await preview(declare(operation))).warnings.join()).toContain(phrase);
    await propose(operation);
    await approve();
    expect(printed.split(phrase)).toHaveLength(3);
});

test("a finished operation is silent, though the ledger lacks it", async () => {
    const operation = { action: "deleteUser", username: "payments", role: "crypto-user" } as const;
    const manifest = buildManifest(operation);
    const approvals = APPROVERS.map((approver) => signManifest(manifest, approver));
    const program = declare(operation, { manifest: manifestText(manifest), approvals });
    expect((await (await deploy(program)).preview(program)).warnings).toEqual([]);
});

test("nobody proposes or approves the requester's own deletion", async () => {
    const operation = { action: "deleteUser", username: "admin1", role: "admin" } as const;
    expect((await preview(declare(operation))).warnings.join()).toContain("their own user");
    await expect(propose(operation)).rejects.toThrow("their own user");
    writeFileSync(locate("file"), manifestText(buildManifest(operation)));
    await expect(approve()).rejects.toThrow("their own user");
});

test.each([
    ["user-management", "admin1", "admin"],
    ["key-usage", "signer", "crypto-user"],
    ["KeyManagement", "signer", "crypto-user"],
])("a token for %s is signed by %s in the role %s", async (service, username, role) => {
    writeFileSync(locate("file"), tokenText(approvalData("owner", new Date()), [], { service }));
    await approve({ username });
    expect(JSON.parse(readFileSync(locate("file"), "utf8"))).toMatchObject({
        signatures: [{ username, role }],
    });
});

test("a token is not signed under a name that has another key in the policy", async () => {
    writeFileSync(locate("file"), tokenText(approvalData("owner", new Date())));
    await expect(approve({ username: "admin2" })).rejects.toThrow("this key for admin2");
});
