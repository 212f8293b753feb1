/** Tests that `status --live` gives no verdict on another OUTSCALE account or Vault, and sends no token in plain text. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "@jest/globals";
import { INITIALIZATION_TOKEN } from "../../../../cli/status/live/vault/api";
import { checkSignIn } from "../../../../cli/status/live/vault/sign-in";
import { Survey } from "../../../../cli/status/live/vault/survey";
import { startOutscaleEmulator } from "../../../../emulators/outscale";
import { toExportedState } from "../../../../provider/engine/state/exported-state";
import { assertFinding, runChecks } from "../../../support/status/findings";
import { readReleasedState } from "../../../support/status/released-states";
import { useTemporaryFolders } from "../../cleanup";
import { useScriptedServer } from "../../provider/vault/scripted-server";

const vault = useScriptedServer();
const createFolder = useTemporaryFolders();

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
    await expect(checkSignIn([mount], new Survey(read, []))).rejects.toThrow("may be another cluster");
});

test("a Vault without TLS is asked only after the opt-in", async () => {
    const pki = exportResource("portcullis:index:VaultPki");
    const policy = { ...exportResource("vault:index/policy:Policy"), parent: pki.urn };
    const environment = { VAULT_ADDR: vault.exposedAddress, VAULT_TOKEN: "token" };
    const findings = await runChecks([pki, policy], environment);
    assertFinding(findings, "it drift", "unknown", /--allow-plain-http/);
    expect(vault.calls).toEqual([]);
    await runChecks([pki, policy], environment, { allowPlainHttp: true });
    expect(vault.calls).toMatchObject([{ line: "GET sys/mounts", token: "token" }]);
});

function exportPki() {
    const pki = exportResource("portcullis:index:VaultPki");
    const children = [
        exportResource("vault:index/policy:Policy", { name: "issuer", policy: "" }),
        exportResource("vault:index/mount:Mount", { path: "pki", accessor: "ours" }),
    ];
    return [pki, ...children.map((child) => ({ ...child, parent: pki.urn }))];
}

const exportCluster = () =>
    exportResource(`portcullis:${INITIALIZATION_TOKEN}`, {
        ...vault.target,
        clusterId: "ours",
        product: "openbao",
        nodes: 1,
    });
const STATUS = { initialized: true, sealed: false, version: "2.6.2", cluster_id: "ours" };

test.each([
    ["token", /may be another cluster/, ["GET sys/mounts"]],
    ["", /No Vault token/, []],
])("the roles in another Vault are unknown, with the token %j", async (token, reason, calls) => {
    vault.answer({ "GET sys/mounts": { data: { "pki/": { accessor: "theirs" } } } });
    const home = createFolder();
    writeFileSync(join(home, "ca.pem"), vault.target.caCertificatePem);
    const findings = await runChecks(exportPki(), {
        HOME: home,
        VAULT_ADDR: vault.target.address,
        VAULT_CACERT: join(home, "ca.pem"),
        VAULT_TOKEN: token,
    });
    assertFinding(findings, "it drift", "unknown", reason);
    expect(vault.listCalls()).toEqual(calls);
});

test("another cluster at the same address gets no verdict", async () => {
    vault.answer({ "GET sys/seal-status": { ...STATUS, cluster_id: "theirs" } });
    const findings = await runChecks([exportCluster()], {});
    for (const topic of ["health", "version", "drift"])
        assertFinding(findings, `it ${topic}`, "unknown", /not the one that this stack initialised/);
});

test("the user's token is not sent to an address from the state", async () => {
    vault.answer({ "GET sys/seal-status": STATUS });
    const findings = await runChecks([...exportPki(), { ...exportCluster(), name: "cluster" }], {
        VAULT_TOKEN: "token",
    });
    assertFinding(findings, "it drift", "unknown", /No client certificate/);
    expect(vault.calls.filter(({ token }) => token !== undefined)).toEqual([]);
});
