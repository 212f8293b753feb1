/** One life on a loopback server for Pulumi Cloud's protocol, whose export never shows the running update. */
import assert from "node:assert/strict";
import { join, resolve } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { after, before, describe, it } from "mocha";
import { AccountMfa, Provider } from "../../../sdk";
import { FederatedCredentials } from "../../../sdk/aws";
import { findPulumi } from "../../../tools/pulumi/cli";
import { startCloudBackend } from "../../../tools/pulumi/cloud/server";
import { choosePlugins } from "../../../tools/pulumi/plugins";
import { EC } from "../../support/outscale/account-program";
import {
    openDeployment,
    OPENING,
    OUTSIDE,
    skipWherePlain,
    type Deployment,
} from "../../support/shared/deployment";

const MAIN = "repo:example/shop:ref:refs/heads/main";
const RELEASE = "repo:example/shop:ref:refs/heads/release";
const [OFFICE, NEW_OFFICE] = ["192.0.2.1/32", "192.0.2.2/32"];
const BUCKET_PROVIDER = `exports.handler = () => ({
    create: async (outs) => ({ id: "bucket", outs }),
    update: async (id, olds, outs) => { if (process.env.QUOTA_IS_MET) throw new Error("over quota"); return { outs }; },
});`;

class Bucket extends pulumi.CustomResource {
    constructor(name: string, inputs: pulumi.Inputs) {
        super("pulumi-nodejs:dynamic:Resource", name, { ...inputs, __provider: BUCKET_PROVIDER });
    }
}

describe("a stack on a server for Pulumi Cloud's protocol", function () {
    this.timeout(240_000);
    const closers: (() => Promise<void>)[] = [];
    let deployment: Deployment;

    /** With its own provider, the account also has another backup address, whose rule replaces the former one. */
    const declare = (subjects: string[], hasOwnProvider = false) => ({
        outputs: false,
        program: () => {
            new Bucket("bucket", { subjects });
            new FederatedCredentials("github", {
                oidc: {
                    issuer: "https://token.actions.githubusercontent.com",
                    clientIds: ["sts.amazonaws.com"],
                },
                roles: { ci: { subjects } },
                deletionProtection: false,
            });
            const {
                endpoint,
                caFile,
                region,
                accessKey: accessKeyId,
                secretKey: secretKeyId,
            } = deployment.emulator;
            const settings = { endpoint, caFile, region, accessKeyId, secretKeyId };
            const opts = hasOwnProvider ? { provider: new Provider("shop", settings) } : {};
            const backupIpRanges = [hasOwnProvider ? NEW_OFFICE : OFFICE];
            const args = { authority: EC, clients: { operator: EC }, backupIpRanges };
            new AccountMfa("account", { ...args, deletionProtection: false }, opts);
            return Promise.resolve();
        },
    });
    const listRanges = () =>
        deployment.account
            .rules()
            .flatMap(({ IpRanges }) => IpRanges)
            .sort();
    const readTrustPolicy = async () => {
        const state = JSON.stringify(await deployment.stack.exportState());
        return /"assumeRolePolicy":"(?:\\.|[^"])*"/.exec(state)?.[0] ?? "";
    };

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING);
        const workDir = resolve(__dirname, "..", "..", "..");
        const plugins = await choosePlugins(["aws"], { cli: await findPulumi(), workDir });
        const cloud = await startCloudBackend();
        closers.push(() => cloud.stop());
        deployment = await openDeployment({ program: declare([MAIN]).program, plugins, cloud });
        closers.push(() => deployment.close());
    });
    after(async () => {
        for (const close of closers.reverse()) await close();
    });

    it("follows a saved plan in its first update", async () => {
        const plan = join(deployment.directory, "plan.json");
        await deployment.stack.preview({ plan });
        await deployment.stack.up({ plan, outputs: false });
        assert.deepEqual(listRanges(), [OFFICE]);
        assert.ok((await readTrustPolicy()).includes(MAIN));
    });

    it("takes a plain retry after an unrelated resource has failed", async () => {
        const change = declare([MAIN, RELEASE]);
        await assert.rejects(
            deployment.stack.up({ ...change, environment: { QUOTA_IS_MET: "1" } }),
            /over quota/,
        );
        await deployment.stack.up(change);
        assert.ok((await readTrustPolicy()).includes(RELEASE));
    });

    it("changes OUTSCALE's provider while the former one deletes a rule", async () => {
        await deployment.stack.up(declare([MAIN, RELEASE], true));
        assert.deepEqual(listRanges(), [NEW_OFFICE]);
        await deployment.stack.refresh({ expectNoChanges: true });
    });

    it("is destroyed", async () => {
        await deployment.stack.destroy();
        assert.deepEqual(deployment.account.cas(), []);
        assert.ok(deployment.account.admits({ sourceAddress: OUTSIDE }));
        assert.equal(await readTrustPolicy(), "");
    });
});
