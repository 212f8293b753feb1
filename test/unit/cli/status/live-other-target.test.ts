/** Tests that `status --live` gives no verdict on another OUTSCALE account or Vault, and sends no token in plain text. */
import { expect, test } from "@jest/globals";
import { checkSignIn } from "../../../../cli/status/live/vault/sign-in";
import { startOutscaleEmulator } from "../../../../emulators/outscale";
import { toExportedState } from "../../../../provider/engine/exported-state";
import { assertFinding, runChecks } from "../../../support/status/findings";
import { readReleasedState } from "../../../support/status/released-states";

const exportResource = (type: string, outputs: Record<string, unknown> = {}) => ({
    urn: `urn:pulumi:prod::platform::${type}::it`,
    type,
    name: "it",
    outputs,
    isPendingDelete: false,
});

test("the rules of another OUTSCALE account are unknown, not deleted", async () => {
    const { resources } = toExportedState(readReleasedState("readme"), "state");
    const other = await startOutscaleEmulator();
    try {
        const findings = await runChecks(resources, {
            OSC_ACCESS_KEY: other.accessKey,
            OSC_SECRET_KEY: other.secretKey,
            OSC_ENDPOINT_API: other.endpoint,
            OSC_CA_FILE: other.caFile,
        });
        assertFinding(findings, "account drift", "unknown", /stack's account/);
    } finally {
        await other.stop();
    }
});

test("an auth method of the same name in another Vault is not compared", async () => {
    const mount = exportResource("vault:index/authBackend:AuthBackend", { path: "oidc", accessor: "ours" });
    const read = () => Promise.resolve({ "oidc/": { accessor: "theirs" } });
    await expect(checkSignIn([mount], read)).rejects.toThrow("may be another cluster");
});

test("a Vault without TLS is not asked", async () => {
    const pki = exportResource("portcullis:index:VaultPki");
    const policy = { ...exportResource("vault:index/policy:Policy"), parent: pki.urn };
    const findings = await runChecks([pki, policy], {
        VAULT_ADDR: "http://127.0.0.1:1",
        VAULT_TOKEN: "token",
    });
    assertFinding(findings, "it drift", "unknown", /does not begin with https/);
});
