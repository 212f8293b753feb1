/** Lets components see the roots and revocation lists that the OfflineAuthority components of their program declare. */
import * as pulumi from "@pulumi/pulumi";
import type { ParsedCertificate } from "../../provider/pki/x509/parsed-certificate";
import type { RevocationList } from "../../provider/pki/x509/revocation-list";

export interface RegisteredTrust {
    /** The component's name. */
    readonly name: string;
    readonly roots: readonly ParsedCertificate[];
    readonly lists: readonly RevocationList[];
    readonly allowOutage: readonly string[];
}

/** The key is the run's root resource: one process may run several programs. */
const trustByRun = new WeakMap<pulumi.Resource, readonly RegisteredTrust[]>();

export function registerTrust(trust: RegisteredTrust): void {
    const run = pulumi.runtime.getStackResource();
    if (run !== undefined) trustByRun.set(run, [...listRegisteredTrust(), trust]);
}

/** Under the plugin, each component is constructed on its own, and finds none of the others. */
export function listRegisteredTrust(): readonly RegisteredTrust[] {
    const run = pulumi.runtime.getStackResource();
    return (run && trustByRun.get(run)) ?? [];
}
