/** Signatures over a digest that is given, held against the openssl command. */
import { execFileSync } from "node:child_process";
import { createHash, sign } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "@jest/globals";
import * as fc from "fast-check";
import { isSignedBy, parseQuorumKey, signDigest } from "../../../../../provider/cloudhsm/quorum/approver-key";
import { makeApprovers } from "../../../../support/cloudhsm/quorum";

const [approver] = makeApprovers(1);
if (approver === undefined) throw new Error("no approver");
const { key, privatePem, publicPem } = approver;

test("has the bytes of openssl pkeyutl with digest:sha256", () => {
    const folder = mkdtempSync(join(tmpdir(), "portcullis-digest-"));
    const digest = createHash("sha256").update("a token").digest();
    writeFileSync(join(folder, "digest"), digest);
    writeFileSync(join(folder, "key"), privatePem, { mode: 0o600 });
    const options = ["-inkey", "key", "-pkeyopt", "digest:sha256", "-in", "digest", "-out", "signature"];
    execFileSync("openssl", ["pkeyutl", "-sign", ...options], { cwd: folder });
    expect(signDigest(key, digest).equals(readFileSync(join(folder, "signature")))).toBe(true);
    rmSync(folder, { recursive: true });
});

test("is the signature over whatever the digest was made from", async () => {
    await fc.assert(
        fc.property(fc.uint8Array(), (bytes) => {
            const data = Buffer.from(bytes);
            const signature = signDigest(key, createHash("sha256").update(data).digest());
            expect(signature.equals(sign("sha256", data, key))).toBe(true);
            const publicKey = parseQuorumKey(publicPem);
            expect(publicKey !== undefined && isSignedBy(publicKey, data, signature)).toBe(true);
        }),
        { numRuns: 20 },
    );
    expect(() => signDigest(key, Buffer.alloc(20))).toThrow("A SHA-256 digest has 32 bytes.");
});

test("is verified by no text that has the private key as well: policies are in Git and in the state", () => {
    expect(parseQuorumKey(`${publicPem}${privatePem}`)).toBeUndefined();
});
