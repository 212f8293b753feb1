/** A refusal's advice, followed word by word on the real engine: the change that was refused then goes through. */
import assert from "node:assert/strict";
import { after, before, beforeEach, describe, it } from "mocha";
import { decodeCertificatePem } from "../../../../provider/pki/x509/pem";
import type { AccountMfaArgs } from "../../../../sdk";
import { accountProgram, certificatesOf, EC, OFFICE } from "../../../support/outscale/account-program";
import {
    openDeployment,
    OPENING,
    OUTSIDE,
    type Checkpoint,
    type Deployment,
} from "../../../support/shared/deployment";
import { strike } from "../../../support/outscale/kills";
import { failureOf } from "../../../support/shared/secrets";

const NAMED = { rules: { certificate: { cns: ["operator", "ci"] } } };
const NARROWED = { rules: { certificate: { cns: ["operator"] } } };
const OWN_CERTIFICATE = /No rule admits the certificate that Pulumi deploys with/;

describe("the advice of a refusal", function () {
    this.timeout(360_000);

    let deployment: Deployment;
    let base: Checkpoint;
    let holders: ReturnType<typeof certificatesOf>;

    before(async function () {
        this.timeout(OPENING);
        deployment = await openDeployment({ program: accountProgram(NAMED) });
        holders = certificatesOf(await deployment.stack.up());
        base = await deployment.checkpoint();
    });

    beforeEach(() => {
        deployment.emulator.faults.defaultSourceAddress = OUTSIDE;
        return deployment.restore(base);
    });

    after(() => deployment.close());

    /** Who of the clients gets in from outside with the certificate of the first deployment. */
    const admitted = (): string[] =>
        Object.entries(holders).flatMap(([name, { certificatePem }]) => {
            const certificate = decodeCertificatePem(certificatePem);
            return deployment.account.admits({ sourceAddress: OUTSIDE, certificate }) ? [name] : [];
        });

    async function refused(change: Partial<AccountMfaArgs>, advice: string): Promise<void> {
        const { message } = await failureOf(deployment.stack.preview({ program: accountProgram(change) }));
        assert.ok(message.includes(advice), message);
        assert.equal(message.split(" has a problem:").length, 2, "it is refused once");
    }

    /** The preview and the deployment agree, and nothing is left to do. Gives what the preview printed. */
    async function done(change: Partial<AccountMfaArgs>): Promise<string> {
        const program = accountProgram(change);
        const { stdout } = await deployment.stack.preview({ program });
        await deployment.stack.up({ program });
        return stdout;
    }

    it("to set `protect` without one of two", async () => {
        await refused(NARROWED, "If you mean it:     leave ci out of `protect`");
        const protect = [{ client: "operator" }, { name: "office", sourceIp: OFFICE }];
        const change = { ...NARROWED, protect };
        await done(change);
        assert.deepEqual(admitted(), ["operator"]);
        const { changes } = await deployment.stack.preview({ program: accountProgram(change) });
        assert.deepEqual(Object.keys(changes), ["same"]);
    });

    it("to set `protect` without the client that Pulumi deploys with: it goes on with another", async () => {
        const rules = { certificate: { cns: ["ci"] } };
        await refused({ rules }, "If you mean it:     leave operator out of `protect`");
        const change = { rules, protect: [{ client: "ci" }] };
        assert.doesNotMatch(await done(change), OWN_CERTIFICATE);
        assert.deepEqual(admitted(), ["ci"]);
        await deployment.stack.refresh();
        await done(NAMED);
        assert.deepEqual(admitted().sort(), ["ci", "operator"]);
        await done(change);
        await deployment.stack.destroy();
        assert.equal(deployment.account.admits({ sourceAddress: OUTSIDE }), true);
    });

    it("to set `protect` without anybody, with the rule removed in the same change", async () => {
        await refused({ rules: {} }, "If you mean it:     leave them out of `protect`, and deploy from an");
        deployment.emulator.faults.defaultSourceAddress = OFFICE;
        assert.match(await done({ rules: {}, protect: [] }), OWN_CERTIFICATE);
        assert.deepEqual(admitted(), []);
        assert.equal(deployment.account.admits({ sourceAddress: OFFICE }), true);
    });

    it("holds for a client that leaves `clients` as well, though the first try was broken off", async () => {
        const protect = [{ client: "operator" }];
        const change = { ...NARROWED, clients: { operator: EC }, protect };
        const point = { call: "DeleteApiAccessRule", nth: 1, phase: "before" } as const;
        const operatorIsIn = (): void => {
            assert.ok(admitted().includes("operator"));
        };
        const { stack } = deployment;
        const run = (): Promise<unknown> => stack.up({ program: accountProgram(change) });
        assert.equal(await strike(deployment, point, operatorIsIn, run), "killed");
        await stack.cancel();
        await done(change);
        assert.deepEqual(admitted(), ["operator"]);
    });
});
