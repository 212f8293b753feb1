/** Lets VaultPki see the revocation lists that the OfflineAuthority components of the same program declare. */
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { trustRecordSchema } from "../../provider/pki/trust-record";
import { formatCertificate, parseBundle } from "../../provider/pki/x509/issuance";
import { isRevoked, parseRevocationList, type RevocationList } from "../../provider/pki/x509/revocation-list";
import { throwIfFailures } from "../../provider/shared/invalid-args";
import { readDeployedResources } from "../shared/deployed-children";
import type { DeployedContext } from "../shared/labels";

/** The key is the run's root resource: one process may run several programs. */
const listsByRun = new WeakMap<pulumi.Resource, readonly RevocationList[]>();
const signedSchema = z.object({ certificates: z.record(z.string(), z.string()) });

export function registerLists(lists: readonly RevocationList[]): void {
    const run = pulumi.runtime.getStackResource();
    if (run !== undefined) listsByRun.set(run, [...(listsByRun.get(run) ?? []), ...lists]);
}

/**
 * Refuses to start using a revoked certificate. OfflineAuthority checks those that are deployed already.
 * @param chain PEM
 */
export function checkNotRevoked(
    component: pulumi.Resource,
    { kind, name, guard, readChildren }: DeployedContext,
    chain: string,
): Promise<void> {
    return guard(async () => {
        // Under the plugin, each component is constructed on its own, and only the state has the lists.
        const deployedLists = (await readDeployedResources(component, "pki:TrustRecord"))
            .flatMap(({ outputs }) => trustRecordSchema.safeParse(outputs).data?.lists ?? [])
            .map(({ label, der }) => parseRevocationList(der, label));
        const lists = listsByRun.get(pulumi.runtime.getStackResource() ?? component) ?? deployedLists;
        const deployed = (await readChildren())
            .flatMap(({ outputs }) => Object.values(signedSchema.safeParse(outputs).data?.certificates ?? {}))
            .join("");
        const failures = parseBundle(chain)
            .filter(
                (certificate) =>
                    !deployed.includes(certificate.x509.toString()) &&
                    lists.some((list) => isRevoked(certificate, list)),
            )
            .map((certificate) => ({
                property: "signed",
                reason: `${formatCertificate(certificate)} is on a revocation list of this stack. Use the certificate that replaced it.`,
            }));
        throwIfFailures(kind, name, failures);
    });
}
