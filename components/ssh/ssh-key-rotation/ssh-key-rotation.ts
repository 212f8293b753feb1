/** Defines SshKeyRotation, which rotates an SSH key automatically without interrupting access to the machines. */
import * as pulumi from "@pulumi/pulumi";
import { resolvePlanned } from "../../shared/arguments/planned-values";
import { createInputGate } from "../../shared/pulumi/guard";
import { getArnScope } from "../../shared/aws/arn-scope";
import { grantToRoles } from "../packaged-function";
import { chooseWorkerTag, type SshWorkerTag } from "../worker-tag";
import { describeAccess, listRotationSettings } from "./access";
import { createRotationAlarms } from "./alarms";
import type { SshKeyRotationArgs } from "./args";
import { readDeployedGates } from "./deployed-access";
import { resolveRotationConfig, type RotationConfig } from "./config";
import { checkFunctionNetwork } from "../function-network";
import { createRotationSchema } from "./schema";
import { createRotationStore } from "./store";
import { lookUpInAws } from "../../aws/look-up-grants";
import { GateComponent } from "../../shared/gate-component";
import { createAwsLoader } from "../../shared/pulumi/aws";
import type { SshContext } from "../context";
import { createRotationFunction } from "./rotation-function";
import { createTriggers } from "./triggers";
import { checkKeyOptions } from "./check-key-options";

const aws = createAwsLoader("SshKeyRotation");

/**
 * An SSH key in Secrets Manager that a Lambda function rotates on a schedule. The key is for one user on the workers:
 * the machines that carry the component's tag. A new key is added to every worker, and tested with a login, before it
 * becomes current. The old key keeps working for the period `overlap`, so clients that cached it can still log in. A
 * new worker gets the key as soon as its SSM agent is online, and workers that were unreachable are updated regularly.
 * The private key is only in the secret, not in the program or its state.
 *
 * Workers need the SSM agent, and must allow the function on sshd's port. Other lines of their `authorized_keys` are
 * never changed. `destroy` removes the managed keys, except where a user has no other key.
 */
export class SshKeyRotation extends GateComponent {
    /** The ARN of the secret, for `portcullis ssh`. The secret has no value until the first key is on the workers. */
    public readonly secretArn: pulumi.Output<string>;
    /** The ARN of the KMS key that encrypts the secret. */
    public readonly kmsKeyArn: pulumi.Output<string>;
    /** The tag that the workers must have. */
    public readonly workerTag: pulumi.Output<SshWorkerTag>;
    /** The DynamoDB table with each worker's address, and whether it has the current key. */
    public readonly tableName: pulumi.Output<string>;
    /** The function that rotates the key, for its metrics. */
    public readonly functionName: pulumi.Output<string>;
    /** The function's log. It says why a key was not rotated, or why a worker did not accept it. */
    public readonly logGroupName: pulumi.Output<string>;
    /** The AWS permissions that are needed to log in with the key, as JSON: for roles that are not in `readers`. */
    public readonly readPolicy: pulumi.Output<string>;

    /** @throws PortcullisError InvalidInput that lists all problems with the arguments, and their remedies */
    constructor(name: string, args: SshKeyRotationArgs, opts?: pulumi.ComponentResourceOptions) {
        super({ type: "portcullis:index:SshKeyRotation", services: { aws: lookUpInAws } }, name, opts);
        const config = resolveRotationConfig(this.parseArgs(args, createRotationSchema(name, args)));
        const context = this.checkLogins(config);
        const store = createRotationStore(context, config.kmsKeyArn);
        const rotator = createRotationFunction(context, config, store);
        const readerPolicies = grantToRoles(context, "reader", config.readers, store.readerPolicy);
        const alarms = createRotationAlarms(context, config, store.secret, rotator);
        createTriggers(context, config, store.secret, rotator, [...readerPolicies, ...alarms]);
        this.recordAccess({ after: [rotator.lifecycle, ...readerPolicies] });

        this.secretArn = store.secret.arn;
        this.kmsKeyArn = store.kmsKeyArn;
        this.workerTag = pulumi.output(context.tag);
        this.tableName = store.table.name;
        this.functionName = rotator.lambda.name;
        this.logGroupName = rotator.logGroup.name;
        this.readPolicy = pulumi.jsonStringify(store.readerPolicy);
        this.registerOutputs(this.collectOutputs());
    }

    /** Starts the check of who gains and loses access. Returns the context with which the children wait for it. */
    private checkLogins(args: RotationConfig): SshContext {
        const { vpc, readers, kmsKeyArn, alarms, keyOptions } = args;
        const context = this.createChildContext(args);
        const { name } = context;
        const tag = chooseWorkerTag(context, args.workerTag, "RotateSSHKeys");
        const validated = resolvePlanned({ vpc, kmsKeyArn, alarms }).then(() =>
            checkFunctionNetwork(aws, this, args, ["secretsmanager"]),
        );
        const optionsChecked = context.guard(() => checkKeyOptions(context, keyOptions));
        const scope = getArnScope(aws, this);
        // An invalid argument is reported as such, and not as a lock-out.
        const roles = Promise.all([validated, optionsChecked]).then(() => readers);
        const passed = this.startAccessCheck(context, {
            args,
            inputs: { roles, scope, keyOptions, tag },
            listSettings: () => (read) => listRotationSettings(read, args),
            describe: (planned) => describeAccess(name, args.user, planned),
            described: ["role"],
            readDeployed: (evidence) => readDeployedGates(name, evidence),
        });
        const declareLater = this.declareLater.bind(this);
        return { ...context, aws, args, scope, tag, afterChecks: createInputGate(passed), declareLater };
    }
}
