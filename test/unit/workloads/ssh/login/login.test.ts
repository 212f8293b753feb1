/** Tests that a login reaches only a host with a recorded key, and reports a rejected key. */
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { afterAll, beforeAll, beforeEach, expect, test } from "@jest/globals";
import { Server } from "ssh2";
import { generateKeyPair, type KeyPair } from "../../../../../workloads/ssh/login/key-pair";
import { openSession } from "../../../../../workloads/ssh/login/login";
import { HostKeyRefused } from "../../../../../workloads/ssh/login/login-failed";
import { tryLogin } from "../../../../../workloads/ssh/rotation/aws/dependencies";

let host: KeyPair;
let user: KeyPair;
let server: Server;
let attempts: number;
beforeAll(async () => {
    [host, user] = await Promise.all([generateKeyPair("ed25519"), generateKeyPair("ed25519")]);
    server = new Server({ hostKeys: [host.privateKey] }, (connection) => {
        connection.on("error", () => undefined);
        connection.on("authentication", (context) => {
            attempts += 1;
            context.reject();
        });
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
});
beforeEach(() => {
    attempts = 0;
});
afterAll(() => {
    server.close();
});

function describeLogin(hostKeys: string[]) {
    const { port } = server.address() as AddressInfo; // It listens on TCP.
    return { user: "ec2-user", address: "127.0.0.1", port, hostKeys };
}

test.each<[string, () => string[]]>([
    ["another key", () => [user.publicKey]],
    ["a key of another type", () => ["ecdsa-sha2-nistp256 AAAA"]],
    ["no key", () => []],
])("does not authenticate to a host that is recorded with %s", async (_case, listKeys) => {
    await expect(openSession(describeLogin(listKeys()), user.privateKey)).rejects.toBeInstanceOf(
        HostKeyRefused,
    );
    expect(attempts).toBe(0);
});

test("refuses a public key in place of the private one", async () => {
    await expect(openSession(describeLogin([host.publicKey]), user.publicKey)).rejects.toThrow(
        "secret is damaged or has a passphrase",
    );
    expect(attempts).toBe(0);
});

test("a rejected key does not count as a verified login", async () => {
    expect(await tryLogin(describeLogin([host.publicKey]), user.privateKey)).toContain("rejected the key");
    expect(attempts).toBe(1);
});
