/** Builds the CronJob spec for VaultBackup's save, prune and drill (test restore) jobs, which run on Node.js. */
import { buildAccessKeyVariables, CHECKSUM_DEFAULTS } from "../existing-bucket/environment";
import { buildBackupLabels, type ObjectNames } from "./names";
import type { JobSettings } from "../settings";
import {
    toLiteralEnvVars,
    normalizeStringMap,
    buildPlacementFields,
    SKIP_CONTAINERS_ANNOTATION,
    type ResolvedPodArgs,
} from "./pod";
import { PROGRAM_FILE } from "./program";
import { buildDefaultResources, type Resources } from "./resources";

const PROGRAM_FOLDER = "/opt/portcullis";
const AWS_TOKEN_FOLDER = "/var/run/secrets/aws-token";
const BUCKET_CA_FOLDER = "/etc/bucket-ca";
export const CA_FILE = "ca.crt";
/** The user "node" of the official image. */
const NODE_USER_ID = 1_000;
/** File mode that lets the owner (root) and the pod's group read. */
export const READ_ONLY_MODE = 0o440;

export interface Mount {
    readonly name: string;
    readonly mountPath: string;
    readonly writable?: boolean;
    readonly volume: Readonly<Record<string, unknown>>;
}

/** An init container. It has its own image, and gets none of the job's credentials. */
export interface InitContainer {
    readonly name: string;
    readonly image: string;
    readonly command: string[];
    readonly volumeMounts: Pick<Mount, "name" | "mountPath">[];
}

/** The resolved Pulumi inputs that every job needs. */
export interface JobInputs {
    /** The IAM role to assume with a web identity token; undefined with EKS Pod Identity or an existing bucket. */
    readonly roleArn: string | undefined;
    readonly pod?: ResolvedPodArgs | undefined;
}

export interface JobOptions extends JobInputs {
    readonly command: "save" | "prune" | "copy" | "drill";
    /** Default: the job's name. */
    readonly serviceAccount?: string;
    readonly schedule: string;
    readonly timeoutSeconds: number;
    readonly environment: Readonly<Record<string, string>>;
    readonly mounts: readonly Mount[];
    readonly resources?: Resources;
    readonly initContainer?: InitContainer;
}

export function jobLabels(settings: Pick<JobSettings, "name">, command: JobOptions["command"]) {
    return { ...buildBackupLabels(settings), "app.kubernetes.io/component": command };
}

const RESTRICTED_SECURITY_CONTEXT = {
    allowPrivilegeEscalation: false,
    readOnlyRootFilesystem: true,
    capabilities: { drop: ["ALL"] },
};

export function buildCronJobSpec(settings: JobSettings, names: ObjectNames, job: JobOptions) {
    const labels = jobLabels(settings, job.command);
    return {
        schedule: job.schedule,
        timeZone: "Etc/UTC",
        concurrencyPolicy: "Forbid",
        // A run that is more than ten minutes late, as after a control plane outage, is skipped.
        startingDeadlineSeconds: 600,
        successfulJobsHistoryLimit: 3,
        failedJobsHistoryLimit: 3,
        jobTemplate: {
            metadata: { labels },
            spec: {
                activeDeadlineSeconds: job.timeoutSeconds,
                backoffLimit: 2,
                template: { metadata: podMetadata(labels, job), spec: podSpec(settings, names, job) },
            },
        },
    };
}

function podMetadata(labels: Readonly<Record<string, string>>, { pod, roleArn, initContainer }: JobOptions) {
    const annotations = {
        ...normalizeStringMap(pod?.annotations),
        ...(roleArn === undefined && initContainer && { [SKIP_CONTAINERS_ANNOTATION]: initContainer.name }),
    };
    return {
        labels: { ...normalizeStringMap(pod?.labels), ...labels },
        ...(Object.keys(annotations).length > 0 && { annotations }),
    };
}

function credentialEnvironment(roleArn: string | undefined): Readonly<Record<string, string>> {
    // Without `roleArn`, the credentials come from EKS's webhook or a Secret. Disable instance metadata so that, if they
    // are missing, the job fails instead of using the Kubernetes node's role.
    if (roleArn === undefined) return { AWS_EC2_METADATA_DISABLED: "true" };
    return { AWS_ROLE_ARN: roleArn, AWS_WEB_IDENTITY_TOKEN_FILE: `${AWS_TOKEN_FOLDER}/token` };
}

function podSpec(settings: JobSettings, names: ObjectNames, job: JobOptions) {
    const { roleArn, pod = {} } = job;
    const { existingBucket } = settings;
    const mounts = [
        buildConfigMapMount("program", PROGRAM_FOLDER, names.program),
        ...(existingBucket?.hasCaBundle === true
            ? [buildConfigMapMount("bucket-ca", BUCKET_CA_FOLDER, names.bucketAuthorities)]
            : []),
        ...(roleArn === undefined ? [] : [TOKEN_MOUNT]),
        ...job.mounts,
    ];
    const defaultResources = buildDefaultResources(pod.resources);
    const securityContext = RESTRICTED_SECURITY_CONTEXT;
    const environment = {
        ...(existingBucket && CHECKSUM_DEFAULTS),
        ...normalizeStringMap(pod.env),
        ...bucketEnvironment(settings),
        ...credentialEnvironment(roleArn),
        ...job.environment,
    };
    const env: { name: string; value?: string }[] = [
        ...toLiteralEnvVars(environment),
        ...(existingBucket ? buildAccessKeyVariables(existingBucket) : []),
    ];
    return {
        restartPolicy: "Never",
        serviceAccountName: job.serviceAccount ?? names[job.command],
        automountServiceAccountToken: false,
        enableServiceLinks: false,
        ...buildPlacementFields(pod),
        securityContext: {
            runAsNonRoot: true,
            runAsUser: NODE_USER_ID,
            runAsGroup: NODE_USER_ID,
            fsGroup: NODE_USER_ID,
            seccompProfile: { type: "RuntimeDefault" },
        },
        ...(job.initContainer && {
            initContainers: [{ ...job.initContainer, resources: defaultResources, securityContext }],
        }),
        containers: [
            {
                name: job.command,
                image: settings.image,
                command: ["node", `${PROGRAM_FOLDER}/${PROGRAM_FILE}`, job.command],
                env,
                volumeMounts: mounts.map(({ name, mountPath, writable = false }) => ({
                    name,
                    mountPath,
                    ...(!writable && { readOnly: true }),
                })),
                resources: job.resources ?? defaultResources,
                securityContext,
            },
        ],
        volumes: mounts.map(({ name, volume }) => ({ name, ...volume })),
    };
}

export function buildConfigMapMount(name: string, mountPath: string, configMap: string): Mount {
    return { name, mountPath, volume: { configMap: { name: configMap, defaultMode: READ_ONLY_MODE } } };
}

/** Mounts a token of the pod's service account, as the file `token`. */
export function buildTokenMount(name: string, mountPath: string, audience: string, seconds: number): Mount {
    const sources = [{ serviceAccountToken: { audience, expirationSeconds: seconds, path: "token" } }];
    return { name, mountPath, volume: { projected: { sources, defaultMode: READ_ONLY_MODE } } };
}

/** The pod mounts its own token, so that web identity also works in clusters without EKS's webhook. */
const TOKEN_MOUNT = buildTokenMount("aws-token", AWS_TOKEN_FOLDER, "sts.amazonaws.com", 3_600);

/** Returns the variable that makes a job report its success to the Pushgateway, if one is configured. */
export function metricsEnvironment({ pushMetrics }: JobSettings<"pushMetrics">): JobOptions["environment"] {
    return pushMetrics === undefined ? {} : { PORTCULLIS_SNAPSHOT_PUSH_METRICS: pushMetrics };
}

function bucketEnvironment(settings: JobSettings): Readonly<Record<string, string>> {
    const { existingBucket, region } = settings;
    return {
        PORTCULLIS_SNAPSHOT_BUCKET: settings.bucketName,
        PORTCULLIS_SNAPSHOT_CLUSTER: settings.clusterName,
        PORTCULLIS_SNAPSHOT_SAVED_BY: settings.savedBy,
        ...(settings.prefix !== "" && { PORTCULLIS_SNAPSHOT_PREFIX: settings.prefix }),
        PORTCULLIS_SNAPSHOT_REGION: region,
        AWS_REGION: region,
        ...(existingBucket && { PORTCULLIS_SNAPSHOT_S3_ENDPOINT: new URL(existingBucket.endpoint).origin }),
        ...(existingBucket?.hasCaBundle === true && { AWS_CA_BUNDLE: `${BUCKET_CA_FOLDER}/${CA_FILE}` }),
    };
}
