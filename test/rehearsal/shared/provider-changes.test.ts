/** An account's life in which every update also changes the provider, with default providers disabled from the second on. */
import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { describe, it } from "mocha";
import { AccountMfa, Provider, type AccountMfaArgs } from "../../../sdk";
import { EC } from "../../support/outscale/account-program";
import { changesOf, openDeployment, OPENING, skipWherePlain } from "../../support/shared/deployment";

describe("changes of provider", function () {
    this.timeout(OPENING);

    it("finish together with the deletion of a key, a policy, a rule and an authority, without checkpoints", async function () {
        skipWherePlain(this);
        const deployment = await openDeployment({
            program: () => Promise.resolve(),
            plugin: false,
            environment: { PULUMI_SKIP_CHECKPOINTS: "true" },
        });
        const { stack, account, emulator } = deployment;
        const { endpoint, caFile, region, accessKey: accessKeyId, secretKey: secretKeyId } = emulator;
        const createProvider = (name: string, opts = {}) =>
            new Provider(name, { endpoint, caFile, region, accessKeyId, secretKeyId }, opts);
        const base = { authority: EC, clients: { operator: EC }, deletionProtection: false };
        const deploy = async (declare: () => unknown) => {
            const program = () => Promise.resolve(void declare());
            await stack.up({ program });
            assert.deepEqual(changesOf(await stack.preview({ program })), {});
        };
        const declareAccount = (args: Partial<AccountMfaArgs>, ...providers: Provider[]) =>
            new AccountMfa("account", { ...base, ...args }, { providers });
        const trustedSession = { maxAccessKeyExpiration: "90d", expire: { [accessKeyId]: "60d" } };
        const second = { ...EC, generation: 2, keepPrevious: false };
        try {
            await deploy(() => declareAccount({ trustedSession, accessKeys: { ci: { lifetime: "60d" } } }));
            await stack.command(["config", "set", "pulumi:disable-default-providers", '["*"]']);
            await deploy(() => declareAccount({ trustedSession }));
            const inUse: string[] = [];
            await deploy(() =>
                declareAccount(
                    { authority: { ...second, keepPrevious: true } },
                    createProvider("shop"),
                ).validCertificates.apply((list) =>
                    inUse.push(...list.map(({ serialNumber }) => serialNumber)),
                ),
            );
            assert.equal(account.cas().length, 2);

            // A provider of the same name, but with another parent.
            await deploy(() => {
                const parent = new pulumi.ComponentResource("acme:index:Team", "team");
                declareAccount(
                    { authority: second, inUse, backupIpRanges: ["192.0.2.1/32"] },
                    createProvider("shop", { parent }),
                );
            });
            assert.equal(account.cas().length, 1);

            // As other languages do it: the plugin constructs the component.
            await deploy(() => {
                pulumi.runtime.setConfig("portcullis:plugin", "true");
                const args = { ...base, authority: second, backupIpRanges: ["192.0.2.2/32"] };
                new pulumi.ComponentResource(
                    "portcullis:index:AccountMfa",
                    "account",
                    args,
                    { provider: createProvider("plugin") },
                    true,
                );
            });
            assert.deepEqual(
                account.rules().flatMap(({ IpRanges }) => IpRanges),
                ["192.0.2.2/32"],
            );
            await stack.destroy();
            assert.deepEqual(account.cas(), []);
        } finally {
            await deployment.close();
        }
    });
});
