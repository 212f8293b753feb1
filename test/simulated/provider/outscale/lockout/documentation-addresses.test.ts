/** An address for documentation is no way into a real account. No client here has a transport that leaves the process. */
import { expect, it } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { createOutscaleApi } from "../../../../../provider/outscale/api/client";
import { outscale } from "../../../../../sdk";
import type { Program } from "../../../../../sdk/testing";
import { AccountStack, mfa } from "../../../../unit/provider/outscale/account-stack";
import { NO_CREDENTIALS, type Connect } from "../../../../unit/provider/outscale/provider-process";
import { withOwnHome } from "../../../../unit/provider/engine/own-home";

withOwnHome();
const REAL = "https://api.us-east-2.outscale.com/api/v1";
const REFUSAL = "is reserved for documentation";
const backup = (range: pulumi.Input<string>) => mfa({ backupIpRanges: ["10.1.2.3", range] });
const plainRules = (caIds: string[]) => () =>
    [1, 2].map((n) => new outscale.ApiAccessRule(`rule-${n}`, { caIds, ipRanges: ["192.0.2.10"] }));

async function preview(program: Program, endpoint: string, connect: Connect = NO_CREDENTIALS) {
    const stack = new AccountStack();
    const provider = stack.startProvider(connect);
    provider.config.set("outscale:endpoint", endpoint);
    if (endpoint === "") provider.config.clear();
    // The component's rules wait for its plan.
    const steps = (await stack.listSteps(program)).filter(({ resource }) =>
        /^(account-plan|rule-)/.test(resource.name),
    );
    return provider.preview(steps).then(() => "passed", String);
}

it.each(["192.0.2.10/32", "198.51.100.0/24", "203.0.113.9", "2001:db8:1::/48"])(
    "refuses %s",
    async (range) => {
        expect(await preview(backup(pulumi.output(range)), REAL)).toContain(
            `backupIpRanges: ${range} ${REFUSAL}`,
        );
    },
);

it("does not quote a secret address", async () => {
    expect(await preview(backup(pulumi.secret("192.0.2.10")), REAL)).toContain(`[secret] ${REFUSAL}`);
});

it.each([
    ["192.0.2.10", "", REFUSAL],
    ["192.0.2.10", "https://127.0.0.1:8443", "passed"],
    ["192.0.3.10", REAL, "passed"],
    ["192.0.0.0/16", REAL, "passed"],
])("%s with the endpoint %j: %s", async (range, endpoint, outcome) => {
    expect(await preview(backup(range), endpoint)).toContain(outcome);
});

it.each([backup("192.0.2.10"), plainRules([])])(
    "goes by the endpoint of a client, and calls nothing",
    async (program) => {
        const settings = { accessKey: "A", secretKey: "S", region: "us-east-2", endpoint: REAL };
        const transport = { send: () => Promise.reject(new Error("called")) };
        const connect = () => createOutscaleApi(settings, { transport });
        expect(await preview(program, "https://127.0.0.1:8443", connect)).toContain(REFUSAL);
    },
);

it.each([
    [[], `ipRanges: 192.0.2.10 ${REFUSAL}`],
    [["ca-1"], "passed"],
])("checks a plain rule with the CAs %j", async (caIds, outcome) => {
    expect(await preview(plainRules(caIds), REAL)).toContain(outcome);
});
