/** Creates the Lambda function that rotates the key, and has it install the key on the workers. */
import * as pulumi from "@pulumi/pulumi";
import { SETTINGS_VARIABLE, type RotationSettings } from "../../../workloads/ssh/rotation/settings";
import { buildAuthorizedKeysDocument } from "../../../workloads/ssh/scripts/document";
import { createRolePolicy } from "../../shared/aws/role";
import type { SshContext } from "../context";
import { createFunctionPrerequisites, createPackagedFunction } from "../packaged-function";
import { createWorkerAccess, createLifecycleInvocation } from "../worker-access";
import { hashWorkerTag } from "../worker-arguments";
import type { RotationConfig } from "./config";
import type { RotationStore } from "./store";

export type RotationFunction = ReturnType<typeof createRotationFunction>;

export function createRotationFunction(context: SshContext, config: RotationConfig, store: RotationStore) {
    const { aws, tag, afterChecks, declareLater } = context;
    const { user, keyOptions, overlapSeconds, maxAbsent, keyType, address } = config;
    const prerequisites = createFunctionPrerequisites(context);
    const workerAccess = declareLater(tag, (known) =>
        createWorkerAccess(context, known, {
            suffix: `${user}-${hashWorkerTag(known)}`,
            role: prerequisites.role,
            // This holds back the SSM document, and with it every change on the workers.
            ownerArn: afterChecks(store.secret.arn),
            buildContent: (marker) =>
                pulumi.output({ user, keyOptions, marker }).apply(buildAuthorizedKeysDocument),
        }),
    );
    const policies = [
        workerAccess.then(({ policy }) => policy),
        createRolePolicy(aws, context, "function-policy", prerequisites.role, store.functionPolicy),
    ];
    const settings: pulumi.Output<RotationSettings> = pulumi.output({
        secretArn: store.secret.arn,
        table: store.table.name,
        document: pulumi.output(workerAccess.then(({ document }) => document.name)),
        user,
        tag,
        overlapSeconds,
        maxAbsent,
        keyType,
        address,
    });
    const { lambda, networkPolicies } = createPackagedFunction(context, prerequisites, {
        description: "Changes an SSH key, and keeps it working on every worker",
        bundle: "rotation.js",
        settings: [SETTINGS_VARIABLE, settings],
        dependsOn: policies,
        reachesWorkers: true,
    });
    const lifecycle = declareLater(workerAccess, ({ suffix, document }) => {
        const input = pulumi.jsonStringify({ action: "release", document: document.name, user, tag });
        return createLifecycleInvocation(context, suffix, { functionName: lambda.name, input }, policies);
    });
    return { ...prerequisites, lambda, networkPolicies, lifecycle };
}
