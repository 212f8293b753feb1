/** Defines the context that SshKeyRotation and SshCertificates pass to the functions that create their children. */
import type * as pulumi from "@pulumi/pulumi";
import type { WorkerTag } from "../../workloads/ssh/rotation/settings";
import type { ComponentContext, DeployedContext } from "../shared/children/context";
import type { createAwsLoader } from "../shared/pulumi/aws";
import type { ArnScope } from "../shared/aws/policies";
import type { InputGate } from "../shared/pulumi/guard";
import type { DeclareLater } from "../shared/gate-component";

export interface SshContext extends ComponentContext, DeployedContext {
    /** Loads a module of @pulumi/aws, such as `aws("iam/role")`. */
    readonly aws: ReturnType<typeof createAwsLoader>;
    readonly args: {
        readonly vpc?: Record<"subnetIds" | "securityGroupIds", pulumi.Input<pulumi.Input<string>[]>>;
        readonly permissionsBoundary?: pulumi.Input<string>;
        readonly logRetentionDays: number;
    };
    readonly scope: pulumi.Output<ArnScope>;
    /** The tag of the workers. */
    readonly tag: Promise<WorkerTag>;
    /** Delays an input until the change has passed its checks. */
    readonly afterChecks: InputGate;
    readonly declareLater: DeclareLater;
}
