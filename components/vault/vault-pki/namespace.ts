/** Finds out in which Vault namespace VaultPki's provider works. */
import * as pulumi from "@pulumi/pulumi";
import { resolveUrn } from "../../shared/arguments/plain-values";
import type { LastUpdate } from "./last-update";
import type { VaultReader } from "../ownership/reader";
import { LookupGuard, type TransformOptions } from "./transforms";

export interface NamespaceLookup {
    /** "" is the root namespace. */
    readonly path: Promise<string>;
    /** Options that fail a resource if the namespace could not be found out. */
    readonly guardOptions: TransformOptions;
}

/**
 * Reads the namespace. If Vault is unreachable, uses the namespace from the stack's last update. If there is none, the
 * deployment fails: a guessed namespace would end up in the URLs of issued certificates.
 */
export function lookUpNamespace(
    component: pulumi.Resource,
    lookups: Pick<VaultReader, "readNamespace">,
    lastUpdate: Promise<LastUpdate>,
): NamespaceLookup {
    const lookupGuard = new LookupGuard(component);
    const isPreview = pulumi.runtime.isDryRun();
    const read = async (): Promise<string> => {
        // The component gets its URN once everything in its `dependsOn` exists, such as Vault itself.
        await resolveUrn(component.urn);
        const { namespace: last } = await lastUpdate;
        try {
            // A preview gets no answer while the provider's configuration is unknown.
            return (await lookups.readNamespace()) ?? (isPreview ? last : undefined) ?? "";
        } catch (error) {
            if (last === undefined && !isPreview) lookupGuard.fail(error);
            return last ?? "";
        }
    };
    return { path: read(), guardOptions: lookupGuard.options };
}
