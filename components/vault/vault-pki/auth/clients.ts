/** Creates what VaultPki's clients need to sign in: AppRoles, or only policies for those that sign in by JWT. */
import { invalidInput } from "../../../../provider/shared/errors";
import type { PkiContext } from "../context";
import type { VaultPkiSettings } from "../settings";
import { type AppRoleAccess, type AppRoleOptions, createAppRole } from "./app-role";
import { declareAuthMount, releaseAuthMount } from "./auth-mount";
import { DRILL_CIDRS } from "./cidrs";
import { withSecretIdExpiry } from "./secret-id-expiry";
import { createCanaryMount, type SnapshotAccess } from "./snapshot-role";
import { createWorkloadRoles, type PkiWorkloadRoles } from "./workload-roles";
import type { AppRoleProperty, ParsedPkiArgs } from "../schema";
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
    const createRole = (property: AppRoleProperty, boundCidrs: AppRoleOptions["boundCidrs"] = []) => {
        const role = settings[property];
        if (role === undefined) return undefined;
        const options = { property, settings: role, boundCidrs, backend: settings.authMount };
        return { options, access: createAppRole(name, options, context) };
    };
    const certManagerRole = createRole("certManager", args.certManager?.boundCidrs);
    if (canaryMount !== undefined) createCanaryMount(name, canaryMount, context);
    const snapshotRole = createRole("snapshot", args.snapshot?.boundCidrs);
    const drillRole = createRole("drill", DRILL_CIDRS);
    const workloadRoles = args.workloads && createWorkloadRoles(name, args.workloads, context);
    // `withSecretIdExpiry` asks Vault when a secret id expires. These lookups come last in the chain, so that a failed
    // lookup does not block the creation of anything else.
    const [certManagerAccess, snapshotAccess, drillAccess] = [certManagerRole, snapshotRole, drillRole].map(
        (role) => role && withSecretIdExpiry(name, role.access, role.options, context),
    );
    const approles = {
        ...(certManagerAccess && { certManager: certManagerAccess }),
        snapshot: snapshot && snapshotAccess && { ...snapshotAccess, canaryMount: snapshot.canaryMount },
        drill: drillAccess,
    };
    return { approles, workloadRoles: workloadRoles ?? {}, authMountReleased };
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
