/** Renews the certificate of the Vault example's administrator with the manual's commands, on a real server. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { BUILDING } from "../../../support/kubernetes/kubernetes";
import { OPENING, skipWherePlain } from "../../../support/shared/deployment";
import { shellBlocks } from "../../../support/shared/pages";
import { requireProviders } from "../../../support/shared/providers";
import { assertHidden } from "../../../support/shared/secrets";
import { createAdministrator } from "../../../support/vault/production-files";
import { VaultPlatform } from "../../../support/vault/vault-platform";

describe("the administrator of the Vault example", function () {
    this.timeout(OPENING + BUILDING);
    let platform: VaultPlatform;

    before(async function () {
        skipWherePlain(this);
        await requireProviders(this, "vault");
        platform = await VaultPlatform.open(this);
        await platform.openStack();
        const { outputs } = await platform.up();
        // As the component declares its output.
        await platform.sign(outputs.requests?.value as Record<"intermediate" | "server", string>);
        platform.introduce();
        await platform.up();
    });
    after(() => (platform as VaultPlatform | undefined)?.close());

    it("lets a pull request preview a change with a throwaway certificate, and still refuses a lock-out", async () => {
        const { directory: cwd, stack } = platform;
        execFileSync("sh", ["-ec", shellBlocks("docs/operate/vault.md", "Deploy from a pipeline")[0] ?? ""], {
            cwd,
            stdio: "pipe",
        });
        const environment = {
            VAULT_CLIENT_CERT: join(cwd, "ci.pem"),
            VAULT_CLIENT_KEY: join(cwd, "ci-key.pem"),
            INTERMEDIATE_PASSPHRASE: "",
        };
        const { edit } = platform;
        await stack.preview({ environment, expectNoChanges: true });
        const added = JSON.stringify({ name: "ci", certificateFile: "ci.pem" });
        platform.handIn("ci.pem", (await createAdministrator("ci")).certificatePem);
        platform.edit = (source) =>
            source
                .replace('"administrator.pem" }', `$&, ${added}`)
                .replace("issuer: { workloads", 'issuer: { leafLifetime: "30d", workloads');
        assert.ok("update" in (await stack.preview({ environment })).changes);
        platform.edit = (source) => source.replace("administrator.pem", "ci.pem");
        await assert.rejects(stack.preview({ environment }), /initialization\.(allowLockout|protect)/);
        platform.edit = edit;
    });

    it("gets a new certificate in two steps, and neither key is in the state", async () => {
        await platform.renewAdministrator();
        assertHidden(platform.secrets, [["the state", JSON.stringify(await platform.stack.exportState())]]);
    });
});
