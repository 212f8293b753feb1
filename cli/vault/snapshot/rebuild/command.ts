/** Defines `portcullis snapshot rebuild`, which replaces the nodes of a VaultCluster with ones that have a snapshot. */
import { Command } from "commander";
import { withExamples } from "../../../shared/help";
import { addBucketOptions, addVaultOptions, chooseSnapshot, withRestoreExitCodes } from "../command";
import type { RebuildFlags } from "./action";

export function rebuildCommand(): Command {
    const command = new Command("rebuild")
        .summary("rebuild a VaultCluster from a snapshot")
        .description(
            "Replace all nodes of a VaultCluster, and restore a snapshot from S3 or from a file to the new ones. The snapshot " +
                "and the seal key are checked first, and the old nodes' volumes are kept as EBS snapshots. After an interruption, " +
                "run the same command again.",
        )
        .argument("[snapshot]", "name of the snapshot in the bucket, or latest")
        .option("--file <file>", "restore this file, without a bucket")
        .requiredOption("--group <name>", "Auto Scaling group: the cluster's clusterName")
        .option(
            "--group-region <region>",
            "region of the group, and of the bucket without --region (default: AWS_REGION)",
        )
        .option(
            "--discard <instance>",
            "rebuild although nodes may have data; give the ID of any current node",
        )
        .option("--confirm <group>", "name of the group (default: prompt)");
    addVaultOptions(addBucketOptions(command, false)).action(
        async (name: string | undefined, flags: RebuildFlags) => {
            const choice = chooseSnapshot(command, name, flags);
            // The clients for AWS and Vault are large, so they are loaded only when the command runs.
            return (await import("./action.js")).rebuild(choice, flags);
        },
    );
    return withExamples(
        withRestoreExitCodes(command),
        "portcullis snapshot rebuild latest --group vault \\\n--bucket backups --cluster main",
        "portcullis snapshot rebuild --file before-upgrade.snap --group vault \\\n--discard i-0123456789abcdef0",
    );
}
