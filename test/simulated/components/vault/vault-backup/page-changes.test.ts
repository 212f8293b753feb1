/** Changes to the deployed VaultBackup of the manual. */
import { beforeAll, expect, test } from "@jest/globals";
import type { VaultBackupArgs } from "../../../../../components/vault/vault-backup/args";
import { VaultBackup } from "../../../../../components/vault/vault-backup/vault-backup";
import { deploy } from "../../../../../sdk/testing";
import { tlsFiles } from "../../../../support/vault/cluster/cluster-arguments";
import { APP_ROLE, POD } from "../../../../support/vault/snapshot/backup-arguments";
import { readAppRoleExample, readExample } from "../../../../support/vault/snapshot/backup-pages";

const NAME = "vault-backup";
let first: VaultBackupArgs;
let adapted: VaultBackupArgs;

beforeAll(async () => {
    const { authorities } = await tlsFiles();
    first = {
        ...readExample("docs/start/snapshot-jobs.md", authorities),
        auth: APP_ROLE,
        objectLock: { mode: "GOVERNANCE", days: 1 },
    };
    adapted = readAppRoleExample(authorities);
});

const declare =
    (args: VaultBackupArgs, name = NAME) =>
    () => {
        new VaultBackup(name, args, { aliases: name === NAME ? [] : [{ name: NAME }] });
    };

test("refuses to use the Secret that would go with its ExternalSecret", async () => {
    const stack = await deploy(declare(first));
    const auth = { appRole: { secretName: "vault-backup-approle" } };
    await expect(stack.update(declare({ ...first, auth }))).rejects.toThrow(
        "auth.appRole.secretName: This Secret belongs to the ExternalSecret",
    );
});

test("loses its lock, and moves to Pod Identity and existing Secrets, in one deployment", async () => {
    const stack = await deploy(declare(first));
    const countResources = () =>
        ["BucketObjectLockConfiguration", "ExternalSecret", "PodIdentityAssociation"].map(
            (kind) => stack.resources.filter(({ type }) => type.endsWith(`:${kind}`)).length,
        );
    expect(countResources()).toEqual([1, 1, 0]);
    await stack.update(declare(adapted));
    expect(countResources()).toEqual([0, 0, 4]);
});

test("changes only the three jobs for other pod settings", async () => {
    const stack = await deploy(declare(adapted));
    const before = new Set(stack.resources.map(({ inputs }) => JSON.stringify(inputs)));
    // The literal has the strings that the type lists.
    await stack.update(declare({ ...adapted, pod: POD } as VaultBackupArgs));
    const changed = stack.resources.filter(({ inputs }) => !before.has(JSON.stringify(inputs)));
    expect(changed.map(({ name }) => name).sort()).toEqual(
        ["drill", "prune", "save"].map((job) => `${NAME}-${job}-job`),
    );
});

test("refuses a rename that keeps only the snapshots' folder", async () => {
    const stack = await deploy(declare(adapted));
    await expect(stack.update(declare({ ...adapted, clusterName: NAME }, "snapshots"))).rejects.toThrow(
        /objectName: .* argument to "vault-backup"/,
    );
});
