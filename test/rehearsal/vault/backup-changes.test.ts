/** The pages' VaultBackup through ordinary changes, on the real engine, Kubernetes provider and API server. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { compileFunction } from "node:vm";
import { Provider } from "@pulumi/kubernetes";
import { after, before, describe, it } from "mocha";
import ts from "typescript";
import { VaultBackup, type VaultBackupArgs } from "../../../sdk/kubernetes";
import { findPulumi } from "../../../tools/pulumi/cli";
import { openStack, type EngineStack } from "../../../tools/pulumi/engine";
import { choosePlugins } from "../../../tools/pulumi/plugins";
import { backupDefinitions } from "../../support/kubernetes/crds";
import { BUILDING, openKubernetes, type KubernetesGround } from "../../support/kubernetes/kubernetes";
import { changesOf, OPENING } from "../../support/shared/deployment";
import { failureOf } from "../../support/shared/secrets";
import { POD } from "../../support/vault/snapshot/backup-arguments";
import { tlsFiles } from "../../support/vault/cluster/cluster-arguments";
import { APP_ROLE } from "../../support/vault/snapshot/backup-arguments";

const ROOT = resolve(__dirname, "..", "..", "..");

/** Runs a page's program, and gives the arguments of its VaultBackup. */
function readExample(page: string, caBundle: string): VaultBackupArgs {
    const [, source = ""] = /^```ts\n([^]*?)^```$/m.exec(readFileSync(page, "utf8")) ?? [];
    let found: VaultBackupArgs | undefined;
    const modules = {
        readFileSync: () => caBundle,
        VaultBackup: function (_name: string, args: VaultBackupArgs) {
            found = args;
        },
    };
    const code = ts.transpile(source, { module: ts.ModuleKind.CommonJS });
    Reflect.apply(compileFunction(code, ["require", "exports"]), undefined, [() => modules, {}]);
    assert.ok(found);
    return found;
}

describe("a VaultBackup through ordinary changes", function () {
    this.timeout(600_000);
    const directory = mkdtempSync(join(tmpdir(), "portcullis-backup-changes-"));
    let cluster: KubernetesGround | undefined;
    let stack: EngineStack;
    let first: VaultBackupArgs;
    let adapted: VaultBackupArgs;

    const run = (args: VaultBackupArgs, name = "vault-backup") => ({
        program: () => {
            const provider = new Provider("cluster", { kubeconfig: cluster?.kubeconfig ?? "" });
            const aliases = name === "vault-backup" ? [] : [{ name: "vault-backup" }];
            const backup = new VaultBackup(name, args, { providers: [provider], aliases });
            return Promise.resolve({ bucketName: backup.bucketName });
        },
    });

    before(async function () {
        this.timeout(OPENING + BUILDING);
        cluster = await openKubernetes(
            this,
            join(directory, "kubernetes"),
            [await backupDefinitions()],
            ["vault"],
        );
        const { authorities } = await tlsFiles();
        first = {
            ...readExample("docs/snapshots.md", authorities),
            auth: APP_ROLE,
            objectLock: { mode: "GOVERNANCE", days: 1 },
        };
        adapted = readExample("docs/snapshots-jobs.md", authorities);
        const cli = await findPulumi();
        const plugins = await choosePlugins(["aws", "kubernetes"], {
            cli,
            workDir: ROOT,
            realKubernetes: true,
        });
        const place = { directory: join(directory, "stack"), workDir: ROOT };
        stack = await openStack({
            project: "backup",
            stack: "test",
            ...run(first),
            ...place,
            cli,
            plugins,
            timeoutMs: 400_000,
        });
        await stack.up();
    });

    after(async () => {
        await cluster?.end();
        rmSync(directory, { recursive: true, force: true });
    });

    const listDeployed = async (type: string) => {
        // The SDK does not describe the state's resources.
        const { resources } = (await stack.exportState()).deployment as {
            resources: { type: string; protect?: boolean }[];
        };
        return resources.filter((resource) => resource.type.endsWith(`:${type}`));
    };

    it("shows no change in a second preview", async () => {
        assert.deepEqual(changesOf(await stack.preview()), {});
    });

    it("refuses to use the Secret that would go with its ExternalSecret", async () => {
        const auth = { appRole: { secretName: "vault-backup-approle" } };
        const error = await failureOf(stack.preview(run({ ...first, auth })));
        assert.match(error.message, /auth\.appRole\.secretName: This Secret belongs to the ExternalSecret/);
    });

    it("keeps its lock against a destroy", async () => {
        assert.match((await failureOf(stack.destroy())).message, /protect/);
        assert.equal((await listDeployed("BucketObjectLockConfiguration")).length, 1);
    });

    it("loses its lock, and moves to Pod Identity and existing Secrets, in one deployment", async () => {
        await stack.up(run(adapted));
        assert.deepEqual(await listDeployed("BucketObjectLockConfiguration"), []);
        assert.deepEqual(await listDeployed("ExternalSecret"), []);
        assert.equal((await listDeployed("PodIdentityAssociation")).length, 4);
        assert.equal((await listDeployed("Bucket"))[0]?.protect, true);
    });

    it("shows no change after a refresh, with every pod setting", async () => {
        // The literal has the strings that the type lists.
        adapted = { ...adapted, pod: POD } as VaultBackupArgs;
        assert.deepEqual(changesOf(await stack.up(run(adapted))), { update: 3 });
        await stack.refresh();
        assert.deepEqual(changesOf(await stack.preview(run(adapted))), {});
    });

    it("replaces only the ConfigMap for other CA certificates", async () => {
        adapted = {
            ...adapted,
            vault: { ...adapted.vault, caBundle: `# Root\n${(await tlsFiles()).authorities}` },
        };
        assert.deepEqual(changesOf(await stack.up(run(adapted))), { replace: 1 });
        const name = {
            apiVersion: "v1",
            kind: "ConfigMap",
            namespace: "vault",
            name: "vault-backup-vault-ca",
        };
        assert.match(JSON.stringify(await cluster?.client.read(name)), /# Root/);
    });

    it("refuses a rename, whose remedy then changes nothing", async () => {
        const error = await failureOf(stack.up(run(adapted, "snapshots")));
        assert.match(
            error.message,
            /clusterName: .* Set it to "vault-backup".*objectName: .* Set it to "vault-backup"/s,
        );
        const half = { ...adapted, clusterName: "vault-backup" };
        assert.match(
            (await failureOf(stack.preview(run(half, "snapshots")))).message,
            /objectName: .* Set it to "vault-backup"/,
        );
        assert.deepEqual(
            changesOf(await stack.up(run({ ...half, objectName: "vault-backup" }, "snapshots"))),
            {},
        );
    });
});
