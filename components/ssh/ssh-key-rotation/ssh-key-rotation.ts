/** Defines SshKeyRotation, which rotates an SSH key automatically without interrupting access to the machines. */
import * as pulumi from "@pulumi/pulumi";
import { UNKNOWN } from "../../../provider/engine/resource";
import { SETTINGS_VARIABLE, type RotationSettings } from "../../../workloads/ssh/rotation/settings";
import { buildAuthorizedKeysDocument } from "../../../workloads/ssh/scripts/document";
import { resolvePlanned } from "../../shared/arguments/planned-values";
import { createInputGate } from "../../shared/pulumi/guard";
import { getArnScope } from "../../shared/aws/arn-scope";
import { warn, warnNow } from "../../shared/pulumi/warn";
import { subscribeToInstances } from "../instance-events";
import {
    createFunctionPrerequisites,
    createPackagedFunction,
    grantToRoles,
    scheduleReconciliation,
} from "../packaged-function";
import { chooseWorkerTag, type SshWorkerTag } from "../worker-tag";
import { describeAccess, listRotationSettings } from "./access";
import { createRotationAlarms } from "./alarms";
import type { SshKeyRotationArgs } from "./args";
import { aws } from "./aws";
import { hasDeployedOptions, readDeployedGates } from "./deployed-access";
import { findDeployedKeys } from "./deployed-keys";
import { resolveRotationConfig } from "./config";
import { checkKeyOptions } from "./key-options";
import { buildRotationFunctionPolicy, buildReaderPolicy } from "./policies";
import { checkFunctionNetwork } from "../function-network";
import { createRotationSchema } from "./schema";
import { createRotationStore } from "./store";
import { scheduleRotation } from "./triggers";
import { lookUpInAws } from "../../aws/look-up-grants";
import { GateComponent } from "../../shared/gate-component";
import { createRolePolicy } from "../../shared/aws/role";
import { createLifecycleInvocation, createWorkerAccess } from "../worker-access";
import { hashWorkerTag } from "../worker-arguments";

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
        const parsed = this.parseArgs(args, createRotationSchema(name, args));
        const { vpc, readers, kmsKeyArn, alarms, keyOptions } = parsed;
        const config = resolveRotationConfig(parsed);
        const context = this.createChildContext(parsed);
        const tag = chooseWorkerTag(context, parsed.workerTag, "RotateSSHKeys");
        const validated = resolvePlanned({ vpc, kmsKeyArn, alarms }).then(() =>
            checkFunctionNetwork(aws, this, parsed, ["secretsmanager"]),
        );
        const optionsChecked = context.guard(async () => {
            const { all: text, hasSecrets: isSecret } = await resolvePlanned(keyOptions);
            if (text === UNKNOWN) return;
            const isDeployed = hasDeployedOptions(await context.readChildren(), text);
            const { lockouts, doubts } = checkKeyOptions(name, text, {
                isDeployed,
                isSecret,
                now: new Date(),
            });
            for (const warning of lockouts) warnNow(warning, this);
            for (const warning of doubts) warn(warning, this);
        });
        const deployedKeys = context.readChildren().then(findDeployedKeys);
        const arnScope = getArnScope(aws, this);
        const passed = this.startAccessCheck(context, {
            args: parsed,
            // An invalid argument is reported as such, and not as a lock-out.
            inputs: {
                roles: Promise.all([validated, optionsChecked]).then(() => readers),
                scope: arnScope,
                keyOptions,
                tag,
            },
            listSettings: () => (read) => listRotationSettings(read, config),
            describe: (planned) => describeAccess(name, config.user, planned),
            described: ["role"],
            readDeployed: (evidence) => readDeployedGates(name, evidence),
        });
        const afterChecks = createInputGate(passed);

        const storage = createRotationStore(
            context,
            arnScope,
            kmsKeyArn === undefined ? undefined : afterChecks(kmsKeyArn),
            deployedKeys.then(({ hasOwnKey }) => hasOwnKey),
        );
        const { secret, table } = storage;
        const resourceArns = pulumi.output({
            secretArn: secret.arn,
            kmsKeyArn: storage.kmsKeyArn,
            formerKeyArns: deployedKeys.then(({ arns }) => [...arns]),
            tableArn: table.arn,
        });
        const prerequisites = createFunctionPrerequisites(
            aws,
            context,
            config.logRetentionDays,
            parsed.permissionsBoundary,
        );
        const { role } = prerequisites;
        const { user, overlapSeconds, maxAbsent, keyType, address } = config;
        const workerAccess = this.declareLater(tag, (known) =>
            createWorkerAccess(aws, context, {
                tag: known,
                suffix: `${user}-${hashWorkerTag(known)}`,
                scope: arnScope,
                role,
                // This holds back the SSM document, and with it every change on the workers.
                ownerArn: afterChecks(secret.arn),
                buildContent: (marker) =>
                    pulumi.output({ user, keyOptions, marker }).apply(buildAuthorizedKeysDocument),
            }),
        );
        const policyArgs = pulumi.all([arnScope, resourceArns]);
        const lambdaPolicy = policyArgs.apply((values) => buildRotationFunctionPolicy(...values));
        const policies = [
            workerAccess.then(({ policy }) => policy),
            createRolePolicy(aws, context, "function-policy", role, lambdaPolicy),
        ];
        const settings: pulumi.Output<RotationSettings> = pulumi.output({
            secretArn: secret.arn,
            table: table.name,
            document: pulumi.output(workerAccess.then(({ document }) => document.name)),
            user,
            tag,
            overlapSeconds,
            maxAbsent,
            keyType,
            address,
        });
        const { lambda, networkPolicies } = createPackagedFunction(aws, context, prerequisites, {
            component: "SshKeyRotation",
            description: "Changes an SSH key, and keeps it working on every worker",
            bundle: "rotation.js",
            variables: { [SETTINGS_VARIABLE]: pulumi.jsonStringify(settings) },
            // This is Lambda's maximum, because the function waits for the workers.
            timeout: 900,
            // In MB. The function needs only 150 MB, but Lambda allots CPU in proportion to memory. Testing the key with
            // SSH logins to hundreds of workers needs half a vCPU.
            memorySize: 1024,
            vpc: vpc && afterChecks(vpc),
            dependsOn: policies,
        });
        const lifecycle = this.declareLater(workerAccess, ({ suffix, document }) => {
            const input = pulumi.jsonStringify({ action: "release", document: document.name, user, tag });
            return createLifecycleInvocation(
                aws,
                context,
                suffix,
                { functionName: lambda.name, input },
                policies,
            );
        });
        const readerPolicy = policyArgs.apply((values) => buildReaderPolicy(...values));
        const readerPolicies = grantToRoles(aws, context, "reader", readers, readerPolicy, afterChecks);
        const alarmResources =
            alarms === undefined
                ? []
                : createRotationAlarms(context, alarms, {
                      scope: arnScope,
                      permissionsBoundary: parsed.permissionsBoundary,
                      secret,
                      lambda,
                      prerequisites,
                      readers: Object.values(readers),
                      gate: afterChecks,
                      reconcileSeconds: config.reconcileSeconds,
                  });
        // `destroy` deletes this schedule first, so it cannot reinstall removed keys.
        const reconcileSchedule = scheduleReconciliation(aws, { ...context, protection: {} }, lambda, {
            description: "Brings SSH keys up to date on workers that were away, or are new",
            everySeconds: config.reconcileSeconds,
            after: [lifecycle],
        });
        const instanceSubscriptions = subscribeToInstances(aws, context, {
            lambda,
            role,
            tag,
            after: [lifecycle],
        });
        const triggers = [lifecycle, reconcileSchedule, ...instanceSubscriptions];
        const after = [...triggers, ...networkPolicies, ...readerPolicies, ...alarmResources];
        scheduleRotation(context, config, { secret, lambda, scope: arnScope, after });
        this.recordAccess({ after: [lifecycle, ...readerPolicies] });

        this.secretArn = secret.arn;
        this.kmsKeyArn = storage.kmsKeyArn;
        this.workerTag = pulumi.output(tag);
        this.tableName = table.name;
        this.functionName = lambda.name;
        this.logGroupName = prerequisites.logGroup.name;
        this.readPolicy = pulumi.jsonStringify(readerPolicy);
        this.registerOutputs(this.collectOutputs());
    }
}
