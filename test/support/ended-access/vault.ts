/** What the tests of ended access share for Vault: its command line, the status, and the holder of a secret id. */
import assert from "node:assert/strict";
import { dirname, join } from "node:path";
import { z } from "zod";
import type { EngineStack, RunResult } from "../../../tools/pulumi/engine";
import { runProgram } from "../../../tools/pulumi/processes";
import { findOpenBao } from "../../../tools/services/vault/programs";
import { sendVaultRequest } from "../../../tools/services/vault/vault-calls";
import { runPortcullis } from "../shared/portcullis";
import type { InterceptingProxy, Interceptor } from "../vault/proxy";
import type { VaultApi } from "../vault/vault-api";
import { formatDetails, type Holder, type Outage } from "./suite";

export type VaultEnvironment = Readonly<Record<"VAULT_ADDR" | "VAULT_TOKEN", string>>;

/** Runs shell commands that call `bao`, and returns their output. */
export async function runBao(script: string, environment: VaultEnvironment, cwd = "."): Promise<string> {
    const program = await findOpenBao();
    assert.ok("command" in program);
    const PATH = `${dirname(program.command)}:${process.env.PATH ?? ""}`;
    const { code, stdout, stderr } = await runProgram("sh", ["-ec", script], {
        cwd,
        environment: { ...environment, PATH, VAULT_MAX_RETRIES: "0" },
        timeoutMs: 60_000,
    });
    assert.equal(code, 0, stderr);
    return stdout;
}

export async function readDetails(stack: EngineStack): Promise<string> {
    return formatDetails(JSON.stringify(await stack.exportState()));
}

/** Runs the built `portcullis status --live --details`, and returns its output on one line. */
export async function readLiveStatus(stack: EngineStack, environment: VaultEnvironment) {
    const input = JSON.stringify(await stack.exportState());
    const args = ["status", "--state", "-", "--live", "--details"];
    const { code, out, err } = await runPortcullis(args, { directory: ".", environment, input });
    return { code, text: (out + err).replaceAll(/\s+/g, " ") };
}

/** Saves a snapshot. Returns a function that restores it with the built command. */
export async function saveSnapshot(environment: VaultEnvironment, directory: string) {
    const file = join(directory, "vault.snap");
    await runBao(`bao operator raft snapshot save ${file}`, environment);
    const { text } = await sendVaultRequest(`${environment.VAULT_ADDR}/v1/sys/health`, "GET");
    const { cluster_name: cluster } = z.object({ cluster_name: z.string() }).parse(JSON.parse(text));
    return async (): Promise<void> => {
        const args = ["snapshot", "restore", "--file", file, "--confirm", cluster];
        const { code, err } = await runPortcullis(args, { directory, environment });
        assert.equal(code, 0, err);
    };
}

export function cutOff(proxy: InterceptingProxy): Outage {
    const intercept = (interceptor?: Interceptor) => () => {
        proxy.intercept(interceptor);
        return Promise.resolve();
    };
    return { begin: intercept(() => "cut"), end: intercept() };
}

/** Returns the commands in a run's notes that destroy a former secret id. */
export function listDestroyCommands({ diagnostics }: RunResult): string[] {
    return diagnostics.flatMap(({ message }) => /bao write .*secret_id_accessor=[\w-]+/.exec(message) ?? []);
}

/** Unwraps a secret id. Its tokens cannot be revoked, so `keepsAccess` is left to the test. */
export async function holdSecretId(api: VaultApi, roleId: string, wrappingToken: string) {
    const { secret_id: secretId } = await api.as(wrappingToken).ok("POST", "sys/wrapping/unwrap");
    const signIn = async (mount = "approle") =>
        (await api.as("").call("POST", `auth/${mount}/login`, { role_id: roleId, secret_id: secretId }))
            .token;
    const holder: Holder = {
        signsIn: async () => (await signIn()) !== undefined,
        listed: /not checked .*secret id/,
    };
    return { ...holder, signIn };
}
