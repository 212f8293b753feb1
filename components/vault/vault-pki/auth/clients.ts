/** Creates what VaultPki's clients need to sign in: AppRoles, or only policies for those that sign in by JWT. */
import type * as pulumi from "@pulumi/pulumi";
import { invalidInput } from "../../../../provider/shared/errors";
import type { PkiContext } from "../context";
import type { VaultPkiSettings } from "../settings";
import { createAppRole, type AppRoleAccess } from "./app-role";
import { declareAuthMount, releaseAuthMount } from "./auth-mount";
import { DRILL_CIDRS } from "./cidrs";
import { withSecretIdExpiry } from "./secret-id-expiry";
import { createCanaryMount, createSnapshotRole, type SnapshotAccess } from "./snapshot-role";
import { createWorkloadRoles, type PkiWorkloadRoles } from "./workload-roles";
import type { ParsedPkiArgs } from "../schema";
import { quoteArgument } from "../../../../provider/shared/text/naming";

export interface Clients {
    readonly approles: {
        readonly certManager?: AppRoleAccess;
        readonly snapshot: SnapshotAccess | undefined;
        readonly drill: AppRoleAccess | undefined;
    };
    readonly workloadRoles: Partial<PkiWorkloadRoles>;
    /** Resolves once an auth mount that is no longer managed has been declared, so that Pulumi does not delete it. */
    readonly authMountReleased: Promise<void> | undefined;
}

export function createClients(
    name: string,
    args: ParsedPkiArgs,
    settings: VaultPkiSettings,
    context: PkiContext,
): Clients {
    const parent = context.takeover.component;
    const { certManager, snapshot, drill, canaryMount } = settings;
    const managesAuthMount = args.enableAuthMount;
    if (managesAuthMount && (certManager ?? snapshot ?? drill)) declareAuthMount(name, settings, context);
    const authMountReleased = managesAuthMount
        ? undefined
        : releaseAuthMount(name, parent, context.readChildren);
    const shared = { backend: settings.authMount };
    const createRole = (
        property: "certManager" | "drill",
        boundCidrs: pulumi.Input<pulumi.Input<string>[]>,
    ): AppRoleAccess | undefined => {
        const role = settings[property];
        return role && createAppRole(name, { ...shared, property, settings: role, boundCidrs }, context);
    };
    const certManagerAccess = args.certManager && createRole("certManager", args.certManager.boundCidrs);
    if (canaryMount !== undefined) createCanaryMount(name, canaryMount, context);
    const snapshotAccess =
        snapshot &&
        args.snapshot &&
        createSnapshotRole(
            name,
            { ...shared, settings: snapshot, boundCidrs: args.snapshot.boundCidrs },
            context,
        );
    const drillAccess = createRole("drill", DRILL_CIDRS);
    const workloadRoles = args.workloads && createWorkloadRoles(name, args.workloads, context);
    // `withSecretIdExpiry` asks Vault when a secret id expires. These lookups come last in the chain, so that a failed
    // lookup does not block the creation of anything else.
    const withExpiry = <Access extends AppRoleAccess>(
        access: Access,
        property: "certManager" | "snapshot" | "drill",
    ): Access => {
        const role = settings[property];
        return role
            ? withSecretIdExpiry(name, access, { property, settings: role }, context.chain, parent)
            : access;
    };
    return {
        approles: {
            ...(certManagerAccess && { certManager: withExpiry(certManagerAccess, "certManager") }),
            snapshot: snapshotAccess && withExpiry(snapshotAccess, "snapshot"),
            drill: drillAccess && withExpiry(drillAccess, "drill"),
        },
        workloadRoles: workloadRoles ?? {},
        authMountReleased,
    };
}

/**
 * Returns an output whose missing entries throw when a program reads them, with the name of the argument to add. They
 * are not enumerable, so Pulumi neither stores them nor passes them on.
 * @param argumentsByKey for each entry that may be missing, the argument that creates it
 */
export function explainMissing<Entries extends object>(
    output: string,
    entries: Partial<Entries>,
    argumentsByKey: { readonly [Key in keyof Entries]?: string },
): Entries {
    const result = { ...entries };
    for (const [key, argument] of Object.entries(argumentsByKey)) {
        if (key in entries) continue;
        Object.defineProperty(result, key, {
            get(): never {
                throw invalidInput(
                    `${output}.${key}`,
                    "This VaultPki does not have that role.",
                    `Give it the argument ${quoteArgument(String(argument))}, or do not use this output.`,
                );
            },
        });
    }
    // The cast is safe: reading an entry either returns its value or throws.
    return result as Entries;
}
