/** Tests that updates of VaultPki keep its issuer, its clients and an auth mount that others share. */
import { expect, test } from "@jest/globals";
import type * as pulumi from "@pulumi/pulumi";
import type { VaultPkiArgs } from "../../../../../components/vault/vault-pki/args";
import { VaultPki } from "../../../../../components/vault/vault-pki/vault-pki";
import { deploy } from "../../../../../sdk/testing";
import {
    recordOptions,
    scriptProviders,
    useQuietConsole,
} from "../../../../unit/components/vault/scripted-providers";
import { LEAST } from "../../../../unit/components/vault/vault-pki/fixture";
import { made, signed, useSignedIssuer } from "../../../../unit/components/vault/vault-pki/signed-fixture";

const declare =
    (changes: Partial<VaultPkiArgs> = {}, opts: pulumi.ComponentResourceOptions = {}) =>
    () => {
        new VaultPki("pki", { ...LEAST, ...changes }, opts);
    };
const answerRequest = (csr: string) => ({
    mocks: {
        newResource: ({ name }: { name: string }) =>
            name === "pki-request-1" ? { state: { csr } } : undefined,
    },
});

useSignedIssuer();
useQuietConsole();

test.each<[string, () => Partial<VaultPkiArgs>]>([
    ["the last deployment had it", () => ({})],
    ["lock out", () => ({ ...signed, certManager: { boundCidrs: ["10.1.0.0/16"] } })],
])("nothing is changed: %s", async (reason, getChanges) => {
    const stack = await deploy(declare(signed), answerRequest(made.csr));
    const vault = scriptProviders();
    await expect(stack.update(declare({ ...getChanges(), allowClientAuth: true }), vault)).rejects.toThrow(
        reason,
    );
    expect(vault.changed).toEqual([]);
});

test("an auth mount that is no longer managed stays in Vault", async () => {
    const stack = await deploy(declare());
    const { opts, listWith } = recordOptions();
    await stack.update(declare({ enableAuthMount: false }, opts));
    expect(listWith("retainOnDelete")).toContain("pki-auth");
});
