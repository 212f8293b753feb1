/** Updates that change the provider and delete something, which Pulumi leaves to the former provider. None has checkpoints. */
import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { describe, it } from "mocha";
import { AccountMfa, outscale, Provider } from "../../../sdk";
import { EC } from "../../support/outscale/account-program";
import { openDeployment, OPENING, skipWherePlain } from "../../support/shared/deployment";

const OFFICE = "198.51.100.0/24";

/** Each step has another backup address, and another name for the same office rule. */
const declare = (step: number, isPlugin: boolean) => () => {
    pulumi.runtime.setConfig("portcullis:plugin", String(isPlugin));
    const account = new AccountMfa("account", {
        authority: EC,
        clients: { operator: EC },
        backupIpRanges: [`192.0.2.${step}/32`],
    });
    new outscale.ApiAccessRule(
        `office-${step}`,
        { ipRanges: [OFFICE], description: "office", plan: "account" },
        { dependsOn: account },
    );
    return Promise.resolve();
};

describe("a change of provider", function () {
    this.timeout(OPENING);

    it("finishes together with a replaced and a renamed rule", async function () {
        skipWherePlain(this);
        const environment = { PULUMI_SKIP_CHECKPOINTS: "true" };
        const deployment = await openDeployment({ program: declare(1, false), environment });
        const { stack, account } = deployment;
        const listRanges = () =>
            account
                .rules()
                .flatMap(({ IpRanges }) => IpRanges)
                .sort();
        try {
            await stack.up();
            const {
                endpoint,
                caFile,
                region,
                accessKey: accessKeyId,
                secretKey: secretKeyId,
            } = deployment.emulator;
            const renamed = () => {
                const provider = new Provider("shop", { endpoint, caFile, region, accessKeyId, secretKeyId });
                new AccountMfa("renamed", { authority: EC, clients: { operator: EC } }, { provider });
                return Promise.resolve();
            };
            await assert.rejects(stack.preview({ program: renamed }), /give it the option aliases/);
            await stack.up({ program: declare(2, true) });
            assert.deepEqual(listRanges(), ["192.0.2.2/32", OFFICE]);

            await stack.command(["config", "set", "pulumi:disable-default-providers", '["*"]']);
            await stack.up({ program: declare(3, false) });
            assert.deepEqual(listRanges(), ["192.0.2.3/32", OFFICE]);
        } finally {
            await deployment.close();
        }
    });
});
