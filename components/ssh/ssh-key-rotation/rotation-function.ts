/** Creates SshKeyRotation's Lambda function, which rotates an SSH key on the workers (the SSH hosts). */
import type * as pulumi from "@pulumi/pulumi";
import { SETTINGS_VARIABLE, type RotationSettings } from "../../../workloads/ssh/rotation/settings";
import {
    createPackagedFunction,
    type FunctionPrerequisites,
    type FunctionOptions,
    type PackagedFunction,
} from "../packaged-function";
import type { ComponentContext } from "../../shared/component-context";
import { aws } from "./aws";

export function createRotationFunction(
    context: ComponentContext,
    prerequisites: FunctionPrerequisites,
    settings: pulumi.Output<RotationSettings>,
    vpc: FunctionOptions["vpc"],
    dependsOn: FunctionOptions["dependsOn"],
): PackagedFunction {
    return createPackagedFunction(aws, context, prerequisites, {
        component: "SshKeyRotation",
        description: "Changes an SSH key, and keeps it working on every worker",
        bundle: "rotation.js",
        variables: { [SETTINGS_VARIABLE]: settings.apply((value) => JSON.stringify(value)) },
        // In seconds. This is Lambda's maximum, because the function waits for the workers.
        timeout: 900,
        // In MB. The function needs only 150 MB, but Lambda allots CPU in proportion to memory. Testing the key with
        // SSH logins to hundreds of workers needs half a vCPU.
        memorySize: 1024,
        vpc,
        dependsOn,
    });
}
