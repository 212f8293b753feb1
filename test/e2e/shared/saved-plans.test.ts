/** A saved plan holds for a gate that has a secret, although its preview leaves the attempt open. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { describe, it } from "mocha";
import { FederatedCredentials } from "../../../sdk/aws";
import { awsStacks } from "../../support/aws/aws-stacks";
import { oidc, toRole } from "../../support/shared/components/refactored-wrapper";
import { skipWherePlain } from "../../support/shared/deployment";
import { RemoteComponent } from "../../support/shared/languages/examples";

describe("a saved plan", function () {
    this.timeout(300_000);
    const open = awsStacks();

    for (const isPlugin of [false, true])
        it(`adds a role beside a secret subject ${isPlugin ? "through the plugin" : "in a Node program"}`, async function () {
            skipWherePlain(this);
            const toProgram = (others: object) => () => {
                const roles = {
                    ada: { ...toRole("ada"), subjects: [pulumi.secret("hush-word")] },
                    ...others,
                };
                if (isPlugin)
                    new RemoteComponent("portcullis:FederatedCredentials", "sso", { oidc, roles }, {});
                else new FederatedCredentials("sso", { oidc, roles });
                return Promise.resolve({});
            };
            const directory = mkdtempSync(join(tmpdir(), "portcullis-plan-"));
            try {
                const stack = await open(toProgram({}));
                await stack.up({ outputs: false });
                const planned = {
                    program: toProgram({ eve: toRole("eve") }),
                    plan: join(directory, "plan.json"),
                };
                await stack.preview(planned);
                assert.match((await stack.up({ ...planned, outputs: false })).stdout, /\+ eve: /);
                assert.doesNotMatch(JSON.stringify(await stack.command(["stack", "export"])), /hush-word/);
            } finally {
                rmSync(directory, { recursive: true, force: true });
            }
        });
});
