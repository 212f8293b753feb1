/** The cases in which a person's access through VaultAccess must end, for a suite that has Keycloak and OpenBao. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { it } from "mocha";
import type { EngineStack } from "../../../tools/pulumi/engine";
import type { Keycloak } from "../../../tools/services/aws/keycloak";
import { shellBlocks } from "../shared/pages";
import { InterceptingProxy } from "../vault/proxy";
import { VaultApi } from "../vault/vault-api";
import type { RunningSingle } from "../vault/vault-stack";
import { assertAccessEnds } from "./suite";
import { cutOff, readDetails, readLiveStatus, runBao, saveSnapshot } from "./vault";

export interface PeopleScene {
    readonly keycloak: Keycloak;
    readonly vault: RunningSingle;
    /** The token of the deployer's policy. */
    readonly deployerToken: string;
    readonly stack: EngineStack;
    /** Ada is in /platform, whose members are administrators, and in /developers. Bob is only in the latter. */
    readonly signIn: (username: string) => Promise<{ readonly token: string | undefined }>;
    readonly deploy: (options?: { withoutPlatform?: true; refresh?: true }) => Promise<unknown>;
}

/** Each case leaves the scene as it was. */
export function addEndedAccessCases(getScene: () => PeopleScene): void {
    for (const isCutOff of [false, true]) {
        const suffix = isCutOff ? ", although Vault is unreachable at first" : "";
        const addCase = (title: string, run: typeof removeLeaver) =>
            it(`${title}${suffix}`, async () => {
                const proxy = await new InterceptingProxy(getScene().vault.server.url).open();
                await run(getScene(), proxy, isCutOff).finally(() => proxy.close());
            });
        addCase("signs a leaver out", removeLeaver);
        addCase("reports a group of administrators that a restore has brought back", removeRestoredGroup);
    }
}

async function removeLeaver(scene: PeopleScene, proxy: InterceptingProxy, isCutOff: boolean): Promise<void> {
    const { keycloak, vault, stack, signIn, deploy } = scene;
    const [, command = ""] =
        /\[Vault, by OIDC\].*?`(bao .*?)`/.exec(readFileSync("docs/operate/stacks.md", "utf8")) ?? [];
    const membership = "staff/users/id-of-bob/groups/id-of-developers";
    const kept = new VaultApi(vault.server.url, (await signIn("bob")).token);
    await assertAccessEnds({
        covers: "Vault, by OIDC",
        holder: {
            signsIn: async () => (await signIn("bob")).token !== undefined,
            keepsAccess: async () => (await kept.call("GET", "auth/token/lookup-self")).status === 200,
            listed: /not checked .*who is in the groups/,
        },
        steps: [
            () => keycloak.administer("DELETE", membership),
            () => runBao(command, { VAULT_ADDR: proxy.url, VAULT_TOKEN: vault.token }),
        ],
        carryOn: deploy,
        readStatus: () => readDetails(stack),
        ...(isCutOff && { outage: cutOff(proxy) }),
    });
    await keycloak.administer("PUT", membership);
}

async function removeRestoredGroup(
    scene: PeopleScene,
    proxy: InterceptingProxy,
    isCutOff: boolean,
): Promise<void> {
    const { vault, deployerToken, stack, signIn, deploy } = scene;
    const environment = { VAULT_ADDR: proxy.url, VAULT_TOKEN: vault.token };
    const isAdministrator = async (token = "") =>
        (await new VaultApi(vault.server.url, token).call("GET", "sys/auth")).status === 200;
    const readStatus = () => readLiveStatus(stack, { ...environment, VAULT_TOKEN: deployerToken });
    const restore = await saveSnapshot({ ...environment, VAULT_ADDR: vault.server.url }, vault.directory);
    await deploy({ withoutPlatform: true });
    assert.equal(await isAdministrator((await signIn("ada")).token), false);
    await restore();
    const { token } = await signIn("ada");

    assert.deepEqual(shellBlocks("docs/emergency/lost.md", "Finish the restore"), [
        "pulumi up --refresh\n",
        "pulumi stack export | npx portcullis status --state - --live\n",
    ]);
    const deleteReported = async () => {
        const { code, text } = await readStatus();
        assert.notEqual(code, 0);
        const [, path = ""] = /The group (\S+), for members of "\/platform"/.exec(text) ?? assert.fail(text);
        await runBao(`bao delete ${path}`, environment);
    };
    await assertAccessEnds({
        covers: "Finish the restore",
        holder: {
            signsIn: async () => isAdministrator((await signIn("ada")).token),
            keepsAccess: () => isAdministrator(token),
            listed: /"\/platform", is not in the program|Cannot check the sign-in to Vault/,
        },
        steps: [() => deploy({ withoutPlatform: true, refresh: true }), deleteReported],
        carryOn: () => deploy({ withoutPlatform: true }),
        readStatus: async () => (await readStatus()).text,
        ...(isCutOff && { outage: cutOff(proxy) }),
    });
    const { code, text } = await readStatus();
    assert.equal(code, 0, text);
    assert.doesNotMatch(text, /Not checked:/);
    await deploy();
}
