/** Tests when VaultInitialization initialises or takes over a cluster, and when it gives up the root token. */
import { afterEach, beforeEach, describe, expect, jest, test } from "@jest/globals";
import { install } from "@sinonjs/fake-timers";
import type { VaultAccess } from "../../../../../provider/vault/client/connect";
import { vaultInitialization } from "../../../../../provider/vault/initialization/initialization";
import { openShareSecrets } from "../../../../../provider/vault/initialization/share-secrets";
import { HOLDER_A, HOLDER_B, SIGN_ONLY } from "../../../../support/pki/pgp-keys";
import { answerInTurn, refuse, Reply, type Script } from "../scripted-server";
import { STATUS } from "../snapshot/fixture";
import {
    catchPartialFailure,
    EMPTY_NODE,
    LOGIN,
    OWNER,
    READ_RECORD,
    SHARES,
    SIGNED_IN,
    useCluster,
} from "./fixture";

const { vault, isRevoked, listRevokedAccessors, admit, buildInputs, buildContext } = useCluster();
const create = (changes: object = {}, access: Partial<VaultAccess> = {}) =>
    vaultInitialization.create(buildInputs(changes), buildContext(access));

afterEach(() => {
    jest.restoreAllMocks();
});

describe("an empty cluster", () => {
    beforeEach(() => {
        vault.answer({
            "GET sys/seal-status": () => (vault.listCalls(/sys\/init/).length > 0 ? STATUS : EMPTY_NODE),
            [READ_RECORD]: undefined,
        });
    });

    test("is initialised once, with encrypted shares, and keeps no root token", async () => {
        const { state } = await create();
        expect(vault.listBodies("POST sys/init")).toEqual([
            { recovery_shares: 3, recovery_threshold: 2, recovery_pgp_keys: buildInputs().pgpKeys },
        ]);
        expect(state).toMatchObject({ clusterId: "own", encryptedShares: SHARES });
        expect([isRevoked("s.root"), isRevoked("s.admin")]).toEqual([true, true]);
        expect(JSON.stringify(state)).not.toContain("s.root");
        expect(vault.listBodies("POST portcullis/initialization")).toMatchObject([
            { complete: false, rootAccessor: "own", encryptedShares: SHARES },
            { complete: true, encryptedShares: SHARES },
        ]);
    });

    test("keeps the shares of a node that takes four minutes to answer", async () => {
        const clock = install({
            toFake: ["setTimeout", "clearTimeout"],
            shouldAdvanceTime: true,
            shouldClearNativeTimers: true,
        });
        vault.answer({
            "POST sys/init": () => {
                clock.tick(240_000);
                return { root_token: "s.root", recovery_keys_base64: SHARES };
            },
        });
        const { state } = await create().finally(() => {
            clock.uninstall();
        });
        expect(state).toMatchObject({ encryptedShares: SHARES });
    });

    test("gets its audit device before anything else is written", async () => {
        await create({ product: "vault", auditDevices: [{ path: "log", type: "syslog" }] });
        expect(vault.listWrites().slice(0, 2)).toEqual(["POST sys/init", "POST sys/audit/log"]);
    });

    test("is not done until many connections in a row reach a serving node", async () => {
        await create({ nodes: 3 });
        expect(vault.listCalls(/sys\/leader/)).toHaveLength(30);
    });

    test.each<[string, () => Promise<unknown>, RegExp]>([
        ["without a certificate", () => create({}, { identity: undefined }), /Missing administrator/],
        ["by someone who is no administrator", () => create(admit("bob")), /matches none/],
        [
            "with a key that cannot encrypt",
            () => create({ pgpKeys: [HOLDER_A, HOLDER_B, SIGN_ONLY].map(({ armored }) => armored) }),
            /encrypt/,
        ],
    ])("is not initialised %s", async (_title, run, reason) => {
        await expect(run()).rejects.toThrow(reason);
        expect(vault.listWrites()).toEqual([]);
    });

    test("is not initialised without auto-unseal", async () => {
        vault.answer({ "GET sys/seal-status": { ...EMPTY_NODE, recovery_seal: false } });
        await expect(create()).rejects.toThrow("does not unseal by itself");
        expect(vault.listWrites()).toEqual([]);
    });

    test.each<[string, Script]>([
        ["nobody has them. The Vault server", {}],
        [
            "may have been initialised",
            { "GET sys/seal-status": answerInTurn(EMPTY_NODE, EMPTY_NODE, refuse(502)) },
        ],
    ])("is not initialised again after a lost answer: %s", async (reason, script) => {
        vault.answer({ "POST sys/init": refuse(504), ...script });
        await expect(create()).rejects.toThrow(reason);
        expect(vault.listWrites()).toEqual(["POST sys/init"]);
    });

    test.each<[string, Script]>([
        ["declared, but cannot sign in", { [LOGIN]: refuse(403) }],
        ["is sealed", { [LOGIN]: refuse(503) }],
        ["lacks permissions", { "POST sys/capabilities-self": { data: {} } }],
        ["cannot read back", { "GET portcullis/probe": undefined }],
        ["autopilot", { "POST sys/storage/raft/autopilot/configuration": refuse(400) }],
        [
            "another secrets engine",
            {
                "POST sys/mounts/portcullis": refuse(400, "path is already in use"),
                "GET sys/mounts/portcullis": { data: { type: "pki" } },
            },
        ],
    ])("keeps its root token and shares in the state after a failure: %s", async (reason, script) => {
        vault.answer(script);
        expireDeadlines();
        const { message, state } = await catchPartialFailure(create());
        expect(message).toContain(reason);
        expect(state).toMatchObject({
            clusterId: "own",
            encryptedShares: SHARES,
            unfinished: { rootToken: "s.root" },
        });
        expect(isRevoked("s.root")).toBe(false);
    });

    test("stays unfinished while its revoked root token works", async () => {
        vault.answer({ "GET auth/token/lookup-self": { data: { accessor: "own", policies: ["root"] } } });
        expireDeadlines();
        expect((await catchPartialFailure(create())).message).toContain("root token still works");
    });

    describe("with shares in Secrets Manager", () => {
        const args = {
            pgpKeys: undefined,
            recoveryShares: 3,
            secretsManager: { prefix: "share", region: "eu-west-3" },
        };
        const denied = new Reply(400, { __type: "AccessDeniedException", message: "cannot store share-a" });
        const exists = new Reply(400, { __type: "ResourceExistsException" });
        const tag = (share: string, owner: string) => ({
            Tags: [
                { Key: "portcullis:recovery-share", Value: share },
                { Key: "portcullis:owner", Value: owner },
            ],
        });

        test("marks each secret as held before it gets its share, and has no share in the state", async () => {
            const { state } = await create(args);
            expect(vault.listCalls(/^(Tag|Put)/).slice(3)).toEqual(
                SHARES.flatMap(() => ["TagResource", "PutSecretValue"]),
            );
            expect(vault.listBodies("PutSecretValue").slice(3)).toMatchObject(
                SHARES.map((SecretString, index) => ({ SecretId: `share-${index + 1}`, SecretString })),
            );
            expect(JSON.stringify(state)).not.toContain("share-a");
        });

        test.each([
            ["holds a share", tag("held", OWNER), "may hold a share"],
            ["is another stack's", tag("no share yet", "other"), "may hold a share"],
            ["is being deleted", { ...tag("no share yet", OWNER), DeletedDate: 1 }, "scheduled for deletion"],
        ])("does not overwrite a secret that %s", async (_title, DescribeSecret, reason) => {
            vault.answer({ CreateSecret: exists, DescribeSecret });
            await expect(create(args)).rejects.toThrow(reason);
            expect(vault.listCalls(/^(POST|Put|Tag)/)).toEqual([]);
        });

        test("overwrites only the shares of the attempt that it knows to be lost", async () => {
            const Tags = [...tag("held", OWNER).Tags, { Key: "portcullis:initialization", Value: "lost" }];
            vault.answer({ CreateSecret: exists, DescribeSecret: { Tags } });
            const secrets = await openShareSecrets(args.secretsManager, 3);
            await expect(secrets.prepare(OWNER, "another")).rejects.toThrow("may hold a share");
            expect(vault.listCalls(/^Put/)).toEqual([]);
            await secrets.prepare(OWNER, "lost");
            expect(vault.listCalls(/^Put/)).toHaveLength(3);
        });

        test.each(["CreateSecret", "PutSecretValue"])(
            "is not initialised if %s is denied",
            async (operation) => {
                vault.answer({ [operation]: denied });
                await expect(create(args)).rejects.toThrow(`refused ${operation}`);
                expect(vault.listWrites()).toEqual([]);
            },
        );

        test("is not put to use if a share is lost, and the error does not show the share", async () => {
            vault.answer({ PutSecretValue: answerInTurn({}, {}, {}, denied) });
            const { message, state } = await catchPartialFailure(create(args));
            expect(message).toContain("undelivered shares are lost");
            expect(message).not.toContain("share-a");
            expect(state.unfinished).toMatchObject({ lost: true });
            expect(vault.listWrites()).toEqual(["POST sys/init"]);
        });
    });
});

describe("an initialised cluster", () => {
    const foreign = { [READ_RECORD]: { data: { owner: "other", complete: true } } };

    test("is not initialised again through a node that has not joined yet", async () => {
        vault.answer({ "GET sys/seal-status": answerInTurn(EMPTY_NODE, EMPTY_NODE, EMPTY_NODE, STATUS) });
        await create({ nodes: 3 });
        expect(vault.listWrites()).not.toContain("POST sys/init");
    });

    test.each<[string, Script, string | undefined, string]>([
        ["another stack owns it", foreign, undefined, 'by "other"'],
        ["another stack owns it, even with a root token", foreign, "s.root", 'by "other"'],
        ["it has no record", { [READ_RECORD]: undefined }, undefined, "not by this package"],
        ["the administrator is rejected", { [LOGIN]: refuse(403) }, undefined, "cannot sign in"],
        ["the recovery token is no root token", { [LOGIN]: refuse(403) }, "s.other", "is not a root token"],
    ])("is left alone if %s", async (_title, script, recoveryToken, reason) => {
        vault.answer(script);
        await expect(create({}, { recoveryToken })).rejects.toThrow(reason);
        expect(vault.listWrites()).toEqual([]);
        expect(isRevoked("s.root")).toBe(false);
    });

    const theirRole = { data: { token_policies: ["theirs"] } };
    test.each<[string, Script]>([
        [
            'role "auth/cert/certs/administrator-alice"',
            { "GET auth/cert/certs/administrator-alice": theirRole },
        ],
        [
            'role "auth/cert/certs/administrator-db"',
            {
                "GET auth/cert/certs": { data: { keys: ["administrator-db"] } },
                "GET auth/cert/certs/administrator-db": theirRole,
            },
        ],
        [
            'administrator-alice". Copy it',
            { "GET auth/cert/certs/administrator-alice": { data: { token_policies: null } } },
        ],
        [
            'policy "portcullis-node"',
            { "GET sys/policies/acl/portcullis-node": { data: { policy: "# theirs" } } },
        ],
        [
            'secrets engine "portcullis"',
            { "GET sys/mounts": { data: { "portcullis/": { type: "kv", description: "" } } } },
        ],
        ['auth method "cert"', { "GET sys/auth": { data: { "cert/": { type: "ldap", description: "" } } } }],
        ["permission denied", { "GET sys/mounts": refuse(403, "permission denied") }],
    ])("that was set up by hand is not adopted: %s", async (reason, script) => {
        vault.answer({ [READ_RECORD]: undefined, ...script });
        for (const recoveryToken of [undefined, "s.root"])
            await expect(create({ adopt: true }, { recoveryToken })).rejects.toThrow(reason);
        expect(vault.listWrites()).toEqual([]);
    });

    test("that was set up by hand is adopted once its role is handed over", async () => {
        const role = { data: { token_policies: ["theirs", "portcullis-administrator"] } };
        vault.answer({ [READ_RECORD]: undefined, "GET auth/cert/certs/administrator-alice": role });
        const refusal = await create({ adopt: true }).then(() => "", String);
        expect(refusal).toContain("theirs in `token_policies`");
        const secret = { ...buildInputs({ adopt: true }), __secretInputs: { administrators: true } };
        await expect(vaultInitialization.create(secret, buildContext({}))).rejects.toThrow(
            /From a role:\s+- \[secret\] in/,
        );
        expect(vault.listWrites()).toEqual([]);
        await create({ adopt: true, allowLockout: /from-\w+/.exec(refusal)?.[0] });
        expect(vault.listWrites()).toContain("POST auth/cert/certs/administrator-alice");
    });

    test.each([
        [true, []],
        [false, ["bob"]],
    ])("with adopt: %s loses the undeclared administrators %j", async (adopt, removed) => {
        vault.answer({
            "GET auth/cert/certs": { data: { keys: ["administrator-alice", "administrator-bob", "app"] } },
        });
        await create({ adopt });
        expect(vault.listCalls(/^DELETE auth/)).toEqual(
            removed.map((name) => `DELETE auth/cert/certs/administrator-${name}`),
        );
        expect(listRevokedAccessors()).toEqual(removed);
    });

    test.each([undefined, "s.root"])(
        "loses an interrupted run's root token (recovery token: %s)",
        async (recoveryToken) => {
            vault.answer({
                [READ_RECORD]: { data: { owner: OWNER, complete: false, rootAccessor: "left" } },
            });
            await create({}, { recoveryToken });
            expect(listRevokedAccessors()).toEqual(["left"]);
        },
    );

    test("gets its role back if the declared one shuts the administrator out", async () => {
        const role = { certificate: "former" };
        vault.answer({
            [LOGIN]: answerInTurn(SIGNED_IN, refuse(403)),
            "GET auth/cert/certs/administrator-alice": { data: role },
        });
        await expect(create()).rejects.toMatchObject({ code: "Lockout" });
        expect(vault.listBodies("POST auth/cert/certs/administrator-alice").at(-1)).toEqual(role);
        expect(listRevokedAccessors()).toEqual([]);
    });
});

/** Makes a minute pass between any two readings of the clock, so that a wait gives up at once. */
function expireDeadlines(): void {
    let now = Date.now();
    jest.spyOn(Date, "now").mockImplementation(() => (now += 60_000));
}
