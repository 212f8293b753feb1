/** Tells the lock-out check what decides about VaultPki's AppRoles, and when their secret ids expire. */
import * as pulumi from "@pulumi/pulumi";
import type { AccessDeclaration } from "../../shared/access/declaration";
import { mergeGates } from "../../../provider/shared/access/attempt";
import { resolvePlanned } from "../../shared/arguments/planned-values";
import { CA_BUNDLE } from "../../shared/access/gains";
import type { VaultObjects } from "../ownership/reader";
import { listPkiRemovals } from "./existing/overwritten";
import {
    describeAppRoles,
    describeFoundRoles,
    describeSecretIdExpiry,
    listIssuerExpiries,
    listRoleSettings,
    readDeployedAppRoles,
    releaseMovedAppRoles,
} from "./access";
import type { AppRoleArgs, VaultPkiArgs } from "./args";
import type { AppRoleAccess } from "./auth/app-role";
import { DRILL_CIDRS } from "./auth/cidrs";
import type { VaultPkiSettings } from "./settings";
import type { Expiry } from "../../../provider/shared/access/gate";
import { APP_ROLE_PROPERTIES, type AppRoleProperty } from "./schema";
import type { CheckContext } from "./context";

type AppRoleInputs = Record<"certManager" | "snapshot", AppRoleArgs["boundCidrs"]> &
    Record<"namespace", Promise<string>> & { found: Promise<VaultObjects>; isSecret: Promise<boolean> };

/** @param role the inputs of the PKI role */
export function declareAppRoleAccess(
    { name, settings, issuer, lastUpdate, namespace: { path: namespace } }: CheckContext,
    args: VaultPkiArgs,
    role: object,
    found: Promise<VaultObjects>,
    hasUntrustedRoot: Promise<boolean> | undefined,
): AccessDeclaration<AppRoleInputs> {
    const expiries = issuer ? listIssuerExpiries(name, issuer, settings) : [];
    const drill = DRILL_CIDRS;
    return {
        args,
        inputs: {
            certManager: args.certManager?.boundCidrs ?? [],
            snapshot: args.snapshot?.boundCidrs ?? [],
            namespace,
            found,
            isSecret: resolvePlanned([args.certManager, args.snapshot]).then((all) => all.hasSecrets),
        },
        async listSettings({ record }) {
            // Without an issuer, which has an expiry, no client has used the role.
            const isUsed = issuer !== undefined && (record?.access.expiries.length ?? 0) > 0;
            const [isUntrusted = false, objects] = await Promise.all([hasUntrustedRoot, found]);
            return (read) => [
                issuer &&
                    isUntrusted && [
                        "signed.root",
                        read("certificates", "certificates.root"),
                        issuer.parents.root,
                        ROOT,
                    ],
                ...listRoleSettings(read, settings, { inputs: role, isUsed }, objects),
            ];
        },
        describe: (inputs) => {
            const gate = describeAppRoles(name, settings, String(inputs.namespace), { ...inputs, drill });
            const hasAppRoles = APP_ROLE_PROPERTIES.some((property) => settings[property] !== undefined);
            return { gates: hasAppRoles ? [gate] : [], expiries };
        },
        described: ["secretIdBoundCidrs", "tokenTtl", "secretIdTtl", "maxTtl", "allowedDomains"],
        async readDeployed({ recorded, children }) {
            // Early releases did not record the namespace.
            const lastNamespace = (await lastUpdate).namespace ?? (await namespace);
            const gates = recorded ?? readDeployedAppRoles(name, children, lastNamespace);
            const imported = describeFoundRoles(name, settings, await namespace, await found);
            return releaseMovedAppRoles(mergeGates(gates, imported), children, args);
        },
        // The cast is safe: a promise is never unknown.
        listRemovals: ({ found: objects, ...cidrs }) =>
            listPkiRemovals(settings, objects as VaultObjects, { ...cidrs, drill, role }),
    };
}

/** An issuer has one root, so nothing here can overlap with the old one. */
const ROOT = {
    ...CA_BUNDLE,
    fix: "have every client trust the new root beside today's, and then confirm the change. Clients refuse new leaf certificates until they trust it",
};

export function listSecretIdExpiries(
    name: string,
    settings: VaultPkiSettings,
    approles: Readonly<Partial<Record<AppRoleProperty, AppRoleAccess | undefined>>>,
): pulumi.Output<Expiry[]> {
    const ends = pulumi.all(APP_ROLE_PROPERTIES.map((property) => approles[property]?.secretIdEnd));
    return ends.apply((known) =>
        APP_ROLE_PROPERTIES.flatMap((property, index) => {
            const [role, end] = [settings[property], known[index]];
            return role && end !== undefined ? describeSecretIdExpiry(name, property, role, end) : [];
        }),
    );
}
