/** `portcullis status --live` on a real OpenBao that VaultInitialization has set up. */
import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { sealVault } from "../../../tools/services/vault/vault-calls";
import { assertFinding, runChecks } from "../../support/status/findings";
import { toResource, useLiveVault } from "../../support/status/live-vault";
import type { VaultScene } from "../../support/vault/vault-scene";

describe("the live status of Vault", function () {
    this.timeout(600_000);
    let scene: VaultScene;
    const { asAlice, initialise } = useLiveVault((set) => (scene = set));

    it("reports health, versions and administrators, but only of the stack's cluster", async () => {
        const { server, state, token, admin } = await initialise();
        const check = (changes: object = {}, environment: Record<string, string> = asAlice()) =>
            runChecks([toResource({ ...state, ...changes })], environment);
        const listTokens = async () =>
            JSON.stringify(await admin.ok("GET", "auth/token/accessors?list=true"));
        const tokens = await listTokens();
        const healthy = await check();
        assertFinding(healthy, "main health", "ok", /Healthy voters: 1 of 1/);
        assertFinding(healthy, "main version", "ok", /All nodes run OpenBao \d+\.\d+/);
        assertFinding(healthy, "main drift", "ok");
        assert.equal(await listTokens(), tokens);

        const incomplete = await check({ nodes: 3 });
        assertFinding(incomplete, "main health", "attention", /Healthy voters: 1 of 3/);
        assertFinding(incomplete, "main version", "ok", /All nodes run OpenBao \d+\.\d+/);
        const anonymous = await check({}, {});
        for (const key of ["main health", "main drift"])
            assertFinding(anonymous, key, "unknown", /VAULT_CLIENT_CERT/);
        const other = await check({ clusterId: "another" });
        for (const key of healthy.keys())
            assertFinding(other, key, "unknown", /not the one that this stack initialised/);

        const certificate = scene.authority.certificatePem;
        await admin.ok("POST", "auth/cert/certs/administrator-team", {
            certificate,
            allowed_common_names: ["mallory"],
            token_bound_cidrs: ["10.0.0.0/8"],
        });
        await admin.ok("DELETE", "auth/cert/certs/node");
        const backDoor = {
            certificate: scene.bob.certificatePem,
            token_policies: ["portcullis-administrator"],
        };
        await admin.ok("POST", "auth/cert/certs/back-door", backDoor);
        await admin.ok("POST", "auth/cert/certs/a-reader", { certificate, token_policies: ["default"] });
        assertFinding(
            await check(),
            "main drift",
            "attention",
            /administrator-team differs in allowed_common_names\. .* differs in token_bound_cidrs\./,
            /The role node was deleted/,
            /back-door, with the policies \[portcullis-administrator\], is not in the program/,
            /`bao delete auth\/cert\/certs\/back-door`\. Run `bao write auth\/cert\/certs\/administrator-team token_bound_cidrs=`/,
        );

        await sealVault(server.url, token);
        const sealed = await check({}, {});
        assertFinding(sealed, "main health", "attention", /is sealed\. Check the node/);
        assertFinding(sealed, "main version", "unknown");
        await server.end("SIGKILL");
        assertFinding(await check(), "main health", "unknown", /refused the connection/);
    });
});
