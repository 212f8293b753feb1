/** A token gets no PIN that would leak or waste one of its few attempts, and a file without a private key signs nothing. */
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, it, jest } from "@jest/globals";
import { openOrCreateSigner, openSigner } from "../../../../../cli/pki/signing/signing-key";
import { useEnvironment, useTemporaryFolders } from "../../../cleanup";
import { mockTerminal } from "../../shared/fake-terminal";

const [createFolder, setVariable] = [useTemporaryFolders(), useEnvironment()];
afterEach(() => void jest.restoreAllMocks());

it.each([
    ["does not begin with pkcs11:", "token=root", "", false],
    ["contains the PIN", "pkcs11:token=root?pin-value=471108", "", false],
    ["no PIN was tried", "pkcs11:token=root?pin-source=FILE", "471108 \n", false],
    ["no PIN was tried", "pkcs11:token=root?pin-source=FILE", "471108\n471108", false],
    ["the token is unplugged", "pkcs11:token=root?pin-source=FILE", "471108\n", true],
])("refuses without showing the PIN: %s", async (reason, uri, pin, isStarted) => {
    const folder = createFolder();
    // This stand-in prints its arguments, which every user of a machine can read.
    const script = '#!/bin/sh\n: > "$PATH/started"\necho "the token is unplugged: $*" >&2\nexit 1\n';
    writeFileSync(join(folder, "openssl"), script, { mode: 0o700 });
    writeFileSync(join(folder, "pin"), pin);
    setVariable("PATH", folder);
    const message = await openSigner({ pkcs11Uri: uri.replace("FILE", join(folder, "pin")) }).catch(String);
    expect(message).toContain(reason);
    expect(message).not.toContain("471108");
    expect(existsSync(join(folder, "started"))).toBe(isStarted);
});

it("says that openssl is missing", async () => {
    setVariable("PATH", createFolder());
    await expect(openSigner({ pkcs11Uri: "pkcs11:token=root" })).rejects.toThrow("openssl cannot be started");
});

it("refuses a public key", async () => {
    const key = join(createFolder(), "key.pub");
    writeFileSync(key, "-----BEGIN PUBLIC KEY-----\n");
    await expect(openSigner({ key }, true)).rejects.toThrow("contains no PEM private key");
});

it("creates no key if the repeated passphrase differs", async () => {
    const key = join(createFolder(), "root.key");
    const answers = ["correct horse battery", "correct house battery"];
    mockTerminal(createFolder(), () => answers.shift());
    await expect(openOrCreateSigner({ key }, "EC-P256")).rejects.toThrow("passphrases differ");
    expect(existsSync(key)).toBe(false);
});
