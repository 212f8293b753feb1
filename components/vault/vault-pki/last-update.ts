/** Reads VaultPki's outputs from the last `pulumi up`. They show what is deployed, even while Vault is down. */
import type * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { secretIdsOutputSchema } from "../../../provider/vault/secret-ids";
import { readLastOutputs } from "../../shared/state/read-state";

const issuerChainSchema = z.object({
    ids: z.array(z.string()),
    usage: z.string(),
    leafNotAfterBehavior: z.string(),
});

const appRoleSchema = z.object({
    path: z.string(),
    roleName: z.string(),
    roleId: z.string().nullish(),
    secretIdAccessor: z.string().optional().catch(undefined),
    secretIdEnd: z.string().nullish(),
});

const lastUpdateSchema = z.object({
    signPath: z.string().optional(),
    namespace: z.string().optional(),
    // Releases up to 0.3.0 did not record it.
    keepOnDestroy: z.boolean().optional(),
    // Earlier releases recorded it only in `approles.snapshot`.
    canaryMount: z.string().nullish(),
    approles: z
        .object({
            certManager: appRoleSchema.nullish(),
            // AppRoles of the backup job and of the drill (the restore test), which checks a "canary" secret.
            snapshot: appRoleSchema.extend({ canaryMount: z.string() }).nullish(),
            drill: appRoleSchema.nullish(),
        })
        .optional(),
    secretIds: secretIdsOutputSchema.catch(undefined),
    workloadRoles: z.record(z.string(), z.unknown()).nullish(),
    // `digest` is a hash of the mount and the CA certificates. It shows whether `chains` is still current.
    issuerChains: z.object({ digest: z.string(), chains: z.record(z.string(), issuerChainSchema) }).nullish(),
});

export type LastUpdate = z.output<typeof lastUpdateSchema>;

/** Returns an empty object if the component is new, or none of its updates has completed. */
export async function readLastUpdate(component: pulumi.ComponentResource): Promise<LastUpdate> {
    return lastUpdateSchema.catch({}).parse(await readLastOutputs(component));
}
