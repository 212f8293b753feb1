/** Declares the Lambda functions whose code ships in this package, with their roles, logs, queues and tables. */
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import type { Table } from "@pulumi/aws/dynamodb/table";
import type { Function as LambdaFunction } from "@pulumi/aws/lambda/function";
import * as pulumi from "@pulumi/pulumi";
import { PortcullisError } from "../../provider/shared/errors";
import { isAwsVersionAtLeast } from "../shared/pulumi/aws";
import { buildNetworkDenyPolicy, buildRuntimePolicy, buildLambdaTrustPolicy } from "./function-policies";
import type { PolicyDocument } from "../shared/aws/policies";
import { listDependencies, type Children } from "../shared/pulumi/chain";
import { GrantOrder } from "../shared/children/completion";
import { createRole, createRolePolicy } from "../shared/aws/role";
import type { SshContext } from "./context";

/** The longest retention that SQS allows. */
const QUEUE_RETENTION_SECONDS = 1_209_600;

/** EventBridge's limit for a target's ID. */
const MAX_TARGET_ID_LENGTH = 64;
/** Pulumi's auto-naming appends a random suffix of this length. */
const AUTO_NAME_SUFFIX_LENGTH = 8;

export type FunctionPrerequisites = ReturnType<typeof createFunctionPrerequisites>;

/** Creates the role, log group and dead-letter queue that a function needs before it can be created. */
export function createFunctionPrerequisites(context: SshContext) {
    const { aws, name, parent, tags } = context;
    const { permissionsBoundary, logRetentionDays } = context.args;
    const trustPolicy = buildLambdaTrustPolicy();
    const role = createRole(aws, context, "role", { trustPolicy, permissionsBoundary });
    const logGroup = new (aws("cloudwatch/logGroup").LogGroup)(
        `${name}-log`,
        { retentionInDays: logRetentionDays, tags },
        { parent },
    );
    const queue = new (aws("sqs/queue").Queue)(
        `${name}-dead-letters`,
        { messageRetentionSeconds: QUEUE_RETENTION_SECONDS, sqsManagedSseEnabled: true, tags },
        { parent },
    );
    return { role, logGroup, queue };
}

/**
 * Creates the DynamoDB table that records which SSH keys are on which workers (the managed machines). There is no other
 * copy of this information.
 */
export function createWorkersTable({ aws, name, parent, tags, protection }: SshContext): Table {
    return new (aws("dynamodb/table").Table)(
        `${name}-workers`,
        {
            attributes: [{ name: "id", type: "S" }],
            hashKey: "id",
            billingMode: "PAY_PER_REQUEST",
            serverSideEncryption: { enabled: true },
            pointInTimeRecovery: { enabled: true },
            tags,
        },
        { parent, ...protection },
    );
}

/** Gives the policy to each of the roles in `callers` or `readers`, once the change has passed its checks. */
export function grantToRoles(
    context: SshContext,
    kind: "caller" | "reader",
    roles: Readonly<Record<string, pulumi.Input<string>>>,
    policy: pulumi.Output<PolicyDocument>,
): pulumi.Resource[] {
    const { aws, afterChecks } = context;
    const order = new GrantOrder(context);
    return Object.entries(roles).map(([label, role]) =>
        order.declare(`${kind}-${label}`, (opts) =>
            createRolePolicy(aws, context, `${kind}-${label}`, { name: afterChecks(role) }, policy, opts),
        ),
    );
}

export interface FunctionOptions {
    readonly description: string;
    /** The file name of the bundle in `dist/workloads/ssh/functions`, such as "rotation.js". It exports `handler`. */
    readonly bundle: string;
    /** The variable from which the function reads its settings, and those settings. */
    readonly settings: readonly [variable: string, value: pulumi.Input<unknown>];
    /** The policies and other resources that must exist before the function. */
    readonly dependsOn: Children;
    /** Whether it logs in to the workers, and so runs in `vpc`, and needs more time and memory. */
    readonly reachesWorkers: boolean;
}

/** Also returns the policies that only exist in a VPC. Removing `vpc` must delete them, so they cannot have `protect`. */
export function createPackagedFunction(
    context: SshContext,
    { role, logGroup, queue }: FunctionPrerequisites,
    options: FunctionOptions,
) {
    const { aws, kind, name, parent, tags, args, afterChecks } = context;
    const { description, settings, reachesWorkers } = options;
    const vpc = reachesWorkers ? args.vpc && afterChecks(args.vpc) : undefined;
    const isInVpc = vpc !== undefined;
    const runtimePolicy = pulumi
        .output({ logGroupArn: logGroup.arn, queueArn: queue.arn, isInVpc })
        .apply(buildRuntimePolicy);
    const runtimeAccess = createRolePolicy(aws, context, "runtime-policy", role, runtimePolicy);
    const code = readBundle(options.bundle);
    // A provider rejects a runtime that is newer than itself.
    const isAwsAtLeast = (minor: number): boolean => isAwsVersionAtLeast(minor, kind);
    const lambda = new (aws("lambda/function").Function)(
        `${name}-function`,
        {
            description,
            runtime: isAwsAtLeast(58) ? "nodejs26.x" : isAwsAtLeast(12) ? "nodejs24.x" : "nodejs22.x",
            architectures: ["arm64"],
            handler: "main.handler",
            code: new pulumi.asset.AssetArchive({
                // Pass the text, because the file's path differs between machines and would cause a diff.
                "main.js": new pulumi.asset.StringAsset(code),
            }),
            // A refresh cannot read the deployed code. After a failed update, only this hash makes Pulumi upload it
            // again.
            sourceCodeHash: createHash("sha256").update(code).digest("base64"),
            role: role.arn,
            // Waiting for workers takes Lambda's maximum. 150 MB would be enough, but Lambda allots CPU in proportion to
            // memory, and test logins to hundreds of workers need half a vCPU.
            ...(reachesWorkers ? { timeout: 900, memorySize: 1024 } : { timeout: 15, memorySize: 256 }),
            environment: { variables: { [settings[0]]: pulumi.jsonStringify(settings[1]) } },
            loggingConfig: { logFormat: "Text", logGroup: logGroup.name },
            deadLetterConfig: { targetArn: queue.arn },
            ...(isInVpc && { vpcConfig: vpc }),
            tags,
        },
        { parent, dependsOn: listDependencies([runtimeAccess, ...options.dependsOn]) },
    );
    if (!isInVpc) return { lambda, networkPolicies: [] };
    // In a VPC, the Lambda service needs network permissions on the role. Deny them to the function's own code.
    const denyPolicy = lambda.arn.apply(buildNetworkDenyPolicy);
    return { lambda, networkPolicies: [createRolePolicy(aws, context, "network-policy", role, denyPolicy)] };
}

/** Schedules the run that updates new and previously unreachable workers. */
export function scheduleReconciliation(
    { aws, name: componentName, parent, tags, protection }: SshContext,
    lambda: LambdaFunction,
    options: {
        readonly description: string;
        /** Must be a multiple of 60. */
        readonly everySeconds: number;
        /** The resources that must exist before the first invocation. */
        readonly after: Children;
    },
): pulumi.Resource {
    const { description, everySeconds, after } = options;
    const name = `${componentName}-reconcile`;
    const rule = new (aws("cloudwatch/eventRule").EventRule)(
        name,
        { description, scheduleExpression: `rate(${everySeconds / 60} minutes)`, tags },
        { parent },
    );
    const permission = new (aws("lambda/permission").Permission)(
        `${name}-permission`,
        {
            action: "lambda:InvokeFunction",
            function: lambda.name,
            principal: "events.amazonaws.com",
            sourceArn: rule.arn,
        },
        { parent },
    );
    const targetName = `${name}-target`;
    const isAutoIdTooLong = targetName.length + AUTO_NAME_SUFFIX_LENGTH > MAX_TARGET_ID_LENGTH;
    return new (aws("cloudwatch/eventTarget").EventTarget)(
        targetName,
        {
            rule: rule.name,
            arn: lambda.arn,
            input: JSON.stringify({ action: "reconcile" }),
            // Set the ID only if Pulumi's automatic ID would be too long. Always setting it would replace deployed
            // targets.
            ...(isAutoIdTooLong && { targetId: targetName }),
        },
        { parent, ...protection, dependsOn: listDependencies([permission, ...after]) },
    );
}

/** @throws PortcullisError InvalidConfiguration if the bundle is missing from the package */
function readBundle(bundle: string): string {
    // Resolving the package by name works both from the build and from the sources.
    const root = dirname(createRequire(__filename).resolve("pulumi-portcullis/package.json"));
    const path = join(root, "dist/workloads/ssh/functions", bundle);
    try {
        return readFileSync(path, "utf8");
    } catch (cause) {
        throw new PortcullisError({
            code: "InvalidConfiguration",
            problem: `The Lambda function's code cannot be read at ${path}: the package is incomplete.`,
            remedy: "Install pulumi-portcullis again. In a source checkout, build the package first: npm run build.",
            cause,
        });
    }
}
