/** Functions of Lambda whose programs ship with this package: what they are made with, by the provider that makes them. */
import { createRequire } from "node:module";
import { afterEach, expect, test } from "@jest/globals";
import { SshKeyRotation } from "../../../../components/ssh/ssh-key-rotation/ssh-key-rotation";
import { childrenWith } from "../../../support/shared/components/children";
import { LEAST } from "./ssh-key-rotation/fixture";

/** What components read the installed version from: Node.js loads it once. */
const installed = createRequire(__filename)("@pulumi/aws/package.json") as { version: string };
const { version } = installed;
afterEach(() => {
    installed.version = version;
});

test.each([
    ["7.11.1", "nodejs22.x"],
    ["7.12.0", "nodejs24.x"],
    ["7.48.0", "nodejs24.x"],
    ["7.58.0", "nodejs26.x"],
])("run by a version of Node.js that @pulumi/aws %s knows", async (other, runtime) => {
    installed.version = other;
    const found = await childrenWith((opts) => new SshKeyRotation("cluster", LEAST, opts), {
        outputs: ({ name }) => ({ arn: `arn:${name}`, name: `${name}-1` }),
        functions: {
            "aws:index/getCallerIdentity:getCallerIdentity": { accountId: "123456789012" },
            "aws:index/getPartition:getPartition": { partition: "aws", dnsSuffix: "amazonaws.com" },
            "aws:index/getRegion:getRegion": { region: "eu-west-3" },
        },
    });
    expect(found.find(({ name }) => name === "cluster-function")?.inputs.runtime).toBe(runtime);
});
