/**
 * Builds ProductionVault's outputs for the runs before their parts exist. Declared roles are there with empty values,
 * because a program in another language reads them even for a component that still waits.
 */
import * as pulumi from "@pulumi/pulumi";
import type { WorkloadsAccess } from "../vault-access/workloads";
import type { AppRoles } from "../vault-pki/vault-pki";
import type { ProductionSettings } from "./args";
import { listIssuerRoles } from "./parts";

/** Pulumi warns about each stack output that is undefined. */
export function orEmpty<T>(output: pulumi.Output<T | undefined> | undefined, empty: T): pulumi.Output<T> {
    return output?.apply((value) => value ?? empty) ?? pulumi.output(undefined).apply(() => empty);
}

export function buildEmptyWorkloads(args: ProductionSettings): Record<string, WorkloadsAccess> {
    const empty = pulumi.output("");
    const account = { namespace: "", serviceAccount: "" };
    const role = { mount: "", role: empty, audience: empty, ...account, discoveryUrl: empty };
    const clusters = Object.entries(args.access?.workloads ?? {}).map(([label, cluster]) => {
        const names = [
            ...(cluster.issuerRoles ?? listIssuerRoles(args)),
            ...Object.keys(cluster.roles ?? {}),
        ];
        return [label, { mount: "", roles: Object.fromEntries(names.map((name) => [name, role])) }] as const;
    });
    return Object.fromEntries(clusters);
}

export function buildEmptyAppRoles({ issuer = {} }: ProductionSettings): Partial<AppRoles> {
    const empty = pulumi.output("");
    const role = {
        path: "",
        roleName: "",
        roleId: empty,
        wrappingToken: empty,
        secretIdAccessor: empty,
        secretIdEnd: empty,
    };
    return {
        certManager: issuer.certManager && role,
        snapshot: issuer.snapshot && { ...role, canaryMount: "" },
        drill: issuer.drill && role,
    };
}
