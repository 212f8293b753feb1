/** Tests that an update replaces the recovery shares without ever losing the live ones. */
import { beforeEach, describe, expect, test } from "@jest/globals";
import { vaultInitialization } from "../../../../../provider/vault/initialization/initialization";
import { HOLDER_A, HOLDER_B, SIGN_ONLY } from "../../../../support/pki/pgp-keys";
import type { State } from "../../../../support/vault/initialization-context";
import { catchPartialFailure, HOLDERS, SHARES, useCluster } from "../initialization/fixture";
import { refuse } from "../scripted-server";
import { buildArchive, DOWNLOAD } from "../snapshot/fixture";

const { vault, buildInputs, buildState, buildContext } = useCluster();
const [ATTEMPT, BACKUP] = ["sys/rotate/recovery/init", "sys/rotate/recovery/backup"];
const POLICY = "sys/policies/acl/portcullis-share-holder";
const STARTED = { started: true, nonce: "nonce" };
const NEW_SHARES = ["new-a", "new-b", "new-c"];
const update = (state: State, changes: object = { shareGeneration: 2 }) =>
    vaultInitialization.update("id", state, buildInputs(changes), buildContext());
const mayHoldersVerify = () =>
    /verify"[^}]*update/.test(String(vault.listBodies(`POST ${POLICY}`).at(-1)?.policy));

async function storeKey(key: string, threshold = 2): Promise<void> {
    const config = {
        secret_shares: 3,
        secret_threshold: threshold,
        pgp_keys: buildInputs().pgpKeys,
        backup: true,
    };
    vault.answer({
        [DOWNLOAD]: await buildArchive({
            "core/recovery-key": key,
            "core/recovery-config": JSON.stringify(config),
        }),
    });
}

beforeEach(async () => {
    await storeKey("old");
    vault.answer({
        [`GET ${ATTEMPT}`]: { started: false },
        [`POST ${ATTEMPT}`]: STARTED,
        [`GET ${BACKUP}`]: {
            data: {
                nonce: "nonce",
                keys_base64: Object.fromEntries(
                    HOLDERS.map(({ fingerprint }, index) => [fingerprint, [NEW_SHARES[index]]]),
                ),
            },
        },
        "POST auth/token/create": { auth: { client_token: "s.holders" } },
    });
});

test.each([
    [
        "a key that cannot encrypt",
        { pgpKeys: [HOLDER_A, HOLDER_B, SIGN_ONLY].map(({ armored }) => armored) },
        "encrypt",
    ],
    [
        "Secrets Manager",
        { pgpKeys: undefined, secretsManager: { prefix: "share", region: "eu-west-3" } },
        "cannot go to Secrets Manager",
    ],
])("no new shares are requested for %s", async (_title, changes, reason) => {
    await expect(update(buildState(), changes)).rejects.toThrow(reason);
    expect(vault.listCalls()).toEqual([]);
});

test("no change starts while the live shares cannot be identified", async () => {
    vault.answer({ [DOWNLOAD]: await buildArchive() });
    const { message, state } = await catchPartialFailure(update(buildState()));
    expect(message).toContain("Cannot tell which recovery shares are live");
    expect(state.encryptedShares).toEqual(SHARES);
    expect(vault.listBodies(`POST ${ATTEMPT}`)).toEqual([]);
});

describe("a change that has started", () => {
    let started: State;
    beforeEach(async () => {
        started = await update(buildState());
        vault.answer({
            "GET portcullis/shares": { data: vault.listBodies("POST portcullis/shares").at(-1) },
        });
    });

    test("demands a backup and verification, and lets the holders only consent", () => {
        expect(vault.listBodies(`POST ${ATTEMPT}`)).toMatchObject([
            { backup: true, require_verification: true, pgp_keys: buildInputs().pgpKeys },
        ]);
        expect(vault.listBodies("POST auth/token/create")).toMatchObject([
            { policies: ["portcullis-share-holder"], no_default_policy: true, renewable: false },
        ]);
        expect(started).toMatchObject({ shareStep: "consent", encryptedShares: SHARES });
        expect(mayHoldersVerify()).toBe(false);
    });

    test("can be verified once the stack has both sets of shares", async () => {
        vault.answer({ [`GET ${ATTEMPT}`]: { ...STARTED, verification_nonce: "second" } });
        expect(await update(started)).toMatchObject({
            encryptedShares: SHARES,
            shareChange: { encryptedShares: NEW_SHARES },
        });
        expect(mayHoldersVerify()).toBe(true);
        expect(vault.listCalls(/^DELETE/)).toEqual([]);
    });

    test("is cancelled if the program goes back", async () => {
        vault.answer({ [`GET ${ATTEMPT}`]: STARTED });
        expect((await update(started, {})).encryptedShares).toEqual(SHARES);
        expect(vault.listBodies(`DELETE ${ATTEMPT}`)).toEqual([{ nonce: "nonce" }]);
    });

    test("ends by keeping the former shares, and revoking the holders' access", async () => {
        await storeKey("new");
        expect(await update(started)).toMatchObject({
            encryptedShares: NEW_SHARES,
            formerShares: [{ encryptedShares: SHARES }],
        });
        expect(vault.listBodies("POST auth/token/revoke")).toEqual([{ token: "s.holders" }]);
        expect(vault.listCalls(/^DELETE/)).toEqual([`DELETE ${POLICY}`, `DELETE ${BACKUP}`]);
    });

    test("keeps the server's backup if the new shares cannot be recorded", async () => {
        await storeKey("new");
        vault.answer({ "POST portcullis/shares": refuse(400) });
        expect((await catchPartialFailure(update(started))).state.encryptedShares).toEqual(NEW_SHARES);
        expect(vault.listWrites()).not.toContain(`DELETE ${BACKUP}`);
    });

    test("keeps the server's backup if the live shares are unknown", async () => {
        await storeKey("foreign", 3);
        expect((await update(started)).encryptedShares).toBeUndefined();
        expect(vault.listWrites()).not.toContain(`DELETE ${BACKUP}`);
    });
});
