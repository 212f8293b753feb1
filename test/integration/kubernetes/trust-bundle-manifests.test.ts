/** Applies the Bundles of TrustBundle to a real API server that has trust-manager's CRD. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { TrustBundle } from "../../../components/kubernetes/trust-bundle/trust-bundle";
import { asProperties } from "../../../tools/pulumi/plugins/values";
import { trustDefinitions } from "../../support/kubernetes/crds";
import { BUILDING, openKubernetes, TEST, type KubernetesGround } from "../../support/kubernetes/kubernetes";
import { currentAuthority } from "../../support/pki/certificates";
import { children } from "../../support/shared/components/children";

const EVERY_OPTION = {
    configMapName: "example.org",
    key: "roots.pem",
    pkcs12Key: "roots.p12",
    includePublicRoots: true,
    namespaces: ["shop"],
    namespaceLabels: { team: "web" },
};

describe("the Bundle of a TrustBundle", function () {
    this.timeout(60_000);
    const directory = mkdtempSync(join(tmpdir(), "portcullis-bundle-"));
    let cluster: KubernetesGround | undefined;

    before(async function () {
        this.timeout(BUILDING);
        cluster = await openKubernetes(this, directory, [await trustDefinitions()]);
    });

    after(async () => {
        await cluster?.end();
        rmSync(directory, { recursive: true, force: true });
    });

    it("is stored as declared, without options and with all of them", async () => {
        const roots = (await currentAuthority()).certificatePem;
        for (const options of [{}, EVERY_OPTION]) {
            const [, bundle] = await children((opts) => new TrustBundle("acme", { roots, ...options }, opts));
            assert(bundle && cluster);
            const stored = await cluster.client.apply(asProperties(bundle.inputs), TEST);
            assert.deepEqual(stored.spec, bundle.inputs.spec);
        }
    });
});
