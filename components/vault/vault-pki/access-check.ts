/** Checks a change of VaultPki's AppRoles against the last finished deployment, and records the result. */
import * as pulumi from "@pulumi/pulumi";
import { UNKNOWN } from "../../../provider/engine/resource";
import { checkAccess } from "../../shared/access/check-access";
import type { DeployedContext } from "../../shared/labels";
import {
    APP_ROLE_PROPERTIES,
    describeAppRoles,
    describeSecretIdExpiry,
    listIssuerExpiries,
    readDeployedAppRoles,
    releaseMovedAppRoles,
    type AppRoleProperty,
} from "./access";
import type { VaultPkiArgs } from "./args";
import type { AppRoleAccess } from "./auth/app-role";
import { DRILL_CIDRS } from "./auth/cidrs";
import type { ValidatedIssuer } from "./authority/issuer";
import type { LastUpdate } from "./last-update";
import type { VaultPkiSettings } from "./settings";

export interface AppRoleCheck {
    /** Resolves once the change has passed. */
    readonly passed: Promise<unknown>;
    /** Declares the record, which waits for `children` and has the expiry of each secret id. */
    readonly record: (
        children: readonly pulumi.Resource[],
        approles: Readonly<Partial<Record<AppRoleProperty, AppRoleAccess | undefined>>>,
    ) => pulumi.Resource;
}

interface CheckContext extends DeployedContext {
    readonly parent: pulumi.Resource;
    /** The Vault provider's namespace. */
    readonly namespace: Promise<string>;
    readonly lastUpdate: Promise<LastUpdate>;
}

export function checkAppRoles(
    { namespace, lastUpdate, ...context }: CheckContext,
    args: VaultPkiArgs,
    settings: VaultPkiSettings,
    issuer: ValidatedIssuer | undefined,
): AppRoleCheck {
    const { name } = context;
    const expiries = issuer ? listIssuerExpiries(name, issuer, settings) : [];
    // The namespaces are promises, which are never unknown.
    const toText = (value: string | typeof UNKNOWN): string => (value === UNKNOWN ? "" : value);
    const { passed, record } = checkAccess(
        { ...context, protection: {} },
        {
            args,
            inputs: {
                certManager: args.certManager?.boundCidrs ?? [],
                snapshot: args.snapshot?.boundCidrs ?? [],
                namespace,
                // Early releases did not record the namespace.
                lastNamespace: lastUpdate.then((last) => last.namespace ?? namespace),
            },
            describe: (inputs) => {
                const boundCidrs = { ...inputs, drill: DRILL_CIDRS };
                const gate = describeAppRoles(name, settings, toText(inputs.namespace), boundCidrs);
                const hasAppRoles = APP_ROLE_PROPERTIES.some((property) => settings[property] !== undefined);
                return { gates: hasAppRoles ? [gate] : [], expiries };
            },
            reviseDeployed: (gates, children) => releaseMovedAppRoles(gates, children, args),
            readDeployed: (children, inputs) =>
                readDeployedAppRoles(name, children, toText(inputs.lastNamespace)),
        },
    );
    return {
        passed,
        record(children, approles) {
            const secretIdExpiries = APP_ROLE_PROPERTIES.map((property) => {
                const role = settings[property];
                return pulumi
                    .output(approles[property]?.secretIdEnd)
                    .apply((end) =>
                        role && end !== undefined ? [describeSecretIdExpiry(name, property, role, end)] : [],
                    );
            });
            return record(
                children,
                pulumi.all(secretIdExpiries).apply((lists) => lists.flat()),
            );
        },
    };
}
