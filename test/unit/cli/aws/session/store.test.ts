/** Tests that saved sessions are encrypted, and what `credentials forget` removes, with an in-memory keyring. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, jest, test } from "@jest/globals";
import { parseFlags } from "../../../../../cli/aws/credentials/flags";
import { runForget } from "../../../../../cli/aws/credentials/forget";
import { createSessionCache } from "../../../../../cli/aws/session/cache";
import { toSessionKey } from "../../../../../cli/aws/session/request";
import { SignInFile } from "../../../../../cli/aws/session/saved-sign-in";
import { SessionStore, type CacheMode } from "../../../../../cli/aws/session/store";
import { useEnvironment, useTemporaryFolders } from "../../../cleanup";
import { mockSpawn } from "../../shared/fake-processes";

const SECRET = "correct-horse-9";
const CREDENTIALS = {
    accessKeyId: "id",
    secretAccessKey: SECRET,
    sessionToken: SECRET,
    expiration: new Date("2999-01-01"),
};
const createFolder = useTemporaryFolders();
const setVariable = useEnvironment();

let folder: string;
let keyring: Map<string, string>;
let isLocked: boolean;
beforeEach(() => {
    [folder, keyring, isLocked] = [createFolder(), new Map<string, string>(), false];
    setVariable("PORTCULLIS_SESSIONS", folder);
    setVariable("DBUS_SESSION_BUS_ADDRESS", `unix:path=${join(folder, "no-bus")}`);
    mockSpawn((args, input) => {
        const [call, , account = ""] = args.slice(-3);
        if (isLocked) return { stdout: '{"error":"locked"}' };
        if (call === "write") keyring.set(account, input);
        if (call === "remove") keyring.delete(account);
        return {
            stdout: JSON.stringify({ value: call === "list" ? [...keyring.keys()] : keyring.get(account) }),
        };
    });
});
afterEach(() => {
    jest.restoreAllMocks();
});

function open(mode?: CacheMode, url = "https://one.example.org") {
    const [store, key] = [new SessionStore(folder, mode), toSessionKey({ provider: { kind: "okta", url } })];
    return { session: createSessionCache(store, key), signIn: new SignInFile(store, key) };
}
const readAllFiles = () =>
    readdirSync(folder)
        .map((name) => readFileSync(join(folder, name), "utf8"))
        .join("");

test.each([undefined, "keyring"] as const)("writes no secret in plain text with --cache %s", async (mode) => {
    await open(mode).session.save(CREDENTIALS);
    await open(mode).signIn.write(SECRET, undefined);
    expect(readAllFiles()).not.toContain(SECRET);
    expect(await open(mode).session.read()).toEqual(CREDENTIALS);
    expect(await open(mode).signIn.read()).toEqual({ state: SECRET, isEncrypted: true });
});

test("an early renewal only uses the keyring if the old session came from it", async () => {
    const encrypted = (await new SessionStore(folder, undefined).encrypt(SECRET)) ?? { key: "", data: "" };
    const [unused, used] = [new SessionStore(folder, undefined), new SessionStore(folder, undefined)];
    await used.decrypt(encrypted);
    for (const store of [unused, used]) store.avoidDialogs();
    expect([await unused.decrypt(encrypted), await unused.encrypt(SECRET)]).toEqual([undefined, undefined]);
    expect(await used.encrypt(SECRET)).toMatchObject({ key: encrypted.key });
});

test("does not fall back to plain text if the keyring is required, or was used before", async () => {
    isLocked = true;
    await expect(open("keyring").session.save(CREDENTIALS)).rejects.toThrow("needs an unlocked keyring");
    await expect(open("file").signIn.write(SECRET, { state: "", isEncrypted: true })).rejects.toThrow(
        "needs an unlocked keyring",
    );
    expect(readAllFiles()).toBe("");
});

test("with --cache keyring, uses a plain session only after encrypting it", async () => {
    await open("file").session.save(CREDENTIALS);
    const { session } = open("keyring");
    expect(await session.read()).toBeUndefined();
    await session.encryptPlaintextFile();
    expect(await session.read()).toEqual(CREDENTIALS);
    expect(readAllFiles()).not.toContain(SECRET);
});

test("reads and forgets a session that released versions put into the keyring itself", async () => {
    const { session } = open("file");
    await session.save(CREDENTIALS);
    const [name = ""] = readdirSync(folder);
    const whole = readAllFiles();
    keyring.set(`aws session ${name.replace(".json", "")}`, whole);
    const { for: key, expiration } = JSON.parse(whole) as Record<string, string>;
    writeFileSync(join(folder, name), JSON.stringify({ for: key, expiration, place: "keyring" }));

    expect(await session.read()).toEqual(CREDENTIALS);
    await runForget(parseFlags([]));
    expect([keyring.size, readAllFiles()]).toEqual([0, ""]);
});

test("forget removes one provider's secrets, or all, and no file of anybody else", async () => {
    for (const host of ["one.example.org", "two.example.org"]) {
        await open(undefined, `https://${host}`).session.save(CREDENTIALS);
        keyring.set(`password of ada at ${host}`, SECRET);
    }
    writeFileSync(join(folder, "notes.json"), "kept");

    await runForget(parseFlags(["--provider", "okta", "--url", "https://two.example.org"]));
    expect(await open(undefined, "https://two.example.org").session.read()).toBeUndefined();
    expect(await open().session.read()).toEqual(CREDENTIALS);
    expect([...keyring.keys()].filter((name) => name.startsWith("password"))).toEqual([
        "password of ada at one.example.org",
    ]);

    await runForget(parseFlags([]));
    expect([readAllFiles(), keyring.size]).toEqual(["kept", 0]);
});

test("forget fails while the keyring is locked, and finishes later", async () => {
    await open().session.save(CREDENTIALS);
    isLocked = true;
    await expect(runForget(parseFlags([]))).rejects.toThrow('Could not remove "session key');
    isLocked = false;
    await runForget(parseFlags([]));
    expect(keyring.size).toBe(0);
});
