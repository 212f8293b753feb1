/** Creates the Lambda function that makes workers (the managed machines) trust the SSH certificate authorities. */
import type { Table } from "@pulumi/aws/dynamodb/table";
import type { Function as LambdaFunction } from "@pulumi/aws/lambda/function";
import type { Invocation } from "@pulumi/aws/lambda/invocation";
import * as pulumi from "@pulumi/pulumi";
import { SETTINGS_VARIABLE, type TrustedAuthority } from "../../../workloads/ssh/certificates/settings";
import { buildTrustedAuthoritiesDocument } from "../../../workloads/ssh/scripts/document";
import type { WorkerTag } from "../../../workloads/ssh/rotation/settings";
import type { DeclareLater } from "../../shared/access/gate-component";
import { listDependencies } from "../../shared/chain";
import type { DeployedContext } from "../../shared/labels";
import { hashWorkerTag } from "../worker-arguments";
import { warnOfUnusedTag } from "../worker-tag";
import { createCommandDocument } from "../command-document";
import { buildSendCommandPolicy } from "../function-policies";
import type { ArnScope } from "../../shared/iam-policies";
import {
    createPackagedFunction,
    createRolePolicy,
    createWorkersTable,
    scheduleFunction,
    type FunctionPrerequisites,
} from "../packaged-function";
import type { ComponentContext } from "../../shared/component-context";
import type { InputGate } from "../../shared/guard";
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
    arnScopeOutput: pulumi.Output<ArnScope>,
    authorityList: pulumi.Output<TrustedAuthority[]>,
    prerequisites: FunctionPrerequisites,
    { vpc, workerTag, afterChecks, declareLater }: TrustOptions,
): TrustResources {
    const { name, parent, tags } = context;
    const { maxAbsent, address, rules } = config;
    const table = createWorkersTable(aws, context);
    const access = declareLater(workerTag, (tag) => {
        // A new tag gets new resources.
        const suffix = hashWorkerTag(tag);
        const document = createCommandDocument(
            aws,
            { name: `${name}-document-${suffix}`, parent, tags },
            // The document names the user as whom clients log in.
            afterChecks(table.arn),
            (marker) => config.user.apply((user) => buildTrustedAuthoritiesDocument({ user, marker })),
        );
        const policy = createRolePolicy(
            aws,
            { name: `${name}-workers-policy-${suffix}`, parent },
            prerequisites.role.name,
            pulumi
                .all([arnScopeOutput, document.name])
                .apply(([arnScope, documentName]) => buildSendCommandPolicy(arnScope, documentName, tag)),
        );
        return { document, policy };
    });
    const documentOutput = pulumi.output(access.then(({ document }) => document.name));
    const keyArns = authorityList.apply((authorities) => authorities.flatMap(({ keyArn }) => keyArn ?? []));
    const functionPolicy = createRolePolicy(
        aws,
        { name: `${name}-trust-policy`, parent },
        prerequisites.role.name,
        pulumi
            .all([table.arn, keyArns])
            .apply(([tableArn, arns]) => buildTrustFunctionPolicy(tableArn, arns)),
    );
    const policies = [access.then(({ policy }) => policy), functionPolicy];
    const settings = pulumi
        .all([authorityList, table.name, table.arn, documentOutput, config.user, workerTag])
        .apply(([authorities, tableName, tableArn, documentName, user, tag]) => ({
            authorities,
            table: tableName,
            tableArn,
            document: documentName,
            user,
            tag,
            maxAbsent,
            address,
            overlapSeconds: rules.validitySeconds,
        }));
    const functionContext = { name: `${name}-trust`, parent, tags };
    const { lambda, networkPolicies } = createPackagedFunction(aws, functionContext, prerequisites, {
        component: "SshCertificates",
        description: "Has workers trust the authorities of SSH certificates",
        bundle: "trust.js",
        variables: { [SETTINGS_VARIABLE]: settings.apply((value) => JSON.stringify(value)) },
        // The function waits for workers, so it gets Lambda's maximum timeout. More memory buys CPU for SSH logins.
        timeout: 900,
        memorySize: 1024,
        vpc: vpc && afterChecks(vpc),
        dependsOn: policies,
    });
    // The "release" action installs the CAs on create and update, and removes them on delete. The event includes the
    // CAs and the user, so that changing either invokes the function again.
    const event = pulumi
        .all([documentOutput, authorityList, config.user, workerTag])
        .apply(([documentName, authorities, user, tag]) => ({
            action: "release",
            document: documentName,
            tag,
            authorities: authorities.map(({ publicKey }) => publicKey),
            principal: user,
        }));
    const verified = declareLater(workerTag, (tag) => {
        const { Invocation } = aws("lambda/invocation");
        const lifecycleInvocation = new Invocation(
            `${name}-settled-${hashWorkerTag(tag)}`,
            {
                functionName: lambda.name,
                lifecycleScope: "CRUD",
                input: event.apply((value) => JSON.stringify(value)),
            },
            { parent, dependsOn: listDependencies(policies) },
        );
        warnOfUnusedTag(context, lifecycleInvocation);
        // If an update of `lifecycleInvocation` fails, a refresh saves the new input and Pulumi never retries it. Pulumi
        // does retry failed creations, so this second invocation is created anew on each change and repeats the update.
        // `tf` imitates the field that the AWS provider adds to the events of a "CRUD" invocation.
        return new Invocation(
            `${name}-verified-${hashWorkerTag(tag)}`,
            {
                functionName: lambda.name,
                input: event.apply((value) => JSON.stringify({ ...value, tf: { action: "update" } })),
            },
            { parent, dependsOn: lifecycleInvocation, protect: false },
        );
    });
    return { table, verified, lambda, networkPolicies };
}

/**
 * Schedules the run that updates new and previously unreachable workers.
 * The schedule has Pulumi's `protect` option and depends on all other resources, so `destroy` stops before deleting any
 * of them. The CAs' keys cannot have `protect` themselves, because replacing a CA must delete its key.
 */
export function scheduleTrustReconciliation(
    { name, ...context }: ComponentContext,
    { reconcileSeconds }: CertificatesConfig,
    { lambda, verified, networkPolicies }: TrustResources,
    after: readonly pulumi.Resource[],
): void {
    scheduleFunction(aws, { name: `${name}-reconcile`, ...context }, lambda, {
        description: "Has workers that were away, or are new, trust the SSH authorities",
        everySeconds: reconcileSeconds,
        input: { action: "reconcile" },
        after: [verified, ...networkPolicies, ...after],
    });
}
