/** Keys with explicit curve parameters, as macOS's openssl writes them. */
import { execSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { beforeEach, expect, test } from "@jest/globals";
import { createAuthorityCertificate } from "../../../../../provider/pki/x509/certificates";
import { hasStandardEncoding } from "../../../../../provider/pki/x509/key-encoding";
import { readRequestPublicKey, readStoredPublicKey } from "../../../../../provider/pki/x509/request";
import { AccountMfa } from "../../../../../sdk";
import { preview } from "../../../../../sdk/testing";
import { useTemporaryFolders } from "../../../cleanup";
import { createCsr } from "../../../../../provider/pki/offline/create-csr";

const createFolder = useTemporaryFolders();
let cwd: string, csrPem: string;
const run = (command: string) => execSync(command, { cwd, encoding: "utf8", stdio: "pipe" });

beforeEach(() => {
    cwd = createFolder();
    csrPem = run(
        "openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -pkeyopt ec_param_enc:explicit -nodes -keyout KEY -subj /CN=ada",
    );
});

test("AccountMfa's preview refuses the CSR, with commands that make a good one for the same key", async () => {
    const args = { clients: { operator: {}, ada: { csrPem } }, backupIpRanges: ["192.0.2.10/32"] };
    const message = await preview(() => new AccountMfa("account", args)).then(() => "", String);
    expect(message).toContain("explicit curve parameters");
    const [convert = "", request = ""] = message.match(/(?<=: )openssl [^.]+/g) ?? [];
    const key = readRequestPublicKey(run(`${convert} && ${request} -subj /CN=ada && cat FILE`));
    expect(key.equals(readStoredPublicKey(csrPem, "requestPem"))).toBe(true);
});

test("a CA's certificate and a CSR for such a key name the curve", async () => {
    const [privateKeyPem, subject] = [run("cat KEY"), { commonName: "CA" }];
    const pem = await createAuthorityCertificate({
        subject,
        privateKeyPem,
        pathLength: 0,
        validity: 1e9,
        now: new Date(),
    });
    expect(hasStandardEncoding(new X509Certificate(pem).publicKey)).toBe(true);
    const csr = await createCsr({ subject, tier: "intermediate" }, privateKeyPem);
    expect(hasStandardEncoding(readRequestPublicKey(csr))).toBe(true);
});

test("AccountMfa issues nothing from a CA whose certificate has them", async () => {
    const certificates = {
        a: run("openssl req -x509 -days 999 -key KEY -subj /CN=CA -addext keyUsage=keyCertSign"),
    };
    const args = {
        authority: { certificates, privateKeyPem: run("cat KEY") },
        clients: { ada: {} },
        backupIpRanges: ["192.0.2.10/32"],
    };
    await expect(preview(() => new AccountMfa("account", args))).rejects.toThrow("explicit curve parameters");
});
