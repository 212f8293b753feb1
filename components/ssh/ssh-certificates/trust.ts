/** Creates the Lambda function that makes workers (the managed machines) trust the SSH certificate authorities. */
import type { Table } from "@pulumi/aws/dynamodb/table";
import type { Function as LambdaFunction } from "@pulumi/aws/lambda/function";
import type { Invocation } from "@pulumi/aws/lambda/invocation";
import * as pulumi from "@pulumi/pulumi";
import { SETTINGS_VARIABLE, type TrustedAuthority } from "../../../workloads/ssh/certificates/settings";
import { buildTrustedAuthoritiesDocument } from "../../../workloads/ssh/scripts/document";
import type { WorkerTag } from "../../../workloads/ssh/rotation/settings";
import type { DeclareLater } from "../../shared/gate-component";
import type { ComponentContext, DeployedContext } from "../../shared/children/context";
import { hashWorkerTag } from "../worker-arguments";
import type { ArnScope } from "../../shared/aws/policies";
import { createPackagedFunction, createWorkersTable, type FunctionPrerequisites } from "../packaged-function";
import type { InputGate } from "../../shared/pulumi/guard";
import { createRolePolicy } from "../../shared/aws/role";
import { createLifecycleInvocation, createWorkerAccess } from "../worker-access";
import type { SshCertificatesArgs } from "./args";
import { aws } from "./aws";
import type { CertificatesConfig } from "./config";
import { buildTrustFunctionPolicy } from "./policies";

export interface TrustResources {
    readonly table: Table;
    /** Completes when the workers trust the declared authorities (CAs). Only then may a removed CA be deleted. */
    readonly verified: Promise<Invocation>;
    readonly lambda: LambdaFunction;
    readonly networkPolicies: readonly pulumi.Resource[];
}

interface TrustOptions {
    readonly vpc: SshCertificatesArgs["vpc"];
    readonly workerTag: Promise<WorkerTag>;
    readonly afterChecks: InputGate;
    readonly declareLater: DeclareLater;
}

export function createTrustResources(
    context: ComponentContext & DeployedContext,
    config: CertificatesConfig,
    scope: pulumi.Output<ArnScope>,
    authorities: pulumi.Output<TrustedAuthority[]>,
    prerequisites: FunctionPrerequisites,
    { vpc, workerTag, afterChecks, declareLater }: TrustOptions,
): TrustResources {
    const { name, parent, tags } = context;
    const { maxAbsent, address, rules, user } = config;
    const { role } = prerequisites;
    const table = createWorkersTable(aws, context);
    const access = declareLater(workerTag, (tag) =>
        createWorkerAccess(aws, context, {
            tag,
            suffix: hashWorkerTag(tag),
            scope,
            role,
            // The document names the user as whom clients log in.
            ownerArn: afterChecks(table.arn),
            buildContent: (marker) =>
                user.apply((known) => buildTrustedAuthoritiesDocument({ user: known, marker })),
        }),
    );
    const document = pulumi.output(access.then((created) => created.document.name));
    const keyArns = authorities.apply((list) => list.flatMap(({ keyArn }) => keyArn ?? []));
    const functionPolicy = pulumi
        .all([table.arn, keyArns])
        .apply((arns) => buildTrustFunctionPolicy(...arns));
    const policies = [
        access.then(({ policy }) => policy),
        createRolePolicy(aws, context, "trust-policy", role, functionPolicy),
    ];
    const settings = {
        authorities,
        table: table.name,
        tableArn: table.arn,
        document,
        user,
        tag: workerTag,
        maxAbsent,
        address,
        overlapSeconds: rules.validitySeconds,
    };
    const functionContext = { name: `${name}-trust`, parent, tags };
    const { lambda, networkPolicies } = createPackagedFunction(aws, functionContext, prerequisites, {
        component: "SshCertificates",
        description: "Has workers trust the authorities of SSH certificates",
        bundle: "trust.js",
        variables: { [SETTINGS_VARIABLE]: pulumi.jsonStringify(settings) },
        // The function waits for workers, so it gets Lambda's maximum timeout. More memory buys CPU for SSH logins.
        timeout: 900,
        memorySize: 1024,
        vpc: vpc && afterChecks(vpc),
        dependsOn: policies,
    });
    // The event includes the CAs and the user, so that changing either invokes the function again.
    const publicKeys = authorities.apply((list) => list.map(({ publicKey }) => publicKey));
    const event = { action: "release", document, tag: workerTag, authorities: publicKeys, principal: user };
    const verified = declareLater(workerTag, (tag) => {
        const suffix = hashWorkerTag(tag);
        const args = { functionName: lambda.name, input: pulumi.jsonStringify(event) };
        const lifecycleInvocation = createLifecycleInvocation(aws, context, suffix, args, policies);
        // If an update of `lifecycleInvocation` fails, a refresh saves the new input and Pulumi never retries it. Pulumi
        // does retry failed creations, so this second invocation is created anew on each change and repeats the update.
        // `tf` imitates the field that the AWS provider adds to the events of a "CRUD" invocation.
        return new (aws("lambda/invocation").Invocation)(
            `${name}-verified-${suffix}`,
            { ...args, input: pulumi.jsonStringify({ ...event, tf: { action: "update" } }) },
            { parent, dependsOn: lifecycleInvocation, protect: false },
        );
    });
    return { table, verified, lambda, networkPolicies };
}
