/** Uses each of Pulumi's internals, on the real engine and under the package's mocks. Prints the SDK's version. */
import assert from "node:assert/strict";
import { getPartition } from "@pulumi/aws/getPartition";
import * as pulumi from "@pulumi/pulumi";
import { version } from "@pulumi/pulumi/version";
import { getProviderPackage, inspectOutput } from "../../../../provider/engine/classes/internals";
import { FederatedCredentials } from "../../../../sdk/aws";
import { deploy } from "../../../../sdk/testing";
import { findPulumi } from "../../../../tools/pulumi/cli";
import { openStack } from "../../../../tools/pulumi/engine";
import { createPlace, enterPlace, refactor } from "../components/places";

class OtherProvider extends pulumi.ProviderResource {}

const first = createPlace(1, "-sso");
const moved = refactor(refactor(first, "new type", 0), "rename", 0);
const declare =
    (subject: string, place = first) =>
    async () => {
        const [name, opts] = enterPlace(place, first);
        const oidc = { issuer: "https://sso.example.org", clientIds: ["aws"] };
        const sso = new FederatedCredentials(name, { oidc, roles: { admin: { subjects: [subject] } } }, opts);
        const urn = inspectOutput(sso.urn);
        assert.deepEqual(
            [await urn.isKnown, urn.resources().has(sso), (await urn.allResources()).has(sso)],
            [true, true, true],
        );
        assert.match((await urn.promise()) ?? "", /-sso$/);
    };

async function main(directory = ""): Promise<void> {
    const options = {
        project: "example",
        stack: "prod",
        directory,
        workDir: process.cwd(),
        cli: await findPulumi(),
    };
    const stack = await openStack({ ...options, program: declare("ada"), plugins: { standIns: ["aws"] } });
    await stack.up({ outputs: false });
    await assert.rejects(stack.up({ program: declare("typo", moved) }), /lock out everybody/);
    assert.deepEqual((await stack.preview({ program: declare("ada", moved) })).changes, {
        same: 7,
        update: 1,
    });

    const mocked = await deploy(declare("ada"));
    await assert.rejects(mocked.preview(declare("typo", moved)), /lock out everybody/);
    assert.match((await mocked.preview(declare("a*", moved))).messages.join(), /1 gains access/);
    await deploy(async () => {
        assert.equal((await getPartition()).partition, "aws");
        assert.equal(getProviderPackage(new OtherProvider("other", "other")), "other");
    });
    console.log(`passed on ${version}`);
}

void main(process.argv[2]).then(() => process.exit(0));
