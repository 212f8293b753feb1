/** `npm run quickstart gateway`, run once. */
import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { findPulumi } from "../../../tools/pulumi/cli";
import { findCertManager } from "../../../tools/services/kubernetes/cert-manager";
import { findKubernetes } from "../../../tools/services/kubernetes/kubernetes";
import { OPENING } from "../../support/shared/deployment";
import { BUILDING } from "../../support/kubernetes/kubernetes";
import { assertTidy, runQuickstart } from "../../support/shared/quickstart";
import { foundOrSkip } from "../../support/shared/skip";

describe("the quickstart of Gateways", function () {
    this.timeout(OPENING + BUILDING);

    it("shows a certificate of cert-manager, and a second one for its secret refused", async function () {
        foundOrSkip(this, await findKubernetes());
        foundOrSkip(this, await findCertManager());
        await findPulumi();
        const run = await runQuickstart(["gateway"]);
        assertTidy(run);
        assert.match(run.printed, /^ {2}for +shop\.example\.org$/m);
        assert.match(run.printed, /^ {2}issued by +Company CA$/m);
        assert.doesNotMatch(run.printed, /Unhandled|^ +at /m);
        assert.match(run.printed, /GatewayTls\s+"shop"\s+also\s+declares\s+the\s+Certificate\s+"shop-tls"/);
    });
});
