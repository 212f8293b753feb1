/** Sets up real OpenBao nodes for tests of `portcullis status --live`. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ExportedResource } from "../../../provider/engine/state/exported-state";
import { VaultApi } from "../vault/vault-api";
import { signedIn } from "../vault/vault-root";
import { useVaultScene, type VaultScene } from "../vault/vault-scene";

export const toResource = (outputs: object): ExportedResource => ({
    urn: "urn:pulumi:test::project::portcullis:vault:VaultInitialization::main",
    type: "portcullis:vault:VaultInitialization",
    name: "main",
    outputs: { ...outputs },
    isPendingDelete: false,
});

/** Registers the scene's hooks. */
export function useLiveVault(onScene: (scene: VaultScene) => void) {
    let scene: VaultScene;
    useVaultScene(3, (set) => {
        scene = set;
        onScene(set);
    });

    function writeFile(name: string, text: string): string {
        const path = join(scene.directory, name);
        writeFileSync(path, text, { mode: 0o600 });
        return path;
    }
    const asAlice = () => ({
        VAULT_CLIENT_CERT: writeFile("alice.pem", scene.alice.certificatePem),
        VAULT_CLIENT_KEY: writeFile("alice.key", scene.alice.privateKeyPem),
    });
    async function initialise() {
        const { server } = await scene.emptyNode();
        const state = await scene.initialised(server.url, { nodes: 1 });
        const token = await signedIn(server.url, scene.authority, scene.alice, "administrator-alice");
        return { server, state, token, admin: new VaultApi(server.url, token) };
    }

    return { writeFile, asAlice, initialise };
}
