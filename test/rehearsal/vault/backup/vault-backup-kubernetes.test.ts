/** Everything that VaultBackup declares in Kubernetes, applied to an API server, and the schedules and networks that it takes held against the real one's. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { request } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ListObjectsV2Command, PutObjectCommand } from "@aws-sdk/client-s3";
import { after, before, describe, it } from "mocha";
import { getCronIntervals } from "../../../../provider/shared/cron";
import { KubernetesError, type KubernetesClient } from "../../../../tools/pulumi/plugins/kubernetes/client";
import { parseKubeconfig } from "../../../../tools/pulumi/plugins/kubernetes/kubeconfig";
import { pollUntil } from "../../../../tools/services/shared/poll";
import { asProperties, type Properties } from "../../../../tools/pulumi/plugins/values";
import { backupObjects } from "../../../support/vault/snapshot/backup-objects";
import { backupDefinitions } from "../../../support/kubernetes/crds";
import {
    BUILDING,
    openKubernetes,
    TEST,
    type KubernetesGround,
} from "../../../support/kubernetes/kubernetes";
import { tlsFiles } from "../../../support/vault/cluster/cluster-arguments";
import {
    APP_ROLE,
    backup,
    DRILL,
    EXISTING_BUCKET,
    POD,
    POD_IDENTITY,
    refusals,
} from "../../../support/vault/snapshot/backup-arguments";
import { createOpensslAuthority } from "../../../../tools/services/pki/openssl-authority";
import { findOpenBao } from "../../../../tools/services/vault/programs";
import { findSeaweedFs, startSeaweedFs, type SeaweedFs } from "../../../../tools/services/vault/seaweedfs";
import { startSingleNode, type RunningVault } from "../../../../tools/services/vault/single-node";
import { foundOrSkip } from "../../../support/shared/skip";
import { InterceptingProxy } from "../../../support/vault/proxy";
import { prepareJob, runJob } from "../../../support/vault/snapshot/deployed-jobs";
import { prepareTeamVault } from "../../../support/vault/snapshot/team-vault";

const CLI = "dist/sdk/cli/main.js";

/** What a drill adds. */
const DRILLED = ["ConfigMap", "CronJob", "ExternalSecret", "NetworkPolicy", "ServiceAccount"];

/** The pod that a CronJob would start in a namespace. */
function podOf({ metadata, spec }: Properties, namespace: string): Properties {
    const template = asProperties(asProperties(asProperties(asProperties(spec).jobTemplate).spec).template);
    const own = { ...asProperties(template.metadata), name: asProperties(metadata).name, namespace };
    return { apiVersion: "v1", kind: "Pod", metadata: own, spec: template.spec };
}

/** The parts of a stored object that were declared. */
function declaredPart(stored: unknown, declared: unknown): unknown {
    if (Array.isArray(declared) && Array.isArray(stored))
        return stored.map((item, index) => declaredPart(item, declared[index]));
    if (typeof declared !== "object" || declared === null || stored === undefined) return stored;
    const entries = Object.entries(declared).map(([key, part]) => [
        key,
        declaredPart(asProperties(stored)[key], part),
    ]);
    return Object.fromEntries(entries);
}

describe("VaultBackup on an API server", function () {
    this.timeout(120_000);
    const directory = mkdtempSync(join(tmpdir(), "portcullis-backup-"));
    let running: KubernetesGround | undefined;
    let client: KubernetesClient;

    before(async function () {
        this.timeout(BUILDING);
        running = await openKubernetes(this, directory, [await backupDefinitions()], ["vault"]);
        client = running.client;
    });

    after(async () => {
        await running?.end();
        rmSync(directory, { recursive: true, force: true });
    });

    for (const [how, changes, kinds] of [
        ["by a token of Kubernetes", { prefix: "vault/" }, []],
        [
            "by AppRole, with alerts",
            { auth: APP_ROLE, alerts: { ruleLabels: { release: "prometheus" } } },
            ["ExternalSecret", "PrometheusRule"],
        ],
        ["with drills", { drill: DRILL, alerts: {} }, [...DRILLED, "PrometheusRule"]],
        [
            "with drills of all that can be said",
            {
                drill: {
                    ...DRILL,
                    schedule: "@monthly",
                    timeout: "1d",
                    memory: "512Mi",
                    storage: "999999Gi",
                    egressCidrs: ["10.0.0.0/16", "10.1.0.7/32", "2001:db8::/32", "0.0.0.0/0", "::/0"],
                    isolated: true,
                },
                pushMetrics: "http://pushgateway.monitoring:9091",
            },
            DRILLED,
        ],
        [
            "with pod settings, Pod Identity and existing Secrets",
            {
                ...POD_IDENTITY,
                pod: POD,
                auth: { appRole: { secretName: "snapshot" } },
                drill: { ...DRILL, auth: { appRole: { secretName: "drill" } } },
            },
            DRILLED.filter((kind) => kind !== "ExternalSecret"),
        ],
        [
            "with empty pod settings",
            { pod: { labels: {}, annotations: {}, nodeSelector: {}, tolerations: [], imagePullSecrets: [] } },
            [],
        ],
    ] as const) {
        it(`is taken whole, ${how}, and the second time unchanged`, async () => {
            const objects = await backupObjects(changes);
            const always = [
                ...["ConfigMap", "ConfigMap", "CronJob", "CronJob"],
                ...["ServiceAccount", "ServiceAccount", "ServiceAccount"],
            ];
            assert.deepEqual(objects.map(({ kind }) => kind).sort(), [...always, ...kinds].sort());
            for (const object of objects) {
                const first = asProperties((await client.apply(object, TEST)).metadata);
                const stored = await client.apply(object, TEST);
                assert.equal(asProperties(stored.metadata).resourceVersion, first.resourceVersion);
                // Pulumi shows what the server drops or rewrites as a change, in every preview.
                assert.deepEqual(declaredPart(stored, object), object);
            }
        });
    }

    describe("with an existing bucket on SeaweedFS, and OpenBao with a Shamir seal", () => {
        const namespace = "team";
        const theirKeys = [
            "database.sql",
            "vault/backup-eu/20200101T000000Z-1.snap",
            "vault/backup-eu/20200101T000000Z-1.snap.json",
            "vault/backup/by-hand.snap",
        ];
        let store: SeaweedFs | undefined;
        let gateway: InterceptingProxy | undefined;
        let bao: RunningVault | undefined;

        after(async () => {
            await Promise.all([gateway?.close(), store?.end(), bao?.end("SIGKILL")]);
        });

        it("saves and prunes with the team's account and role, leaves their objects, and shows in status", async function () {
            const kubernetes = running ?? assert.fail();
            const [program, weed] = [
                foundOrSkip(this, await findOpenBao()),
                foundOrSkip(this, await findSeaweedFs()),
            ];
            store = await startSeaweedFs(weed, join(directory, "store"), ["team.backups"]);
            bao = await startSingleNode({ program, directory: join(directory, "bao"), seal: "" });
            await prepareTeamVault(bao.url, kubernetes, { namespace, name: "snapshots" });
            const authority = createOpensslAuthority(join(directory, "tls"));
            gateway = await new InterceptingProxy(store.url, { tls: authority.server() }).open();
            gateway.intercept(({ headers }) =>
                Object.keys(headers).some((name) => name.includes("checksum")) ? "refuse" : undefined,
            );
            const { client: s3, environment } = store;
            for (const Key of theirKeys)
                await s3.send(new PutObjectCommand({ Bucket: "team.backups", Key, Body: "theirs" }));
            const listKeys = async () =>
                (await s3.send(new ListObjectsV2Command({ Bucket: "team.backups" }))).Contents?.map(
                    ({ Key = "" }) => Key,
                ).sort() ?? [];

            const objects = await backupObjects({
                ...EXISTING_BUCKET,
                namespace,
                bucketName: "team.backups",
                prefix: "vault/",
                clusterName: "backup",
                existingBucket: {
                    endpoint: gateway.url,
                    caBundle: authority.certificatePem,
                    secretName: "store",
                    accessKeyIdKey: "id",
                    secretAccessKeyKey: "key",
                },
                vault: { address: bao.url },
                auth: { kubernetes: { role: "snapshot", serviceAccount: "snapshots" } },
                createServiceAccount: false,
                retention: { keepLast: 1 },
            });
            const data = {
                id: btoa(environment.AWS_ACCESS_KEY_ID),
                key: btoa(environment.AWS_SECRET_ACCESS_KEY),
            };
            for (const object of [
                { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } },
                { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "snapshots", namespace } },
                { apiVersion: "v1", kind: "Secret", metadata: { name: "store", namespace }, data },
                ...objects,
            ])
                assert.deepEqual(declaredPart(await client.apply(object, TEST), object), object);

            const run = async (job: string): Promise<readonly string[]> => {
                const result = await runJob(
                    await prepareJob(kubernetes, `backup-${job}`, directory, namespace),
                    { HOME: directory },
                );
                assert.equal(result.code, 0, JSON.stringify(result));
                return listKeys();
            };
            const first = await run("save");
            const newest = (await run("save")).filter((key) => !first.includes(key));
            assert.deepEqual([first.length, newest.length], [theirKeys.length + 2, 2]);
            assert.deepEqual(await run("prune"), [...theirKeys, ...newest].sort());

            const parent = "urn:pulumi:stack::project::portcullis:index:VaultBackup::backup";
            const type = "kubernetes:batch/v1:CronJob";
            const resources = objects
                .filter(({ kind }) => kind === "CronJob")
                .map((outputs, index) => ({
                    urn: parent.replace(/::backup$/, () => `$${type}::job-${index}`),
                    type,
                    parent,
                    custom: true,
                    outputs,
                }));
            const [stateFile, caFile] = [join(directory, "state.json"), join(directory, "store-ca.pem")];
            writeFileSync(
                stateFile,
                JSON.stringify({
                    version: 3,
                    deployment: {
                        resources: [
                            {
                                urn: parent,
                                type: "portcullis:index:VaultBackup",
                                outputs: { bucketName: "team.backups" },
                            },
                            ...resources,
                        ],
                    },
                }),
            );
            writeFileSync(caFile, authority.certificatePem);
            const status = {
                args: [CLI, "status", "--state", stateFile, "--live", "--json"],
                environment: {
                    HOME: directory,
                    AWS_CA_BUNDLE: caFile,
                    AWS_ENDPOINT_URL_STS: store.url,
                    AWS_EC2_METADATA_DISABLED: "true",
                },
            };
            assert.match(JSON.stringify(await runJob(status, {})), /No access key is set for the store/);
            gateway.intercept();
            const report = JSON.stringify(await runJob(status, environment));
            assert.match(report, /The newest snapshot, \S+ was saved/);
            assert.match(report, /No drill .* is recorded.*With a Shamir seal/);
        });
    });

    it("starts every pod under a ResourceQuota and Pod Security, if pod.resources has what the quota counts", async function () {
        const namespace = "limited";
        const labels = { "pod-security.kubernetes.io/enforce": "restricted" };
        await client.apply(
            { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace, labels } },
            TEST,
        );
        const hard = {
            "limits.cpu": "4",
            "limits.memory": "4Gi",
            "requests.cpu": "1",
            "limits.ephemeral-storage": "12Gi",
        };
        const metadata = { name: "quota", namespace };
        await client.apply({ apiVersion: "v1", kind: "ResourceQuota", metadata, spec: { hard } }, TEST);
        // No controller runs here, and admission only reads the quota's status.
        const { server, caPem: ca, token } = parseKubeconfig(running?.kubeconfig ?? "");
        const used = Object.fromEntries(Object.keys(hard).map((name) => [name, "0"]));
        const patch = request(`${server}/api/v1/namespaces/${namespace}/resourcequotas/quota/status`, {
            method: "PATCH",
            ca,
            headers: { Authorization: `Bearer ${token}`, "Content-Type": "application/merge-patch+json" },
        });
        await once(patch.end(JSON.stringify({ status: { hard, used } })), "response");
        patch.destroy();

        const podsWith = async (pod: object) =>
            (await backupObjects({ drill: DRILL, pod }))
                .filter(({ kind }) => kind === "CronJob")
                .map((job) => podOf(job, namespace));
        for (const pod of await podsWith({})) {
            await pollUntil("the quota refuses the pod", 10_000, () =>
                client.apply(pod, { ...TEST, dryRun: true }).then(
                    () => false,
                    (error: unknown) => String(error).includes("must specify limits.cpu"),
                ),
            );
        }
        const pods = await podsWith(POD);
        assert.equal(pods.length, 3);
        for (const pod of pods) await client.apply(pod, TEST);
    });

    it("would not be taken with a field too many", async () => {
        const job = (await backupObjects({})).find(({ kind }) => kind === "CronJob");
        assert(job);
        const spec = { ...asProperties(job.spec), concurrency: "Forbid" };
        await assert.rejects(client.apply({ ...job, spec }, TEST), /field not declared in schema/);
    });

    it("takes no network that the server refuses, or would warn of", async function () {
        const policy = (await backupObjects({ drill: DRILL })).find(({ kind }) => kind === "NetworkPolicy");
        assert(policy);
        const takes = async (cidr: string): Promise<boolean> => {
            const spec = {
                ...asProperties(policy.spec),
                egress: [{ to: [{ ipBlock: { cidr } }], ports: [{ protocol: "TCP", port: 443 }] }],
            };
            try {
                await client.apply({ ...policy, spec }, { ...TEST, dryRun: true });
                return true;
            } catch (error) {
                if (error instanceof KubernetesError && error.status === 422) return false;
                throw error;
            }
        };
        const ours = (cidr: string): boolean =>
            refusals(backup(authorities, { drill: { ...DRILL, egressCidrs: [cidr] } })).length === 0;
        const both = async (...cidrs: readonly string[]): Promise<readonly (readonly boolean[])[]> =>
            Promise.all(cidrs.map(async (one) => [ours(one), await takes(one)]));
        const { authorities } = await tlsFiles();
        const taken = ["10.0.0.0/8", "10.0.0.7/32", "fd00::/8", "::/0"];
        assert.deepEqual(
            await both(...taken),
            taken.map(() => [true, true]),
        );
        const refused = ["", "10.0.0.7", "10.0.0.0/33", "10.0.0/8", "fd00::/129", "vault.example.org/8"];
        assert.deepEqual(
            await both(...refused),
            refused.map(() => [false, false]),
        );
        // The server takes these, with a warning.
        const warned = ["10.0.0.7/8", "::ffff:10.0.0.0/104"];
        assert.deepEqual(
            await both(...warned),
            warned.map(() => [false, true]),
        );
    });

    it("the program cannot be changed under a job that runs it", async function () {
        const program = (await backupObjects({})).find(({ immutable }) => immutable === true);
        assert(program);
        await client.apply(program, TEST);
        await assert.rejects(
            client.apply({ ...program, data: { "portcullis-snapshot.cjs": "" } }, TEST),
            /field is immutable when `immutable` is set/,
        );
    });

    it("takes no schedule that the server refuses", async function () {
        const job = (await backupObjects({})).find(({ kind }) => kind === "CronJob");
        assert(job);
        const takes = async (schedule: string): Promise<boolean> => {
            try {
                await client.apply(
                    { ...job, spec: { ...asProperties(job.spec), schedule } },
                    { ...TEST, dryRun: true },
                );
                return true;
            } catch (error) {
                if (error instanceof KubernetesError && error.status === 422) return false;
                throw error;
            }
        };
        const both = async (...schedules: readonly string[]): Promise<readonly (readonly boolean[])[]> =>
            Promise.all(
                schedules.map(async (one) => [getCronIntervals(one) !== undefined, await takes(one)]),
            );
        const taken = [
            "17 1 * * *",
            "5/20 ? * JAN-mar sun",
            "@hourly",
            "@midnight",
            "*/61 * * * *",
            "0 0 1,2-8/3 */2 mon,5",
        ];
        assert.deepEqual(
            await both(...taken),
            taken.map(() => [true, true]),
        );
        const refused = [
            "",
            "daily",
            "17 1 * *",
            "0 17 1 * * *",
            "60 * * * *",
            "* * * * 7",
            "5-1 * * * *",
            "*/0 * * * *",
            "1-2-3 * * * *",
            "17 1 L * *",
            "@reboot",
            "TZ=UTC 17 1 * * *",
        ];
        assert.deepEqual(
            await both(...refused),
            refused.map(() => [false, false]),
        );
        // What never runs, and what runs by intervals, the server takes; this does not.
        assert.deepEqual(await both("17 1 30 2 *", "@every 1h"), [
            [false, true],
            [false, true],
        ]);
    });
});
