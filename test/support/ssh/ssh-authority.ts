/** Authorities of SSH users that lie in files, and what ssh-keygen reads in certificates. */
import { createPrivateKey, generateKeyPairSync, sign } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { formatPublicKey, generateKeyPair, type KeyPair } from "../../../workloads/ssh/login/key-pair";
import { openSession } from "../../../workloads/ssh/login/login";
import { LoginFailed } from "../../../workloads/ssh/login/login-failed";
import {
    encodeSignature,
    signCertificate,
    type Authority,
    type CertificateContent,
} from "../../../workloads/ssh/certificates/certificate";
import { spkiToSshPublicKey } from "../../../workloads/ssh/certificates/kms-authority";
import type { KmsAuthoritySettings } from "../../../workloads/ssh/certificates/settings";
import { runProgram } from "../../../tools/pulumi/processes";
import { callJson } from "../../../tools/services/aws/moto-calls";
import type { SshWorker } from "../../../tools/services/ssh/sshd";

/** An authority whose key is in this process. The components' are ECDSA. */
export function localAuthority(type: "ed25519" | "ecdsa" = "ed25519"): Authority {
    const { privateKey } =
        type === "ecdsa"
            ? generateKeyPairSync("ec", { namedCurve: "P-256" })
            : generateKeyPairSync("ed25519");
    const key = createPrivateKey(privateKey.export({ format: "pem", type: "pkcs8" }));
    const publicKey = formatPublicKey(key);
    const [algorithm = ""] = publicKey.split(" ");
    return { publicKey, sign: (data) => Promise.resolve(encodeSignature(algorithm, sign(null, data, key))) };
}

/** An authority in moto's KMS. */
export async function createAuthority(url: string, name: string): Promise<KmsAuthoritySettings> {
    const key = { KeyUsage: "SIGN_VERIFY", KeySpec: "ECC_NIST_P256" };
    const made = (await callJson(url, "kms", "TrentService.CreateKey", key)) as {
        KeyMetadata: { Arn: string };
    };
    const keyArn = made.KeyMetadata.Arn;
    const found = await callJson(url, "kms", "TrentService.GetPublicKey", { KeyId: keyArn });
    const { PublicKey } = found as { PublicKey: string };
    return { name, keyArn, publicKey: spkiToSshPublicKey(Buffer.from(PublicKey, "base64")) };
}

/** A key pair with a certificate for `ec2-user`, five minutes from now unless told otherwise. */
export async function certified(
    authority: Authority,
    content: Partial<CertificateContent> = {},
): Promise<KeyPair & { readonly certificate: string }> {
    const pair = await generateKeyPair("ed25519");
    const certificate = await signCertificate(
        {
            publicKey: pair.publicKey,
            keyId: "test",
            serial: 1n,
            principals: ["ec2-user"],
            validAfter: new Date(Date.now() - 60_000),
            validBefore: new Date(Date.now() + 300_000),
            ...content,
        },
        authority,
    );
    return { ...pair, certificate };
}

/** "in", or why nobody gets in. */
export async function tryLogin(
    worker: SshWorker,
    privateKey: string,
    certificates?: readonly string[],
): Promise<string> {
    try {
        const session = await openSession(worker, privateKey, certificates && { certificates });
        const { stdout } = await session.run("echo in");
        session.close();
        return stdout.trim();
    } catch (error) {
        if (error instanceof LoginFailed) return error.reason;
        throw error;
    }
}

/** What `ssh-keygen -L` prints of a certificate, without the file's name. */
export async function listCertificate(keygen: string, certificate: string): Promise<string> {
    const directory = mkdtempSync(join(tmpdir(), "portcullis-certificate-"));
    try {
        const path = join(directory, "id-cert.pub");
        writeFileSync(path, `${certificate}\n`);
        const { code, stdout, stderr } = await runProgram(keygen, ["-L", "-f", path], {
            environment: { ...process.env, TZ: "UTC" },
            timeoutMs: 20_000,
        });
        if (code !== 0) throw new Error(`ssh-keygen: ${stderr}`);
        return stdout.slice(stdout.indexOf("\n") + 1);
    } finally {
        rmSync(directory, { recursive: true, force: true });
    }
}
