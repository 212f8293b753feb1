/** Describes a Gateway's listeners, and names their secrets. */
import type * as pulumi from "@pulumi/pulumi";
import { ifKnown, isGiven } from "../../shared/arguments/rules";
import type { GatewayTlsArgs, ListenerArgs } from "./args";

export type Listener = pulumi.Unwrap<ListenerArgs>;

/** One of the secrets of a listener that terminates TLS. */
export interface SecretUse extends Pick<Listener, "name" | "hostname"> {
    /** The listener's place in the `listeners` argument. */
    readonly index: number;
    readonly secretName: string;
    /** The secret's namespace, if specified. */
    readonly secretNamespace: string | undefined;
    /** Whether the user supplies the certificate, so that cert-manager must not overwrite the secret. */
    readonly hasOwnCertificate: boolean;
}

export type ServedHost = Pick<SecretUse, "hostname" | "secretName" | "hasOwnCertificate">;

/** Stands for the host name of a listener that has none. `listenerAccepts` takes it for the widest wildcard. */
export const ANY_HOST = "*";

export function getPort({ port, protocol }: Pick<ListenerArgs, "port" | "protocol">): number {
    return port ?? (protocol === "HTTP" ? 80 : 443);
}

/** Two listeners of a Gateway conflict if this text is the same. */
export function describeBinding(listener: Listener): string {
    const host = listener.hostname === undefined ? "any host" : `"${listener.hostname}"`;
    return `${host} on ${listener.protocol === "UDP" ? "UDP " : ""}port ${getPort(listener)}`;
}

export const REDIRECT_LISTENER = "http";

/** Returns the port of the HTTP listener that redirects to HTTPS, or undefined if there is no redirect. */
export function getRedirectPort(args: Pick<GatewayTlsArgs, "redirectHttp">): number | undefined {
    const { redirectHttp = false } = args;
    if (redirectHttp === false) return undefined;
    return redirectHttp === true ? 80 : (redirectHttp.port ?? 80);
}

/** Returns the program's own HTTP listener that the redirect attaches to, since a second one would conflict with it. */
export function findRedirectListener(
    args: Pick<GatewayTlsArgs, "listeners" | "redirectHttp">,
): ListenerArgs | undefined {
    const plain = args.listeners.filter(
        (listener) => listener.protocol === "HTTP" && getPort(listener) === getRedirectPort(args),
    );
    return (
        plain.find(({ name }) => name === REDIRECT_LISTENER) ??
        plain.find((each) => !isGiven(each, "hostname"))
    );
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

export function terminatesTls({ protocol = "HTTPS", tls }: ListenerArgs): boolean {
    return ["HTTPS", "TLS"].includes(protocol) && ifKnown(tls, "mode") !== "Passthrough";
}

/** Checks whether cert-manager issues the listener's certificates. */
export function isManaged(listener: ListenerArgs): boolean {
    return terminatesTls(listener) && listener.tls?.ownCertificate !== true;
}
