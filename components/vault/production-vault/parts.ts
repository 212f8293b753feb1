/** Derives the arguments of ProductionVault's parts, except those that are outputs of another part. */
import type { OfflineAuthorityArgs } from "../../pki/offline-authority/args";
import type { VaultAccessArgs, VaultWorkloadRoleArgs } from "../vault-access/args";
import type { VaultClusterArgs } from "../vault-cluster/args";
import type { VaultPkiArgs } from "../vault-pki/args";
import type { PkiWorkloadRoles } from "../vault-pki/auth/workload-roles";
import { INTERMEDIATE_KEY_FILE, locate, type Folder } from "./folder";
import type { ProductionSettings } from "./args";

type RoleName = keyof PkiWorkloadRoles;

export function listServerNames(args: Pick<ProductionSettings, "authority" | "serverName">): string[] {
    return args.authority?.server?.dnsNames ?? [args.serverName];
}

export function listIssuerRoles({ issuer }: Pick<ProductionSettings, "issuer">): readonly RoleName[] {
    return issuer?.workloads?.backup === undefined ? ["sign"] : ["sign", "snapshot", "drill"];
}

/** Sorts the names and drops those below another, so that neither a new order nor a subdomain makes a new request. */
export function reduceDomains(names: readonly string[]): string[] {
    const distinct = [...new Set(names.map((name) => name.toLowerCase().replace(/^\./, "")))];
    return distinct.filter((name) => !distinct.some((other) => name.endsWith(`.${other}`))).sort();
}

export function buildAuthorityArgs(
    args: ProductionSettings,
    { path, signed, lists, trustedRoots }: Folder,
): OfflineAuthorityArgs {
    const { organization, country, domains, deletionProtection } = args;
    const { intermediate = {}, server, revocation, ...others } = args.authority ?? {};
    const dnsNames = listServerNames(args);
    const permitted = intermediate.permittedDnsDomains ?? reduceDomains([...domains, ...dnsNames]);
    const privateKeyFile = {
        path: locate(path, INTERMEDIATE_KEY_FILE),
        passphraseVariable: "INTERMEDIATE_PASSPHRASE",
    };
    return {
        ...others,
        organization,
        country,
        deletionProtection,
        intermediate: {
            commonName: `${organization} Intermediate CA`,
            ...(intermediate.request === undefined && { privateKeyFile }),
            ...intermediate,
            permittedDnsDomains: permitted.length === 0 ? undefined : permitted,
        },
        server: {
            ...(intermediate.permittedIpRanges === undefined && { ipAddresses: ["127.0.0.1"] }),
            ...server,
            dnsNames,
        },
        signed: {
            root: signed.root.content,
            intermediate: signed.intermediate.content,
            server: signed.server.content,
        },
        revocation: revocation && { ...revocation, lists },
        trustedRoots: trustedRoots.content === undefined ? [] : [trustedRoots.content],
    };
}

export function buildClusterArgs(args: ProductionSettings): Omit<VaultClusterArgs, "tls"> {
    const { product, binary, serverName, subnetIds, clients, privateZoneId, deletionProtection } = args;
    const topLevel = { product, binary, serverName, subnetIds, clients, privateZoneId, deletionProtection };
    const upgrades = { ...args.cluster?.upgrades, address: args.address };
    return { ...args.cluster, mode: "ha", ...topLevel, upgrades };
}

/** @param missing stands for a missing file. There is none from the second run on. */
export function buildInitializationArgs<Missing>(args: ProductionSettings, folder: Folder, missing: Missing) {
    const declared = args.administrators.map(({ certificateFile: _file, ...administrator }, index) => {
        const file = folder.administrators[index];
        return { ...administrator, ...(file && { certificatePem: file.content ?? missing }) };
    });
    const successors = folder.successors.map(({ name, content }) => ({ name, certificatePem: content }));
    return {
        protect: [...declared.slice(0, 1).map(({ name }) => name), "nodes"],
        adopt: args.rebuild === "adopt",
        ...args.initialization,
        administrators: [...declared, ...successors],
        ...(folder.shareHolders && { pgpKeys: folder.shareHolders.map(({ content }) => content ?? missing) }),
    };
}

export function buildIssuerArgs(
    args: ProductionSettings,
    { signed, isServerSigned }: Folder,
): Omit<VaultPkiArgs, "address"> {
    const { organization, country, domains, allowImpersonationOf, deletionProtection } = args;
    const issuer = isServerSigned ? signed.issuer.content : undefined;
    const parents = { intermediate: signed.intermediate.content, root: signed.root.content ?? "" };
    return {
        commonName: `${organization} Vault Issuer`,
        workloads: {},
        adopt: args.rebuild === "adopt",
        ...args.issuer,
        organization,
        country,
        domains,
        allowImpersonationOf,
        deletionProtection,
        signed: issuer === undefined ? undefined : { issuer, ...parents },
    };
}

export function buildAccessArgs(
    args: ProductionSettings,
    available: Partial<Record<RoleName, VaultWorkloadRoleArgs>>,
): Omit<VaultAccessArgs, "address"> {
    const { access, deletionProtection } = args;
    const workloads = Object.entries(access?.workloads ?? {}).map(
        ([label, { issuerRoles, roles, ...cluster }]) => {
            const chosen = Object.entries(available).filter(
                ([role]) => issuerRoles?.some((name) => name === role) ?? true,
            );
            return [label, { ...cluster, roles: { ...Object.fromEntries(chosen), ...roles } }] as const;
        },
    );
    return {
        adopt: args.rebuild === "adopt",
        ...access,
        deletionProtection,
        workloads: Object.fromEntries(workloads),
    };
}
