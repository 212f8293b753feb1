/** Tests that later runs of VaultInitialization touch only their own cluster, and lock no administrator out. */
import { describe, expect, test } from "@jest/globals";
import type { VaultAccess } from "../../../../../provider/vault/client/connect";
import { vaultInitialization } from "../../../../../provider/vault/initialization/initialization";
import type { State } from "../../../../support/vault/initialization-context";
import { answerInTurn, refuse, type Script } from "../scripted-server";
import { STATUS } from "../snapshot/fixture";
import { EMPTY_NODE, LOGIN, OWNER, READ_RECORD, SHARES, SIGNED_IN, useCluster } from "./fixture";

const { vault, isRevoked, listRevokedAccessors, admit, buildInputs, buildState, buildContext } = useCluster();
const update = (state: Partial<State> = {}, changes: object = {}, access: Partial<VaultAccess> = {}) =>
    vaultInitialization.update("id", buildState(state), buildInputs(changes), buildContext(access));
const preview = async (state: Partial<State> = {}, changes: object = {}) =>
    vaultInitialization.verify?.(buildState(state), buildInputs(changes), buildContext());
const refresh = (state: Partial<State>) => vaultInitialization.read("id", buildState(state), buildContext());
/** Returns an address that differs from the declared one, and still leads to the scripted server. */
const getFormerAddress = () => `${vault.target.address}/`;

test.each(Object.entries({ preview, update, refresh }))(
    "%s refuses another cluster at the address",
    async (_title, run) => {
        await expect(run({ clusterId: "first" })).rejects.toThrow(
            "is not the one that this stack initialised",
        );
        expect(vault.listCalls()).toEqual(["GET sys/seal-status"]);
    },
);

test("preview refuses a new address that leads to an empty node", async () => {
    vault.answer({ "GET sys/seal-status": EMPTY_NODE });
    await expect(preview({ address: getFormerAddress() })).rejects.toThrow("is not initialised");
});

test.each<[string, Script]>([
    ["is not initialised", { "GET sys/seal-status": EMPTY_NODE }],
    ["is sealed", { "GET sys/seal-status": { ...STATUS, sealed: true } }],
    ["was removed", { "GET sys/health": { removed_from_cluster: true } }],
    ["cannot find an active node", { [LOGIN]: refuse(500) }],
    ["rejected the administrator", { [LOGIN]: refuse(403) }],
])("nothing is written to a node that %s", async (reason, script) => {
    vault.answer(script);
    await expect(update()).rejects.toThrow(reason);
    expect(vault.listWrites()).toEqual([]);
});

test("a new administrator does not replace somebody else's role", async () => {
    vault.answer({ "GET auth/cert/certs/administrator-bob": { data: { token_policies: ["theirs"] } } });
    await expect(update({}, admit("alice", "bob"))).rejects.toThrow("auth/cert/certs/administrator-bob");
    expect(vault.listWrites()).toEqual([]);
});

test("a refresh of an empty node keeps the resource and its shares", async () => {
    vault.answer({ "GET sys/seal-status": EMPTY_NODE });
    expect((await refresh({}))?.state).toMatchObject({ condition: "uninitialised", encryptedShares: SHARES });
});

describe("administrators", () => {
    test.each(Object.entries({ preview, update }))(
        "%s refuses to replace all of them",
        async (_title, run) => {
            await expect(run({}, admit("bob"))).rejects.toMatchObject({ code: "Lockout" });
            expect(vault.listWrites()).toEqual([]);
        },
    );

    test("one who is removed loses the role, and then the tokens", async () => {
        const state = await update(admit("alice", "bob"));
        expect(vault.listCalls(/^DELETE|revoke-accessor/)).toEqual([
            "DELETE auth/cert/certs/administrator-bob",
            "POST auth/token/revoke-accessor",
        ]);
        expect(listRevokedAccessors()).toEqual(["bob"]);
        expect(state.encryptedShares).toEqual(SHARES);
    });

    test("all are restored, and none removed, if the remaining one can no longer sign in", async () => {
        vault.answer({ [LOGIN]: answerInTurn(SIGNED_IN, refuse(403)) });
        await expect(update(admit("alice", "bob"))).rejects.toMatchObject({ code: "Lockout" });
        expect(vault.listCalls(/^DELETE|revoke-accessor/)).toEqual([]);
        expect(vault.listWrites().at(-1)).toBe("POST auth/cert/certs/administrator-bob");
    });

    test("a role that was changed by hand loses its tokens, except Pulumi's own", async () => {
        vault.answer({ "GET auth/cert/certs/administrator-alice": { data: { certificate: "other" } } });
        await update();
        expect(listRevokedAccessors()).toEqual(["alice"]);
    });

    test.each([
        [["undeclaredAdministrators"], false, 1],
        [["undeclaredAdministrators"], true, 0],
        [[], false, 0],
    ])("with drift %j and adopt: %s, %i undeclared ones are removed", async (drifted, adopt, count) => {
        vault.answer({
            "GET auth/cert/certs": { data: { keys: ["administrator-alice", "administrator-bob"] } },
        });
        await update({ drifted }, { adopt });
        expect(vault.listCalls(/^DELETE/)).toHaveLength(count);
    });

    test("a recovery replaces them, and revokes their tokens and its own", async () => {
        await update(admit("bob"), {}, { recoveryToken: "s.root" });
        expect(vault.listCalls(/^DELETE auth/)).toEqual(["DELETE auth/cert/certs/administrator-bob"]);
        expect(listRevokedAccessors()).toEqual(["bob"]);
        expect(isRevoked("s.root")).toBe(true);
    });
});

describe("after an update that the state does not show", () => {
    const WRITE_RECORD = "POST portcullis/initialization";
    const findDrift = async () =>
        (await vaultInitialization.drift?.("id", buildState(), buildInputs(), buildContext()))?.changed;

    test.each([
        ["was interrupted", 0],
        ["finished, but was not stored", 1],
    ])("a revert removes the administrator of one that %s", async (_title, index) => {
        await update({}, admit("alice", "bob"));
        vault.answer({ [READ_RECORD]: { data: vault.listBodies(WRITE_RECORD)[index] } });
        expect(await findDrift()).toEqual(["drifted"]);
        await update();
        expect(vault.listCalls(/^DELETE/)).toEqual(["DELETE auth/cert/certs/administrator-bob"]);
        expect(listRevokedAccessors()).toEqual(["bob"]);
        vault.answer({ [READ_RECORD]: { data: vault.listBodies(WRITE_RECORD).at(-1) } });
        expect(await findDrift()).toEqual([]);
    });

    test("the record has a role before the cluster has it", async () => {
        await update({}, admit("alice", "bob"));
        expect(vault.listCalls(/^POST (portcullis|auth\/cert\/certs)/)[0]).toBe(WRITE_RECORD);
    });

    test.each<[string, Script]>([
        ["that no update has changed", {}],
        ["that is down", { [LOGIN]: refuse(503) }],
    ])("a cluster %s needs no update", async (_title, script) => {
        vault.answer(script);
        expect(await findDrift()).toEqual([]);
    });
});

test("the nodes' role is removed once it is no longer declared", async () => {
    await update({ node: { authorityPem: vault.target.caCertificatePem, dnsNames: ["vault.example.org"] } });
    expect(vault.listCalls(/^DELETE/)).toEqual(["DELETE auth/cert/certs/node"]);
});

test("a leftover root token is revoked only once the administrator has all permissions", async () => {
    vault.answer({ [READ_RECORD]: { data: { owner: OWNER, complete: false, rootAccessor: "left" } } });
    const healthy = vault.script;
    vault.answer({ "POST sys/capabilities-self": { data: {} } });
    await expect(update()).rejects.toThrow("lacks permissions");
    expect(listRevokedAccessors()).toEqual([]);
    vault.answer(healthy);
    await update();
    expect(listRevokedAccessors()).toEqual(["left"]);
});

describe("a leftover root token, of which the record has only the accessor", () => {
    const leaveBeside = (other: object) => {
        vault.answer({
            [READ_RECORD]: { data: { owner: OWNER, complete: false, rootAccessor: "left" } },
            "GET auth/token/accessors": { data: { keys: ["left", "other"] } },
            "POST auth/token/lookup-accessor": ({ body: { accessor } }) => {
                const token = { path: "auth/token/create", orphan: false, creation_time: 5 };
                if (accessor === "other") return { data: { ...token, ...other } };
                return isRevoked("s.root") || listRevokedAccessors().length > 0
                    ? refuse(403)
                    : { data: token };
            },
        });
    };

    test.each([{ orphan: true }, { creation_time: 4 }])(
        "is revoked beside a token with %j",
        async (other) => {
            leaveBeside(other);
            await update();
            expect(listRevokedAccessors()).toEqual(["left"]);
        },
    );

    test.each<[string, object, Script]>([
        ["a token that may be its child", {}, {}],
        ["a namespace", { orphan: true }, { "GET sys/namespaces": { data: { keys: ["team/"] } } }],
    ])("stays beside %s, until the token itself is given", async (_title, other, script) => {
        leaveBeside(other);
        vault.answer(script);
        await expect(update()).rejects.toThrow(/may have child tokens.*bao token revoke -accessor left/s);
        expect(vault.listBodies("POST portcullis/initialization")).toMatchObject([
            { complete: false, rootAccessor: "left" },
        ]);
        // Pulumi signs in as Alice, who leaves, so this is no recovery.
        await update(admit("alice", "bob"), admit("bob"), { recoveryToken: "s.root" });
        expect([isRevoked("s.root"), listRevokedAccessors()]).toEqual([true, []]);
    });
});

describe("an unfinished initialisation", () => {
    const unfinished = { rootToken: "s.root" };

    test("is finished with the stored root token, and waits for the balancer", async () => {
        const state = await update({ unfinished }, { nodes: 3 });
        expect([state.unfinished, state.encryptedShares]).toEqual([undefined, SHARES]);
        expect(isRevoked("s.root")).toBe(true);
        expect(vault.listCalls(/sys\/leader/)).toHaveLength(30);
    });

    test.each<[string, () => Promise<unknown>, string]>([
        [
            "at another address",
            () => update({ unfinished, clusterId: undefined, address: getFormerAddress() }),
            "cannot be confirmed",
        ],
        ["with lost shares", () => update({ unfinished: { lost: true } }), "shares are lost"],
        ["with other shares", () => update({ unfinished }, { shareGeneration: 2 }), "is unfinished"],
        [
            "with other shares, at preview",
            () => preview({ unfinished }, { shareGeneration: 2 }),
            "is unfinished",
        ],
    ])("is refused %s, before its root token is sent", async (_title, run, reason) => {
        await expect(run()).rejects.toThrow(reason);
        expect(vault.listCalls(/^(?!GET sys\/seal-status)/)).toEqual([]);
    });

    test("does not start over on an empty node", async () => {
        vault.answer({ "GET sys/seal-status": EMPTY_NODE });
        await expect(update({ unfinished })).rejects.toThrow("is not initialised, although");
        expect(vault.listWrites()).toEqual([]);
    });
});

test("a recovery token that was not needed is revoked too", async () => {
    await update({ unfinished: { rootToken: "s.root" } }, {}, { recoveryToken: "s.root-2" });
    expect([isRevoked("s.root"), isRevoked("s.root-2")]).toEqual([true, true]);
});
