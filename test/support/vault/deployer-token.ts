/** Creates a token that has only a policy from examples/permissions. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { VaultApi } from "./vault-api";
import type { RunningSingle } from "./vault-stack";

export function readVaultPolicy(name: string): string {
    return readFileSync(`examples/permissions/${name}.hcl`, "utf8");
}

/** Returns the server with that token in place of the root token. */
export async function limitToken(vault: RunningSingle, policy: string): Promise<RunningSingle> {
    const api = new VaultApi(vault.server.url, vault.token);
    await api.ok("PUT", "sys/policies/acl/deployer", { policy });
    const { token } = await api.call("POST", "auth/token/create", { policies: ["deployer"] });
    assert.ok(token !== undefined);
    return { ...vault, token };
}
