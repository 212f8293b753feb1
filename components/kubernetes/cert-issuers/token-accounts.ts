/** Creates the issuers' service accounts, with the RBAC rules that let cert-manager request their tokens. */
import type * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import type { DeployedChild } from "../../shared/state/find-deployment";
import type { ServiceAccountName } from "../../shared/aws/policies";
import { createLabelAliases } from "../../shared/children/labels";
import { dependOnInstallation, type IssuersContext } from "./context";
import { retainDeployedAccount } from "../existing-account";
import { DNS_ACCOUNT_SUFFIX } from "./identity";
import { kubernetes } from "./kubernetes";

const metadataSchema = z.object({ name: z.string(), namespace: z.string() });

export interface TokenAccount extends ServiceAccountName {
    /** Whether the account is the user's, so that only its Role and RoleBinding are declared. */
    readonly isExisting: boolean;
}

type GetAliases = ReturnType<typeof createLabelAliases>;

/**
 * Declares a ServiceAccount, Role and RoleBinding for each account. The Role lets cert-manager request tokens, which
 * its Helm chart stopped granting in 1.21. Aliases keep Pulumi from recreating the objects if an issuer is renamed.
 * @param accounts the service accounts, keyed by a label for the issuer that uses each
 * @returns a function that takes such a label, and returns the resources that the issuer must wait for
 */
export function declareTokenAccounts(
    context: IssuersContext,
    accounts: ReadonlyMap<string, TokenAccount>,
): (label: string) => readonly pulumi.Resource[] {
    const listCreators = (account: TokenAccount): string[] =>
        [...accounts]
            .filter(([, other]) => !other.isExisting && formatId(other) === formatId(account))
            .map(([label]) => label);
    // A shared account is named after none of its Vault issuers, so that any of them can leave.
    const chooseSuffix = (label: string, account: TokenAccount): string => {
        if (account.isExisting) return `${label}-existing`;
        const creators = listCreators(account);
        if (creators.includes(DNS_ACCOUNT_SUFFIX)) return DNS_ACCOUNT_SUFFIX;
        return creators.length > 1 ? `${formatId(account)}-shared` : label;
    };
    const bySuffix = new Map(
        [...accounts].map(([label, account]) => [chooseSuffix(label, account), account]),
    );
    const retained = new Map(
        [...accounts.values()]
            .filter((account) => listCreators(account).length === 0)
            .map((account) => [`${formatId(account)}-retained`, account]),
    );
    const objectIds = [
        ...[...[...bySuffix].filter(([, { isExisting }]) => !isExisting), ...retained].map(
            ([suffix, account]) => [suffix, `ServiceAccount ${formatId(account)}`] as const,
        ),
        ...[...bySuffix].flatMap(([suffix, account]) => [
            [`${suffix}-tokens`, `Role ${formatId(nameRole(suffix, account))}`] as const,
            [`${suffix}-tokens-binding`, `RoleBinding ${formatId(nameRole(suffix, account))}`] as const,
        ]),
    ];
    const getAliases = createLabelAliases(context, {
        // The argument under which errors about renamed issuers are reported.
        property: "vault",
        values: Object.fromEntries(objectIds),
        readValue: identifyObject,
    });
    for (const [suffix, account] of retained)
        void retainDeployedAccount(context, suffix, account, {
            parent: context.parent,
            aliases: getAliases(suffix),
        });
    const resources = new Map(
        [...bySuffix].map(([suffix, account]) => [
            suffix,
            declareAccount(context, suffix, account, getAliases),
        ]),
    );
    return (label) => {
        const account = accounts.get(label);
        return (account && resources.get(chooseSuffix(label, account))) ?? [];
    };
}

function formatId({ name, namespace }: ServiceAccountName): string {
    return `${namespace}/${name}`;
}

/** An existing account may have a Role from its owner or from another stack, so ours is also named after the issuer. */
function nameRole(suffix: string, { name, namespace, isExisting }: TokenAccount): ServiceAccountName {
    return {
        name: `${name}-tokens${isExisting ? `-${suffix.replace(/(-vault)?-existing$/, "")}` : ""}`,
        namespace,
    };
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
    tokenAccount: TokenAccount,
    getAliases: GetAliases,
): readonly pulumi.Resource[] {
    const { name, namespace, isExisting } = tokenAccount;
    // `manager` has cert-manager's settings. `gate` delays an input until the arguments have been validated.
    const { manager, parent, gate } = context;
    const buildOptions = (childSuffix: string, ...dependencies: pulumi.Resource[]) => ({
        parent,
        dependsOn: dependOnInstallation(context, dependencies),
        aliases: getAliases(childSuffix),
    });
    const account = isExisting
        ? undefined
        : new (kubernetes("core/v1/serviceAccount").ServiceAccount)(
              `${context.name}-${suffix}`,
              // No pod runs as this account: cert-manager requests its tokens on demand.
              { metadata: gate({ name, namespace }), automountServiceAccountToken: false },
              buildOptions(suffix),
          );
    const roleName = nameRole(suffix, tokenAccount);
    const metadata = gate(roleName);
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
            roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "Role", name: roleName.name },
            subjects: [
                { kind: "ServiceAccount", name: manager.serviceAccount, namespace: manager.namespace },
            ],
        },
        buildOptions(`${suffix}-tokens-binding`, role),
    );
    return account === undefined ? [binding] : [account, binding];
}
