/** Lists the ACL policies that VaultPki declares. Both their resources and the look-ups before them use this list. */
import type { VaultPkiSettings } from "../settings";
import { buildAdminPolicy, buildDrillPolicy, buildSignPolicy, buildSnapshotPolicy } from "./policies";

const LABELS = [
    "admin",
    "cert-manager",
    "snapshot",
    "drill",
    "jwt-sign",
    "jwt-snapshot",
    "jwt-drill",
] as const;
type Label = (typeof LABELS)[number];

/** The suffixes of the resource names of all policies that a VaultPki can have. */
export const POLICY_SUFFIXES = LABELS.map((label) => `${label}-policy`);

export interface DeclaredPolicy {
    readonly suffix: string;
    readonly name: string;
    /** The HCL text, without the owner's mark. */
    readonly rules: string;
    /** The argument that changes the name. */
    readonly property: string;
}

export function buildPolicyName(mount: string, name: string): string {
    return `${mount.replaceAll("/", "-")}-${name}`;
}

export function listPolicies(settings: VaultPkiSettings): readonly DeclaredPolicy[] {
    const { mount, authMount, role, canaryMount, certManager, snapshot, drill, workloads } = settings;
    const describe = (label: Label, rules: string, name: string = label, property = "mount") => ({
        suffix: `${label}-policy`,
        name: buildPolicyName(mount, name),
        rules,
        property,
    });
    const appRoles = [certManager, snapshot, drill].flatMap((appRole) => appRole?.name ?? []);
    const signRules = buildSignPolicy(`${mount}/sign/${role}`);
    const describeBackup = (canary: string) => [
        snapshot && describe("snapshot", buildSnapshotPolicy(canary), snapshot.name, "snapshot.name"),
        drill && describe("drill", buildDrillPolicy(canary), drill.name, "drill.name"),
        workloads?.backup && describe("jwt-snapshot", buildSnapshotPolicy(canary)),
        workloads?.backup && describe("jwt-drill", buildDrillPolicy(canary)),
    ];
    return [
        describe("admin", buildAdminPolicy({ mount, authMount, appRoles })),
        certManager && describe("cert-manager", signRules, certManager.name, "certManager.name"),
        workloads && describe("jwt-sign", signRules),
        ...(canaryMount === undefined ? [] : describeBackup(canaryMount)),
    ].filter((policy) => policy !== undefined);
}
