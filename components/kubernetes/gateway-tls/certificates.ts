/** Applies defaults to the certificates that GatewayTls declares. */
import type * as pulumi from "@pulumi/pulumi";
import { ifKnown } from "../../shared/arguments/rules";
import { needsCommonName, type Issuer } from "../api/issuer";
import { certificateCovers } from "../api/names";
import { getDefaultKey, isKeyTypeAssumed, KEY_SPECS, type KeySpec } from "../api/private-keys";
import type { CertificateArgs } from "./args";
import { MAX_COMMON_NAME_BYTES } from "./checks/certificate-schema";
import type { ServedHost } from "./listeners";
import { resolveTiming, type CertificateTiming } from "./renewal";

/** A certificate to alert on. cert-manager's Certificate has the same name as its secret. */
export interface MonitoredCertificate {
    readonly secretName: string;
    readonly hostNames: readonly string[];
}

export type ResolvedCertificateArgs = pulumi.Unwrap<CertificateArgs>;

/** A certificate's settings, with defaults applied. */
export interface Certificate extends CertificateTiming {
    readonly secretName: string;
    readonly issuer: Issuer;
    readonly dnsNames: readonly string[];
    readonly commonName: string | undefined;
    readonly key: KeySpec;
    /** Whether `key` only rests on the assumption that a Vault role has the default key type. */
    readonly isKeyAssumed: boolean;
}

/** Applies the defaults, which depend on the issuer and the listeners. */
export function resolveCertificate(
    secretName: string,
    args: ResolvedCertificateArgs,
    defaultIssuer: Issuer,
    listeners: readonly ServedHost[],
): Certificate {
    const issuer: Issuer = args.issuer ?? defaultIssuer;
    const defaults = issuer.certificateDefaults ?? {};
    const dnsNames = resolveDnsNames(secretName, args, listeners);
    return {
        secretName,
        issuer,
        dnsNames,
        commonName: resolveCommonName(args, issuer, dnsNames),
        ...resolveTiming(args, issuer),
        key: resolveKey(args, issuer),
        isKeyAssumed: (args.keyAlgorithm ?? defaults.keyAlgorithm) === undefined && isKeyTypeAssumed(issuer),
    };
}

export function resolveKey({ keyAlgorithm }: ResolvedCertificateArgs, issuer: Issuer): KeySpec {
    return keyAlgorithm === undefined ? getDefaultKey(issuer) : KEY_SPECS[keyAlgorithm];
}

export function resolveCommonName(
    { commonName }: ResolvedCertificateArgs,
    issuer: Issuer,
    dnsNames: readonly string[],
): string | undefined {
    return commonName ?? (needsCommonName(issuer) ? chooseCommonName(dnsNames) : undefined);
}

export function resolveDnsNames(
    secretName: string,
    { dnsNames }: ResolvedCertificateArgs,
    listeners: readonly ServedHost[],
): readonly string[] {
    return dnsNames ?? removeCoveredNames(listHostNames(listeners, secretName));
}

/** Lists the secrets of the hosts, with their host names. */
export function listMonitoredCertificates(
    hosts: readonly ServedHost[],
    explicitDnsNames: Readonly<Record<string, string[] | undefined>>,
): readonly MonitoredCertificate[] {
    return [...new Set(hosts.map(({ secretName }) => secretName))].map((secretName) => ({
        secretName,
        hostNames: resolveDnsNames(secretName, { dnsNames: ifKnown(explicitDnsNames, secretName) }, hosts),
    }));
}

function chooseCommonName(names: readonly string[]): string | undefined {
    return names.find((name) => Buffer.byteLength(name) <= MAX_COMMON_NAME_BYTES);
}

/** Finds a wildcard in `names` that covers `name`. Let's Encrypt rejects a certificate that lists both. */
export function findCoveringWildcard(name: string, names: readonly string[]): string | undefined {
    return names.find((other) => other !== name && certificateCovers(other, name));
}

function listHostNames(hosts: readonly ServedHost[], secretName: string): readonly string[] {
    return hosts
        .filter((host) => host.secretName === secretName && !host.hasOwnCertificate)
        .flatMap(({ hostname }) => hostname ?? []);
}

function removeCoveredNames(names: readonly string[]): readonly string[] {
    return [...new Set(names)].filter((name) => findCoveringWildcard(name, names) === undefined);
}
