/** Records what a change of recovery shares stores in a real OpenBao and in the state, after each of its updates. */
import { z } from "zod";
import { vaultInitialization } from "../../../../provider/vault/initialization/initialization";
import { callVaultApi } from "../../../../tools/services/vault/vault-calls";
import { checkedInputs, contextOf } from "../../vault/initialization-context";
import { submitShares } from "../../vault/share-holders";
import { signedIn } from "../../vault/vault-root";
import { VaultScene } from "../../vault/vault-scene";
import { writeRecording, type Release } from "./releases";

/** Writes `shares.json`. */
export async function recordShares(release: Release): Promise<void> {
    const scene = await VaultScene.set(3);
    if ("missing" in scene) throw new Error(scene.missing);
    try {
        const { url } = (await scene.emptyNode()).server;
        let state = await scene.initialised(url, { nodes: 1 });
        const inputs = scene.given(url, { nodes: 1, shareGeneration: 2, protect: ["alice"] });
        const token = await signedIn(url, scene.authority, scene.alice, "administrator-alice");
        const update = async () => {
            state = await vaultInitialization.update(
                "",
                state,
                checkedInputs(inputs),
                contextOf(scene.alice),
            );
            const entries: Record<string, unknown> = {};
            for (const path of ["portcullis/shares", "portcullis/initialization"])
                entries[path] = z.looseObject({}).parse(await callVaultApi(url, "GET", path, { token })).data;
            return { state, entries };
        };
        const consent = await update();
        await submitShares(state, (await scene.sharesOf(state)).slice(0, 2));
        const verification = await update();
        const newShares = await scene.sharesOf({
            ...state,
            encryptedShares: state.shareChange?.encryptedShares,
        });
        await submitShares(state, newShares.slice(0, 2));
        const done = await update();
        writeRecording(release, "shares.json", { inputs, steps: { consent, verification, done } });
    } finally {
        await scene.close();
    }
}
