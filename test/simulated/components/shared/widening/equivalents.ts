/** Rewrites a component's arguments so that they declare the same objects in another form. */
import * as pulumi from "@pulumi/pulumi";
import { readField } from "../../../../../components/shared/access/gains";
import type { ValueSpec } from "../../../../../components/shared/arguments/description";
import { isDeferred, isObject } from "../../../../../components/shared/arguments/type-guards";
import { ARGUMENTS } from "../../../../../generated/component-arguments";
import { expandPaths, LISTS } from "../../../../support/shared/components/argument-lists";

type Edit = (value: unknown, label: string, owner: unknown) => unknown;

/** By path: the default, or a function that derives it from the label above it and the object that has it. */
const DEFAULTS: Readonly<Record<string, Readonly<Record<string, unknown>>>> = {
    VaultAccess: {
        "workloads.*.mount": (_value: unknown, label: string) => `jwt-${label}`,
        "groups.*.name": (_value: unknown, label: string) => label,
        "oidc.mount": "oidc",
        "oidc.tokenTtl": "60m",
    },
    VaultPki: { leafLifetime: "2160h", allowClientAuth: false, "{certManager,snapshot}.tokenTtl": "600s" },
    VaultCluster: { egressCidrs: ["0.0.0.0/0"], sealUsers: [] },
    DevelopmentVault: { clusterName: "gate-vault" },
    FederatedCredentials: { "roles.*.maxSessionDuration": "60m", "saml.name": "gate" },
    SshKeyRotation: { overlap: "24h" },
    SshCertificates: { validity: "300s" },
    CertIssuers: {
        "letsEncrypt.serviceAccount": (_value: unknown, _label: string, owner: unknown) =>
            readField(owner, "identity.type") === "irsa" ? "gate-route53" : undefined,
    },
    HsmCluster: { hsmCount: 2 },
    VaultBackup: { objectName: "gate" },
    TrustBundle: { configMapName: "gate", includePublicRoots: false },
    GatewayTls: { "listeners.*.allowedRoutes": "Same" },
};

/** Spells the defaults out, renames every label, and gives an output wherever one is accepted. */
export function rewriteArguments(kind: string, args: object): object {
    const edits = [
        ...Object.entries(DEFAULTS[kind] ?? {}).map(([paths, given]): [string, Edit] => [
            paths,
            (value, label, owner) =>
                value ?? (typeof given === "function" ? (given as Edit)(value, label, owner) : given),
        ]),
        [LISTS[kind]?.labels.join(" ") ?? "", (map) => (isObject(map) ? renameKeys(map) : map)],
        // Its items may be labels.
        ["protect", (items) => items && []],
        [kind === "GatewayTls" ? "listeners.*.name" : "", (name) => `${String(name)}-new`],
    ] satisfies [string, Edit][];
    const edited = edits
        .flatMap(([paths, edit]) => expandPaths(paths).map((path) => [path.split("."), edit] as const))
        .reduce<unknown>((value, [path, edit]) => editAt(value, path, edit), args);
    return toOutputs(edited, { of: ARGUMENTS[kind] ?? {}, plain: true }) as object;
}

function renameKeys(map: object): object {
    return Object.fromEntries(Object.entries(map).map(([label, value]) => [`${label}-new`, value]));
}

function editAt(
    value: unknown,
    [key, ...rest]: readonly string[],
    edit: Edit,
    label = "",
    owner?: unknown,
): unknown {
    if (key === undefined) return edit(value, label, owner);
    if (Array.isArray(value)) return value.map((item) => editAt(item, rest, edit));
    if (!isObject(value)) return value;
    const edited = (key === "*" ? Object.keys(value) : [key])
        .map((each) => [each, editAt(value[each], rest, edit, key === "*" ? each : label, value)] as const)
        .filter(([, part]) => part !== undefined);
    return { ...value, ...Object.fromEntries(edited) };
}

function toOutputs(value: unknown, { of, each, plain }: ValueSpec & { readonly plain?: true }): unknown {
    // An output must not be an empty list.
    if (value === undefined || isDeferred(value) || (Array.isArray(value) && value.length === 0))
        return value;
    if (plain !== true && !isObject(value)) return pulumi.output(value);
    if (Array.isArray(value)) return value.map((item) => toOutputs(item, each ?? { plain: true }));
    if (!isObject(value)) return value;
    // The type of `privateKeyFile` has only plain strings.
    return Object.fromEntries(
        Object.entries(value).map(([key, part]) => [
            key,
            key === "privateKeyFile" ? part : toOutputs(part, of?.[key] ?? each ?? { plain: true }),
        ]),
    );
}

/** Declares the component "gate" under another name. */
export const RENAMED: readonly [string, pulumi.ComponentResourceOptions] = [
    "renamed",
    { aliases: [{ name: "gate" }] },
];
