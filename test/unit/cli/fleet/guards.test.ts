/** Tests when the fleet commands leave accounts alone, and that they keep secrets, with Pulumi replaced by spies. */
import childProcess, { type ChildProcess } from "node:child_process";
import { EventEmitter } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, jest, test } from "@jest/globals";
import {
    LocalWorkspace,
    PulumiCommand,
    Stack,
    StackNotFoundError,
    type UpOptions,
} from "@pulumi/pulumi/automation";
import { runFleetInWorker, type RunFlags } from "../../../../cli/fleet/fleet-run";
import { runFleetStatus } from "../../../../cli/fleet/fleet-status";
import type { FleetOperation } from "../../../../sdk/fleet/engine";
import { loadProgram, openProject } from "../../../../sdk/fleet/project";
import { useEnvironment, useTemporaryFolders } from "../../cleanup";
import { captureCommand, mockSpawn } from "../shared/fake-processes";

const SECRET = "correct-horse-9";
const createFolder = useTemporaryFolders();
const setVariable = useEnvironment();

let file: string;
let operations: string[];
let commands: { readonly line: string; readonly input: string }[];
let duringOperation: (options: UpOptions) => void;
let sendToWorker: (message: string) => void;

/** A stack without a state, and without environments. */
const answer = (args: readonly string[]): string => (args.includes("env") ? "[]" : '{"deployment":{}}');

function createStack(name: string): Promise<Stack> {
    const record = (operation: string) => (options: UpOptions) => {
        operations.push(`${operation} ${name}`);
        duringOperation(options);
        options.signal?.throwIfAborted();
        return Promise.resolve();
    };
    const methods = ["preview", "up", "refresh", "destroy"].map((operation) => [
        operation,
        record(operation),
    ]);
    return Promise.resolve(Object.fromEntries(methods) as Stack);
}

beforeEach(() => {
    const folder = createFolder();
    const accounts = ["a", "b"].map((name) => {
        const secret = { environment: `FLEET_SECRET_${name.toUpperCase()}` };
        setVariable(secret.environment, SECRET);
        return { name, config: { token: secret }, environment: { TOKEN: secret } };
    });
    setVariable("PATH", "/usr/bin:/bin");
    file = join(folder, "fleet.yaml");
    writeFileSync(
        file,
        JSON.stringify({
            source: { workDir: "." },
            rollout: { canary: 1, stopAfter: 2, parallel: 2 },
            accounts,
        }),
    );
    writeFileSync(join(folder, "Pulumi.yaml"), "name: accounts\n");
    [operations, commands, duringOperation] = [[], [], () => undefined];

    jest.spyOn(PulumiCommand, "get").mockResolvedValue({ command: "pulumi" } as PulumiCommand);
    jest.spyOn(LocalWorkspace, "create").mockResolvedValue({} as LocalWorkspace);
    jest.spyOn(Stack, "select").mockImplementation(createStack);
    jest.spyOn(Stack, "create").mockImplementation(createStack);
    mockSpawn((args, input) => {
        commands.push({ line: args.join(" "), input });
        return { stdout: answer(args) };
    });
});
afterEach(() => {
    jest.restoreAllMocks();
});

/** Runs the command as its worker process does, without touching the channel between jest's own processes. */
async function runFleet(operation: FleetOperation, flags: RunFlags = {}) {
    setVariable("PORTCULLIS_FLEET_WORKER", "1");
    const original: object = { connected: process.connected, disconnect: Reflect.get(process, "disconnect") };
    const addListener = process.on.bind(process);
    const spy = jest.spyOn(process, "on").mockImplementation((event, listener) => {
        if (event !== "message") return addListener(event, listener);
        sendToWorker = listener;
        return process;
    });
    Object.assign(process, { connected: true, disconnect: () => undefined });
    try {
        return await captureCommand(() => runFleetInWorker(operation, file, { json: true, ...flags }));
    } finally {
        Object.assign(process, original);
        spy.mockRestore();
    }
}

test("destroys nothing without --yes, and with it only the selected accounts", async () => {
    await expect(runFleet("destroy")).rejects.toMatchObject({ property: "yes" });
    expect([operations, commands]).toEqual([[], []]);
    expect(await runFleet("destroy", { yes: true, only: ["b"] })).toMatchObject({ exitCode: 0 });
    expect(operations).toEqual(["destroy b"]);
});

test("starts no account if the secret of another is missing", async () => {
    setVariable("FLEET_SECRET_B", undefined);
    await expect(runFleet("up")).rejects.toMatchObject({ property: "b.config.token" });
    expect([operations, commands]).toEqual([[], []]);
});

test.each([
    ["up", ["preview a"]],
    ["preview", ["preview a", "preview b"]],
] as const)("%s fails for a refusal without a retry, and runs %j", async (operation, expected) => {
    duringOperation = () => {
        throw new Error(`This change would lock out ${SECRET}.`);
    };
    expect(await runFleet(operation)).toEqual({
        exitCode: 1,
        printed: expect.stringContaining("would lock out [secret]"),
    });
    expect(operations.sort()).toEqual(expected);
});

test.each([
    ["stop", '"outcome":"succeeded"', ["preview a", "up a"]],
    ["interrupt", "The run was interrupted.", ["preview a"]],
])("starts no more accounts after the message %s", async (message, outcome, expected) => {
    duringOperation = () => {
        sendToWorker(message);
    };
    expect(await runFleet("up", { canary: 0, parallel: 1 })).toEqual({
        exitCode: 1,
        printed: expect.stringContaining(outcome),
    });
    expect(operations).toEqual(expected);
});

test("does not start an update that is interrupted while its configuration is written", async () => {
    mockSpawn((args) => {
        sendToWorker("interrupt");
        return { stdout: answer(args) };
    });
    expect((await runFleet("up")).printed).toContain("The run was interrupted.");
    expect(operations).toEqual([]);
});

test.each([
    ["up", 0, 4],
    ["refresh", 1, 0],
    ["destroy", 1, 0],
] as const)("%s of missing stacks exits with %i, and runs %i", async (operation, exitCode, count) => {
    jest.spyOn(Stack, "select").mockRejectedValue(Reflect.construct(StackNotFoundError, ["no stack"]));
    expect(await runFleet(operation, { yes: true })).toMatchObject({ exitCode });
    expect(operations).toHaveLength(count);
});

test("encrypts a secret setting, passes it in no argument, and masks it in warnings and tables", async () => {
    duringOperation = ({ onEvent }) => {
        const notes = [
            ["warning", `Check ${SECRET}.`],
            ["info", `Who gets in at the account: 1 unchanged\n  ${SECRET}  from anywhere`],
        ] as const;
        for (const [severity, message] of notes)
            onEvent?.({ sequence: 0, timestamp: 0, diagnosticEvent: { severity, message, color: "never" } });
    };
    const { printed } = await runFleet("up", { only: ["a"] });
    expect(commands).toContainEqual({
        line: expect.stringMatching(/^config set \S+ --secret --config-file \S+ --stack a/),
        input: `${SECRET}\n`,
    });
    expect(printed).toContain("Check [secret].");
    expect(printed).toContain("[secret]  from anywhere");
    expect([printed, ...commands.map(({ line }) => line)].join()).not.toContain(SECRET);
});

test.each([
    [{}, "transient"],
    [{ diagnosticEvent: { severity: "info", message: "(Refused by Portcullis.)" } }, "refused"],
    [{ policyEvent: { enforcementLevel: "mandatory", message: "HTTP 503" } }, "refused"],
    [
        { policyEvent: { enforcementLevel: "mandatory", message: "No.", exceptions: [{ id: "1" }] } },
        "transient",
    ],
])("an error that quotes HTTP 503, after %j, is %s", async (event, outcome) => {
    duringOperation = ({ onEvent }) => {
        for (const each of [event, { diagnosticEvent: { severity: "error", message: "HTTP 503" } }])
            onEvent?.({ sequence: 0, timestamp: 0, ...each });
        throw new Error("failed");
    };
    await runFleet("preview", { only: ["a"], retries: 1 });
    expect(operations).toHaveLength(outcome === "transient" ? 2 : 1);
});

test("status calls an unreadable state unknown, and shows no secret", async () => {
    mockSpawn((args) => ({ stderr: `error: ${SECRET} is refused for ${args.join(" ")}` }));
    expect(await captureCommand(() => runFleetStatus(file, { within: 0, json: true }))).toEqual({
        exitCode: 21,
        printed: expect.stringContaining("[secret] is refused for stack export --stack a"),
    });
});

test("refuses a source that is no Pulumi project", async () => {
    await expect(openProject({})).rejects.toThrow("has no folder");
    await expect(openProject({ workDir: createFolder() })).rejects.toThrow("has no Pulumi.yaml");
});

test("refuses a program that cannot be loaded, or is no function", async () => {
    const path = join(createFolder(), "program.cjs");
    writeFileSync(path, "module.exports = 1;");
    await expect(loadProgram(path)).rejects.toThrow("is not a function");
    await expect(loadProgram(`${path}.missing`)).rejects.toThrow("cannot be loaded");
});

test("passes the first Ctrl-C to its worker as a stop, and only the second as an interruption", async () => {
    const sent: string[] = [];
    const worker = Object.assign(new EventEmitter(), {
        connected: true,
        send: (message: string) => sent.push(message),
    });
    const fork = jest.spyOn(childProcess, "fork").mockReturnValue(worker as unknown as ChildProcess);
    const earlierListeners = process.listenerCount("SIGINT");
    const result = captureCommand(() => runFleetInWorker("up", file, {}));
    const onSignal = process.listeners("SIGINT")[earlierListeners];
    onSignal?.("SIGINT");
    onSignal?.("SIGINT");
    worker.emit("exit", null);
    expect(await result).toMatchObject({ exitCode: 1 });
    expect(sent).toEqual(["stop", "interrupt"]);
    // Otherwise the terminal would signal Pulumi itself.
    expect(fork.mock.calls[0]?.[2]).toMatchObject({ detached: true });
});

test("on Windows, starts no worker, which would have no console, and no Pulumi that is not on PATH", async () => {
    const fork = jest.spyOn(childProcess, "fork").mockImplementation(() => {
        throw new Error("forked");
    });
    jest.spyOn(process, "on").mockReturnValue(process);
    setVariable("PATH", ".");
    const { platform } = process;
    Object.defineProperty(process, "platform", { value: "win32" });
    const result = captureCommand(() => runFleetInWorker("up", file, { json: true })).finally(() => {
        Object.defineProperty(process, "platform", { value: platform });
    });
    await expect(result).rejects.toThrow("`pulumi` was not found");
    expect(fork).not.toHaveBeenCalled();
});

test("takes no Pulumi from a relative folder on PATH", async () => {
    setVariable("PATH", `:${createFolder()}`);
    await expect(runFleet("up")).rejects.toThrow("`pulumi` was not found");
});
