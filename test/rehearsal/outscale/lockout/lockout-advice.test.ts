/** A refusal's advice, followed word by word on the real engine: the change that was refused then goes through. */
import assert from "node:assert/strict";
import { after, before, describe, it } from "mocha";
import { decodeCertificatePem } from "../../../../provider/pki/x509/pem";
import { accountProgram, certificatesOf, EC } from "../../../support/outscale/account-program";
import { openDeployment, OPENING, OUTSIDE, type Deployment } from "../../../support/shared/deployment";
import { strike } from "../../../support/outscale/kills";
import { failureOf } from "../../../support/shared/secrets";

const NAMED = { rules: { certificate: { cns: ["operator", "ci"] } } };
const NARROWED = { rules: { certificate: { cns: ["operator"] } } };

describe("the advice of a refusal", function () {
    this.timeout(360_000);

    let deployment: Deployment;
    let holders: ReturnType<typeof certificatesOf>;

    before(async function () {
        this.timeout(OPENING);
        deployment = await openDeployment({ program: accountProgram(NAMED) });
        holders = certificatesOf(await deployment.stack.up());
    });

    after(() => deployment.close());

    /** Who of the clients gets in from outside with the certificate of the first deployment. */
    const admitted = (): string[] =>
        Object.entries(holders).flatMap(([name, { certificatePem }]) => {
            const certificate = decodeCertificatePem(certificatePem);
            return deployment.account.admits({ sourceAddress: OUTSIDE, certificate }) ? [name] : [];
        });

    it("holds for a client that leaves `clients` as well, though the first try was broken off", async () => {
        const { stack } = deployment;
        const { message } = await failureOf(stack.preview({ program: accountProgram(NARROWED) }));
        assert.ok(message.includes("If you mean it:     leave ci out of `protect`"), message);
        assert.equal(message.split(" has a problem:").length, 2, "it is refused once");
        const protect = [{ client: "operator" }];
        const change = { ...NARROWED, clients: { operator: EC }, protect };
        const point = { call: "DeleteApiAccessRule", nth: 1, phase: "before" } as const;
        const operatorIsIn = (): void => {
            assert.ok(admitted().includes("operator"));
        };
        const run = (): Promise<unknown> => stack.up({ program: accountProgram(change) });
        assert.equal(await strike(deployment, point, operatorIsIn, run), "killed");
        await stack.cancel();
        await stack.preview({ program: accountProgram(change) });
        await run();
        assert.deepEqual(admitted(), ["operator"]);
    });
});
