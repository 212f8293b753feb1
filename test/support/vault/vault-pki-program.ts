/** A program that declares VaultPki on a real server, with a provider of its own. */
import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import type { OutputMap, PulumiFn } from "@pulumi/pulumi/automation";
import * as vault from "@pulumi/vault";
import { VaultPki, type VaultPkiArgs } from "../../../sdk/vault";
import { failureOf } from "../shared/secrets";
import type { RunningSingle } from "./vault-stack";

/** The domain that the intermediate of tests is constrained to. */
export const DOMAIN = "priv.example.org";

export interface ProgramOptions extends pulumi.ComponentResourceOptions {
    /** The component's. Default: "pki". */
    readonly name?: string;
    /** The provider's. Default: the root. */
    readonly namespace?: string;
    /** The class of another release. */
    readonly component?: typeof VaultPki;
}

export function vaultPkiProgram(
    { server, token }: Pick<RunningSingle, "server" | "token">,
    args: Partial<VaultPkiArgs> = {},
    { name = "pki", namespace, component = VaultPki, ...opts }: ProgramOptions = {},
): PulumiFn {
    return () => {
        const provider = new vault.Provider("vault", {
            address: server.url,
            token: pulumi.secret(token),
            ...(namespace !== undefined && { namespace }),
        });
        const pki = new component(
            name,
            {
                address: server.url,
                commonName: "Example Vault Issuer",
                organization: "Example",
                country: "FR",
                domains: [DOMAIN],
                certManager: { boundCidrs: ["127.0.0.1"] },
                snapshot: { boundCidrs: ["127.0.0.0/24"] },
                drill: {},
                deletionProtection: false,
                ...args,
            },
            { ...opts, providers: [provider] },
        );
        const { certManager, snapshot, drill } = pki.approles;
        return Promise.resolve({
            request: pki.request,
            namespace: pki.namespace,
            signPath: pki.signPath,
            adminPolicy: pki.adminPolicy,
            issued: pki.issuerPath.apply((path) => path ?? "unsigned"),
            certManagerRoleId: certManager.roleId,
            certManagerToken: certManager.wrappingToken,
            certManagerAccessor: certManager.secretIdAccessor,
            certManagerEnd: certManager.secretIdEnd.apply((end) => end ?? "never"),
            snapshotRoleId: snapshot?.roleId,
            snapshotToken: snapshot?.wrappingToken,
            drillRoleId: drill?.roleId,
            drillToken: drill?.wrappingToken,
        });
    };
}

/** An output of the program, in clear. */
export function outputOf(outputs: OutputMap, name: string): string {
    return String(outputs[name]?.value);
}

/** Returns the value of `allowLockout` from a run that is refused as a lock-out. */
export async function readLockoutToken(run: Promise<unknown>): Promise<string> {
    const { message } = await failureOf(run);
    return /allowLockout:\s+"(.+?)"/.exec(message)?.[1] ?? assert.fail(message);
}
