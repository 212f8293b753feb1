/** Builds the specs of VaultBackup's CronJobs that save and prune snapshots. */
import { PLAIN_HTTP_VARIABLE } from "../../../../provider/vault/client/plain-http";
import { buildLoginMount, type ResolvedAuth } from "./auth";
import {
    buildConfigMapMount,
    buildCronJobSpec,
    CA_FILE,
    metricsEnvironment,
    type JobInputs,
} from "./cron-job";
import type { ObjectNames } from "./names";
import type { JobSettings } from "../settings";
import { PRUNE_TIMEOUT_MS } from "../schedules";

export interface SaveJobInputs extends JobInputs {
    /** Undefined for an existing bucket, which encrypts as its owner has set it up. */
    readonly kmsKeyArn: string | undefined;
    readonly vault: { readonly address: string; readonly serverName?: string | undefined };
    readonly auth: ResolvedAuth;
}

const CA_FOLDER = "/etc/vault-ca";

/** The settings that only some jobs use, and that the save job needs. */
export const SAVE_KEYS = [
    "schedule",
    "timeoutSeconds",
    "saveAccount",
    "canaryMount",
    "hasVaultCaBundle",
    "allowPlainHttp",
    "vaultNamespace",
    "pushMetrics",
] as const;

export function buildSaveJobSpec(
    settings: JobSettings<(typeof SAVE_KEYS)[number]>,
    names: ObjectNames,
    inputs: SaveJobInputs,
) {
    const { vault, auth } = inputs;
    const { environment, mount } = buildLoginMount(auth, names.secret);
    return buildCronJobSpec(settings, names, {
        command: "save",
        serviceAccount: settings.saveAccount,
        schedule: settings.schedule,
        timeoutSeconds: settings.timeoutSeconds,
        roleArn: inputs.roleArn,
        pod: inputs.pod,
        environment: {
            ...(inputs.kmsKeyArn !== undefined && { PORTCULLIS_SNAPSHOT_KMS_KEY_ID: inputs.kmsKeyArn }),
            // The canary is a random value that the job writes to Vault first, so that a restore can be verified.
            PORTCULLIS_SNAPSHOT_CANARY_MOUNT: settings.canaryMount,
            VAULT_ADDR: new URL(vault.address).origin,
            ...(settings.hasVaultCaBundle && { VAULT_CACERT: `${CA_FOLDER}/${CA_FILE}` }),
            ...(settings.allowPlainHttp && { [PLAIN_HTTP_VARIABLE]: "true" }),
            ...(vault.serverName !== undefined && { VAULT_TLS_SERVER_NAME: vault.serverName }),
            ...(settings.vaultNamespace !== undefined && { VAULT_NAMESPACE: settings.vaultNamespace }),
            ...metricsEnvironment(settings),
            ...environment,
        },
        mounts: [
            ...(settings.hasVaultCaBundle
                ? [buildConfigMapMount("vault-ca", CA_FOLDER, names.authorities)]
                : []),
            mount,
        ],
    });
}

/** Builds the job that deletes all but the newest `keepLast` snapshots. The job has no access to Vault. */
export function buildPruneJobSpec(
    settings: JobSettings<"pruneSchedule" | "keepLast">,
    names: ObjectNames,
    { roleArn, pod }: JobInputs,
) {
    return buildCronJobSpec(settings, names, {
        command: "prune",
        schedule: settings.pruneSchedule,
        timeoutSeconds: PRUNE_TIMEOUT_MS / 1_000,
        roleArn,
        pod,
        environment: { PORTCULLIS_SNAPSHOT_KEEP_LAST: String(settings.keepLast) },
        mounts: [],
    });
}
