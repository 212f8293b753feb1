/** The main job on the real engine, as a story: an account is closed to keys alone, stays open to its owners, and is given back. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, describe, it } from "mocha";
import {
    createOutscaleApi,
    type ClientCertificate,
    type OutscaleApi,
} from "../../../provider/outscale/api/client";
import { addUserByHand, getsIn, type Key } from "../../support/ended-access/outscale";
import { assertAccessEnds, formatDetails } from "../../support/ended-access/suite";
import { accountProgram, certificatesOf, OFFICE } from "../../support/outscale/account-program";
import { changesOf, openDeployment, OPENING, type Deployment } from "../../support/shared/deployment";
import { assertAdmitted, assertOpen } from "../../support/outscale/gate";
import { strike, type Point } from "../../support/outscale/kills";
import { failureOf, toldBy } from "../../support/shared/secrets";
import { shapeOf, type AccountShape } from "../../support/outscale/staged-account";

/** Right after the rule went that let the whole world in: nothing is recorded of it yet. */
const WORST_MOMENT: Point = { call: "DeleteApiAccessRule", nth: 1, phase: "after" };

describe("an account that only opens to client certificates", function () {
    this.timeout(180_000);

    let deployment: Deployment;
    let found: AccountShape;
    /** As somebody who has the access key and its secret, and nothing else. */
    let keyAlone: OutscaleApi;
    let operator: ClientCertificate;
    let leaver: Key;

    before(async function () {
        this.timeout(OPENING);
        deployment = await openDeployment({ program: accountProgram() });
        found = shapeOf(deployment.account);
        const { endpoint, caFile, accessKey, secretKey, region } = deployment.emulator;
        const caPem = readFileSync(caFile, "utf8");
        keyAlone = createOutscaleApi({ endpoint, caPem, accessKey, secretKey, region });
    });

    after(() => deployment.close());

    it("is open to the key alone at first", async () => {
        await keyAlone.call("ReadApiAccessRules", {});
    });

    it("lets its owners in, even where the engine is killed at the worst moment", async () => {
        const watch = (moment: string): void => {
            assertAdmitted(deployment.account, { holders: [], addresses: [[OFFICE]] }, moment);
        };
        const stroke = await strike(deployment, WORST_MOMENT, watch, () => deployment.stack.up());
        assert.equal(stroke, "killed");
        await assertOpen(deployment, "after the kill");
        await deployment.stack.cancel();
    });

    it("is finished by the next `pulumi up`, after which a preview has nothing to change", async () => {
        leaver = addUserByHand(deployment.emulator, "leaver");
        const program = accountProgram({
            accessKeys: { leaver: { userName: "leaver", adoptId: leaver.accessKey, lifetime: "90d" } },
        });
        const { operator: issued } = certificatesOf(await deployment.stack.up({ program }));
        assert.ok(issued?.privateKeyPem);
        operator = { certificatePem: issued.certificatePem, privateKeyPem: issued.privateKeyPem };
        assert.deepEqual(changesOf(await deployment.stack.preview({ program })), {});
    });

    it("refuses the key alone", async () => {
        await assert.rejects(keyAlone.call("ReadApiAccessRules", {}), { status: 401 });
    });

    it("accepts the key with the certificate", async () => {
        await keyAlone.withOnlyCertificate(operator).call("ReadApiAccessRules", {});
    });

    it("refuses a leaver's adopted key once it has left the program, and never extends it", async () => {
        const { stack, emulator, account } = deployment;
        const readEnd = () =>
            account.snapshot().keys.find(({ UserName }) => UserName === "leaver")?.ExpirationDate;
        const readStatus = async () => formatDetails(await stack.command(["stack", "export"]));
        const end = readEnd();
        assert.ok(typeof end === "number" && (await readStatus()).includes(leaver.accessKey));
        await assertAccessEnds({
            covers: "OUTSCALE",
            holder: { signsIn: () => getsIn(emulator, operator, leaver), listed: /once adopted/ },
            steps: [
                async () => {
                    assert.match(toldBy(await stack.up()), /is inactive\. It is adopted/);
                    assert.equal(readEnd(), end);
                },
            ],
            carryOn: () => stack.up(),
            readStatus,
        });
    });

    it("refuses at preview what would lock the operator out", async () => {
        const before = deployment.account.snapshot();
        const program = accountProgram({ rules: {} });
        const { message } = await failureOf(deployment.stack.preview({ program }));
        assert.match(message, /would lock out operator/);
        assert.deepEqual(deployment.account.snapshot(), before);
    });

    it("is given back as it was found by `pulumi destroy`", async () => {
        await deployment.stack.destroy();
        assert.deepEqual(shapeOf(deployment.account), found);
        await keyAlone.call("ReadApiAccessRules", {});
    });
});
