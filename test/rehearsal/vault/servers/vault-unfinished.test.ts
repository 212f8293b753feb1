/** An initialisation that is not finished, on real servers: it is finished where it was begun, and ends each root token alone. */
import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { PortcullisError } from "../../../../provider/shared/errors";
import { PartialFailure } from "../../../../provider/engine/resource";
import { vaultInitialization } from "../../../../provider/vault/initialization/initialization";
import { pollUntil } from "../../../../tools/services/shared/poll";
import { findOpenBao, findVault } from "../../../../tools/services/vault/programs";
import { callVaultApi, getHealthStatus, initialiseVault } from "../../../../tools/services/vault/vault-calls";
import { foundOrSkip } from "../../../support/shared/skip";
import { VaultApi } from "../../../support/vault/vault-api";
import { checkedInputs, contextOf, type State } from "../../../support/vault/initialization-context";
import type { VaultGate } from "../../../support/vault/vault-gate";
import { rootFromShares, signedIn } from "../../../support/vault/vault-root";
import { useVaultScene, type EmptyNode, type VaultScene } from "../../../support/vault/vault-scene";

const REVOKE = "/v1/auth/token/revoke-orphan";

describe("an initialisation that is not finished", function () {
    this.timeout(180_000);
    let scene: VaultScene;
    useVaultScene(3, (set) => (scene = set));

    const isAmbiguous =
        (words: RegExp) =>
        (error: unknown): boolean => {
            const reason = error instanceof PartialFailure ? error.reason : error;
            return (
                reason instanceof PortcullisError &&
                reason.code === "AmbiguousMatch" &&
                words.test(reason.message)
            );
        };

    const update = (state: State, address: string, more: object = {}, recoveryToken?: string) =>
        vaultInitialization.update(
            state.address,
            state,
            checkedInputs(scene.given(address, more)),
            contextOf(scene.alice, recoveryToken === undefined ? {} : { recoveryToken }),
        );

    /**
     * Stopped before the root token goes: the gate presents nobody's certificate, so that no administrator can sign in,
     * and the cluster can still be asked who it is.
     */
    async function unfinished(): Promise<{ readonly node: EmptyNode; readonly state: State }> {
        const node = await scene.emptyNode();
        const gate = await scene.gate(node.server.url, []);
        const failure: unknown = await vaultInitialization
            .create(checkedInputs(scene.given(gate.url)), contextOf(scene.alice))
            .catch((error: unknown) => error);
        assert.ok(failure instanceof PartialFailure);
        return { node, state: failure.state as State };
    }

    async function isRevoked(address: string, token: string | undefined): Promise<boolean> {
        assert.match(token ?? "", /^s\./);
        return callVaultApi(address, "GET", "auth/token/lookup-self", { token: token ?? "" }).then(
            () => false,
            (error: unknown) => /HTTP 403/.test(String(error)),
        );
    }

    it("is finished at another address of the same cluster, and takes over no other one", async () => {
        const { node, state } = await unfinished();
        assert.match(state.clusterId ?? "", /^[0-9a-f-]{36}$/);
        const foreign = (await scene.emptyNode()).server.url;
        const theirs = await scene.initialised(foreign, { owner: "other/test vault" });
        await assert.rejects(
            update(state, foreign),
            isAmbiguous(/is not the one that this stack initialised/),
        );
        // As of a state whose run could not learn who the cluster is.
        await assert.rejects(
            update({ ...state, clusterId: undefined }, foreign),
            isAmbiguous(/cannot be confirmed to be the one.*Set `address` back to .* for one more run/s),
        );
        await assert.rejects(
            update({ ...state, clusterId: undefined, address: foreign }, foreign),
            isAmbiguous(/is already initialised, by "other\/test vault"/),
        );
        const found = await vaultInitialization.read(foreign, theirs, contextOf(scene.alice));
        assert.deepEqual(found?.state, theirs);
        const done = await update(state, node.server.url);
        assert.equal(done.unfinished, undefined);
        assert.deepEqual(done.encryptedShares, state.encryptedShares);
        assert.ok(await isRevoked(node.server.url, state.unfinished?.rootToken));
    });

    it("is not begun anew at another address, where its shares and its root token would be forgotten", async () => {
        const { state } = await unfinished();
        const empty = (await scene.emptyNode()).server.url;
        await assert.rejects(
            update(state, empty),
            isAmbiguous(/is not the one at .*, whose initialisation was started .*--replace/s),
        );
        assert.equal(await getHealthStatus(empty), 501);
    });

    it("is not begun again where its own address leads to an empty node", async () => {
        const { state } = await unfinished();
        const empty = (await scene.emptyNode()).server.url;
        await assert.rejects(
            update({ ...state, address: empty }, empty),
            isAmbiguous(/is not initialised, although this stack has initialised the cluster .*--replace/),
        );
        assert.equal(await getHealthStatus(empty), 501);
    });

    it("ends with every root token revoked: its own, and one that the holders made meanwhile", async () => {
        const { node, state } = await unfinished();
        const spare = await rootFromShares(node.backDoor, await scene.sharesOf(state));
        const done = await update(state, node.server.url, {}, spare);
        assert.equal(done.unfinished, undefined);
        assert.ok(await isRevoked(node.server.url, spare));
        assert.ok(await isRevoked(node.server.url, state.unfinished?.rootToken));
    });

    it("is finished by a root token that the holders made, where its own was lost with its state, and ends that one", async () => {
        const { node, state } = await unfinished();
        const address = node.server.url;
        const admin = state.unfinished?.rootToken ?? "";
        for (const role of ["administrator-alice", "administrator-team"])
            await callVaultApi(address, "DELETE", `auth/cert/certs/${role}`, { token: admin });
        const made = await rootFromShares(node.backDoor, await scene.sharesOf(state));
        assert.ok(made);
        const { state: done } = await vaultInitialization.create(
            checkedInputs(scene.given(address)),
            contextOf(scene.alice, { recoveryToken: made }),
        );
        assert.deepEqual(done.encryptedShares, state.encryptedShares);
        for (const token of [made, admin]) assert.ok(await isRevoked(address, token));
    });

    /** Every administrator is shut out, and let in again by a run that ends before this call. */
    async function rescueCutOff(path: string): Promise<{
        readonly gate: VaultGate;
        readonly state: State;
        readonly recoveryToken: string;
    }> {
        const node = await scene.emptyNode();
        const gate = await scene.gate(node.server.url);
        const state = await scene.initialised(gate.url);
        const admin = await signedIn(node.server.url, scene.authority, scene.alice, "administrator-alice");
        for (const role of ["administrator-alice", "administrator-team"])
            await callVaultApi(node.server.url, "DELETE", `auth/cert/certs/${role}`, { token: admin });
        const recoveryToken = await rootFromShares(node.backDoor, await scene.sharesOf(state));
        assert.ok(recoveryToken);
        gate.reset();
        gate.shutBefore = path;
        const error: unknown = await vaultInitialization
            .update(
                gate.url,
                state,
                checkedInputs(scene.given(gate.url)),
                contextOf(scene.alice, { patienceMs: 400, recoveryToken }),
            )
            .catch((reason: unknown) => reason);
        assert.ok(error instanceof PortcullisError);
        assert.ok(!error.message.includes(recoveryToken));
        gate.shutBefore = undefined;
        gate.reset();
        return { gate, state, recoveryToken };
    }

    for (const path of [REVOKE, "/v1/sys/storage/raft/autopilot/configuration"])
        it(`shows a root token that a rescue has left, and ends it without having it: cut off before ${path}`, async () => {
            const { gate, state, recoveryToken } = await rescueCutOff(path);
            assert.equal(await isRevoked(gate.target, recoveryToken), false);
            const found = await vaultInitialization.read(gate.url, state, contextOf(scene.alice));
            assert.ok(found);
            assert.ok(found.state.drifted.includes("rootToken"));
            assert.deepEqual(await update(found.state, gate.url), state);
            assert.ok(await isRevoked(gate.target, recoveryToken));
            assert.deepEqual(await vaultInitialization.read(gate.url, state, contextOf(scene.alice)), {
                id: gate.url,
                state,
            });
        });

    it("leaves no recovery token that was not needed after all", async () => {
        const node = await scene.emptyNode();
        const state = await scene.initialised(node.server.url);
        const spare = await rootFromShares(node.backDoor, await scene.sharesOf(state));
        assert.deepEqual(await update(state, node.server.url, {}, spare), state);
        assert.ok(await isRevoked(node.server.url, spare));
    });
});

for (const [product, findProgram] of Object.entries({ openbao: findOpenBao, vault: findVault }))
    describe(`the adoption of ${product} with a root token that others have tokens from`, function () {
        this.timeout(180_000);
        let scene: VaultScene;
        useVaultScene(3, (set) => (scene = set));

        /** Sets up a server by hand. Another one holds its seal key, which suits both products. */
        async function setUp(test: Mocha.Context) {
            const { url: sealUrl } = (await scene.emptyNode({ tls: undefined })).server;
            const { token: sealToken } = await initialiseVault(sealUrl);
            await new VaultApi(sealUrl, sealToken).ok("POST", "sys/mounts/transit", { type: "transit" });
            const seal = `seal "transit" {\n address = "${sealUrl}"\n token = "${sealToken}"\n key_name = "seal"\n mount_path = "transit/"\n}`;
            const program = foundOrSkip(test, await findProgram());
            const { url } = (await scene.emptyNode({ program, seal, extraConfig: "" })).server;
            const { token: recoveryToken } = await initialiseVault(url);
            const root = new VaultApi(url, recoveryToken);
            await root.ok("POST", "sys/mounts/pki", { type: "pki" });
            await root.ok("POST", "pki/root/generate/internal", { common_name: "CA", key_type: "ec" });
            const role = { allow_any_name: true, generate_lease: true, ttl: "1h", key_type: "ec" };
            await root.ok("POST", "pki/roles/shop", role);
            const policy = 'path "*" { capabilities = ["read", "update", "list", "sudo"] }';
            await root.ok("POST", "sys/policies/acl/shop", { policy });
            const create = async (parent: VaultApi, more: object = {}) =>
                parent.as(
                    (await parent.call("POST", "auth/token/create", { policies: ["shop"], ...more })).token ??
                        "",
                );
            const child = await create(root, { period: "720h" });
            const holders = {
                root,
                child,
                grandchild: await create(child),
                batch: await create(root, { type: "batch" }),
            };
            const serials = new Map<string, unknown>();
            for (const [name, holder] of Object.entries(holders))
                serials.set(
                    name,
                    (await holder.ok("POST", "pki/issue/shop", { common_name: name })).serial_number,
                );
            const gate = await scene.gate(url);
            const auditDevices = [{ path: "file", type: "file", options: { file_path: "discard" } }];
            const more = { product, nodes: 1, adopt: true, ...(product === "vault" && { auditDevices }) };
            const adopt = (token?: string) =>
                vaultInitialization.create(
                    checkedInputs(scene.given(gate.url, more)),
                    contextOf(scene.alice, { patienceMs: 1_000, recoveryToken: token }),
                );
            const listWorking = async () => {
                const names = [];
                for (const [name, holder] of Object.entries(holders))
                    if ((await holder.call("GET", "auth/token/lookup-self")).status === 200) names.push(name);
                return names;
            };
            /** Lists the holders whose certificate has gone with its lease. */
            const listRevoked = async () => {
                const { keys = [] } = (await child.call("LIST", "pki/certs/revoked")).data;
                return [...serials].flatMap(([name, serial]) => ([keys].flat().includes(serial) ? name : []));
            };
            const assertEndedAlone = async () => {
                assert.deepEqual(await listWorking(), ["child", "grandchild"]);
                await pollUntil(
                    "the leases have ended",
                    30_000,
                    async () => (await listRevoked()).length >= 2,
                );
                assert.deepEqual(await listRevoked(), ["root", "batch"]);
            };
            return { root, recoveryToken, gate, adopt, listWorking, listRevoked, assertEndedAlone };
        }

        it("keeps their tokens and leases", async function () {
            const { recoveryToken, adopt, assertEndedAlone } = await setUp(this);
            await adopt(recoveryToken);
            await assertEndedAlone();
            await adopt(recoveryToken);
        });

        it("keeps them after a crash, by asking for the token again", async function () {
            const { recoveryToken, gate, adopt, listWorking, assertEndedAlone } = await setUp(this);
            gate.shutBefore = REVOKE;
            await assert.rejects(adopt(recoveryToken), { code: "Unreachable" });
            gate.shutBefore = undefined;
            gate.reset();
            await assert.rejects(adopt(), /Set PORTCULLIS_VAULT_RECOVERY_TOKEN to that root token/);
            assert.equal((await listWorking()).length, 4);
            await adopt(recoveryToken);
            await assertEndedAlone();
        });

        it("ends nothing of theirs if it gets a new root token, even after a crash", async function () {
            const { root, gate, adopt, listWorking, listRevoked } = await setUp(this);
            // Tokens of the same second may be its children.
            const second = Math.floor(Date.now() / 1_000);
            await pollUntil("the next second", 30_000, () => Date.now() / 1_000 >= second + 1);
            const fresh = { policies: ["root"], no_parent: true, ttl: "8h" };
            const { token = "" } = await root.call("POST", "auth/token/create", fresh);
            gate.shutBefore = REVOKE;
            await assert.rejects(adopt(token), { code: "Unreachable" });
            gate.shutBefore = undefined;
            gate.reset();
            await adopt();
            assert.equal((await root.as(token).call("GET", "auth/token/lookup-self")).status, 403);
            assert.deepEqual([(await listWorking()).length, await listRevoked()], [4, []]);
        });
    });
