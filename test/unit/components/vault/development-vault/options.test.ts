/** Tests the order of a DevelopmentVault's parts, and what its VaultInitialization encrypts in the state. */
import { expect, test } from "@jest/globals";
import { deploy } from "../../../../../sdk/testing";
import { DevelopmentVault } from "../../../../../sdk/vault";
import { recordOptions, useQuietConsole } from "../scripted-providers";

useQuietConsole();

test("the cluster is initialised before its PKI, with shares, tokens and keys as secrets", async () => {
    const { opts, findOptions, listWith, listDependencies } = recordOptions();
    const args = {
        serverName: "vault.example.org",
        subnetIds: ["subnet-0a1b2c3d4e5f60711"],
        clients: { cidrs: ["10.0.0.0/16"] },
        binary: { url: "https://example.org/bao.tar.gz", sha256: "a1".repeat(32) },
        domains: ["apps.example.org"],
    };
    await deploy(() => {
        new DevelopmentVault("dev", args, opts);
    });
    expect(listDependencies("dev-initialization")).toContain("dev");
    expect(listDependencies("dev-pki")).toContain("dev-initialization");
    expect(listWith("deletedWith")).toContain("dev-pki");
    expect(findOptions("dev-initialization")?.additionalSecretOutputs).toEqual(
        expect.arrayContaining([
            "encryptedShares",
            "shareChange",
            "formerShares",
            "unfinished",
            "development",
        ]),
    );
});
