/** Initialises the cluster of a DevelopmentVault or a ProductionVault, and declares the Vault provider that signs in to it. */
import { setTimeout as sleep } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import type { ProviderArgs } from "@pulumi/vault";
import { changeFile } from "../../provider/shared/files/store";
import {
    VaultInitialization,
    type VaultInitializationArgs,
} from "../../provider/vault/classes/initialization";
import type { Context } from "../shared/children/context";
import { withoutDependencies } from "../shared/pulumi/output-dependencies";
import type { VaultCluster } from "./vault-cluster/vault-cluster";
import { loadVault } from "./vault-pki/vault";

export type ProviderSignIn = Pick<ProviderArgs, "caCertFile" | "authLogin" | "authLoginCert">;

/**
 * `providerAddress` is unknown until Vault is initialised, so that a provider does not connect in a preview before then.
 * @internal
 */
export function initializeVault(
    { kind, name, parent }: Pick<Context, "kind" | "name" | "parent">,
    cluster: VaultCluster,
    args: VaultInitializationArgs,
    signIn: ProviderSignIn,
) {
    const initialization = new VaultInitialization(
        `${name}-initialization`,
        { ...cluster.initialization, ...args },
        { parent, dependsOn: cluster },
    );
    const providerAddress = initialization.id.apply(() => pulumi.output(args.address));
    const provider = new (loadVault(kind).Provider)(
        `${name}-provider`,
        {
            address: withoutDependencies(providerAddress),
            tlsServerName: cluster.initialization.serverName,
            ...signIn,
        },
        { parent, dependsOn: initialization },
    );
    return { initialization, providerAddress, provider };
}

/** Replaces a file for the Vault provider atomically. Only its owner can read it. Under test mocks, nothing is written. */
export async function writeProviderFile(path: string, text: string): Promise<void> {
    if (pulumi.runtime.getEngine() === undefined) return;
    const clock = { now: () => new Date(), sleep: (ms: number) => sleep(ms) };
    await changeFile(path, clock, () => ({ text, write: [], remove: [], result: undefined }));
}
