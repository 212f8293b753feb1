/** Creates the issuers' service accounts, with the RBAC rules that let cert-manager request their tokens. */
import type * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import type { DeployedChild } from "../../shared/state/find-deployment";
import type { ServiceAccountName } from "../../shared/iam-policies";
import { createLabelAliases } from "../../shared/labels";
import { dependOnInstallation, type IssuersContext } from "./context";
import { kubernetes } from "./kubernetes";

const metadataSchema = z.object({ name: z.string(), namespace: z.string() });

/**
 * Declares a ServiceAccount, Role and RoleBinding for each account. The Role lets cert-manager request tokens, which
 * its Helm chart stopped granting in 1.21. Aliases keep Pulumi from recreating the objects if an issuer is renamed.
 * @param accounts the service accounts, keyed by the suffix of their Pulumi names
 * @returns a function that takes an account's suffix, and returns the resources that its issuer must wait for
 */
export function declareTokenAccounts(
    context: IssuersContext,
    accounts: ReadonlyMap<string, ServiceAccountName>,
): (suffix: string) => readonly pulumi.Resource[] {
    const objectIds = [...accounts].flatMap(([suffix, { namespace, name }]) => [
        [suffix, `ServiceAccount ${namespace}/${name}`] as const,
        [`${suffix}-tokens`, `Role ${namespace}/${name}-tokens`] as const,
        [`${suffix}-tokens-binding`, `RoleBinding ${namespace}/${name}-tokens`] as const,
    ]);
    const getAliases = createLabelAliases(context, {
        // The argument under which errors about renamed issuers are reported.
        property: "vault",
        values: Object.fromEntries(objectIds),
        readValue: identifyObject,
    });
    const resourcesBySuffix = new Map<string, readonly pulumi.Resource[]>();
    for (const [suffix, account] of accounts)
        resourcesBySuffix.set(suffix, declareAccount(context, suffix, account, getAliases));
    return (suffix) => resourcesBySuffix.get(suffix) ?? [];
}

/** Returns a deployed object's "<kind> <namespace>/<name>", for comparison with the declared objects. */
function identifyObject({ type, outputs }: DeployedChild): string | undefined {
    const kind = /^kubernetes:.*:(ServiceAccount|Role|RoleBinding)$/.exec(type)?.[1];
    const metadata = metadataSchema.safeParse(outputs.metadata).data;
    return kind && metadata && `${kind} ${metadata.namespace}/${metadata.name}`;
}

function declareAccount(
    context: IssuersContext,
    suffix: string,
    { name, namespace }: ServiceAccountName,
    getAliases: ReturnType<typeof createLabelAliases>,
): readonly pulumi.Resource[] {
    // `manager` has cert-manager's settings. `gate` delays an input until the arguments have been validated.
    const { manager, parent, gate } = context;
    const buildOptions = (
        childSuffix: string,
        ...dependencies: pulumi.Resource[]
    ): pulumi.CustomResourceOptions => ({
        parent,
        dependsOn: dependOnInstallation(context, dependencies),
        aliases: getAliases(childSuffix),
    });
    const account = new (kubernetes("core/v1/serviceAccount").ServiceAccount)(
        `${context.name}-${suffix}`,
        // No pod runs as this account: cert-manager requests its tokens on demand.
        { metadata: gate({ name, namespace }), automountServiceAccountToken: false },
        buildOptions(suffix),
    );
    const metadata = gate({ name: `${name}-tokens`, namespace });
    const rule = {
        apiGroups: [""],
        resources: ["serviceaccounts/token"],
        resourceNames: [name],
        verbs: ["create"],
    };
    const role = new (kubernetes("rbac/v1/role").Role)(
        `${context.name}-${suffix}-tokens`,
        { metadata, rules: [rule] },
        buildOptions(`${suffix}-tokens`),
    );
    const binding = new (kubernetes("rbac/v1/roleBinding").RoleBinding)(
        `${context.name}-${suffix}-tokens-binding`,
        {
            metadata,
            roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "Role", name: `${name}-tokens` },
            subjects: [
                { kind: "ServiceAccount", name: manager.serviceAccount, namespace: manager.namespace },
            ],
        },
        buildOptions(`${suffix}-tokens-binding`, role),
    );
    return [account, binding];
}
