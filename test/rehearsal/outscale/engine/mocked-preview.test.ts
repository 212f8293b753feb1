/** The preview of `pulumi-portcullis/testing` plans the same changes as the real engine. */
import assert from "node:assert/strict";
import { parseResourceName } from "../../../../provider/engine/state/exported-state";
import { outscale, pki } from "../../../../sdk";
import { deploy, preview, type Preview } from "../../../../sdk/testing";
import type { RunResult } from "../../../../tools/pulumi/engine";
import { openDeployment, OPENING, type Deployment } from "../../../support/shared/deployment";

const createProgram = (version: string) => () => {
    const root = new pki.CertificateAuthority("root", {
        commonName: version,
        keyAlgorithm: "EC-P256",
        permanent: false,
    });
    new outscale.Ca("ca", { caPem: root.certificatePem });
    const office = new outscale.ApiAccessRule("office", { ipRanges: ["192.0.2.1/32"], description: version });
    // Whether these two change shows which outputs of an updated resource are known.
    new outscale.ApiAccessRule("by-id", { ipRanges: ["192.0.2.2/32"], description: office.id });
    new outscale.ApiAccessRule("by-output", {
        ipRanges: ["192.0.2.3/32"],
        description: office.ruleId.apply((id) => `after ${id}`),
    });
    new pki.CertificateAuthority(version, { commonName: "Other", keyAlgorithm: "EC-P256" });
    return Promise.resolve();
};

function listMockedChanges({ changes }: Preview): readonly string[] {
    return changes.map(({ operation, name }) => `${operation} ${name}`).sort();
}

function listRealChanges({ resources }: RunResult): readonly string[] {
    return resources
        .filter(({ phase, type }) => phase === "start" && !type.startsWith("pulumi:"))
        .filter(({ operation }) => !["same", "create-replacement", "delete-replaced"].includes(operation))
        .map(({ operation, urn }) => `${operation} ${parseResourceName(urn)}`)
        .sort();
}

for (const plugin of [false, true]) {
    describe(`a mocked preview, ${plugin ? "with the plugin" : "without the plugin"}`, function () {
        this.timeout(300_000);
        const [first, second] = [createProgram("first"), createProgram("second")];
        const options = { config: { "portcullis:plugin": plugin } };
        let real: Deployment;

        before(async function () {
            this.timeout(OPENING);
            real = await openDeployment({ program: first, plugin });
        });
        after(() => real.close());

        it("plans what the real engine plans, for a first deployment and for a change", async () => {
            assert.deepEqual(
                listMockedChanges(await preview(first, options)),
                listRealChanges(await real.stack.preview()),
            );

            await real.stack.up();
            const stack = await deploy(first, options);
            const planned = listMockedChanges(await stack.preview(second));
            assert.deepEqual(planned, listRealChanges(await real.stack.preview({ program: second })));
            for (const change of ["create second", "update office", "replace ca", "delete first"])
                assert.ok(planned.includes(change), change);
        });
    });
}
