/** Describes a Gateway's listeners, and names their secrets. */
import type { GatewayTlsArgs, ListenerArgs } from "./args";

/** A listener's settings, with defaults applied. */
export interface Listener {
    readonly name: string;
    readonly hostname: string;
    readonly port: number;
    readonly protocol: "HTTPS" | "TLS";
    readonly secretName: string;
    /**
     * The secret's namespace, if specified. Only the secret of a user-supplied certificate may be outside the Gateway's
     * namespace.
     */
    readonly secretNamespace: string | undefined;
    /** Whether the user supplies the certificate, so that cert-manager must not overwrite the secret. */
    readonly hasOwnCertificate: boolean;
    readonly allowedRoutes: "Same" | "All" | { readonly matchLabels: Readonly<Record<string, string>> };
}

export type ServedHost = Pick<Listener, "hostname" | "secretName" | "hasOwnCertificate">;

export const REDIRECT_LISTENER = "http";

/** Returns the port of the HTTP listener that redirects to HTTPS, or undefined if there is no redirect. */
export function getRedirectPort(args: Pick<GatewayTlsArgs, "redirectHttp">): number | undefined {
    const { redirectHttp = false } = args;
    if (redirectHttp === false) return undefined;
    return redirectHttp === true ? 80 : (redirectHttp.port ?? 80);
}

/** Returns the port to which browsers are redirected, if the program sets it. */
export function getHttpsPort({ redirectHttp }: Pick<GatewayTlsArgs, "redirectHttp">): number | undefined {
    return typeof redirectHttp === "object" ? redirectHttp.httpsPort : undefined;
}

/** Returns the name of a listener's secret when `secretPerListener` is true. */
export function getListenerSecretName(gatewayName: string, listener: string): string {
    return `${gatewayName}-${listener}-tls`;
}

/**
 * If `certificates` declares exactly one certificate, returns its secret's name. Listeners use that secret by default.
 */
export function findSoleSecretName(args: Pick<GatewayTlsArgs, "certificates">): string | undefined {
    const secretNames = Object.keys(args.certificates ?? {});
    return secretNames.length === 1 ? secretNames[0] : undefined;
}

export function getSharedSecretName(gatewayName: string): string {
    return `${gatewayName}-tls`;
}

/** Returns the name of the secret of a listener without `certificateRefs`. */
export function getDefaultSecretName(
    args: Pick<GatewayTlsArgs, "certificates" | "secretPerListener">,
    gatewayName: string,
    listener: string,
): string {
    return (args.secretPerListener ?? args.certificates === undefined)
        ? getListenerSecretName(gatewayName, listener)
        : (findSoleSecretName(args) ?? getSharedSecretName(gatewayName));
}

/** Checks whether cert-manager issues the listener's certificate. */
export function isManaged({ tls }: Pick<ListenerArgs, "tls">): boolean {
    return tls?.ownCertificate !== true;
}
