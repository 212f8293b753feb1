/** Takes a default stack to one without private keys, on the real engine. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { AccountMfa, type AccountMfaArgs } from "../../../sdk";
import { certificatesOf, serialsOf } from "../../support/outscale/account-program";
import { findPrivateKeys } from "../../support/outscale/private-keys";
import {
    changesOf,
    openDeployment,
    OPENING,
    OUTSIDE,
    type Deployment,
} from "../../support/shared/deployment";

const EC = { keyAlgorithm: "EC-P256" } as const;
const declareAccount = (args: AccountMfaArgs) => () =>
    Promise.resolve({
        certificates: new AccountMfa("account", { authority: EC, deletionProtection: false, ...args })
            .certificates,
    });

describe("the way from the default setup to production", function () {
    this.timeout(OPENING);
    let deployment: Deployment;
    let inUse: string[] = [];

    before(async () => {
        const program = declareAccount({ clients: { ada: EC } });
        deployment = await openDeployment({
            program,
            environment: { PASSPHRASE: "purple-monkey-dishwasher" },
        });
    });
    after(() => deployment.close());

    function createRequest(name: string): { csrPem: string } {
        const command = `req -new -newkey rsa:2048 -nodes -keyout ${name}.key -subj /CN=${name}`;
        const options = { cwd: deployment.home, encoding: "utf8", stdio: "pipe" } as const;
        return { csrPem: execFileSync("openssl", command.split(" "), options) };
    }

    /** Deploys, gives Pulumi its newest certificate, and returns Ada's. */
    async function deployAndHandOut(args: AccountMfaArgs): Promise<Buffer> {
        const result = await deployment.stack.up({ program: declareAccount(args) });
        const { ada, pulumi } = certificatesOf(result);
        inUse = serialsOf(result);
        writeFileSync(join(deployment.home, "pulumi.pem"), pulumi?.certificatePem ?? "");
        return new X509Certificate(ada?.certificatePem ?? "").raw;
    }

    it("ends with no key in the state, and none that was there gets in", async () => {
        const { stack, account, home } = deployment;
        const admits = (certificate: Buffer) => account.admits({ sourceAddress: OUTSIDE, certificate });
        const clients = { ada: createRequest("ada"), pulumi: createRequest("pulumi") };
        await stack.up();
        const old = await deployAndHandOut({ clients: { ...clients, ada: EC } });
        assert.notDeepEqual(findPrivateKeys(await stack.exportState({ showSecrets: true })), []);

        const profile = { x509_client_cert: "~/pulumi.pem", x509_client_key: "~/pulumi.key" };
        mkdirSync(join(home, ".osc"));
        writeFileSync(join(home, ".osc/config.json"), JSON.stringify({ default: profile }));
        const privateKeyFile = { path: join(home, "key-{generation}.pem"), passphraseVariable: "PASSPHRASE" };
        const authority = { ...EC, privateKeyFile, generation: 2 };
        const current = await deployAndHandOut({ clients, authority });
        assert.deepEqual([old, current].map(admits), [true, true]);
        assert.deepEqual(findPrivateKeys(await stack.exportState({ showSecrets: true })), []);

        const program = declareAccount({ clients, authority: { ...authority, keepPrevious: false }, inUse });
        await stack.up({ program });
        assert.deepEqual([old, current].map(admits), [false, true]);
        await stack.refresh();
        assert.deepEqual(changesOf(await stack.preview({ program })), {});
        assert.deepEqual(findPrivateKeys(await stack.exportState({ showSecrets: true })), []);
        await stack.destroy();
        assert.equal(account.admits({ sourceAddress: OUTSIDE }), true);
    });
});
