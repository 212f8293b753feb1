/** The objects of VaultBackup in Kubernetes, exactly; and that the program takes every setting that they name. */
import { describe, expect, test } from "@jest/globals";
import {
    buildExternalSecretSpec,
    type ResolvedAuth,
} from "../../../../../../components/vault/vault-backup/jobs/auth";
import { buildBackupAlertGroups } from "../../../../../../components/vault/vault-backup/alerts";
import { buildObjectNames } from "../../../../../../components/vault/vault-backup/jobs/names";
import {
    buildPruneJobSpec,
    buildSaveJobSpec,
    type SaveJobInputs,
} from "../../../../../../components/vault/vault-backup/jobs/save-and-prune";
import { snapshotCommand } from "../../../../../../cli/vault/snapshot/command";
import {
    APP_ROLE,
    DRILL,
    parseLogin,
    parseExternalRole,
    resolveSettings,
} from "../../../../../support/vault/snapshot/backup-arguments";

const FACTS: SaveJobInputs = {
    roleArn: "arn:role",
    kmsKeyArn: "arn:key",
    vault: { address: "https://vault.priv.example.org:8200/", serverName: "vault.internal" },
    auth: parseLogin(APP_ROLE),
};
const settings = (changes: object = {}) => resolveSettings(changes);
const NAMES = buildObjectNames({ name: "backup" }, "0123456789");
const labels = (component: string): object => ({
    "app.kubernetes.io/name": "vault-backup",
    "app.kubernetes.io/instance": "backup",
    "app.kubernetes.io/component": component,
});
const PROGRAM = { configMap: { name: "backup-program-0123456789", defaultMode: 0o440 } };
const token = (audience: string, expirationSeconds: number): object => ({
    projected: {
        sources: [{ serviceAccountToken: { audience, expirationSeconds, path: "token" } }],
        defaultMode: 0o440,
    },
});
const mount = (name: string, mountPath: string): object => ({ name, mountPath, readOnly: true });
const COMMON_MOUNTS = [mount("program", "/opt/portcullis"), mount("aws-token", "/var/run/secrets/aws-token")];
const COMMON_VOLUMES = [
    { name: "program", ...PROGRAM },
    { name: "aws-token", ...token("sts.amazonaws.com", 3_600) },
];

const job = (command: string, parts: { schedule: string; deadline: number; pod: object }): object => ({
    schedule: parts.schedule,
    timeZone: "Etc/UTC",
    concurrencyPolicy: "Forbid",
    startingDeadlineSeconds: 600,
    successfulJobsHistoryLimit: 3,
    failedJobsHistoryLimit: 3,
    jobTemplate: {
        metadata: { labels: labels(command) },
        spec: {
            activeDeadlineSeconds: parts.deadline,
            backoffLimit: 2,
            template: { metadata: { labels: labels(command) }, spec: parts.pod },
        },
    },
});
const pod = (
    command: string,
    parts: { env: readonly object[]; mounts: readonly object[]; volumes: readonly object[] },
) => ({
    restartPolicy: "Never",
    serviceAccountName: `backup-${command}`,
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    securityContext: {
        runAsNonRoot: true,
        runAsUser: 1_000,
        runAsGroup: 1_000,
        fsGroup: 1_000,
        seccompProfile: { type: "RuntimeDefault" },
    },
    containers: [
        {
            name: command,
            image: "docker.io/library/node:26.15.1-trixie-slim",
            command: ["node", "/opt/portcullis/portcullis-snapshot.cjs", command],
            env: parts.env,
            volumeMounts: [...COMMON_MOUNTS, ...parts.mounts],
            resources: { requests: { cpu: "100m", memory: "128Mi" }, limits: { memory: "384Mi" } },
            securityContext: {
                allowPrivilegeEscalation: false,
                readOnlyRootFilesystem: true,
                capabilities: { drop: ["ALL"] },
            },
        },
    ],
    volumes: [...COMMON_VOLUMES, ...parts.volumes],
});
const env = (values: Readonly<Record<string, string>>): readonly object[] =>
    Object.entries(values).map(([name, value]) => ({ name, value }));
const AWS = {
    AWS_REGION: "eu-west-3",
    AWS_ROLE_ARN: "arn:role",
    AWS_WEB_IDENTITY_TOKEN_FILE: "/var/run/secrets/aws-token/token",
};

describe("jobs", () => {
    test("the one that saves, by AppRole", () => {
        const spec = buildSaveJobSpec(
            settings({ prefix: "vault/", clusterName: "main", timeout: "90m" }),
            NAMES,
            FACTS,
        );
        expect(spec).toEqual(
            job("save", {
                schedule: "17 1 * * *",
                deadline: 5_400,
                pod: pod("save", {
                    env: env({
                        PORTCULLIS_SNAPSHOT_BUCKET: "example-vault-backup",
                        PORTCULLIS_SNAPSHOT_CLUSTER: "main",
                        PORTCULLIS_SNAPSHOT_SAVED_BY: "backup-project-stack",
                        PORTCULLIS_SNAPSHOT_PREFIX: "vault/",
                        PORTCULLIS_SNAPSHOT_REGION: "eu-west-3",
                        ...AWS,
                        PORTCULLIS_SNAPSHOT_KMS_KEY_ID: "arn:key",
                        PORTCULLIS_SNAPSHOT_CANARY_MOUNT: "portcullis-canary",
                        VAULT_ADDR: "https://vault.priv.example.org:8200",
                        VAULT_CACERT: "/etc/vault-ca/ca.crt",
                        VAULT_TLS_SERVER_NAME: "vault.internal",
                        PORTCULLIS_SNAPSHOT_ROLE_ID_FILE: "/var/run/secrets/vault-approle/role-id",
                        PORTCULLIS_SNAPSHOT_SECRET_ID_FILE: "/var/run/secrets/vault-approle/secret-id",
                        PORTCULLIS_SNAPSHOT_AUTH_MOUNT: "approle",
                    }),
                    mounts: [
                        mount("vault-ca", "/etc/vault-ca"),
                        mount("vault-login", "/var/run/secrets/vault-approle"),
                    ],
                    volumes: [
                        { name: "vault-ca", configMap: { name: "backup-vault-ca", defaultMode: 0o440 } },
                        { name: "vault-login", secret: { secretName: "backup-approle", defaultMode: 0o440 } },
                    ],
                }),
            }),
        );
    });

    test("the one that saves, by a token of Kubernetes for Vault alone", () => {
        const auth: ResolvedAuth = {
            kubernetes: { role: "snapshot", mount: "k8s/blue", audience: "vault.blue" },
        };
        const spec = buildSaveJobSpec(settings(), NAMES, { ...FACTS, auth, vault: { address: "https://v" } });
        const { containers, volumes } = spec.jobTemplate.spec.template.spec;
        expect(volumes.at(-1)).toEqual({ name: "vault-login", ...token("vault.blue", 600) });
        expect(containers[0]?.volumeMounts.at(-1)).toEqual(
            mount("vault-login", "/var/run/secrets/vault-token"),
        );
        expect(containers[0]?.env.slice(-5)).toEqual(
            env({
                VAULT_ADDR: "https://v",
                VAULT_CACERT: "/etc/vault-ca/ca.crt",
                PORTCULLIS_SNAPSHOT_KUBERNETES_ROLE: "snapshot",
                PORTCULLIS_SNAPSHOT_KUBERNETES_TOKEN_FILE: "/var/run/secrets/vault-token/token",
                PORTCULLIS_SNAPSHOT_AUTH_MOUNT: "k8s/blue",
            }),
        );
    });

    test("the one that prunes has nothing to do with Vault", () => {
        expect(buildPruneJobSpec(settings(), NAMES, FACTS)).toEqual(
            job("prune", {
                schedule: "47 4 * * *",
                deadline: 1_800,
                pod: pod("prune", {
                    env: env({
                        PORTCULLIS_SNAPSHOT_BUCKET: "example-vault-backup",
                        PORTCULLIS_SNAPSHOT_CLUSTER: "backup",
                        PORTCULLIS_SNAPSHOT_SAVED_BY: "backup-project-stack",
                        PORTCULLIS_SNAPSHOT_REGION: "eu-west-3",
                        ...AWS,
                        PORTCULLIS_SNAPSHOT_KEEP_LAST: "30",
                    }),
                    mounts: [],
                    volumes: [],
                }),
            }),
        );
    });

    test.each(["save", "prune"] as const)("all settings of %s are the program's own", (command) => {
        const own = snapshotCommand()
            .commands.find((one) => one.name() === command)
            ?.options.flatMap(({ envVar }) => envVar ?? []);
        const ways: readonly ResolvedAuth[] = [APP_ROLE, { kubernetes: { role: "snapshot" } }].map(
            parseLogin,
        );
        for (const auth of ways) {
            const all = settings({ prefix: "vault/", pushMetrics: "http://pushgateway:9091" });
            const spec =
                command === "save"
                    ? buildSaveJobSpec(all, NAMES, { ...FACTS, auth })
                    : buildPruneJobSpec(all, NAMES, FACTS);
            const named = spec.jobTemplate.spec.template.spec.containers.flatMap((one) => one.env);
            const ours = named.map(({ name }) => name).filter((name) => name.startsWith("PORTCULLIS_"));
            expect(ours.filter((name) => own?.includes(name) !== true)).toEqual([]);
            expect(ours.length).toBeGreaterThan(3);
            // Of pruning no gateway is told.
            expect(ours.includes("PORTCULLIS_SNAPSHOT_PUSH_METRICS")).toBe(command === "save");
        }
    });
});

test("the secret with the AppRole's credentials", () => {
    expect(buildExternalSecretSpec(parseExternalRole(APP_ROLE), "backup-approle")).toEqual({
        refreshInterval: "1h",
        secretStoreRef: { name: "vault-secrets", kind: "SecretStore" },
        target: { name: "backup-approle", creationPolicy: "Owner" },
        data: [
            { secretKey: "role-id", remoteRef: { key: "platform/vault/snapshot", property: "role_id" } },
            { secretKey: "secret-id", remoteRef: { key: "platform/vault/snapshot", property: "secret_id" } },
        ],
    });
    const given = {
        appRole: {
            secretStore: { name: "aws", kind: "ClusterSecretStore" },
            remoteKey: "k",
            roleIdProperty: "id",
            secretIdProperty: "secret",
            refreshInterval: "1d",
        },
    } as const;
    expect(buildExternalSecretSpec(parseExternalRole(given), "s")).toMatchObject({
        refreshInterval: "24h",
        secretStoreRef: { name: "aws", kind: "ClusterSecretStore" },
        data: [{ remoteRef: { property: "id" } }, { remoteRef: { property: "secret" } }],
    });
});

describe("alerts", () => {
    const metric = (job: string): string => {
        const of = `namespace="vault",cronjob="backup-${job}"`;
        const name = "kube_cronjob_status_last_successful_time";
        return `(${name}{exported_namespace="",${of}} or ${name}{exported_${of}})`;
    };
    const rules = (changes: object): unknown[] => {
        const { alerts = {}, ...others } = changes as { readonly alerts?: object };
        return buildBackupAlertGroups(settings({ ...others, alerts }), NAMES, alerts).map(({ rules: all }) =>
            all.map(({ alert, expr, for: time, labels: of }) => [alert, expr, time, of]),
        );
    };
    const both = (
        [alert, job, severity]: readonly [string, string, string],
        seconds: number,
        cluster = "backup",
    ): unknown => [
        [
            `${alert}TooOld`,
            `time() - max(${metric(job)}) > ${seconds}`,
            "5m",
            { severity, vault_cluster: cluster, cronjob: `backup-${job}` },
        ],
        [
            `${alert}Unknown`,
            `absent(${metric(job)})`,
            `${seconds}s`,
            { severity, vault_cluster: cluster, cronjob: `backup-${job}` },
        ],
    ];
    const SAVE = ["VaultBackup", "save", "critical"] as const;
    const PRUNE = ["VaultBackupPrune", "prune", "warning"] as const;
    const DRILLED = ["VaultRestoreDrill", "drill", "critical"] as const;

    test("after the longest time between two runs, the time of one, and two hours more", () => {
        expect(rules({})).toEqual([both(SAVE, 28 * 3_600), both(PRUNE, 26.5 * 3_600)]);
        const others = { schedule: "0 3 * * sat,sun", timeout: "30m", clusterName: "main" };
        expect(rules({ ...others, retention: { schedule: "@weekly" } })).toEqual([
            both(SAVE, 6 * 86_400 + 9_000, "main"),
            both(PRUNE, 7 * 86_400 + 9_000, "main"),
        ]);
        expect(rules({ drill: DRILL })[2]).toEqual(both(DRILLED, 7 * 86_400 + 5 * 3_600));
    });

    test("after the ages, and with the severities, that are given", () => {
        const ages = { maxAge: "2d", maxPruneAge: "3d", maxDrillAge: "40d" };
        const alerts = { ...ages, severity: "page", warningSeverity: "ticket" };
        expect(rules({ alerts, drill: { ...DRILL, schedule: "@monthly" } })).toEqual([
            both(["VaultBackup", "save", "page"], 2 * 86_400),
            both(["VaultBackupPrune", "prune", "ticket"], 3 * 86_400),
            both(["VaultRestoreDrill", "drill", "page"], 40 * 86_400),
        ]);
    });
});
