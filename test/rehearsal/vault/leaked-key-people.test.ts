/** Follows the steps for a leaked administrator's key and recovery share, as printed, on the real engine and OpenBao. */
import assert from "node:assert/strict";
import { mkdtempSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { beforeEach, describe, it } from "mocha";
import { z } from "zod";
import { listFindings } from "../../../cli/status/findings";
import { parseStateDetails } from "../../../provider/engine/state/exported-state";
import { VaultInitialization, type VaultInitializationArgs } from "../../../sdk/vault";
import { findPulumi } from "../../../tools/pulumi/cli";
import { openStack, type EngineStack } from "../../../tools/pulumi/engine";
import { assertAccessEnds, type Removal } from "../../support/ended-access/suite";
import { cutOff, readDetails } from "../../support/ended-access/vault";
import { changesOf, skipWherePlain } from "../../support/shared/deployment";
import { shellBlocks } from "../../support/shared/pages";
import { assertHidden, filesBelow, toldBy } from "../../support/shared/secrets";
import { foundOrSkip } from "../../support/shared/skip";
import type { InterceptingProxy } from "../../support/vault/proxy";
import { findKeyring, runHoldersStep, SHARES_PAGE } from "../../support/vault/share-holders";
import { VaultApi } from "../../support/vault/vault-api";
import { rootFromShares, signedIn } from "../../support/vault/vault-root";
import { useVaultScene, type EmptyNode, type VaultScene } from "../../support/vault/vault-scene";

const PAGE = "docs/emergency/leaked.md";

describe("a person's key has leaked", function () {
    this.timeout(480_000);
    let scene: VaultScene;
    let node: EmptyNode;
    let gate: InterceptingProxy;
    let directory: string;
    let stack: EngineStack;
    let args: VaultInitializationArgs;

    useVaultScene(4, (set) => (scene = set), { byGpg: true });
    beforeEach(async function () {
        skipWherePlain(this);
        directory = mkdtempSync(join(scene.directory, "test-"));
        node = await scene.emptyNode();
        gate = await scene.gate(node.server.url);
        args = {
            address: gate.url,
            nodes: 1,
            pgpKeys: scene.pgp.holders.slice(0, 3).map(({ publicKey }) => publicKey),
            administrators: [
                { name: "alice", certificatePem: scene.alice.certificatePem },
                { name: "bob", certificatePem: scene.bob.certificatePem },
            ],
        };
        stack = await openStack({
            project: "gatehouse",
            stack: "test",
            program: () => {
                const vault = new VaultInitialization("vault", args);
                const shareChange = vault.shareChange.apply((change) => change ?? {});
                return Promise.resolve({ shares: vault.encryptedShares, shareChange });
            },
            directory: join(directory, "stack"),
            workDir: resolve(__dirname, "..", "..", ".."),
            cli: await findPulumi(),
            environment: {
                VAULT_CLIENT_CERT: scene.alice.certificate,
                VAULT_CLIENT_KEY: scene.alice.privateKey,
                VAULT_CACERT: scene.authority.certificate,
                PORTCULLIS_VAULT_RECOVERY_TOKEN: "",
            },
        });
        await stack.up({ outputs: false });
    });

    /** Runs a section's `pulumi` commands, and returns what its updates printed. */
    async function follow(page: string, heading: string): Promise<string> {
        let printed = "";
        for (const line of shellBlocks(page, heading).join("").trim().split("\n")) {
            const [, command, file] = /^pulumi (stack output .*) > (\S+)$/.exec(line) ?? [];
            if (command && file)
                writeFileSync(join(directory, file), await stack.command(command.split(" ")));
            else if (line === "pulumi preview --expect-no-changes")
                assert.deepEqual(changesOf(await stack.preview()), {});
            else {
                assert.match(line, /^pulumi up( --refresh)?$/);
                printed += toldBy(await stack.up({ refresh: line.endsWith("--refresh"), outputs: false }));
            }
        }
        return printed;
    }

    const update = () => stack.up({ outputs: false });

    /** Bob signs in with these roles, and keeps each token and a child of it. */
    async function holdTokens(...names: string[]) {
        const { url } = node.server;
        const signIn = (name: string) => signedIn(url, scene.authority, scene.bob, `administrator-${name}`);
        const bob = new VaultApi(url, await signIn("bob"));
        const role = { certificate: scene.bob.certificatePem, token_policies: ["portcullis-administrator"] };
        for (const name of names) await bob.ok("POST", `auth/cert/certs/administrator-${name}`, role);
        const tokens = await Promise.all(["bob", ...names].map(signIn));
        const createToken = async (body: object) =>
            (await bob.call("POST", "auth/token/create", body)).token ??
            assert.fail("Vault created no token.");
        const [child, orphan] = [await createToken({}), await createToken({ no_parent: true })];
        const works = async (token: string) => (await bob.as(token).call("GET", "sys/auth")).status === 200;
        const isAdmitted = (name: string) =>
            signIn(name).then(Boolean, (error: unknown) => {
                assert.match(String(error), /HTTP 400/);
                return false;
            });
        assert.ok(await works(child));
        const holder: Removal["holder"] = {
            signsIn: async () => (await Promise.all(["bob", ...names].map(isAdmitted))).includes(true),
            keepsAccess: async () => (await Promise.all([...tokens, child].map(works))).includes(true),
            listed: /\bbob\b/,
        };
        args = { ...args, administrators: [{ name: "alice", certificatePem: scene.alice.certificatePem }] };
        return { holder, orphanWorks: () => works(orphan) };
    }

    /** Replaces the shares in the five steps. The first holder keeps an old one, and gets another holder's too. */
    async function replaceShares(
        context: Mocha.Context,
        removal: Pick<Removal, "covers" | "outage">,
        places: number[],
    ) {
        const { home } = foundOrSkip(context, findKeyring(scene.pgp));
        const environment = {
            VAULT_ADDR: node.server.url,
            VAULT_CACERT: scene.authority.certificate,
            GNUPGHOME: home,
        };
        const machine = { program: scene.program, directory, environment };
        const getHolder = (place: number) =>
            scene.pgp.holders[place] ?? assert.fail("There is no such holder.");
        const readShares = async (holders: number[]) => {
            const encrypted = z.array(z.string()).parse((await stack.outputs()).shares?.value);
            return Promise.all(
                holders.map((place, index) => getHolder(place).decrypt(encrypted[index] ?? "")),
            );
        };
        const readStatus = async () =>
            listFindings(
                parseStateDetails(JSON.stringify(await stack.exportState()), "state"),
                [],
                () => [],
                new Date(),
            );
        const oldShares = await readShares([0, 1, 2]);
        const signsIn = () =>
            rootFromShares(node.backDoor, oldShares.slice(0, 2)).then(Boolean, (error: unknown) => {
                assert.match(String(error), /HTTP 400/);
                return false;
            });

        args = { ...args, pgpKeys: places.map((place) => getHolder(place).publicKey) };
        assert.match(toldBy(await stack.preview()), /starts to replace the recovery shares/);
        let [printed, token] = ["", ""];
        const followStep = (heading: string) => async () => {
            printed += await follow(SHARES_PAGE, heading);
        };
        await assertAccessEnds({
            ...removal,
            holder: { signsIn, listed: new RegExp(getHolder(0).fingerprint.slice(-8), "i") },
            steps: [
                followStep("1. Start the change"),
                () => runHoldersStep(machine, "consent", [1, 2]),
                followStep("3. Fetch the new shares"),
                async () => {
                    await runHoldersStep(machine, "verification", [0, 1]);
                    assert.equal(await signsIn(), false);
                    ({ token } = z
                        .object({ token: z.string() })
                        .parse((await stack.outputs()).shareChange?.value));
                    assert.match((await readStatus())[0]?.text ?? "", /may no longer accept the shares/);
                },
                followStep("5. Finish the change"),
                () => follow(PAGE, "A recovery share"),
            ],
            carryOn: update,
            readStatus: () => readDetails(stack),
        });

        assert.match(printed, /need consent.*need verification.*are live/);
        assert.deepEqual(await readStatus(), []);
        const newShares = await readShares(places);
        assert.ok(await rootFromShares(node.backDoor, newShares.slice(1)));
        const shares = [...oldShares, ...newShares];
        assertHidden(shares, [["state", JSON.stringify(await stack.exportState({ showSecrets: true }))]]);
        assertHidden([...shares, token], [["output", printed], ...filesBelow(join(directory, "stack"))]);
    }

    for (const isCutOff of [false, true]) {
        const suffix = isCutOff ? ", although Vault is unreachable at first" : "";
        const outage = () => (isCutOff ? { outage: cutOff(gate) } : {});
        const common = () => ({ carryOn: update, readStatus: () => readDetails(stack), ...outage() });

        it(`an administrator leaves: the tokens and their children end, but no orphan${suffix}`, async () => {
            const { holder, orphanWorks } = await holdTokens();
            await assertAccessEnds({
                covers: "Vault, as administrator",
                holder,
                steps: [update],
                ...common(),
            });
            assert.ok(await orphanWorks());
        });

        it(`an administrator's key: it, its tokens and the administrator that it added stop working${suffix}`, async () => {
            const { holder } = await holdTokens("extra");
            const deploy = async () => {
                assert.doesNotMatch(await follow(PAGE, "An administrator's key"), /Could not check/);
            };
            await assertAccessEnds({
                covers: "An administrator's key",
                holder,
                steps: [deploy],
                ...common(),
            });
        });

        it(`a recovery share: it stops working, and the outputs have the new ones${suffix}`, async function () {
            args = { ...args, shareGeneration: 2 };
            await replaceShares(this, { covers: "A recovery share", ...outage() }, [0, 1, 2]);
        });

        it(`a holder leaves: the share stops working${suffix}`, async function () {
            await replaceShares(this, { covers: "a recovery share", ...outage() }, [3, 1, 2]);
        });
    }
});
