/** Tests the arguments of VaultPki that work although they are unwise. */
import { expect, test } from "@jest/globals";
import type { VaultPkiArgs } from "../../../../../components/vault/vault-pki/args";
import { VaultPki } from "../../../../../components/vault/vault-pki/vault-pki";
import { preview } from "../../../../../sdk/testing";
import { useQuietConsole } from "../scripted-providers";
import { DOMAIN, LEAST } from "./fixture";

useQuietConsole();

async function listWarnings(changes: Partial<VaultPkiArgs>): Promise<readonly string[]> {
    const { warnings } = await preview(() => {
        new VaultPki("pki", { ...LEAST, ...changes });
    });
    return warnings;
}

test("a whole top-level domain gets a warning", async () => {
    expect(await listWarnings({ domains: ["com"] })).toEqual([expect.stringContaining('"com" is a whole')]);
});

test("a private top-level domain, a role with dots and a long lifetime get no warning", async () => {
    expect(await listWarnings({ domains: ["internal"], role: "example.org", leafLifetime: "730d" })).toEqual(
        [],
    );
});

test("Vault's name may be within the domains once that very name is accepted", async () => {
    const address = `https://vault.${DOMAIN}:8200`;
    await expect(listWarnings({ address })).rejects.toThrow(`allowImpersonationOf: ["vault.${DOMAIN}"]`);
    const accepted = { address, allowImpersonationOf: [`Vault.${DOMAIN}`] };
    expect(await listWarnings(accepted)).toEqual([]);
    await expect(listWarnings({ ...accepted, reservedNames: [`bao.${DOMAIN}`] })).rejects.toThrow(
        `"bao.${DOMAIN}", a reserved name`,
    );
    await expect(listWarnings({ address, allowImpersonationOf: [DOMAIN] })).rejects.toThrow(
        "a reserved name",
    );
});
