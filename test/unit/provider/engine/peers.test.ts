/** How the provider processes of one run find each other. Each `createPeers` stands for a process. */
import { execFile } from "node:child_process";
import { mkdirSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterEach, beforeEach, expect, jest, test } from "@jest/globals";
import { createPeers } from "../../../../provider/engine/peers";
import { useEnvironment, useTemporaryFolders } from "../../cleanup";

const createFolder = useTemporaryFolders();
const setVariable = useEnvironment();
const startPeer = (port = 4_000) => createPeers(() => `127.0.0.1:${port}`);
let root: string;

beforeEach(() => {
    root = createFolder();
    setVariable("TMPDIR", root);
    // Jest's process must keep its own handling of signals.
    jest.spyOn(process, "once").mockReturnThis();
});
afterEach(() => void jest.restoreAllMocks());

/** Runs a process that makes an offer and then gets the signal. */
async function offerAndEnd(signal: string): Promise<void> {
    const source = JSON.stringify(require.resolve("../../../../provider/engine/peers"));
    const script = `require(${source}).createPeers(() => "127.0.0.1:4000").offer(() => ({})).then(() => {
        setInterval(() => undefined, 1000);
        process.kill(process.pid, "${signal}");
    })`;
    const env = { ...process.env, TSX_DISABLE_CACHE: "1" };
    await promisify(execFile)(process.execPath, ["--require", "tsx/cjs", "--eval", script], { env }).catch(
        (error: unknown) => {
            expect(error).toMatchObject({ signal });
        },
    );
}
const listFolders = () => readdirSync(root).filter((name) => name.startsWith("portcullis-run-"));

test("a process gets the present answer of each other process of its run", async () => {
    const [first, second, known] = [startPeer(), startPeer(), ["a"]];
    await first.offer(() => ({ known }));
    await first.offer(() => ({ known: "twice" }));
    await second.offer(() => ({ known: "second" }));
    await startPeer(40_001).offer(() => ({ known: "another run" }));
    known.push("b");
    expect(await second.ask()).toEqual([{ known: ["a", "b"] }]);
    expect(await startPeer().ask()).toHaveLength(2);
});

test("only the user reaches the socket, and another user's folder is not asked", async () => {
    await startPeer().offer(() => ({}));
    const { mode, uid } = statSync(join(root, listFolders()[0] ?? ""));
    expect(mode & 0o777).toBe(0o700);
    jest.spyOn(process, "geteuid").mockReturnValue(uid + 1);
    expect(await startPeer().ask()).toEqual([]);
});

test("a process that Pulumi ends leaves no folder, and what a killed one leaves is passed over", async () => {
    await offerAndEnd("SIGINT");
    expect(listFolders()).toEqual([]);
    await offerAndEnd("SIGKILL");
    expect(listFolders()).toHaveLength(1);
    mkdirSync(join(root, "portcullis-run-4000-empty"));
    expect(await startPeer().ask()).toEqual([]);
});

test("a socket that fails in another way is not taken for a process that has ended", async () => {
    writeFileSync(join(root, "portcullis-run-4000-file"), "");
    await expect(startPeer().ask()).rejects.toThrow("ENOTDIR");
});

test("a process that does not know its engine does not take itself for the only one", async () => {
    await expect(createPeers(() => undefined).ask()).rejects.toThrow("engine is unknown");
});
