/** Checks that VaultBackup's jobs can use the JWT roles that they are given. */
import type { CheckFailure } from "../../../../provider/engine/resource";
import type { BackupAuthArgs, VaultBackupArgs } from "../args";
import { singleFailure } from "../rules";
import type { BackupSettings } from "../settings";
import type { DrillSettings } from "./drill-rules";
import { buildServiceAccountName } from "./names";

/** Refuses a role that is bound to another service account than its job's. */
export function validateJwtAccounts(
    { auth, drill }: VaultBackupArgs,
    { name, namespace }: BackupSettings,
): readonly CheckFailure[] {
    const validate = (job: "save" | "drill", login: BackupAuthArgs | undefined): readonly CheckFailure[] => {
        if (login === undefined || !("jwt" in login)) return [];
        const account = buildServiceAccountName(name, job);
        const admitted = `${login.jwt.namespace ?? namespace}/${login.jwt.serviceAccount ?? account}`;
        if (admitted === `${namespace}/${account}`) return [];
        const [property, role] = job === "save" ? ["auth.jwt", "snapshot"] : ["drill.auth.jwt", "drill"];
        return singleFailure(
            property,
            `The role admits the service account ${admitted}, but the job runs as ${namespace}/${account}. Give the role \`${role}\`, and set VaultPki's workloads.backup to { name: "${name}", namespace: "${namespace}" }.`,
        );
    };
    return [...validate("save", auth), ...validate("drill", drill?.auth)];
}

/** Returns a warning if the drill's NetworkPolicy may keep the restored server from the issuer's keys. */
export function getIssuerEgressWarning(
    { egressCidrs }: DrillSettings,
    discoveryUrl: string | undefined,
): string | undefined {
    if (discoveryUrl === undefined || egressCidrs === undefined) return undefined;
    if (egressCidrs.some((cidr) => cidr.endsWith("/0"))) return undefined;
    return "drill.egressCidrs must include the addresses of the cluster's token issuer, because the restored server fetches its keys to verify the drill's token. If it cannot, see \"The drill\" in docs/vault-workloads.md.";
}
