/** Defines the context that VaultPki passes to the functions that create its resources. */
import type * as pulumi from "@pulumi/pulumi";
import type { SecretIds } from "../../../provider/vault/secret-ids";
import type { ResourceChain } from "../../shared/pulumi/chain";
import type { DeployedContext } from "../../shared/children/context";
import type { LastUpdate } from "./last-update";
import type { VaultLookups } from "./lookups";
import type { NamespaceLookup } from "./namespace";
import type { VaultPkiSettings } from "./settings";
import type { ValidatedIssuer } from "./authority/issuer";
import type { TakeoverPlan } from "./transforms";

/** What the checks before the first write need. */
export interface CheckContext extends DeployedContext {
    readonly parent: pulumi.ComponentResource;
    readonly settings: VaultPkiSettings;
    /** The issuer in `signed`. */
    readonly issuer: ValidatedIssuer | undefined;
    readonly lookups: VaultLookups;
    readonly namespace: NamespaceLookup;
    readonly lastUpdate: Promise<LastUpdate>;
    /** Logs a warning, prefixed with the component's name. With `isNow`, it is what `warnNow` is for. */
    readonly warn: (message: string, options?: { readonly isNow?: boolean }) => void;
}

export interface PkiContext extends CheckContext {
    /** Declares resources so that Pulumi creates them one at a time. */
    readonly chain: ResourceChain;
    /** What to import or retain, by `MountKey` or by an AppRole's argument. Roles and policies are written again. */
    readonly takeover: Promise<TakeoverPlan>;
    /** The component's URN, with which it marks what it owns. */
    readonly owner: Promise<string>;
    /** Collects each AppRole's secret ids, for the component's outputs. */
    readonly secretIds: Record<string, Promise<SecretIds | undefined>>;
}
