/** The key of a plain `openssl req -x509 -nodes` has no passphrase that `sign` could ask for. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "@jest/globals";
import { openSigner } from "../../../../../cli/pki/signing/signing-key";
import { generatePrivateKey } from "../../../../../provider/pki/x509/keys";
import { useTemporaryFolders } from "../../../cleanup";

const createFolder = useTemporaryFolders();

test("an unencrypted key is refused before a passphrase is needed", async () => {
    const key = join(createFolder(), "root.key");
    writeFileSync(key, await generatePrivateKey("EC-P256"));
    await expect(openSigner({ key, passphraseVariable: "UNSET_PASSPHRASE" })).rejects.toThrow(/encrypt/i);
});
