/** Tests that `portcullis ssh` refuses a Vault without TLS before it sends a token. */
import { expect, test } from "@jest/globals";
import { openVaultSigner } from "../../../../../cli/ssh/access/vault-signer";
import { useFakeAws } from "../../aws/fake-aws";

useFakeAws();

test("an http:// address is refused", async () => {
    const signer = { mounts: "ssh", tableArn: "arn:aws:dynamodb:eu-west-3:123456789012:table/workers" };
    const source = openVaultSigner(signer, { VAULT_ADDR: "http://127.0.0.1:1", VAULT_TOKEN: "token" });
    await expect(source.read()).rejects.toThrow("does not begin with https://");
});
