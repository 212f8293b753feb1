/** Creates the Lambda function that makes workers (the managed machines) trust the SSH certificate authorities. */
import * as pulumi from "@pulumi/pulumi";
import { SETTINGS_VARIABLE, type TrustedAuthority } from "../../../workloads/ssh/certificates/settings";
import { buildTrustedAuthoritiesDocument } from "../../../workloads/ssh/scripts/document";
import { hashWorkerTag } from "../worker-arguments";
import {
    createPackagedFunction,
    createWorkersTable,
    scheduleReconciliation,
    type FunctionPrerequisites,
} from "../packaged-function";
import { createRolePolicy } from "../../shared/aws/role";
import type { Children } from "../../shared/pulumi/chain";
import { createLifecycleInvocation, createWorkerAccess } from "../worker-access";
import type { SshContext } from "../context";
import { subscribeToInstances } from "../instance-events";
import type { CertificatesConfig } from "./config";
import { buildTrustFunctionPolicy } from "./policies";

export type TrustResources = ReturnType<typeof createTrustResources>;

/** `verified` completes when the workers trust the declared authorities (CAs). Only then may a removed CA be deleted. */
export function createTrustResources(
    context: SshContext,
    config: CertificatesConfig,
    authorities: pulumi.Output<TrustedAuthority[]>,
    prerequisites: FunctionPrerequisites,
) {
    const { aws, name, parent, tag: workerTag, afterChecks, declareLater } = context;
    const { maxAbsent, address, rules, user } = config;
    const { role } = prerequisites;
    const table = createWorkersTable(context);
    const access = declareLater(workerTag, (tag) =>
        createWorkerAccess(context, tag, {
            suffix: hashWorkerTag(tag),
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
    const functionContext = { ...context, name: `${name}-trust` };
    const { lambda, networkPolicies } = createPackagedFunction(functionContext, prerequisites, {
        description: "Has workers trust the authorities of SSH certificates",
        bundle: "trust.js",
        settings: [SETTINGS_VARIABLE, settings],
        dependsOn: policies,
        reachesWorkers: true,
    });
    // The event includes the CAs and the user, so that changing either invokes the function again.
    const keys = authorities.apply((list) => list.map(({ publicKey }) => publicKey));
    const event = { action: "release", document, tag: workerTag, authorities: keys, principal: user };
    const verified = declareLater(workerTag, (tag) => {
        const suffix = hashWorkerTag(tag);
        const args = { functionName: lambda.name, input: pulumi.jsonStringify(event) };
        const lifecycleInvocation = createLifecycleInvocation(context, suffix, args, policies);
        // If an update of `lifecycleInvocation` fails, a refresh saves the new input and Pulumi never retries it. Pulumi
        // does retry failed creations, so this second invocation is created anew on each change and repeats the update.
        // `tf` imitates the field that the AWS provider adds to the events of a "CRUD" invocation.
        return new (aws("lambda/invocation").Invocation)(
            `${name}-verified-${suffix}`,
            { ...args, input: pulumi.jsonStringify({ ...event, tf: { action: "update" } }) },
            { parent, dependsOn: lifecycleInvocation, protect: false },
        );
    });
    const publicKeys = authorities.apply((list) =>
        Object.fromEntries(list.map((each) => [each.name, each.publicKey])),
    );
    return { table, verified, lambda, role, networkPolicies, publicKeys };
}

/** Has new workers, and those that were away, trust the authorities too. */
export function createTriggers(
    context: SshContext,
    config: CertificatesConfig,
    trust: TrustResources,
    grants: Children,
): void {
    const events = subscribeToInstances(context, trust.lambda, trust.role, [trust.verified]);
    // The schedule has Pulumi's `protect` option and depends on all other resources, so `destroy` stops before deleting
    // any of them. The CAs' keys cannot have `protect` themselves, because replacing a CA must delete its key.
    scheduleReconciliation(context, trust.lambda, {
        description: "Has workers that were away, or are new, trust the SSH authorities",
        everySeconds: config.reconcileSeconds,
        after: [trust.verified, ...trust.networkPolicies, ...grants, ...events],
    });
}
