/** Defines the context that VaultPki passes to the functions that create its resources. */
import type * as pulumi from "@pulumi/pulumi";
import type { SecretIds } from "../../../provider/vault/secret-ids";
import type { ResourceChain } from "../../shared/pulumi/chain";
import type { Guard } from "../../shared/pulumi/guard";
import type { ReadChildren } from "../../shared/state/find-deployment";
import type { DeclaredPolicy } from "./auth/policy-list";
import type { LastUpdate } from "./last-update";
import type { VaultLookups } from "./lookups";
import type { NamespaceLookup } from "./namespace";
import type { Takeover } from "./takeover";

export interface PkiContext {
    /** Declares resources so that Pulumi creates them one at a time. */
    readonly chain: ResourceChain;
    readonly lookups: VaultLookups;
    readonly namespace: NamespaceLookup;
    /** Imports objects that exist in Vault but not in the stack's state. */
    readonly takeover: Takeover;
    readonly policies: readonly DeclaredPolicy[];
    readonly lastUpdate: Promise<LastUpdate>;
    readonly readChildren: ReadChildren;
    /** Collects each AppRole's secret ids, for the component's outputs. */
    readonly secretIds: Record<string, Promise<SecretIds | undefined>>;
    /** Runs asynchronous work, and fails the Pulumi run if the work throws. */
    readonly guard: Guard;
    /** Logs a warning, prefixed with the component's name. With `isNow`, it is what `warnNow` is for. */
    readonly warn: (message: string, options?: { readonly isNow?: boolean }) => void;
}

/** Options that keep a resource in Vault when the stack is destroyed. */
export type Retention = Pick<pulumi.CustomResourceOptions, "retainOnDelete">;
