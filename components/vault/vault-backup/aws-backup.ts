/** Creates a VaultBackup on AWS: its buckets, keys, roles and alarms, and the jobs that use them. */
import * as pulumi from "@pulumi/pulumi";
import { getArnScope } from "../../shared/aws/arn-scope";
import { withMockFallback } from "../../shared/pulumi/mock-fallback";
import { createBackupAlarms } from "./alarms";
import { createCopyStorage } from "./copy/storage";
import type { Workloads } from "./jobs/workloads";
import type { BackupContext } from "./settings";
import { aws } from "./storage/aws";
import { createBackupStorage } from "./storage/bucket";
import { createIdentity, type RolePurpose } from "./storage/identity";

export function createAwsBackup(context: BackupContext, workloads: Workloads) {
    const { args, settings, gate } = context;
    const { bucketName, region, folder } = settings;
    const scope = getArnScope(aws, context.parent, region);
    // The keys need the location, and the buckets their keys, so no storage changes before the checks have passed.
    const location = gate(
        pulumi.all([scope, folder]).apply(([own, folder]) => ({ ...own, bucketName, folder })),
    );

    const { bucket, key, bucketConfig } = createBackupStorage(context, location, settings, args.objectLock);
    const copy = createCopyStorage(context, location);
    const original = { location, kmsKeyArn: key.arn };
    const drillCopy = args.drill?.source === "copy" ? copy : undefined;
    const createRole = (purpose: RolePurpose) => {
        const source = (purpose === "drill" ? drillCopy : undefined) ?? original;
        const usesBoth = copy !== undefined && (purpose === "restore" || purpose === "copy");
        const both = usesBoth
            ? pulumi.output({ location: copy.location, kmsKeyArn: copy.kmsKeyArn })
            : undefined;
        return createIdentity(context, purpose, source, both);
    };
    const roles = { save: createRole("save"), prune: createRole("prune"), restore: createRole("restore") };
    // The IAM resources that must exist before pods can use these three roles.
    const grants = Object.values(roles).flatMap((role) => role.grants);

    const prerequisites = workloads.createPrerequisites();
    const beforeJobs = [...bucketConfig, ...grants, ...prerequisites];
    workloads.createSaveJob(beforeJobs, roles.save, withMockFallback(key.arn, ""));
    workloads.createPruneJob(beforeJobs, roles.prune);
    const copyRole = copy && createRole("copy");
    if (copy && copyRole) workloads.createCopyJob(copyRole, copy, [...bucketConfig, ...prerequisites]);
    const drillRole = settings.drill && createRole("drill");
    const beforeDrill = [...(drillCopy?.bucketConfig ?? bucketConfig), ...prerequisites];
    if (settings.drill && drillRole) workloads.createDrill(settings.drill, drillRole, beforeDrill);
    createBackupAlarms(context, original, copy);
    return { bucket, key, copy, roles: { ...roles, copy: copyRole, drill: drillRole } };
}
