/** Saves a snapshot of a Vault cluster before its nodes are replaced. A failure stops the upgrade. */
import { resolve } from "node:path";
import { z } from "zod";
import type { Context } from "../../engine/resource";
import { adviseOnFile, getSystemCode } from "../../shared/error-code";
import { PortcullisError } from "../../shared/errors";
import { expandHome } from "../../shared/files/location";
import { nameArgument } from "../../shared/text/naming";
import { closeAfter } from "../client/calls";
import { probeCluster } from "../client/cluster-identity";
import { SKIP_SNAPSHOT_VARIABLE, type VaultAccess } from "../client/connect";
import { readSealStatus } from "../client/node-status";
import { signIn, signOut } from "../client/session";
import { findInitialisedStatus } from "../initialization/init-call";
import { connectToActiveNode } from "../snapshot/active-node";
import { invalidSettingError } from "../snapshot/errors";
import { formatSnapshotId } from "../snapshot/names";
import { saveSnapshotToFile } from "../snapshot/save-to-file";
import { assertSnapshotSource, type ExpectedCluster } from "./snapshot-source";

export const snapshotSchema = z.strictObject({
    folder: z.string().regex(/^(?!\w+:\/\/)./, {
        error: 'Give a folder on this machine, for example "snapshots".',
    }),
    /** Whether nobody has chosen `folder`, which may then be on a disk that ends with the run. */
    isDefaultFolder: z.boolean().optional(),
    address: z.string().regex(/^https:\/\/[^/\s]+\/?$/, {
        error: 'Give the address of the cluster, for example "https://vault.example.org:8200".',
    }),
    serverName: z.string(),
    caCertificatePem: z.string(),
});
export type SnapshotSettings = z.output<typeof snapshotSchema>;

type Cluster = ExpectedCluster & { readonly nodes: number };

/** Checks that the address leads to this cluster and not to another, if anything answers there. */
export async function verifySnapshotAddress(
    expected: Cluster,
    snapshot: SnapshotSettings,
    { client, declared }: Context<() => VaultAccess>,
): Promise<void> {
    const status = await probeCluster(client, snapshot, expected.nodes, declared.isDeployment);
    if (status === undefined || client().skippedSnapshot === expected.cluster) return;
    try {
        assertSnapshotSource(expected, snapshot.address, status, client().adoptedClusterId);
    } catch (error) {
        throw explainFailure(error, expected, snapshot);
    }
}

/** Returns the release with the id of the cluster that was saved. */
export async function saveBeforeUpgrade<Release extends Cluster>(
    release: Release,
    snapshot: SnapshotSettings,
    context: Context<() => VaultAccess>,
): Promise<Release> {
    try {
        const client = context.client();
        if (client.skippedSnapshot !== release.cluster)
            return { ...release, ...(await saveCluster(release, snapshot, { ...context, client })) };
        context.log?.(`${SKIP_SNAPSHOT_VARIABLE} is set, so the nodes are replaced without a snapshot.`);
        return release;
    } catch (error) {
        throw explainFailure(error, release, snapshot);
    }
}

async function saveCluster(
    expected: Cluster,
    { folder, isDefaultFolder, ...target }: SnapshotSettings,
    { client, now, log }: Context<VaultAccess>,
): Promise<Pick<Cluster, "clusterId">> {
    const { cluster, nodes } = expected;
    return closeAfter(client.open(target), async (server) => {
        // The load balancer may route to a new, uninitialised node, so look for an initialised one first.
        const status = (await findInitialisedStatus(server, nodes)) ?? (await readSealStatus(server));
        assertSnapshotSource(expected, target.address, status, client.adoptedClusterId);
        if (client.identity === undefined)
            throw invalidSettingError(
                "VAULT_CLIENT_CERT",
                "Missing administrator certificate.",
                "Set VAULT_CLIENT_CERT and VAULT_CLIENT_KEY to the files with an administrator's certificate and key.",
            );
        if (isDefaultFolder && client.isPipeline)
            throw invalidSettingError(
                "upgrades.snapshotFolder",
                `This run is in a pipeline, which may delete the folder ${folder} when the job ends.`,
                `Deploy the upgrade from your own machine, or set ${nameArgument("upgrades.snapshotFolder")} to a folder that the pipeline keeps.`,
            );
        // The undefined role lets the server choose the role that matches the certificate.
        const session = await signIn(server, [undefined]);
        try {
            return await closeAfter(await connectToActiveNode(target), async (node) => {
                const file = `${cluster}-${formatSnapshotId(now(), await node.readIndex())}.snap`;
                const path = resolve(expandHome(folder), file);
                const { size } = await saveSnapshotToFile(node, session.token, path);
                log?.(`Saved before the upgrade: ${path}, ${size} bytes.`);
                return { clusterId: status.cluster_id };
            });
        } finally {
            await signOut(session);
        }
    });
}

/** Adds to a snapshot's error that no node was replaced, and how to go on. */
function explainFailure(error: unknown, { cluster }: Cluster, { folder }: SnapshotSettings): unknown {
    const systemCode = getSystemCode(error);
    if (!(error instanceof PortcullisError) && systemCode === undefined) return error;
    const { code, problem, remedy } =
        error instanceof PortcullisError
            ? error
            : {
                  code: "InvalidConfiguration" as const,
                  problem: `The folder ${folder} cannot be written (${systemCode}).`,
                  remedy: `${adviseOnFile(error)} Or set ${nameArgument("upgrades.snapshotFolder")} to another folder.`,
              };
    return new PortcullisError({
        code,
        property: "upgrades.snapshotFolder",
        problem: `No snapshot could be saved before the upgrade, so no node was replaced. ${problem}`,
        remedy: `${remedy} To go on without a snapshot, as when the upgrade repairs a Vault that is down, run once with ${SKIP_SNAPSHOT_VARIABLE}=${cluster}.`,
        cause: error,
    });
}
