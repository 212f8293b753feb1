/** Builds the names and labels of VaultBackup's Kubernetes objects. */

/** Returns the name of a job's service account, which the job has too. `name` is VaultBackup's `objectName`. */
export function buildServiceAccountName(name: string, job: "save" | "drill"): string {
    return `${name}-${job}`;
}

/** Returns the objects' names. The jobs are `save`, `prune`, `copy`, `restore` and `drill` (a test restore). */
export function buildObjectNames({ name }: { readonly name: string }, programDigest: string) {
    return {
        save: buildServiceAccountName(name, "save"),
        prune: `${name}-prune`,
        copy: `${name}-copy`,
        restore: `${name}-restore`,
        // The ConfigMap with the jobs' code. A new digest changes the name, which updates the jobs.
        program: `${name}-program-${programDigest}`,
        authorities: `${name}-vault-ca`,
        bucketAuthorities: `${name}-bucket-ca`,
        secret: `${name}-approle`,
        alerts: `${name}-alerts`,
        drill: buildServiceAccountName(name, "drill"),
        drillSeal: `${name}-drill-seal`,
        drillSecret: `${name}-drill-approle`,
    } as const;
}

export type ObjectNames = ReturnType<typeof buildObjectNames>;

export function buildBackupLabels({ name }: { readonly name: string }): Readonly<Record<string, string>> {
    return { "app.kubernetes.io/name": "vault-backup", "app.kubernetes.io/instance": name };
}
