/** DevelopmentVault and its example, under `pulumi-portcullis/testing`. */
import { existsSync, readFileSync } from "node:fs";
import { afterEach, beforeEach, expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { deploy } from "../../../../../sdk/testing";
import { DevelopmentVault } from "../../../../../sdk/vault";

const ARGS = {
    serverName: "vault.example.org",
    subnetIds: ["subnet-0a1b2c3d4e5f60711"],
    clients: { cidrs: ["10.0.0.0/16"] },
    binary: { url: "https://example.org/bao.tar.gz", sha256: "a1".repeat(32) },
    domains: ["apps.example.org"],
};

beforeEach(() => {
    for (const method of ["log", "warn"] as const) jest.spyOn(console, method).mockReturnValue();
});
afterEach(() => void jest.restoreAllMocks());

test("the example has at most 25 lines, and reads no file and no environment variable", () => {
    const source = readFileSync("examples/vault-development/index.ts", "utf8");
    expect(source.trimEnd().split("\n").length).toBeLessThanOrEqual(25);
    expect(source).not.toMatch(/node:fs|process\.env|from "\./);
});

test("refuses domains for which a client could get a certificate with Vault's own name", async () => {
    const program = () => ({ url: new DevelopmentVault("dev", { ...ARGS, domains: ["example.org"] }).url });
    await expect(deploy(program)).rejects.toThrow(/domains: .*"vault\.example\.org", a reserved name/);
});

test("deploys with its name within the domains once that is accepted", async () => {
    const args = {
        ...ARGS,
        domains: ["cluster.local", "example.org"],
        allowImpersonationOf: [ARGS.serverName],
    };
    const stack = await deploy(() => ({ url: new DevelopmentVault("dev", args).url }));
    expect(stack.outputs.url).toBe("https://vault.example.org:8200");
});

test("is one on-demand node, and refuses an untyped program that asks for a production cluster", async () => {
    const args = { ...ARGS, mode: "ha", nodes: 5, adopt: true, onDemandBase: 0 };
    await expect(deploy(() => ({ url: new DevelopmentVault("dev", args).url }))).rejects.toThrow(
        "mode: Unknown argument",
    );
    const { resources } = await deploy(() => ({ url: new DevelopmentVault("dev", ARGS).url }));
    const findInputs = (name: string) => resources.find((resource) => resource.name === name)?.inputs;
    expect(findInputs("dev-group")).toMatchObject({
        minSize: 1,
        mixedInstancesPolicy: { instancesDistribution: { onDemandBaseCapacity: 1 } },
    });
    expect(findInputs("dev-initialization")).toMatchObject({ nodes: 1 });
    expect(findInputs("dev-pki-issuer")?.issuerName).toMatch(/^issuer-[0-9a-f]{16}$/);
    expect(existsSync(".vault")).toBe(false);
}, 60_000);

test("encrypts every volume of its image, and keeps a larger root", async () => {
    const blockDeviceMappings = [
        { deviceName: "/dev/sda1", ebs: { volume_size: "30" } },
        { deviceName: "/dev/sdf", ebs: { volume_size: "15" } },
    ];
    const { resources } = await deploy(() => new DevelopmentVault("dev", ARGS), {
        mocks: { call: ({ token }) => (token.endsWith(":getAmi") ? { blockDeviceMappings } : {}) },
    });
    expect(resources.find(({ name }) => name === "dev-template")?.inputs.blockDeviceMappings).toMatchObject([
        { deviceName: "/dev/sda1", ebs: { volumeSize: 30, encrypted: "true" } },
        { deviceName: "/dev/sdf", ebs: { volumeSize: 15, encrypted: "true" } },
    ]);
}, 60_000);

test("takes an archive for arm64 with the instance type that the refusal asks for", async () => {
    const binary = { ...ARGS.binary, url: "https://example.org/openbao_2.6.2_linux_arm64.tar.gz" };
    const program = (more: object) => () => ({
        name: new DevelopmentVault("dev", { ...ARGS, binary, ...more }).loadBalancerDnsName,
    });
    await expect(deploy(program({}))).rejects.toThrow(/`instanceTypes` for arm64/);
    expect((await deploy(program({ instanceTypes: ["t4g.small"] }))).outputs.name).toMatch(
        /\.amazonaws\.com$/,
    );
}, 60_000);

test("warns that its node keeps the former program", async () => {
    const program = (sha256: string) => () => ({
        url: new DevelopmentVault("dev", { ...ARGS, binary: { ...ARGS.binary, sha256 } }).url,
    });
    const warn = jest.spyOn(pulumi.log, "warn");
    const hasWarned = () => warn.mock.calls.some(([text]) => text.includes("keeps its image, binary"));
    const stack = await deploy(program(ARGS.binary.sha256));
    expect(hasWarned()).toBe(false);
    await stack.update(program("b2".repeat(32)));
    expect(hasWarned()).toBe(true);
}, 60_000);
