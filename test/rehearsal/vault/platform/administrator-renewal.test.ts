/** Renews the certificate of the Vault example's administrator with the manual's commands, on a real server. */
import { after, before, describe, it } from "mocha";
import { BUILDING } from "../../../support/kubernetes/kubernetes";
import { OPENING, skipWherePlain } from "../../../support/shared/deployment";
import { requireProviders } from "../../../support/shared/providers";
import { assertHidden } from "../../../support/shared/secrets";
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

    it("gets a new certificate in two steps, and neither key is in the state", async () => {
        await platform.renewAdministrator();
        assertHidden(platform.secrets, [["the state", JSON.stringify(await platform.stack.exportState())]]);
    });
});
