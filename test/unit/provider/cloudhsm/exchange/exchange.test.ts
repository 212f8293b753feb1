/** The rendezvous as a folder that strangers can write to. */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
    mkdirSync,
    mkdtempSync,
    readdirSync,
    readFileSync,
    rmSync,
    symlinkSync,
    writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "@jest/globals";
import {
    manifestDigest,
    manifestText,
    type Manifest,
} from "../../../../../provider/cloudhsm/manifest/manifest";
import { openExchange } from "../../../../../provider/cloudhsm/exchange/exchange";
import { readSmallFile } from "../../../../../provider/cloudhsm/exchange/small-file";
import { readTokenFile, type ServiceToken } from "../../../../../provider/cloudhsm/token/token-file";
import { approvalData, tokenText } from "../../../../support/cloudhsm/quorum";

const manifest: Manifest = {
    version: 1,
    cluster: "cluster-likphkxygsn",
    requester: "admin1",
    nonce: "0".repeat(32),
    policy: "1".repeat(64),
    previous: "2".repeat(64),
    notAfter: "2026-03-08T12:00:00Z",
    operation: { action: "deleteUser", username: "app", role: "crypto-user" },
};
const digest = manifestDigest(manifest);
const text = tokenText(approvalData("admin1", new Date(0)));
const token = readTokenFile(text) as ServiceToken; // as tokenText makes it

let folder: string;
beforeEach(() => {
    folder = join(mkdtempSync(join(tmpdir(), "portcullis-rendezvous-")), "shared");
});
afterEach(() => {
    rmSync(join(folder, ".."), { recursive: true, force: true });
});

test("hands on manifests, approvals, tokens and signatures, and forgets them", async () => {
    const rendezvous = openExchange(folder);
    expect(await rendezvous.tokens()).toEqual([]);
    await rendezvous.postManifest(manifest, ["one", "two"]);
    await rendezvous.postManifest(manifest, ["two", "three"]);
    await rendezvous.postToken(manifest, text);
    const signature = { username: "admin2", signature: Buffer.from("signature") };
    await rendezvous.postSignature(token, signature);
    expect(await rendezvous.manifest(digest)).toEqual(manifest);
    expect([...(await rendezvous.approvals(digest))].sort()).toEqual(["one", "three", "two"]);
    const id = token.token.toString("hex");
    expect(await rendezvous.tokens()).toEqual([{ manifest: digest, id, token }]);
    expect(await rendezvous.signatures(token)).toEqual([signature]);
    await rendezvous.clearToken(token);
    expect(await rendezvous.manifest(digest)).toEqual(manifest);
    await rendezvous.clearManifest(digest);
    expect(readdirSync(folder)).toEqual([]);
});

/** A signature's file as an agent names it: by its content. */
function signatureName(content: string): string {
    const own = createHash("sha256").update(content).digest("hex");
    return `signature-${token.token.toString("hex")}-${own}.json`;
}

test("passes over what strangers left there", async () => {
    const rendezvous = openExchange(folder);
    const id = token.token.toString("hex");
    await rendezvous.postToken(manifest, text);
    const put = (name: string, content: string): void => {
        writeFileSync(join(folder, name), content);
    };
    const other = { ...manifest, requester: "eve" };
    put(`manifest-${digest}.json`, manifestText(other));
    put(`token-${digest}-${"0".repeat(64)}.json`, text);
    put(`token-${digest}-\u001b[2J.json`, text);
    const long = `{"username": "big", "signature": "${"A".repeat(70_000)}"}`;
    for (const bad of ['{"username": "\\u001b[2J", "signature": "AAAA"}', "no JSON", long]) {
        put(signatureName(bad), bad);
    }
    const outside = join(folder, "..", "outside");
    const linked = '{"username": "linked", "signature": "AAAA"}';
    writeFileSync(outside, linked);
    symlinkSync(outside, join(folder, signatureName(linked)));
    mkdirSync(join(folder, signatureName("a folder")));
    // Whoever opens one waits for its other end.
    execFileSync("mkfifo", [join(folder, signatureName("a pipe"))]);
    const good = '{"username": "admin2", "signature": "AAAA"}';
    put(signatureName(good), good);
    // The same signature under other names is the same signature.
    put(signatureName("a copy"), good);
    put(`${signatureName(good)}.tmp`, good);
    expect(await rendezvous.manifest(digest)).toBeUndefined();
    expect((await rendezvous.tokens()).map((one) => one.id)).toEqual([id]);
    expect(await rendezvous.signatures(token)).toEqual([{ username: "admin2", signature: Buffer.alloc(3) }]);
});

test("puts its files where strangers took their names, and touches nothing that they link to", async () => {
    const rendezvous = openExchange(folder);
    const id = token.token.toString("hex");
    const outside = join(folder, "..", "outside");
    writeFileSync(outside, "theirs");
    mkdirSync(join(folder, `token-${digest}-${id}.json`), { recursive: true });
    writeFileSync(join(folder, `token-${digest}-${id}.json`, "full"), "theirs");
    writeFileSync(join(folder, `manifest-${digest}.json`), "theirs");
    const signature = { username: "admin2", signature: Buffer.alloc(3) };
    symlinkSync(outside, join(folder, signatureName('{"username":"admin2","signature":"AAAA"}')));
    await rendezvous.postManifest(manifest, []);
    await rendezvous.postToken(manifest, text);
    await rendezvous.postSignature(token, signature);
    expect(await rendezvous.manifest(digest)).toEqual(manifest);
    expect(await rendezvous.tokens()).toEqual([{ manifest: digest, id, token }]);
    expect(await rendezvous.signatures(token)).toEqual([signature]);
    expect(readFileSync(outside, "utf8")).toBe("theirs");
});

test("finds the honest files among thousands", async () => {
    const rendezvous = openExchange(folder);
    await rendezvous.postManifest(manifest, ["approval"]);
    await rendezvous.postToken(manifest, text);
    const signature = { username: "admin2", signature: Buffer.alloc(3) };
    await rendezvous.postSignature(token, signature);
    const id = token.token.toString("hex");
    const names = Array.from({ length: 3000 }, (_, index) => index.toString(16).padStart(64, "0"));
    for (const name of names) {
        writeFileSync(join(folder, `token-${digest}-${name}.json`), text);
        writeFileSync(join(folder, `signature-${id}-${name}.json`), "{}");
        writeFileSync(join(folder, `approval-${digest}-${name}.sig`), "no approval");
    }
    expect((await rendezvous.tokens()).map((one) => one.id)).toEqual([id]);
    expect(await rendezvous.approvals(digest)).toEqual(["approval"]);
    expect(await rendezvous.signatures(token)).toEqual([signature]);
});

test("says what to do where the folder is none", async () => {
    writeFileSync(join(folder, "..", "file"), "");
    const rendezvous = openExchange(join(folder, "..", "file"));
    await expect(rendezvous.tokens()).rejects.toThrow(
        /exchange folder .* cannot be used \(ENOTDIR\)\. Correct the path, which has a file/,
    );
});

const testOnLinux = process.platform === "linux" ? test : test.skip;

testOnLinux("limits a file that is longer than its size, which only Linux has", async () => {
    // The system makes it while it is read, and gives 0 as its size.
    const growing = "/proc/self/smaps";
    expect(readFileSync(growing).length).toBeGreaterThan(65_536);
    expect(await readSmallFile(growing)).toBeUndefined();
});

test("refuses an address without a bucket", async () => {
    await expect(openExchange("s3:///approvals").tokens()).rejects.toThrow("Invalid bucket address");
});
