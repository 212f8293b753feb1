/** The emulated SSM, called by AWS's own SDK: commands that run on workers, arrive late or never, and are refused. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { paginateDescribeInstanceInformation, SSM } from "@aws-sdk/client-ssm";
import {
    startSystemsManager,
    type ScriptResult,
    type RunningSystemsManager,
} from "../../../tools/services/aws/systems-manager";
import { pollUntil } from "../../../tools/services/shared/poll";

const IDS = Array.from({ length: 12 }, (_none, index) => `i-${(index + 1).toString(16).padStart(17, "0")}`);
const [FIRST = "", SECOND = "", THIRD = ""] = IDS;

const DOCUMENT = {
    schemaVersion: "2.2",
    parameters: {
        Word: { type: "String", default: "", allowedPattern: "^[a-z]*$" },
        Mode: { type: "String", default: "one", allowedValues: ["one", "two"] },
    },
    mainSteps: [
        {
            action: "aws:runShellScript",
            name: "say",
            inputs: { timeoutSeconds: "60", runCommand: ["echo '{{ Word }}'", "echo {{Mode}}"] },
        },
    ],
};

describe("the emulated SSM", () => {
    let ssm: RunningSystemsManager;
    let client: SSM;
    let answer: (text: string, signal: AbortSignal) => Promise<ScriptResult> | ScriptResult;

    beforeEach(async () => {
        ssm = await startSystemsManager({ secondMs: 10, readLagMs: 300 });
        answer = (text) => ({ code: 0, stdout: text, stderr: "" });
        for (const [index, id] of IDS.entries()) {
            const tags = { Fleet: index < 11 ? "yes" : "no" };
            const run = async ({ text }: { readonly text: string }, signal: AbortSignal) =>
                answer(text, signal);
            ssm.manager.fleet.register({ id, tags, address: "127.0.0.1", run });
        }
        client = new SSM({
            endpoint: ssm.endpoint,
            region: "eu-west-3",
            credentials: { accessKeyId: "test", secretAccessKey: "test" },
            maxAttempts: 1,
        });
        await client.createDocument({
            Name: "say",
            Content: JSON.stringify(DOCUMENT),
            DocumentType: "Command",
        });
    });
    afterEach(async () => {
        client.destroy();
        await ssm.stop();
    });

    const send = async (ids: string[], more: Partial<Parameters<SSM["sendCommand"]>[0]> = {}) => {
        const { Command } = await client.sendCommand({ DocumentName: "say", InstanceIds: ids, ...more });
        return Command?.CommandId ?? assert.fail();
    };
    const statuses = async (CommandId: string) => {
        const { CommandInvocations = [] } = await client.listCommandInvocations({ CommandId });
        return CommandInvocations.map(
            ({ Status, StatusDetails }) => `${Status ?? ""} ${StatusDetails ?? ""}`,
        );
    };
    const comesTo = (id: string, expected: string[]) =>
        pollUntil(expected.join(), 5_000, async () => {
            assert.deepEqual(await statuses(id), expected);
            return true;
        });
    const refuses = (call: Promise<unknown>, name: string) => assert.rejects(call, { name });

    it("puts parameters into the script as they are, and nothing that the document forbids", async () => {
        const id = await send([FIRST], { Parameters: { Word: ["hello"] } });
        await comesTo(id, ["Success Success"]);
        const { CommandInvocations = [] } = await client.listCommandInvocations({
            CommandId: id,
            Details: true,
        });
        assert.equal(CommandInvocations[0]?.CommandPlugins?.[0]?.Output, "echo 'hello'\necho one\n");
        for (const word of ["'; id; '", "a b", "$(id)", "A", "a\nid"])
            await refuses(send([FIRST], { Parameters: { Word: [word] } }), "InvalidParameters");
        await refuses(send([FIRST], { Parameters: { Mode: ["three"] } }), "InvalidParameters");
        await refuses(send([FIRST], { Parameters: { Other: ["x"] } }), "InvalidParameters");
        assert.equal(ssm.manager.sent.length, 1);
    });

    it("shows a command only some time after it was sent", async () => {
        const id = await send([FIRST]);
        assert.deepEqual(await statuses(id), []);
        await refuses(
            client.getCommandInvocation({ CommandId: id, InstanceId: FIRST }),
            "InvocationDoesNotExist",
        );
        await comesTo(id, ["Success Success"]);
    });

    it("delivers late, too late or not at all, as the machine's agent is", async () => {
        const [first, second, third] = [FIRST, SECOND, THIRD].map((id) => ssm.manager.fleet.find(id));
        assert.ok(first && second && third);
        first.agent = second.agent = "unresponsive";
        third.agent = "lost";
        const id = await send([FIRST, SECOND, THIRD], { TimeoutSeconds: 200 });
        await comesTo(id, ["Delayed Delayed", "Pending Pending", "Pending Pending"]);
        first.agent = "online";
        await comesTo(id, ["Success Success", "TimedOut DeliveryTimedOut", "Failed Undeliverable"]);
    });

    it("sends no further wave after the first error, unless more errors are allowed", async () => {
        answer = () => ({ code: 1, stdout: "", stderr: "" });
        const [failed, ended] = ["Failed Failed", "Failed Terminated"];
        const ids = IDS.slice(0, 4);
        await comesTo(await send(ids), [failed, ended, ended, ended]);
        await comesTo(await send(ids, { MaxErrors: "1" }), [failed, failed, failed, ended]);
        await comesTo(await send(ids, { MaxErrors: "100%" }), [failed, failed, failed, failed]);
    });

    it("refuses a whole command for one machine that it does not know", async () => {
        await refuses(send([FIRST, "i-0123456789abcdef0"]), "InvalidInstanceId");
        const machine = ssm.manager.fleet.find(SECOND);
        assert.ok(machine);
        machine.agent = "unregistered";
        await refuses(send([FIRST, SECOND]), "InvalidInstanceId");
        assert.equal(ssm.manager.sent.length, 0);
    });

    it("tells of scripts that fail, and of those that take too long", async () => {
        answer = () => ({ code: 3, stdout: "half", stderr: "no room" });
        const failed = await send([FIRST]);
        await comesTo(failed, ["Failed Failed"]);
        const details = await client.getCommandInvocation({ CommandId: failed, InstanceId: FIRST });
        assert.equal(details.ResponseCode, 3);
        assert.equal(details.StandardErrorContent, "no room\nfailed to run commands: exit status 3");
        answer = async (_text, signal) => {
            await sleep(60_000, undefined, { signal }).catch(() => undefined);
            return { code: null, stdout: "", stderr: "" };
        };
        await comesTo(await send([FIRST]), ["TimedOut ExecutionTimedOut"]);
    });

    it("gives up after more errors than were allowed", async () => {
        let runs = 0;
        answer = () => ({ code: ++runs > 1 ? 1 : 0, stdout: "", stderr: "" });
        const id = await send(IDS.slice(0, 5), { MaxConcurrency: "1", MaxErrors: "1" });
        const [ran, failed, ended] = ["Success Success", "Failed Failed", "Failed Terminated"];
        await comesTo(id, [ran, failed, failed, ended, ended].map(String));
    });

    it("cuts what ListCommandInvocations tells of the output, and less of what GetCommandInvocation tells", async () => {
        answer = () => ({ code: 0, stdout: "x".repeat(30_000), stderr: "" });
        const id = await send([FIRST]);
        await comesTo(id, ["Success Success"]);
        const { CommandInvocations = [] } = await client.listCommandInvocations({
            CommandId: id,
            Details: true,
        });
        const output = CommandInvocations[0]?.CommandPlugins?.[0]?.Output ?? "";
        assert.equal(output.length, 2_500);
        assert.match(output, /^x+\n---Output truncated---$/);
        const { StandardOutputContent } = await client.getCommandInvocation({
            CommandId: id,
            InstanceId: FIRST,
        });
        assert.equal(StandardOutputContent?.length, 24_000);
    });

    it("tells of the machines with a tag, page by page", async () => {
        const found: (string | undefined)[] = [];
        const Filters = [{ Key: "tag:Fleet", Values: ["yes"] }];
        let pages = 0;
        for await (const page of paginateDescribeInstanceInformation({ client }, { Filters })) {
            pages++;
            found.push(...(page.InstanceInformationList ?? []).map(({ InstanceId }) => InstanceId));
        }
        assert.deepEqual([pages, found], [2, IDS.slice(0, 11)]);
        const mixed = [...Filters, { Key: "PingStatus", Values: ["Online"] }];
        await refuses(
            client.describeInstanceInformation({ Filters: mixed }),
            "InvalidInstanceInformationFilterValue",
        );
    });

    it("refuses who may not, and who signs by another key", async () => {
        const other = await startSystemsManager({
            authorize: ({ permission, resource }) =>
                permission !== "ssm:SendCommand" || !resource.endsWith(`instance/${SECOND}`),
        });
        try {
            for (const id of [FIRST, SECOND]) {
                const run = () => Promise.resolve({ code: 0, stdout: "", stderr: "" });
                other.manager.fleet.register({ id, tags: {}, address: "127.0.0.1", run });
            }
            const settings = { endpoint: other.endpoint, region: "eu-west-3", maxAttempts: 1 };
            const credentials = { accessKeyId: "test", secretAccessKey: "test" };
            const caller = new SSM({ ...settings, credentials });
            await caller.createDocument({ Name: "say", Content: JSON.stringify(DOCUMENT) });
            await caller.sendCommand({ DocumentName: "say", InstanceIds: [FIRST] });
            const ids = [FIRST, SECOND];
            await refuses(
                caller.sendCommand({ DocumentName: "say", InstanceIds: ids }),
                "AccessDeniedException",
            );
            const stranger = new SSM({
                ...settings,
                credentials: { ...credentials, secretAccessKey: "guess" },
            });
            await refuses(stranger.describeInstanceInformation({}), "InvalidSignatureException");
        } finally {
            await other.stop();
        }
    });
});
