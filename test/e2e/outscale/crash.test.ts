/** Crash safety of AccountMfa on the real engine: a rotation in which the engine is killed, and answers are lost. */
import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { outscale, pki } from "../../../sdk";
import { EC, OFFICE } from "../../support/outscale/account-program";
import { skipWherePlain } from "../../support/shared/deployment";
import { assertOpen, GateFell } from "../../support/outscale/gate";
import {
    FIRST,
    interruptScenario,
    SECOND,
    startAt,
    useLanes,
    type Scenario,
} from "../../support/outscale/crashes";

const ROTATION: Scenario = {
    name: "a rotation of the authority",
    before: [FIRST],
    target: SECOND,
    addresses: [[OFFICE]],
    kills: 6,
};

describe("crash safety of AccountMfa on the real engine", function () {
    this.timeout(900_000);
    const lanes = useLanes([ROTATION]);

    // The explorer interrupts the other changes in process, and the rehearsal on the real engine.
    it(`keeps everyone admitted, and converges, where it interrupts ${ROTATION.name}`, async () => {
        assert.ok((await interruptScenario(lanes, ROTATION)) > 0, "no answer was lost");
    });

    it("refuses to retire a rule before the one that takes its place, and would notice its loss", async function () {
        skipWherePlain(this);
        const [lane] = lanes;
        assert.ok(lane);
        const { deployment } = lane;
        await startAt(lane, { before: [] });
        await assert.rejects(
            deployment.stack.up({ program: wrongOrder, outputs: false }),
            /would lock out Pulumi itself/,
        );
        await assertOpen(deployment, "after the refusal");
        deployment.account.changeRules((rules) =>
            rules.filter(({ IpRanges }) => !IpRanges.includes("0.0.0.0/0")),
        );
        await assert.rejects(assertOpen(deployment, "after the loss"), (error: unknown) => {
            assert.ok(error instanceof GateFell);
            assert.match(error.message, /^client is out after the loss$/);
            return true;
        });
    });
});

/** The world goes without a proof and without anybody protected, and only then comes the rule for certificates. */
function wrongOrder(): Promise<Record<string, unknown>> {
    const authority = new pki.CertificateAuthority("authority", { ...EC, commonName: "Gate" });
    const { certificatePem: authorityCertificatePem, privateKeyPem: authorityPrivateKeyPem } = authority;
    const client = new pki.ClientCertificate("client", {
        ...EC,
        commonName: "client",
        authorityCertificatePem,
        authorityPrivateKeyPem,
    });
    const ca = new outscale.Ca("gate", { caPem: authorityCertificatePem });
    const retired = new outscale.RetiredApiAccessRule(
        "world",
        // Sparing nobody but Cockpit, which keeps its own rule; with nobody to spare at all it would be refused.
        { ipRanges: ["0.0.0.0/0"], protect: [{ name: "cockpit", sourceIp: "46.231.144.177" }] },
        { dependsOn: [client, ca] },
    );
    new outscale.ApiAccessRule("gate", { caIds: [ca.caId] }, { dependsOn: retired });
    return Promise.resolve({});
}
