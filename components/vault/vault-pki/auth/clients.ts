/** Creates what VaultPki's clients need to sign in: AppRoles, or only policies for those that sign in by JWT. */
import { invalidInput } from "../../../../provider/shared/errors";
import type { PkiContext } from "../context";
import { createAppRole } from "./app-role";
import { declareAuthMount, releaseAuthMount } from "./auth-mount";
import { DRILL_CIDRS } from "./cidrs";
import { withSecretIdExpiry } from "./secret-id-expiry";
import { createCanaryMount } from "./snapshot-role";
import { createWorkloadRoles } from "./workload-roles";
import type { ParsedPkiArgs } from "../schema";
import { quoteArgument } from "../../../../provider/shared/text/naming";
import { createInputGate } from "../../../shared/pulumi/guard";

/** `afterRelease` waits until an auth mount that is no longer managed has been declared, so that Pulumi keeps it. */
export function createClients(context: PkiContext, args: ParsedPkiArgs) {
    const { certManager, snapshot, drill, canaryMount } = context.settings;
    if (args.enableAuthMount && (certManager ?? snapshot ?? drill)) declareAuthMount(context);
    const released = args.enableAuthMount ? Promise.resolve() : releaseAuthMount(context);
    const certManagerRole = createAppRole(context, "certManager", args.certManager?.boundCidrs);
    if (canaryMount !== undefined) createCanaryMount(context, canaryMount);
    const snapshotRole = createAppRole(context, "snapshot", args.snapshot?.boundCidrs);
    const drillRole = createAppRole(context, "drill", DRILL_CIDRS);
    const workloadRoles = args.workloads ? createWorkloadRoles(context, args.workloads) : {};
    // These lookups come last in the chain, so that a failed one does not block the creation of anything else.
    const certManagerAccess = withSecretIdExpiry(context, "certManager", certManagerRole);
    const snapshotAccess = withSecretIdExpiry(context, "snapshot", snapshotRole);
    const approles = {
        ...(certManagerAccess && { certManager: certManagerAccess }),
        snapshot: snapshot && snapshotAccess && { ...snapshotAccess, canaryMount: snapshot.canaryMount },
        drill: withSecretIdExpiry(context, "drill", drillRole),
    };
    return { approles, workloadRoles, afterRelease: createInputGate(released) };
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
