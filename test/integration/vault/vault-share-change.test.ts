/** Changes of recovery shares on a real OpenBao. Shares count as live only if they make a root token. */
import assert from "node:assert/strict";
import { Readable } from "node:stream";
import { beforeEach, describe, it } from "mocha";
import { z } from "zod";
import { sendSnapshot } from "../../../cli/vault/snapshot/restore/send";
import { PartialFailure } from "../../../provider/engine/resource";
import { createVaultAgent } from "../../../provider/vault/client/transport";
import { describeInitializationAccess } from "../../../provider/vault/initialization/access";
import { vaultInitialization } from "../../../provider/vault/initialization/initialization";
import type { ShareDelivery } from "../../../provider/vault/initialization/record";
import { pollUntil } from "../../../tools/services/shared/poll";
import { callVaultApi, sendVaultRequest } from "../../../tools/services/vault/vault-calls";
import { checkedInputs, contextOf, type State } from "../../support/vault/initialization-context";
import { submitShares } from "../../support/vault/share-holders";
import { rootFromShares, signedIn } from "../../support/vault/vault-root";
import { useVaultScene, type EmptyNode, type VaultScene } from "../../support/vault/vault-scene";
import { toText } from "../../support/shared/results";

const ROTATION = "sys/rotate/recovery";
const responseSchema = z.object({ data: z.record(z.string(), z.unknown()) });

describe("a change of recovery shares", function () {
    let scene: VaultScene;
    let node: EmptyNode;
    let state: State;
    let inputs: ReturnType<typeof checkedInputs>;
    let log = "";

    useVaultScene(5, (set) => (scene = set));
    beforeEach(async () => {
        node = await scene.emptyNode();
        declare([0, 1, 2]);
        await create();
    });

    function declare(holders: readonly number[], more: object = {}): void {
        const pgpKeys = holders.map((index) => scene.pgp.holders[index]?.publicKey);
        inputs = checkedInputs(scene.given(node.server.url, { nodes: 1, pgpKeys, ...more }));
    }
    const context = () => ({
        ...contextOf(scene.alice),
        log: (message: Parameters<typeof toText>[0]) => (log += toText(message)),
    });
    const preview = () => vaultInitialization.diff(state, inputs, new Date());
    const create = async () => ({ state } = await vaultInitialization.create(inputs, context()));
    const refresh = async () =>
        (state = (await vaultInitialization.read("", state, context()))?.state ?? state);
    async function up(): Promise<State> {
        log = "";
        assert.notDeepEqual(preview().changed, [], "the engine would not update");
        return (state = await vaultInitialization.update("", state, inputs, context()));
    }
    const signIn = () => signedIn(node.server.url, scene.authority, scene.alice, "administrator-alice");
    const call = async (method: string, path: string, body?: object) =>
        responseSchema.parse(
            await callVaultApi(node.server.url, method, path, { token: await signIn(), body }),
        ).data;
    const decrypt = ({ encryptedShares = [], pgpFingerprints = [] }: ShareDelivery = {}) =>
        Promise.all(
            encryptedShares.map((share, index) => {
                const holder = scene.pgp.holders.find(
                    ({ fingerprint }) => fingerprint === pgpFingerprints[index],
                );
                assert.ok(holder);
                return holder.decrypt(share);
            }),
        );
    const consent = async (count = 2) => submitShares(state, (await decrypt(state)).slice(-count));
    const verify = async (count = 2) => submitShares(state, (await decrypt(state.shareChange)).slice(-count));
    const makeRoot = async (delivery?: ShareDelivery) =>
        rootFromShares(node.backDoor, await decrypt(delivery));
    async function completeChange(update: () => Promise<unknown> = up): Promise<void> {
        await update();
        await consent();
        await update();
        await verify();
        await update();
        await assertSettled();
    }
    async function assertSettled(): Promise<void> {
        assert.ok(await makeRoot(state));
        assert.deepEqual(
            await decrypt(await call("GET", "portcullis/initialization")).then((shares) => shares.sort()),
            (await decrypt(state)).sort(),
        );
        assert.deepEqual(preview(), { changed: [], replaces: [] });
        assert.deepEqual({ ...state }, await refresh());
    }

    it("adds and removes a holder, with a new threshold, and shows only the live shares meanwhile", async () => {
        const initial = state;
        const describeRecovery = () =>
            describeInitializationAccess("v", inputs, state)?.gates[0]?.recovery ?? "";
        declare([0, 1, 2, 3]);
        assert.match(
            toText(preview().note),
            /1 gains access, 3 unchanged\n\+ holder-4 [^]*4 new ones, of which a recovery needs 3\./,
        );
        await up();
        assert.match(describeRecovery(), /2 of the 3/);
        assert.match(toText(preview().note), /need consent\. 2 of today's/);
        const [first = "", second = ""] = await decrypt(state);
        await submitShares(state, [first]);
        await callVaultApi(state.address, "POST", "auth/token/revoke", {
            token: await signIn(),
            body: { token: state.shareChange?.token },
        });
        await submitShares(await up(), [second]);
        await assert.rejects(submitShares({ ...state, shareStep: "verification" }, [first]), /HTTP 403/);
        const verifying = await up();
        assert.match(toText(preview().note), /need verification\. 3 of the new/);
        assert.ok(await makeRoot(state));
        await verify(3);
        assert.ok(await makeRoot(await refresh()));
        await up();
        await assertSettled();
        assert.match(describeRecovery(), /3 of the 4/);
        await assert.rejects(submitShares(verifying, [first]), /HTTP 403/);
        await assert.rejects(makeRoot(initial), /HTTP 400/);

        declare([4, 3, 2]);
        assert.match(
            toText(preview().note),
            /warning: 3 of today's holders must consent, but only 2 would remain/,
        );
        const { encryptedShares } = state;
        assert.deepEqual((await up()).encryptedShares, encryptedShares);
        await consent(3);
        await up();
        await verify();
        await up();
        await assertSettled();
        assert.deepEqual(
            state.formerShares?.map(({ count }) => count),
            [3, 4],
        );
    });

    it("goes back before or after the verification, and makes no new shares for a new order or an unusable key", async () => {
        const initial = state;
        declare([0, 1, 3]);
        await up();
        await consent();
        await up();
        declare([0, 1, 2]);
        assert.match(toText(preview().note), /cancels the change/);
        assert.deepEqual(await up(), initial);
        assert.equal((await call("GET", `${ROTATION}/init`)).started, false);
        await assert.rejects(call("GET", `${ROTATION}/backup`), /no backed-up keys/);

        declare([], { pgpKeys: [...(inputs.pgpKeys ?? []), scene.pgp.signOnly] });
        await assert.rejects(up(), /Cannot encrypt to the PGP key/);
        declare([2, 1, 0]);
        assert.deepEqual((await up()).encryptedShares, initial.encryptedShares?.toReversed());
        await assertSettled();

        declare([0, 1, 3]);
        await up();
        await consent();
        await up();
        await verify();
        declare([0, 1, 2]);
        assert.equal((await up()).shareStep, "consent");
        assert.ok(await makeRoot(state));
    });

    it("survives a run that ends after any write, a dropped attempt, and a lost state", async () => {
        const gate = await scene.gate(node.server.url);
        let writesLeft = 0;
        gate.intercept(({ method, url = "" }) => {
            const isWrite =
                method !== "GET" && /rotate|portcullis\/|share-holder|token\/(create|revoke)$/.test(url);
            if (!isWrite || --writesLeft !== 0) return undefined;
            return (_answer, outgoing) => void outgoing.writeHead(400).end();
        });
        // The first two writes record the update of the configuration, which leaves nothing to save if it fails.
        for (const write of [1, 2, 3, 4, 5, 6, 7]) {
            declare([0, 1, 2], { address: gate.url, shareGeneration: write + 1 });
            await completeChange(async () => {
                writesLeft = write;
                // As after a kill, nothing of this run is saved.
                const result = await vaultInitialization
                    .update("", state, inputs, context())
                    .catch((error: unknown) => error);
                assert.equal(result instanceof Error, writesLeft <= 0);
                assert.equal(result instanceof PartialFailure, write > 2 && writesLeft <= 0);
                writesLeft = 0;
                await up();
            });
            assert.equal(state.formerShares?.length, write);
        }

        // With the same holders, only the stored key tells a dropped attempt from a verified one.
        declare([0, 1, 2], { shareGeneration: 9 });
        await up();
        await consent();
        await up();
        await callVaultApi(state.address, "DELETE", `${ROTATION}/init`, { token: await signIn() });
        await up();
        assert.match(log, /dropped the change/);
        await consent();
        await up();
        await verify();
        await create();
        assert.ok(await makeRoot(state));
        await up();
        await assertSettled();
    });

    it("withdraws shares that were replaced by hand, and lets their new holders consent", async () => {
        declare([0, 1, 3]);
        const { nonce } = await call("POST", `${ROTATION}/init`, {
            secret_shares: 3,
            secret_threshold: 2,
            pgp_keys: inputs.pgpKeys,
        });
        const [first, second] = await decrypt(state);
        await call("POST", `${ROTATION}/update`, { nonce, key: first });
        const made = await call("POST", `${ROTATION}/update`, { nonce, key: second });
        const texts = z.array(z.string());
        const byHand = await decrypt({
            encryptedShares: texts.parse(made.keys_base64),
            pgpFingerprints: texts.parse(made.pgp_fingerprints),
        });

        // Earlier releases made the program keep the leaver, who must not be offered a share now.
        declare([0, 1, 2]);
        assert.equal((await refresh()).encryptedShares, undefined);
        assert.equal((await up()).shareStep, undefined);
        assert.equal((await call("GET", "portcullis/initialization")).encryptedShares, undefined);
        assert.deepEqual(preview().changed, []);
        assert.match(toText(preview().note), /replaced outside this stack/);

        declare([0, 1, 3], { shareGeneration: 2 });
        await submitShares(await up(), byHand.slice(1));
        await up();
        await verify();
        await up();
        await assertSettled();
    });

    it("keeps the shares of an older snapshot, and replaces them again after a restore", async () => {
        const initial = state;
        const { bytes } = await sendVaultRequest(`${state.address}/v1/sys/storage/raft/snapshot`, "GET", {
            token: await signIn(),
        });
        declare([0, 1, 2], { shareGeneration: 2 });
        await completeChange();
        const connection = { target: state, agent: createVaultAgent({ ...state, keepAlive: false }) };
        await sendSnapshot(connection, await signIn(), {
            chunks: Readable.from([bytes]),
            size: bytes.length,
        });
        let recoveryToken: string | undefined;
        await pollUntil("the old shares work", 30_000, async () => {
            recoveryToken = await makeRoot(state.formerShares?.[0]);
            return recoveryToken !== undefined;
        });
        state = await vaultInitialization.update(
            "",
            state,
            inputs,
            contextOf(scene.alice, { recoveryToken }),
        );
        assert.deepEqual((await refresh()).encryptedShares, initial.encryptedShares);
        await completeChange();
        await assert.rejects(makeRoot(initial), /HTTP 400/);
    });
});
