/** Tests that `portcullis ssh` sends no token to a Vault without TLS, and stops if Vault signs nothing. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "@jest/globals";
import { marshall } from "@aws-sdk/util-dynamodb";
import { openVaultSigner } from "../../../../../cli/ssh/access/vault-signer";
import { buildSignPath } from "../../../../../workloads/ssh/certificates/vault-signer";
import { useTemporaryFolders } from "../../../cleanup";
import { refuse, useScriptedServer } from "../../../provider/vault/scripted-server";

const server = useScriptedServer();
const createFolder = useTemporaryFolders();
const SIGNER = { mounts: "ssh", tableArn: "arn:aws:dynamodb:eu-west-3:123456789012:table/workers" };

test("an http:// address beyond loopback is refused", async () => {
    const source = openVaultSigner(SIGNER, { VAULT_ADDR: server.exposedAddress, VAULT_TOKEN: "token" });
    await expect(source.read()).rejects.toThrow("--allow-plain-http");
    expect(server.calls).toEqual([]);
});

test("a token that no authority accepts gives no key", async () => {
    const authority = { id: "SHA256:a", publicKey: "key", versionId: "2026/SHA256:a", since: "2026-01-01" };
    server.answer({
        Scan: { Items: [marshall(authority)] },
        [`POST ${buildSignPath("ssh", "2026")}`]: refuse(403),
    });
    const VAULT_CACERT = join(createFolder(), "ca.pem");
    writeFileSync(VAULT_CACERT, server.target.caCertificatePem);
    const source = openVaultSigner(SIGNER, {
        VAULT_ADDR: server.target.address,
        VAULT_CACERT,
        VAULT_TOKEN: "token",
    });
    await expect(source.read()).rejects.toThrow("Sign in to Vault again");
});

test("an http:// address is asked to sign after the opt-in", async () => {
    const authority = { id: "SHA256:a", publicKey: "key", versionId: "2026/SHA256:a", since: "2026-01-01" };
    const sign = `POST ${buildSignPath("ssh", "2026")}`;
    server.answer({ Scan: { Items: [marshall(authority)] }, [sign]: refuse(403) });
    const environment = { VAULT_ADDR: server.exposedAddress, VAULT_TOKEN: "token" };
    await expect(openVaultSigner(SIGNER, environment, { allowPlainHttp: true }).read()).rejects.toThrow(
        "HTTP 403",
    );
    expect(server.calls.at(-1)).toMatchObject({ line: sign, token: "token" });
});
