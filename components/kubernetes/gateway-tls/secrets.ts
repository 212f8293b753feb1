/** Decides which secret each listener of a Gateway uses, and which Certificates GatewayTls declares. */
import type { Refuse } from "../../shared/arguments/rules";
import { getDefaultSecretName, isManaged, terminatesTls, type SecretUse } from "./listeners";
import type { KnownSettings } from "./checks/gateway-schema";

export interface SecretPlan {
    readonly gatewayName: string;
    readonly uses: readonly SecretUse[];
    /** The Certificates to create, by secret. */
    readonly declared: NonNullable<KnownSettings["certificates"]>;
}

/** A check of the arguments that needs to know each listener's secret. */
export type PlanRule = (args: KnownSettings, plan: SecretPlan, refuse: Refuse) => void;

/** Reads only what decides the secrets, so that rules can call it while other values are unknown or invalid. */
export function assignSecrets(name: string, args: KnownSettings): SecretPlan {
    const { gatewayName = name } = args;
    const uses = args.listeners.flatMap((listener, index) => {
        const hasOwnCertificate = !isManaged(listener);
        const references =
            listener.tls?.certificateRefs ??
            (hasOwnCertificate ? [] : [{ name: getDefaultSecretName(args, gatewayName, listener.name) }]);
        return (terminatesTls(listener) ? references : []).map((reference) => {
            const use = {
                index,
                secretName: reference.name,
                secretNamespace: reference.namespace,
                hasOwnCertificate,
            };
            // Unlike a spread, this copies the listener's properties without reading them. The cast adds their types.
            return Object.defineProperties(use, Object.getOwnPropertyDescriptors(listener)) as typeof use &
                typeof listener;
        });
    });
    const implied = uses
        .filter((use) => !use.hasOwnCertificate)
        .map(({ secretName }) => [secretName, {}] as const);
    return { gatewayName, uses, declared: args.certificates ?? Object.fromEntries(implied) };
}

/** The schema refuses a certificate without an issuer. Until then, it has one without limits. */
export function getIssuer<Given>(
    args: { readonly issuer?: Given | undefined },
    certificate: { readonly issuer?: Given | undefined } = {},
): Given | NonNullable<KnownSettings["issuer"]> {
    return certificate.issuer ?? args.issuer ?? { name: "", kind: "" };
}
