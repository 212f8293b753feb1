/** The server for Pulumi Cloud's protocol must hide a running update, or its life would prove nothing. */
import { expect, test } from "@jest/globals";
import { applyJournal } from "../../../../tools/pulumi/cloud/journal";
import { startCloudBackend } from "../../../../tools/pulumi/cloud/server";

test.each(["complete", "cancel"])("the export shows an update only after `%s`", async (end) => {
    const cloud = await startCloudBackend();
    const call = async (path: string, body?: object): Promise<string> => {
        const url = `${cloud.environment.PULUMI_BACKEND_URL ?? ""}/api/stacks/example/shop${path}`;
        return (await fetch(url, body && { method: "POST", body: JSON.stringify(body) })).text();
    };
    try {
        const begin = { updateKind: "update", program: { options: {} } };
        await call("", { stackName: "prod" });
        await call("/prod/begin-update", begin);
        const entries = [{ kind: 1, sequenceID: 1, operationID: 1, state: { urn: "bucket" } }];
        await call("/prod/update/update/journalentries", { entries });
        expect(await call("/prod/begin-update", begin)).toContain("in progress");
        expect(await call("/prod/export")).not.toContain("bucket");
        await call(`/prod/update/update/${end}`, {});
        expect(await call("/prod/export")).toContain("bucket");
    } finally {
        await cloud.stop();
    }
});

test("an unfinished journal keeps a replaced resource, a pending create, and the link to a renamed resource", () => {
    const start = { resources: [{ urn: "old" }, { urn: "rule" }, { urn: "client", dependencies: ["old"] }] };
    const creating = { type: "creating" };
    const { resources, pending_operations: pending } = applyJournal(start, [
        { kind: 1, sequenceID: 3, operationID: 2, state: { urn: "rule" }, deleteOld: 1 },
        { kind: 0, sequenceID: 2, operationID: 2, operation: creating },
        { kind: 1, sequenceID: 1, operationID: 1, state: { urn: "new", aliases: ["old"] }, removeOld: 0 },
        { kind: 0, sequenceID: 4, operationID: 3, operation: creating },
    ]);
    expect(resources).toMatchObject([
        { urn: "new" },
        { urn: "rule" },
        { urn: "rule", delete: true },
        { urn: "client", dependencies: ["new"] },
    ]);
    expect(pending).toEqual([creating]);
});
