/** The life of VaultBackup with EKS Pod Identity, on a real Kubernetes API server. No job runs. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { Key } from "@pulumi/aws/kms/key";
import { Provider } from "@pulumi/kubernetes/provider";
import { z } from "zod";
import { VaultBackup, type VaultBackupArgs } from "../../../../sdk/kubernetes";
import { getPath, REGION } from "../../../../tools/services/aws/moto-calls";
import { backupDefinitions } from "../../kubernetes/crds";
import { openKubernetes } from "../../kubernetes/kubernetes";
import { changesOf } from "../../shared/deployment";
import { APP_ROLE, DRILL, POD } from "./backup-arguments";
import { readAppRoleExample, readExample } from "./backup-pages";
import { tlsFiles } from "../cluster/cluster-arguments";
import { callIam, listElements } from "../../aws/lives/account";
import type { Life } from "../../aws/lives/life";

const BUCKET = "example-backup";
const CLUSTERS = ["blue", "green"];
const ASSOCIATIONS = z.object({ associations: z.array(z.object({ serviceAccount: z.string() })) });

interface Facts {
    /** As `<cluster>/<service account>`. */
    readonly associations: readonly string[];
    /** The clusters that the roles' trust policies name. */
    readonly trusted: readonly string[];
    readonly jobs: readonly string[];
    /** For each bucket, the days for which new objects are locked. */
    readonly locks: readonly (readonly string[])[];
}

function expectFacts(cluster: string, jobs: readonly string[], lock: readonly string[] = []): Facts {
    const associations = [...jobs, "restore"].map((duty) => `${cluster}/backup-${duty}`).sort();
    return { associations, trusted: [cluster], jobs, locks: [lock] };
}

export const VAULT_BACKUP: Life<Facts> = {
    component: "VaultBackup",
    deployer: { names: { component: ["backup"], bucket: [BUCKET], eks: ["blue", "green"] } },
    plugins: { providers: ["aws", "kubernetes"] },

    async prepare({ aws, directory, hook, onEnd }) {
        const definitions = [await backupDefinitions()];
        const kubernetes = await openKubernetes(hook, join(directory, "kubernetes"), definitions, ["vault"]);
        onEnd(() => kubernetes.end());
        const { authorities } = await tlsFiles();

        async function listAssociations(cluster: string): Promise<string[]> {
            const text = await getPath(aws.url, "eks", `/clusters/${cluster}/pod-identity-associations`);
            const { associations } = ASSOCIATIONS.parse(JSON.parse(text));
            return associations.map(({ serviceAccount }) => `${cluster}/${serviceAccount}`);
        }

        async function listJobs(): Promise<string[]> {
            const found = [];
            for (const duty of ["drill", "prune", "save"]) {
                const job = {
                    apiVersion: "batch/v1",
                    kind: "CronJob",
                    namespace: "vault",
                    name: `backup-${duty}`,
                };
                if ((await kubernetes.client.read(job)) !== undefined) found.push(duty);
            }
            return found;
        }

        async function readLock(bucket: string): Promise<string[]> {
            // A bucket that never had a lock answers with an error.
            return listElements(await getPath(aws.url, "s3", `/${bucket}?object-lock`).catch(String), "Days");
        }

        const withArgs = (args: VaultBackupArgs, name = "backup") => ({
            outputs: false,
            program: () => {
                const providers = [new Provider("cluster", { kubeconfig: kubernetes.kubeconfig })];
                new VaultBackup(name, args, {
                    providers,
                    aliases: name === "backup" ? [] : [{ name: "backup" }],
                });
                return Promise.resolve();
            },
        });

        return {
            declare(version, protection) {
                const tolerations = [{ key: "backups" }, { key: "spot" }];
                const providers = [new Provider("cluster", { kubeconfig: kubernetes.kubeconfig })];
                const args = {
                    bucketName: BUCKET,
                    region: REGION,
                    namespace: "vault",
                    podIdentity: { clusterName: version === "updated" ? "green" : "blue" },
                    vault: { address: "https://vault.example.org:8200", caBundle: authorities },
                    auth: APP_ROLE,
                    pod: { tolerations, labels: { team: "platform" } },
                    // The lock has no protection of its own, and must outlast the refused `destroy`.
                    ...(version === "updated" && { objectLock: { mode: "GOVERNANCE", days: 1 } as const }),
                    ...protection,
                };
                const more = version === "extended" && {
                    drill: { ...DRILL, seal: { kmsKeyArn: new Key("seal").arn } },
                    pod: { tolerations: [...tolerations].reverse(), labels: { owner: "platform" } },
                    objectLock: { mode: "GOVERNANCE", days: 7 } as const,
                    alerts: {},
                    tags: { team: "platform" },
                };
                new VaultBackup("backup", { ...args, ...more }, { providers });
            },
            async observe() {
                const roles = await callIam(aws, "ListRoles");
                const buckets = listElements(await getPath(aws.url, "s3", "/"), "Name");
                return {
                    associations: (await Promise.all(CLUSTERS.map(listAssociations))).flat().sort(),
                    trusted: CLUSTERS.filter((cluster) => roles.includes(cluster)),
                    jobs: await listJobs(),
                    locks: await Promise.all(buckets.map(readLock)),
                };
            },
            expected: {
                first: expectFacts("blue", ["prune", "save"]),
                extended: expectFacts("blue", ["drill", "prune", "save"], ["7"]),
                updated: expectFacts("green", ["prune", "save"], ["1"]),
                destroyed: { associations: [], trusted: [], jobs: [], locks: [] },
            },
            deniedCall: "iam:UpdateAssumeRolePolicy",
            async runOwnCase(deployUpdated, stack) {
                // `POD` has the strings that the type lists.
                const shown = {
                    ...readExample("docs/start/snapshot-jobs.md", authorities),
                    bucketName: BUCKET,
                    auth: readAppRoleExample(authorities).auth,
                    pod: POD,
                } as VaultBackupArgs;
                await stack.up(withArgs(shown));
                await stack.refresh();

                const changed = { ...shown, vault: { ...shown.vault, caBundle: `# Root\n${authorities}` } };
                const update = await stack.up({ ...withArgs(changed), diff: true });
                assert.deepEqual(changesOf(update), { replace: 1 }, update.stdout);
                const bundle = {
                    apiVersion: "v1",
                    kind: "ConfigMap",
                    namespace: "vault",
                    name: "backup-vault-ca",
                };
                assert.match(JSON.stringify(await kubernetes.client.read(bundle)), /# Root/);

                await assert.rejects(
                    stack.preview(withArgs(changed, "snapshots")),
                    /objectName: .* argument to "backup"/s,
                );
                const kept = { ...changed, objectName: "backup" };
                // Only the alerts have the component's name.
                assert.deepEqual(changesOf(await stack.preview(withArgs(kept, "snapshots"))), { update: 1 });
                await deployUpdated();
            },
        };
    },
};
