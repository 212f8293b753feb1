/** Recovery and takeover on a real OpenBao: former administrators lose their access as they do in an ordinary update. */
import assert from "node:assert/strict";
import { after, before, describe, it } from "mocha";
import { z } from "zod";
import { vaultInitialization } from "../../../provider/vault/initialization/initialization";
import type { IssuedKeyPair } from "../../../tools/services/pki/openssl-authority";
import { callVaultApi } from "../../../tools/services/vault/vault-calls";
import { checkedInputs, contextOf, type State } from "../../support/vault/initialization-context";
import { rootFromShares, signedIn } from "../../support/vault/vault-root";
import { useVaultScene, type EmptyNode, type VaultScene } from "../../support/vault/vault-scene";
import { logTo } from "../../support/shared/results";

const created = z.object({ auth: z.object({ client_token: z.string() }) });

describe("a cluster whose administrator's key was stolen", function () {
    let scene: VaultScene;
    let node: EmptyNode;
    let address: string;
    let state: State;
    let shares: readonly string[];
    /** The key of the administrator "ops". Each test replaces it. */
    let current: IssuedKeyPair;
    let warnings: string[] = [];

    useVaultScene(3, (set) => (scene = set.beside()));

    before(async () => {
        node = await scene.emptyNode();
        address = node.server.url;
        current = scene.alice;
        state = await scene.initialised(address, { administrators: declare("ops", current) });
        shares = await scene.sharesOf(state);
    });
    after(() => (scene as VaultScene | undefined)?.afterEach());

    const declare = (name: string, { certificatePem }: IssuedKeyPair) => [
        { name, certificatePem },
        { name: "colleague", certificatePem: scene.bob.certificatePem },
    ];
    const signIn = (key: IssuedKeyPair, name: string) =>
        signedIn(address, scene.authority, key, `administrator-${name}`);
    const isValid = (token: string) =>
        callVaultApi(address, "GET", "auth/token/lookup-self", { token }).then(
            () => true,
            (error: unknown) => {
                assert.match(String(error), /HTTP 403/);
                return false;
            },
        );
    const generateRoot = async () => (await rootFromShares(node.backDoor, shares)) ?? "";
    const listRoles = async () => {
        const token = await signIn(scene.bob, "colleague");
        const answer = await callVaultApi(address, "GET", "auth/cert/certs?list=true", { token });
        return z.object({ data: z.object({ keys: z.array(z.string()) }) }).parse(answer).data.keys;
    };

    interface Run {
        readonly as: IssuedKeyPair;
        readonly recoveryToken?: string;
        readonly hasState?: boolean;
    }

    async function deploy(args: object, { as, recoveryToken, hasState = true }: Run): Promise<void> {
        warnings = [];
        const inputs = checkedInputs(scene.given(address, args));
        const context = {
            ...contextOf(as, recoveryToken === undefined ? {} : { recoveryToken }),
            log: logTo(warnings),
        };
        state = hasState
            ? await vaultInitialization.update(address, state, inputs, context)
            : (await vaultInitialization.create(inputs, context)).state;
    }

    const cases = [
        { title: "a recovery under the same name", name: "ops" },
        { title: "a recovery after a lost state", name: "ops", hasState: false },
        { title: "a takeover by a colleague", name: "ops", hasState: false, adopt: true, byColleague: true },
        { title: "a recovery under a new name, with adopt", name: "next", adopt: true },
    ];
    for (const [index, { title, name, hasState = true, adopt = false, byColleague }] of cases.entries()) {
        it(`ends the old key's tokens, and no others, in ${title}`, async () => {
            const stolen = await signIn(current, "ops");
            const child = created.parse(
                await callVaultApi(address, "POST", "auth/token/create", { token: stolen, body: {} }),
            ).auth.client_token;
            const colleague = await signIn(scene.bob, "colleague");
            const replacement = scene.authority.client(`replacement-${index}`);
            const run = byColleague
                ? { as: scene.bob }
                : { as: replacement, recoveryToken: await generateRoot() };

            const args = { administrators: declare(name, replacement), adopt };
            // An adoption replaces a certificate only once that is confirmed.
            const refusal = byColleague
                ? await deploy(args, { ...run, hasState }).then(() => "", String)
                : "";
            await deploy({ ...args, allowLockout: /from-\w+/.exec(refusal)?.[0] }, { ...run, hasState });

            assert.deepEqual(await Promise.all([stolen, child, colleague].map(isValid)), [
                false,
                false,
                true,
            ]);
            await assert.rejects(signIn(current, "ops"), /HTTP 400/);
            await signIn(replacement, name);
            assert.equal(state.encryptedShares?.length, 3);
            assert.deepEqual(warnings, []);
            current = replacement;
        });
    }

    it("names the undeclared administrators that adopt keeps, and removes them as the warning says", async () => {
        await callVaultApi(address, "PUT", "auth/cert/certs/administrator-extra", {
            token: await signIn(current, "next"),
            body: { certificate: scene.alice.certificatePem, token_policies: ["portcullis-administrator"] },
        });
        const administrators = declare("next", current);
        await deploy({ administrators, adopt: true }, { as: current, recoveryToken: await generateRoot() });
        assert.match(warnings.join(), /keep their access and their tokens: administrator-extra\./);

        await deploy({ administrators }, { as: current });
        state = (await vaultInitialization.read(address, state, contextOf(current)))?.state ?? state;
        await deploy({ administrators }, { as: current });
        assert.deepEqual(await listRoles(), ["administrator-colleague", "administrator-next", "node"]);
    });

    it("repairs the policy of an administrator who can still sign in, and drops the nodes' role if the program has none", async () => {
        await callVaultApi(address, "PUT", "sys/policies/acl/portcullis-administrator", {
            token: await signIn(current, "next"),
            body: { policy: 'path "sys/mounts" { capabilities = ["read"] }' },
        });
        const recoveryToken = await generateRoot();
        await deploy(
            { administrators: declare("next", current), node: undefined },
            { as: current, recoveryToken },
        );
        assert.deepEqual(await listRoles(), ["administrator-colleague", "administrator-next"]);
        assert.equal(await isValid(recoveryToken), false);
    });

    it("ends the tokens of a role that somebody pointed at another certificate", async () => {
        await callVaultApi(address, "PUT", "auth/cert/certs/administrator-colleague", {
            token: await signIn(current, "next"),
            body: { certificate: scene.alice.certificatePem },
        });
        const token = await signIn(scene.alice, "colleague");
        await deploy({ administrators: declare("next", current) }, { as: current });
        assert.equal(await isValid(token), false);
    });

    it("says what is wrong with a recovery token, and never advises to wipe or adopt", async () => {
        const newcomer = scene.authority.client("newcomer");
        const wrong: [string, RegExp][] = [
            ["Gx0kEiM7BwYmJQ4xNTsLOz0pKQ8hHQ", /RECOVERY_TOKEN is not a token.*still encoded/],
            ["s.\u0007\u20ac", /RECOVERY_TOKEN is not a token.*another attempt's password/],
            ["s.AAAAAAAAAAAAAAAAAAAAAAAA", /RECOVERY_TOKEN is not a root token of this cluster/],
            [await signIn(scene.bob, "colleague"), /RECOVERY_TOKEN is not a root token of this cluster/],
        ];
        for (const [recoveryToken, expected] of wrong) {
            for (const hasState of [true, false]) {
                const run = { as: newcomer, recoveryToken, hasState };
                await assert.rejects(
                    deploy({ administrators: declare("next", newcomer) }, run),
                    ({ message }: Error) => {
                        assert.match(message, expected);
                        assert.doesNotMatch(message, /wipe|adopt/);
                        return !message.includes(recoveryToken);
                    },
                );
            }
        }
        await deploy(
            { administrators: declare("next", current) },
            { as: current, recoveryToken: "Gx0kEiM7" },
        );
        assert.match(warnings.join(), /still encoded.*could not revoke it/);
    });
});
