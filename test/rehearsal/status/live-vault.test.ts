/** `portcullis status --live` on a cluster that loses nodes, and on the AppRoles that the real provider has created. */
import * as pulumi from "@pulumi/pulumi";
import { Provider } from "@pulumi/vault/provider";
import { describe, it } from "mocha";
import { toExportedState } from "../../../provider/engine/state/exported-state";
import { VaultPki } from "../../../sdk/vault";
import { TEST_SERVER } from "../../../tools/services/pki/openssl-authority";
import { pollUntil } from "../../../tools/services/shared/poll";
import { renderStaticSeal } from "../../../tools/services/vault/seals";
import { initialiseVault } from "../../../tools/services/vault/vault-calls";
import { requireProviders } from "../../support/shared/providers";
import { assertFinding, runChecks, type Findings } from "../../support/status/findings";
import { toResource, useLiveVault } from "../../support/status/live-vault";
import { VaultApi } from "../../support/vault/vault-api";
import { signedIn } from "../../support/vault/vault-root";
import type { VaultScene } from "../../support/vault/vault-scene";
import { openVaultStack } from "../../support/vault/vault-stack";

describe("the live status of Vault's nodes and AppRoles", function () {
    this.timeout(600_000);
    let scene: VaultScene;
    const { writeFile, asAlice, initialise } = useLiveVault((set) => (scene = set));

    it("counts three nodes, also through a standby, and finds one that stops, and then the lost quorum", async () => {
        const startNode = async (id: string, join = "") => {
            const extraTiming = 'autopilot_update_interval = "500ms"\nautopilot_reconcile_interval = "1s"';
            const seal = renderStaticSeal(scene.directory);
            return (await scene.emptyNode({ id, seal, join: `${extraTiming}\n${join}` })).server;
        };
        const one = await startNode("one");
        const state = await scene.initialised(one.url, { nodes: 3, serverName: TEST_SERVER });
        const admin = new VaultApi(
            one.url,
            await signedIn(one.url, scene.authority, scene.alice, "administrator-alice"),
        );
        await admin.ok("POST", "sys/storage/raft/autopilot/configuration", {
            server_stabilization_time: "1s",
        });
        const join = `retry_join {
            leader_api_addr       = "${one.url}"
            leader_tls_servername = "${TEST_SERVER}"
            leader_ca_cert_file   = "${scene.authority.certificate}"
        }`;
        const [two, three] = [await startNode("two", join), await startNode("three", join)];
        /** Asks the standby until the cluster's health reads like this. */
        const waitForHealth = async (text: RegExp): Promise<Findings> => {
            let findings: Findings = new Map();
            await pollUntil(`the health matches ${String(text)}`, 90_000, async () => {
                findings = await runChecks([toResource({ ...state, address: two.url })], asAlice());
                return text.test(findings.get("main health")?.text ?? "");
            });
            return findings;
        };

        const whole = await waitForHealth(/3 of 3\. Failures that the cluster can survive: 1\./);
        for (const topic of ["health", "version", "drift"]) assertFinding(whole, `main ${topic}`, "ok");
        await three.end("SIGKILL");
        assertFinding(
            await waitForHealth(/2 of 3/),
            "main health",
            "attention",
            /survive: 0\. Not healthy: three\./,
        );
        await one.end("SIGKILL");
        assertFinding(await waitForHealth(/lost its quorum/), "main health", "attention", /Vault's quorum/);
    });

    it("compares the AppRoles that the real provider has created, and the remedy restores them", async function () {
        await requireProviders(this, "vault");
        const { server, state, token, admin } = await initialise();
        const address = server.url;
        const caCertFile = writeFile("ca.pem", scene.authority.certificatePem);
        const program = () => {
            const providers = [new Provider("vault", { address, caCertFile, token: pulumi.secret(token) })];
            const args = { address, commonName: "Issuer", organization: "Example", country: "FR" };
            const certManager = { boundCidrs: ["10.0.0.0/16", "127.0.0.1"] };
            new VaultPki("pki", { ...args, domains: ["apps.example.org"], certManager }, { providers });
            return Promise.resolve({});
        };
        const stack = await openVaultStack(program, { directory: scene.directory });
        await stack.up();
        const { resources } = toExportedState(await stack.exportState(), "state");
        const withToken = { VAULT_ADDR: address, VAULT_CACERT: caCertFile, VAULT_TOKEN: token };
        assertFinding(await runChecks(resources, withToken), "pki drift", "ok");
        assertFinding(await runChecks([...resources, toResource(state)], asAlice()), "pki drift", "ok");

        const other = (await scene.emptyNode()).server.url;
        const elsewhere = {
            ...withToken,
            VAULT_ADDR: other,
            VAULT_TOKEN: (await initialiseVault(other)).token,
        };
        assertFinding(
            await runChecks(resources, elsewhere),
            "pki drift",
            "unknown",
            /may be another cluster/,
        );

        const role = resources.find(({ name }) => name === "pki-cert-manager")?.outputs ?? {};
        const path = `auth/${String(role.backend)}/role/${String(role.roleName)}`;
        await admin.ok("POST", path, { secret_id_bound_cidrs: ["10.0.0.0/8", "127.0.0.1/32"] });
        const change = /has gained 10\.0\.0\.0\/8, and lost 10\.0\.0\.0\/16 in secret_id_bound_cidrs/;
        assertFinding(
            await runChecks(resources, withToken),
            "pki drift",
            "attention",
            change,
            /up --refresh/,
        );
        await stack.up({ refresh: true });
        assertFinding(await runChecks(resources, withToken), "pki drift", "ok");
    });
});
