/** Tells the lock-out check what decides about VaultPki's AppRoles, and when their secret ids expire. */
import * as pulumi from "@pulumi/pulumi";
import { UNKNOWN } from "../../../provider/engine/resource";
import type { AccessDeclaration } from "../../shared/access/facts";
import {
    PKI_UNCHECKED,
    describeAppRoles,
    describeSecretIdExpiry,
    listIssuerExpiries,
    readDeployedAppRoles,
    releaseMovedAppRoles,
    type AppRoleProperty,
} from "./access";
import type { AppRoleArgs, VaultPkiArgs } from "./args";
import type { AppRoleAccess } from "./auth/app-role";
import { DRILL_CIDRS } from "./auth/cidrs";
import type { ValidatedIssuer } from "./authority/issuer";
import type { LastUpdate } from "./last-update";
import type { VaultPkiSettings } from "./settings";
import type { Expiry } from "../../../provider/shared/access/gate";
import { APP_ROLE_PROPERTIES } from "./schema";

type AppRoleInputs = Record<"certManager" | "snapshot", AppRoleArgs["boundCidrs"]> &
    Record<"namespace" | "lastNamespace", Promise<string>>;

interface CheckContext {
    readonly name: string;
    /** The Vault provider's namespace. */
    readonly namespace: Promise<string>;
    readonly lastUpdate: Promise<LastUpdate>;
}

export function declareAppRoleAccess(
    { name, namespace, lastUpdate }: CheckContext,
    args: VaultPkiArgs,
    settings: VaultPkiSettings,
    issuer: ValidatedIssuer | undefined,
): AccessDeclaration<AppRoleInputs> {
    const expiries = issuer ? listIssuerExpiries(name, issuer, settings) : [];
    // The namespaces are promises, which are never unknown.
    const toText = (value: string | typeof UNKNOWN): string => (value === UNKNOWN ? "" : value);
    return {
        args,
        inputs: {
            certManager: args.certManager?.boundCidrs ?? [],
            snapshot: args.snapshot?.boundCidrs ?? [],
            namespace,
            // Early releases did not record the namespace.
            lastNamespace: lastUpdate.then((last) => last.namespace ?? namespace),
        },
        unchecked: PKI_UNCHECKED,
        describe: (inputs) => {
            const boundCidrs = { ...inputs, drill: DRILL_CIDRS };
            const gate = describeAppRoles(name, settings, toText(inputs.namespace), boundCidrs);
            const hasAppRoles = APP_ROLE_PROPERTIES.some((property) => settings[property] !== undefined);
            return { gates: hasAppRoles ? [gate] : [], expiries };
        },
        readDeployed: ({ recorded, children, inputs }) => {
            const gates = recorded ?? readDeployedAppRoles(name, children, toText(inputs.lastNamespace));
            return releaseMovedAppRoles(gates, children, args);
        },
    };
}

export function listSecretIdExpiries(
    name: string,
    settings: VaultPkiSettings,
    approles: Readonly<Partial<Record<AppRoleProperty, AppRoleAccess | undefined>>>,
): pulumi.Output<Expiry[]> {
    const secretIdExpiries = APP_ROLE_PROPERTIES.map((property) => {
        const role = settings[property];
        return pulumi
            .output(approles[property]?.secretIdEnd)
            .apply((end) =>
                role && end !== undefined ? [describeSecretIdExpiry(name, property, role, end)] : [],
            );
    });
    return pulumi.all(secretIdExpiries).apply((lists) => lists.flat());
}
