/** Signs a proposed CloudHSM operation with `ssh-keygen -Y sign`, using a key file, ssh-agent or a security key. */
import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PortcullisError } from "../../../provider/shared/errors";
import { SSH_NAMESPACE } from "../../../provider/cloudhsm/manifest/approvals";
import { readFileTextAsync } from "../../../provider/shared/input/file-text";
import { errorCode } from "../../../provider/shared/error-code";
import { runSigningProgram } from "../../pki/signing/signing-program";

/**
 * Returns the text's signature, or throws `InvalidConfiguration`. ssh-keygen prompts for any passphrase or PIN.
 * @param keyPath the private key, or the public key if ssh-agent holds the private one
 */
export async function signWithSshKeygen(keyPath: string, text: string): Promise<string> {
    // Pass the text in a file. Without a terminal, ssh-keygen would read stdin as the PIN, wasting a PIN attempt.
    await using folder = await mkdtempDisposable(join(tmpdir(), "portcullis-sign-"));
    const file = join(folder.path, "manifest");
    await writeFile(file, text);
    const args = ["-q", "-Y", "sign", "-n", SSH_NAMESPACE, "-f", keyPath, file];
    const onMessage = (line: string): void => void process.stderr.write(`ssh-keygen: ${line}\n`);
    const { succeeded, messages } = await runSigningProgram("ssh-keygen", args, { onMessage }).catch(
        (error: unknown) => {
            const remedy = "Install OpenSSH 8.2 or newer, and add it to PATH.";
            throw signingFailedError(keyPath, errorCode(error), remedy);
        },
    );
    if (succeeded) return await readFileTextAsync(`${file}.sig`);
    throw signingFailedError(
        keyPath,
        messages.at(-1)?.replace(`${folder.path}/`, "") ?? "no message",
        "Check the path, and the passphrase or PIN. A security key has to be plugged in and touched, and needs OpenSSH 8.2 or newer.",
    );
}

function signingFailedError(keyPath: string, reason: string, remedy: string): PortcullisError {
    return new PortcullisError({
        code: "InvalidConfiguration",
        property: "--ssh-key",
        problem: `ssh-keygen cannot sign with the key ${keyPath} (${reason}); nothing was signed.`,
        remedy,
    });
}
