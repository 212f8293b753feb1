/** Tests that the client refuses an unusable key without quoting it, and an oversized answer. */
import { expect, test } from "@jest/globals";
import { anySchema, createVaultClient } from "../../../../../provider/vault/client/client";
import { useScriptedServer } from "../scripted-server";

const vault = useScriptedServer();

test("a key that TLS cannot use is refused before any call", async () => {
    const identity = { certificatePem: vault.target.caCertificatePem, privateKeyPem: "not-a-key" };
    const call = async () => createVaultClient(vault.target, identity).call("GET", "sys/health", anySchema);
    const message = await call().catch(String);
    expect(message).toContain("cannot be used for TLS");
    expect(message).not.toContain("not-a-key");
    expect(vault.calls).toEqual([]);
});

test("an oversized answer is not asked for again", async () => {
    vault.answer({ "GET sys/health": Buffer.alloc(65 * 1024 * 1024) });
    const client = createVaultClient(vault.target, undefined);
    await expect(client.call("GET", "sys/health", anySchema)).rejects.toMatchObject({ reason: "tooLarge" });
    client.close();
    expect(vault.calls).toHaveLength(1);
});
