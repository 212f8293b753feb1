/** Names the objects in Vault that a deployed VaultPki has, from the stack's state. */
import { invalidInput } from "../../../../provider/shared/errors";
import { findOutputs, type DeployedChild } from "../../../shared/state/find-deployment";
import { buildPolicyName, listPolicies, POLICY_SUFFIXES } from "../auth/policy-list";
import type { LastUpdate } from "../last-update";
import type { VaultPkiSettings } from "../settings";

/** An object is undefined, or not listed, if the stack lacks it. */
export interface PkiObjects {
    readonly mount?: string | undefined;
    readonly authMount?: string | undefined;
    readonly canaryMount?: string | undefined;
    /** The API paths of the PKI role, the AppRoles and the policies. */
    readonly paths: readonly string[];
}

export function buildRolePath(mount: string, role: string): string {
    return `${mount}/roles/${role}`;
}

/** Vault ignores the case of an AppRole's or a policy's name, but not that of a mount's or a PKI role's. */
export function buildAppRolePath(authMount: string, name: string): string {
    return `auth/${authMount}/role/${name.toLowerCase()}`;
}

export function buildPolicyPath(name: string): string {
    return `sys/policies/acl/${name.toLowerCase()}`;
}

export function readChildText(
    children: readonly DeployedChild[],
    suffix: string,
    output: string,
): string | undefined {
    const value = findOutputs(children, suffix)?.[output];
    return typeof value === "string" ? value : undefined;
}

/** Lists what the state has, also after an update that failed. */
export function listStoredObjects(children: readonly DeployedChild[]): PkiObjects {
    const read = (suffix: string, output: string) => readChildText(children, suffix, output);
    const locate = (suffix: string, output: string, build: (mount: string, name: string) => string) => {
        const name = read(suffix, output);
        return name === undefined ? [] : [build(read(suffix, "backend") ?? "", name)];
    };
    return {
        mount: read("mount", "path"),
        authMount: read("auth", "path"),
        canaryMount: read("canary", "path"),
        paths: [
            ...locate("role", "name", buildRolePath),
            ...["cert-manager", "snapshot", "drill"].flatMap((suffix) =>
                locate(suffix, "roleName", buildAppRolePath),
            ),
            ...POLICY_SUFFIXES.flatMap((suffix) => read(suffix, "name") ?? []).map(buildPolicyPath),
        ],
    };
}

/** Lists what the outputs of the last completed update name. The auth mount may be one that it only shared. */
export function listLastObjects({
    signPath = "",
    approles,
    canaryMount,
    workloadRoles,
}: LastUpdate): PkiObjects {
    const [, mount, role] = /^(.+)\/sign\/(.+)$/.exec(signPath) ?? [];
    if (mount === undefined || role === undefined) return { paths: [] };
    const appRoles = Object.values(approles ?? {}).flatMap((appRole) => appRole ?? []);
    const policies = [
        "admin",
        ...appRoles.map(({ roleName }) => roleName),
        ...Object.keys(workloadRoles ?? {}).map((name) => `jwt-${name}`),
    ];
    return {
        mount,
        authMount: appRoles[0]?.path,
        canaryMount: canaryMount ?? approles?.snapshot?.canaryMount,
        paths: [
            buildRolePath(mount, role),
            ...appRoles.map(({ path, roleName }) => buildAppRolePath(path, roleName)),
            ...policies.map((name) => buildPolicyPath(buildPolicyName(mount, name))),
        ],
    };
}

/**
 * Pulumi creates a replacement before it deletes the old resource. If both are one object in Vault, that object is lost.
 * @throws PortcullisError `InvalidInput`
 */
export function assertNoReusedName(settings: VaultPkiSettings, children: readonly DeployedChild[]): void {
    for (const { suffix, name, property } of listPolicies(settings)) {
        if (readChildText(children, suffix, "name") === name) continue;
        const holder = POLICY_SUFFIXES.find(
            (other) => readChildText(children, other, "name")?.toLowerCase() === name.toLowerCase(),
        );
        if (holder === suffix)
            throw invalidInput(
                property,
                `Only the case of the policy "${name}" changes. Vault ignores case, so deleting the old policy would delete the new one.`,
                "Keep the spelling, or use another name.",
            );
        if (holder !== undefined)
            throw invalidInput(
                property,
                "Another AppRole of this component has that name in the last deployment.",
                "Rename or remove that AppRole and deploy. Reuse its name in a later deployment.",
            );
    }
}
