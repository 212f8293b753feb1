/** VaultBackup adapted to its cluster: pod settings, Pod Identity, existing Secrets, and annotations for GitOps. */
import * as pulumi from "@pulumi/pulumi";
import { beforeAll, describe, expect, test } from "@jest/globals";
import type { buildCronJobSpec } from "../../../../../../components/vault/vault-backup/jobs/cron-job";
import {
    buildDrillResources,
    buildDefaultResources,
} from "../../../../../../components/vault/vault-backup/jobs/resources";
import { VaultBackup } from "../../../../../../components/vault/vault-backup/vault-backup";
import type { Child } from "../../../../../support/shared/components/children";
import { refusedProperties } from "../../../../../support/shared/components/left-out";
import {
    APP_ROLE,
    backup,
    DRILL,
    POD,
    POD_IDENTITY,
    refusals,
} from "../../../../../support/vault/snapshot/backup-arguments";
import { tlsFiles } from "../../../../../support/vault/cluster/cluster-arguments";
import { arnOf, declare, inputsOf } from "../declare";

const JOBS = ["save", "prune", "drill"];
let authorities: string;
beforeAll(async () => {
    ({ authorities } = await tlsFiles());
});

const deploy = async (changes: object) =>
    (await declare(backup(authorities, { drill: DRILL, ...changes }))).found;
const refused = (changes: object) =>
    refusals(backup(authorities, changes)).map((line) => line.split(": ")[0]);

function templateOf(found: readonly Child[], job: string) {
    // The mocks hand back what the component declared.
    const spec = inputsOf(found, `backup-${job}-job`).spec as ReturnType<typeof buildCronJobSpec>;
    return spec.jobTemplate.spec.template;
}

describe("pod", () => {
    test("reaches all three jobs, with literal variables", async () => {
        const found = await deploy({ pod: { ...POD, labels: { team: pulumi.output("platform") } } });
        for (const job of JOBS) {
            const { metadata, spec } = templateOf(found, job);
            expect(metadata).toMatchObject({
                labels: { team: "platform", "app.kubernetes.io/component": job },
                annotations: POD.annotations,
            });
            expect(spec).toMatchObject({
                imagePullSecrets: [{ name: "registry" }],
                nodeSelector: POD.nodeSelector,
            });
            expect(spec.tolerations).toEqual([
                POD.tolerations[0],
                { operator: "Exists", effect: "NoExecute", tolerationSeconds: 0 },
            ]);
            expect(spec.containers[0]?.env.slice(0, 2)).toEqual([
                { name: "EMPTY" },
                { name: "NOTE", value: "$$(AWS_REGION) $$$$ $${x}" },
            ]);
        }
        const { containers, initContainers = [] } = templateOf(found, "drill").spec;
        expect([...initContainers, ...containers].map(({ resources }) => resources)).toEqual([
            {
                requests: { cpu: "250m", memory: "128Mi", "ephemeral-storage": "64Mi" },
                limits: { cpu: "1", memory: "1Gi", "ephemeral-storage": "1Gi" },
            },
            {
                requests: { cpu: "250m", memory: "1Gi", "ephemeral-storage": "9280Mi" },
                limits: { cpu: "1", memory: "1Gi", "ephemeral-storage": "10Gi" },
            },
        ]);
    });

    test("moves a default that would conflict with a given amount, and leaves the drill its memory", () => {
        const limits = { cpu: "50m", memory: "100Mi" };
        expect(buildDefaultResources({ limits })).toEqual({ requests: limits, limits });
        expect(buildDefaultResources({ requests: { memory: "1Gi" } }).limits).toEqual({ memory: "1Gi" });
        expect(buildDrillResources({ limits }, { memory: 2_048, volumes: 2_048 }).limits).toEqual({
            cpu: "50m",
            memory: "2Gi",
        });
    });

    test("cannot set any variable or label that a job sets", async () => {
        for (const changes of [{ auth: APP_ROLE, pushMetrics: "http://push:9091" }, POD_IDENTITY]) {
            const found = await deploy(changes);
            const templates = JOBS.map((job) => templateOf(found, job));
            const variables = templates.flatMap(({ spec }) => spec.containers[0]?.env ?? []);
            const env = Object.fromEntries(variables.map(({ name }) => [name, "x"]));
            const labels = templates[0]?.metadata.labels ?? {};
            expect(refused({ pod: { labels } })).toEqual(
                Object.keys(labels).map((key) => `pod.labels["${key}"]`),
            );
            for (const name of Object.keys(env))
                expect(refused({ pod: { env: { [name]: "x" } } })).toEqual([`pod.env["${name}"]`]);
        }
    });

    test.each<readonly [object, string]>([
        [{ resources: { limits: { cpu: "0" } } }, "resources.limits.cpu"],
        [{ resources: { limits: { memory: "512m" } } }, "resources.limits.memory"],
        [{ resources: { requests: { cpu: "2" }, limits: { cpu: "1500m" } } }, "resources.requests.cpu"],
        [{ imagePullSecrets: [{ name: "Registry" }] }, "imagePullSecrets[0].name"],
        [{ tolerations: [{}] }, "tolerations[0].key"],
        [{ tolerations: [{ operator: "Exists", value: "a" }] }, "tolerations[0].value"],
        [{ tolerations: [{ key: "a", tolerationSeconds: 5 }] }, "tolerations[0].tolerationSeconds"],
        [{ nodeSelector: { "a/b/c": "d" } }, 'nodeSelector["a/b/c"]'],
        [{ labels: { team: "two words" } }, 'labels["team"]'],
        [{ labels: { "job-name": "a" } }, 'labels["job-name"]'],
        [{ annotations: { note: "a".repeat(262_144) } }, "annotations"],
        [{ env: { "A=B": "c" } }, 'env["A=B"]'],
        [{ env: { AWS_ACCESS_KEY_ID: "a" } }, 'env["AWS_ACCESS_KEY_ID"]'],
        [{ env: { NODE_TLS_REJECT_UNAUTHORIZED: "0" } }, 'env["NODE_TLS_REJECT_UNAUTHORIZED"]'],
    ])("refuses invalid setting %#", (pod, property) => {
        expect(refused({ pod })).toEqual([`pod.${property}`]);
    });
});

describe("Pod Identity", () => {
    test("binds each role to one service account, and leaves the credentials to EKS's webhook", async () => {
        const found = await deploy({ ...POD_IDENTITY, objectName: "old" });
        for (const duty of [...JOBS, "restore"]) {
            expect(inputsOf(found, `backup-${duty}`).metadata).toMatchObject({ name: `old-${duty}` });
            expect(inputsOf(found, `backup-${duty}-association`)).toEqual({
                clusterName: "blue",
                namespace: "vault",
                serviceAccount: `old-${duty}`,
                roleArn: arnOf(`backup-${duty}-role`),
                tags: {},
            });
            expect(JSON.parse(String(inputsOf(found, `backup-${duty}-role`).assumeRolePolicy))).toMatchObject(
                {
                    Statement: [
                        {
                            Principal: { Service: "pods.eks.amazonaws.com" },
                            Condition: {
                                StringEquals: { "aws:RequestTag/kubernetes-service-account": `old-${duty}` },
                            },
                        },
                    ],
                },
            );
        }
        for (const job of JOBS) {
            const { spec } = templateOf(found, job);
            // AWS's SDKs would try a web identity first.
            expect(JSON.stringify(spec)).not.toMatch(/AWS_ROLE_ARN|WEB_IDENTITY|sts\.amazonaws/);
            expect(spec.containers[0]?.env).toContainEqual({
                name: "AWS_EC2_METADATA_DISABLED",
                value: "true",
            });
            expect(found.find(({ name }) => name === `backup-${job}-job`)?.dependsOn).toContain(
                `backup-${job}-association`,
            );
        }
        expect(templateOf(found, "drill").metadata.annotations).toEqual({
            "eks.amazonaws.com/skip-containers": "server",
        });
        expect(inputsOf(found, "backup-drill-network").spec).toHaveProperty("egress.2", {
            to: [{ ipBlock: { cidr: "169.254.170.23/32" } }, { ipBlock: { cidr: "fd00:ec2::23/128" } }],
            ports: [{ protocol: "TCP", port: 80 }],
        });
    });

    test("excludes an OIDC provider, and settings that skip the webhook", () => {
        expect(refused({ podIdentity: { clusterName: "arn:aws:eks" } })).toEqual([
            "podIdentity.clusterName",
            "podIdentity",
        ]);
        const pod = { annotations: { "eks.amazonaws.com/skip-containers": "save" } };
        expect(refused({ ...POD_IDENTITY, pod })).toEqual([
            'pod.annotations["eks.amazonaws.com/skip-containers"]',
        ]);
    });
});

describe("an existing Secret", () => {
    test("is mounted by its two keys, without an ExternalSecret", async () => {
        const found = await deploy({
            auth: { appRole: { secretName: pulumi.output("snapshot") } },
            drill: { ...DRILL, auth: { appRole: { secretName: "both", roleIdKey: "a", secretIdKey: "b" } } },
        });
        expect(found.filter(({ type }) => type.endsWith("ExternalSecret"))).toEqual([]);
        for (const [job, secretName, roleKey, secretKey] of [
            ["save", "snapshot", "role_id", "secret_id"],
            ["drill", "both", "a", "b"],
        ] as const) {
            const items = [
                { key: roleKey, path: "role-id" },
                { key: secretKey, path: "secret-id" },
            ];
            expect(templateOf(found, job).spec.volumes).toContainEqual({
                name: "vault-login",
                secret: { secretName, items, defaultMode: 0o440 },
            });
        }
    });

    test("cannot be mixed with the settings of External Secrets", () => {
        const appRole = { ...APP_ROLE.appRole, secretName: "A", roleIdKey: "a/b" };
        expect(refused({ auth: { appRole } })).toEqual(
            ["secretName", "roleIdKey", "secretStore", "remoteKey"].map((name) => `auth.appRole.${name}`),
        );
    });
});

test("every object that holds `${` is exempt from Flux's substitution, and the program is applied server-side", async () => {
    const found = await deploy({
        pod: POD,
        vault: { address: "https://vault.example.org", caBundle: `# \${root}\n${authorities}` },
        auth: { appRole: { ...APP_ROLE.appRole, remoteKey: "${key}" } },
    });
    const holders = found.filter(({ inputs }) => JSON.stringify(inputs).includes("${"));
    expect(holders).toHaveLength(6);
    for (const { inputs } of holders)
        expect(inputs.metadata).toMatchObject({
            annotations: { "kustomize.toolkit.fluxcd.io/substitute": "disabled" },
        });
    expect(inputsOf(found, "backup-program").metadata).toMatchObject({
        annotations: { "argocd.argoproj.io/sync-options": "ServerSideApply=true" },
    });
});

test("wrong types and wrong values are refused together, beside an output that is not known yet", () => {
    const args = backup(authorities, {
        vault: { address: "http://vault", caBundle: pulumi.output(new Promise<string>(() => undefined)) },
        auth: { appRole: {} },
        schedule: 7,
        pod: { env: { PATH: "/bin" } },
    });
    expect([...refusedProperties(() => new VaultBackup("backup", args))].sort()).toEqual([
        "auth.appRole.remoteKey",
        "auth.appRole.secretStore",
        'pod.env["PATH"]',
        "schedule",
        "vault.address",
    ]);
});
