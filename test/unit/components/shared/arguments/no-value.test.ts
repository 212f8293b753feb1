/** Deploys programs in which outputs without a value take the place of arguments. */
import { expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { AccountMfa, pki } from "../../../../../sdk";
import { GatewayTls, VaultMonitoring } from "../../../../../sdk/kubernetes";
import { deploy } from "../../../../../sdk/testing";
import { LEAST } from "../../../../support/kubernetes/gateway-arguments";
import { useQuietConsole } from "../../vault/scripted-providers";

useQuietConsole();

test.each<[string, (none: never) => unknown]>([
    [
        "AccountMfa",
        (none) =>
            new AccountMfa("account", {
                authority: { keyAlgorithm: "EC-P256", organization: none },
                clients: { ada: { keyAlgorithm: "EC-P256", renewBefore: none } },
                defaultRule: { ruleId: none, ipRanges: ["0.0.0.0/0"] },
                knownRules: none,
                accessKeys: { ci: { lifetime: "20d", overlap: none } },
            }),
    ],
    [
        "a ListenerSet",
        (none) =>
            new GatewayTls("edge", {
                ...LEAST,
                listeners: [...LEAST.listeners],
                gatewayClassName: none,
                parentGateway: { name: "main", namespace: none },
            }),
    ],
    [
        "VaultMonitoring",
        (root) =>
            new VaultMonitoring("vault", {
                namespace: "vault",
                selector: { job: "vault" },
                nodes: 3,
                certificates: { root },
            }),
    ],
    [
        "a CSR",
        (permittedIpRanges) =>
            new pki.CertificateRequest("issuer", {
                tier: "intermediate",
                commonName: "Issuer",
                permittedDnsDomains: ["example.org"],
                permittedIpRanges,
            }),
    ],
])("%s stays as it is if outputs without a value take the place of omitted arguments", async (_, declare) => {
    const stack = await deploy(() => void declare(undefined as never));
    const { changes } = await stack.preview(() => void declare(pulumi.output(undefined) as never));
    expect(changes).toEqual([]);
});

test("a resource refuses an output without a value for an input that is not omissible", async () => {
    const declare = (): void => {
        new pki.CertificateRequest("issuer", {
            tier: "intermediate",
            commonName: "Issuer",
            permittedDnsDomains: pulumi.output(undefined) as never,
        });
    };
    await expect(deploy(declare)).rejects.toThrow(/permittedDnsDomains.*The output has no value/);
});
