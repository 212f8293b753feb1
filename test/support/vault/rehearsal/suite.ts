/** The first half of a rehearsal, which is the same for each server: the example is deployed as docs/start/vault.md says. */
import assert from "node:assert/strict";
import { after, afterEach, before, it, type Context, type Suite } from "mocha";
import { BUILDING } from "../../kubernetes/kubernetes";
import * as guide from "./deploying";
import { MINUTES, mountNotes, signIn, waitForFullCluster, block } from "./manual";
import { openPlatform, type Platform } from "./platform";
import type { Release } from "./release";
import { assertShown } from "../../shared/pages";

export interface Scene {
    readonly platform: Platform;
    /** The cluster starts with the first. */
    readonly servers: readonly [Release, ...Release[]];
}

/**
 * Adds the guide's steps to a suite. Each step needs those before it, so the first failure ends the suite.
 *
 * @param adapt makes the user's own changes to the copied example
 */
export function deployExample(
    suite: Suite,
    findServers: (hook: Context) => Promise<Scene["servers"]>,
    adapt?: (platform: Platform) => void,
): Scene {
    suite.timeout(40 * MINUTES);
    suite.bail(true);
    // Filled before the first test.
    const scene = {} as { -readonly [Key in keyof Scene]: Scene[Key] };

    before(async function () {
        this.timeout(BUILDING);
        scene.servers = await findServers(this);
        scene.platform = await openPlatform(this, scene.servers);
    });
    afterEach(() => {
        scene.platform.cloud.assertNoFaults();
    });
    after(() => (scene as Partial<Scene>).platform?.close());

    it("has its requests signed offline", async () => {
        await guide.copyExample(scene.platform, "vault", scene.servers[0]);
        adapt?.(scene.platform);
        await guide.requestSignatures(scene.platform);
        await guide.signOffline(scene.platform);
    });

    it("is deployed and initialised in one run, through a tunnel from outside the VPC", async () => {
        await guide.deployThroughTunnel(scene.platform);
        await waitForFullCluster(scene.platform);
        await mountNotes(await signIn(scene.platform));
    });

    it("gets its issuer through the balancer, and then shows no change", async () => {
        // This update waits until cert-manager reports its issuer as ready.
        await scene.platform.startCertManager();
        await guide.signIssuer(scene.platform);
        await scene.platform.workstation.run("pulumi preview --expect-no-changes");
    });

    it("issues a certificate to its administrator, and leaves Git no private key", async () => {
        const { workstation } = scene.platform;
        const cli = scene.servers[0].product === "vault" ? "vault" : "bao";
        const commands = block("start/vault", "8. Get a certificate").replaceAll(/^bao/gm, cli);
        assertShown(await workstation.run(`(${commands})`), "vault", "8. Get a certificate");
        const added = await workstation.run(
            'rm -f "$HOME/.vault-token" && git init -q && git add -An && rm -rf .git',
        );
        assert.match(added, /administrator\.pem/);
        assert.doesNotMatch(added, /key\.pem/);
    });

    return scene;
}
