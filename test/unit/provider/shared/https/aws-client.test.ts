/** Tests that clients of AWS take no other identity than the profile's, and send no credentials through a proxy. */
import { writeFileSync } from "node:fs";
import http from "node:http";
import { join } from "node:path";
import { STS } from "@aws-sdk/client-sts";
import { expect, test } from "@jest/globals";
import { awsClientSettings } from "../../../../../provider/shared/https/aws-client";
import { PlainAgent } from "../../../../../provider/shared/https/agent";
import { useEnvironment, useTemporaryFolders } from "../../../cleanup";
import { useFakeAws } from "../../../cli/aws/fake-aws";

const aws = useFakeAws();
const createFolder = useTemporaryFolders();
const setVariable = useEnvironment();
const TIMEOUTS = { connectionTimeout: 10_000, requestTimeout: 10_000 };

test("stops at a credential process that fails, and shows its message but not its arguments", async () => {
    const folder = createFolder();
    writeFileSync(join(folder, "fails.sh"), "echo Wrong password. >&2; exit 4");
    writeFileSync(join(folder, "config"), `[profile ci]\ncredential_process = sh ${folder}/fails.sh hunter2`);
    setVariable("AWS_CONFIG_FILE", join(folder, "config"));
    setVariable("AWS_PROFILE", "ci");
    const calling = new STS(awsClientSettings(TIMEOUTS)).getCallerIdentity();
    await expect(calling).rejects.toThrow("profile ci failed: Wrong password.");
    expect(aws.requests).toEqual([]);
});

test("replaces a global agent that would send requests for the instance's credentials to a proxy", () => {
    const { globalAgent } = http;
    // What NODE_USE_ENV_PROXY makes of it in Node 24.
    http.globalAgent = Object.assign(new http.Agent(), { options: { proxyEnv: {} } });
    try {
        awsClientSettings(TIMEOUTS);
        expect(http.globalAgent).toBeInstanceOf(PlainAgent);
    } finally {
        http.globalAgent = globalAgent;
    }
});
