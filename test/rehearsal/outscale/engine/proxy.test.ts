/** The main use case behind Tinyproxy. */
import assert from "node:assert/strict";
import { after, before, describe, it } from "mocha";
import { AccountMfa } from "../../../../sdk";
import { findPulumi } from "../../../../tools/pulumi/cli";
import {
    findTinyproxy,
    startTinyproxy,
    type RunningProxy,
} from "../../../../tools/services/shared/tinyproxy";
import { openDeployment, OPENING, skipWherePlain, type Deployment } from "../../../support/shared/deployment";
import { runPortcullis } from "../../../support/shared/portcullis";
import { foundOrSkip } from "../../../support/shared/skip";

function program() {
    const { certificates } = new AccountMfa("account", {
        clients: { operator: {} },
        backupIpRanges: ["192.0.2.10/32"],
    });
    return Promise.resolve({ certificates });
}

describe("an OUTSCALE account behind a proxy", function () {
    this.timeout(240_000);
    let proxy: RunningProxy;
    const ends: (() => Promise<void>)[] = [];

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING);
        await findPulumi();
        proxy = await startTinyproxy(foundOrSkip(this, await findTinyproxy()));
        ends.push(proxy.end);
    });
    after(() => Promise.all(ends.map((end) => end())));

    const assertTunnelled = ({ emulator }: Deployment): void => {
        assert.deepEqual([...new Set(proxy.takeRequests())], [`CONNECT ${new URL(emulator.endpoint).host}`]);
    };
    /** The last calls of the deployment succeed only with the client certificate. */
    async function closeAccount(plugin: boolean): Promise<Deployment> {
        const deployment = await openDeployment({ program, plugin, environment: proxy.environment });
        ends.push(() => deployment.close());
        await deployment.stack.up();
        assertTunnelled(deployment);
        return deployment;
    }

    it("is closed by the plugin", () => closeAccount(true));

    it("is closed by dynamic resources, and a refusal then says whose address the rules saw", async () => {
        const deployment = await closeAccount(false);
        const { emulator, home } = deployment;
        const explain = (environment: object) =>
            runPortcullis(
                ["access", "explain", "--endpoint", emulator.endpoint, "--ca-file", emulator.caFile],
                {
                    directory: home,
                    environment: {
                        OSC_ACCESS_KEY: emulator.accessKey,
                        OSC_SECRET_KEY: emulator.secretKey,
                        ...environment,
                    },
                },
            );
        const [proxied, direct] = await Promise.all([explain(proxy.environment), explain({})]);
        assertTunnelled(deployment);
        assert.ok(
            proxied.err.includes(`the proxy http://${proxy.host}, so OUTSCALE saw the proxy's address`),
            proxied.err,
        );
        assert.match(direct.err, /Present a client certificate/);
        assert.doesNotMatch(direct.err, /proxy/);
    });
});
