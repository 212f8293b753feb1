/** Chooses the snapshots' folder, and the name under which the jobs save. Two stacks get different ones (docs/adr/0010). */
import { hash } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { canRunProviders } from "../../../provider/engine/classes/engine";
import { mayGoWithoutState, WITHOUT_STATE } from "../../../provider/engine/engine-names";
import { MAX_CLUSTER_NAME_LENGTH } from "../../../provider/vault/snapshot/names";
import { readJobSetting } from "../../../workloads/vault/snapshot-jobs/job-settings";
import { refuseArgument } from "../../shared/pulumi/guard";
import type { DeployedContext } from "../../shared/children/context";
import { readLastOutputs } from "../../shared/state/read-state";
import type { ParsedBackupArgs } from "./schema";
import { nameArgument } from "../../../provider/shared/text/naming";

export interface BackupFolder {
    readonly clusterName: string;
    readonly savedBy: string;
}

const DIGEST_LENGTH = 8;
const outputsSchema = z.object({
    bucketName: z.string(),
    clusterName: z.string().optional(),
    savedBy: z.string().optional(),
});

/** A deployed backup keeps both names, also if its stack or the component is renamed. */
export async function chooseFolder(
    { kind, name, parent, guard, readChildren }: DeployedContext & { readonly parent: pulumi.Resource },
    { clusterName, adopt }: ParsedBackupArgs,
): Promise<BackupFolder> {
    const own = buildDefaultName(name);
    const children = await readChildren();
    const readDeployed = (setting: string): string | undefined =>
        children.flatMap(({ outputs }) => readJobSetting(outputs.spec, setting) ?? [])[0];
    // A refresh may have found the jobs gone. Releases up to 0.6.0 stored no folder, and named it after the component.
    const stored = outputsSchema.safeParse(canRunProviders() ? await readLastOutputs(parent) : {}).data;
    const chosen = clusterName ?? readDeployed("CLUSTER") ?? (stored && (stored.clusterName ?? name));
    const isStateIgnored = children.length === 0 && mayGoWithoutState();
    if (chosen === undefined && (isStateIgnored || adopt === true)) {
        const reason = `With ${isStateIgnored ? WITHOUT_STATE : "adopt"}, the folder of the existing snapshots is not known, and the jobs could not read them from another. Set ${nameArgument("clusterName")} to the folder that they are in, as \`aws s3 ls\` shows it for their bucket, without prefix and slash.`;
        await refuseArgument({ kind, name, guard }, "clusterName", reason);
    }
    return { clusterName: chosen ?? own, savedBy: readDeployed("SAVED_BY") ?? stored?.savedBy ?? own };
}

/** Returns `<component>-<project>-<stack>`. If that is no valid folder, a digest stands for what had to go. */
function buildDefaultName(name: string): string {
    const full = `${name}-${pulumi.getProject()}-${pulumi.getStack()}`;
    const valid = full.replace(/[^\w.-]|^[_.-]+/g, "");
    if (valid === full && full.length <= MAX_CLUSTER_NAME_LENGTH) return full;
    const digest = hash("sha256", full).slice(0, DIGEST_LENGTH);
    return `${valid.slice(0, MAX_CLUSTER_NAME_LENGTH - DIGEST_LENGTH)}${digest}`;
}
