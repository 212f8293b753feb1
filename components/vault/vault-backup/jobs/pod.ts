/** Converts VaultBackup's `pod` argument into pod fields. Empty values are omitted, as the API server drops them. */
import type * as pulumi from "@pulumi/pulumi";
import type { BackupPodArgs } from "./pod-args";

export type ResolvedPodArgs = pulumi.Unwrap<BackupPodArgs>;
type StringMap = Readonly<Record<string, string>>;

/** The annotation that lists the containers into which EKS's webhook injects no credentials. */
export const SKIP_CONTAINERS_ANNOTATION = "eks.amazonaws.com/skip-containers";

/** Converts the values to strings and sorts the keys, so that reordering them in the program causes no diff. */
export function normalizeStringMap(
    map: Readonly<Record<string, string | number | boolean | null>> = {},
): StringMap {
    const entries = Object.keys(map)
        .sort()
        .flatMap((name) => {
            const text = map[name]?.toString();
            return text === undefined ? [] : [[name, text] as const];
        });
    return Object.fromEntries(entries);
}

/** Builds a container's `env`. Each `$` is escaped as `$$`, because Kubernetes expands `$(NAME)` in values. */
export function toLiteralEnvVars(
    environment: Readonly<Record<string, string | number>>,
): { name: string; value?: string }[] {
    return Object.entries(environment).map(([name, value]) =>
        value === "" ? { name } : { name, value: String(value).split("$").join("$$") },
    );
}

/** Builds the pod's `imagePullSecrets`, `nodeSelector` and `tolerations`. */
export function buildPlacementFields(pod: ResolvedPodArgs) {
    const { imagePullSecrets = [], tolerations = [], nodeSelector } = pod;
    // Server-side apply refuses a name that is listed twice.
    const pullSecretNames = [...new Set(imagePullSecrets.map(({ name }) => name))];
    const selector = normalizeStringMap(nodeSelector);
    return {
        ...(pullSecretNames.length > 0 && { imagePullSecrets: pullSecretNames.map((name) => ({ name })) }),
        ...(Object.keys(selector).length > 0 && { nodeSelector: selector }),
        ...(tolerations.length > 0 && {
            tolerations: tolerations.map(({ key = "", operator, value = "", effect, tolerationSeconds }) => ({
                ...(key !== "" && { key }),
                ...(operator !== undefined && { operator }),
                ...(value !== "" && { value }),
                ...(effect !== undefined && { effect }),
                ...(tolerationSeconds !== undefined && { tolerationSeconds }),
            })),
        }),
    };
}
