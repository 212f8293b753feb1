/** Decides which secret each listener of a Gateway uses, and which Certificates GatewayTls declares. */
import type { Refuse } from "../../shared/arguments/rules";
import { getDefaultSecretName, isManaged, type Listener } from "./listeners";
import type { KnownSettings } from "./checks/gateway-schema";

export interface SecretPlan {
    readonly gatewayName: string;
    readonly listeners: readonly Listener[];
    /** The Certificates to create, by secret. */
    readonly declared: NonNullable<KnownSettings["certificates"]>;
}

/** A check of the arguments that needs to know each listener's secret. */
export type PlanRule = (args: KnownSettings, plan: SecretPlan, refuse: Refuse) => void;

/** Reads only what decides the secrets, so that rules can call it while other values are unknown or invalid. */
export function assignSecrets(name: string, args: KnownSettings): SecretPlan {
    const { gatewayName = name } = args;
    const listeners = args.listeners.map((listener) => {
        const reference = listener.tls?.certificateRefs?.[0];
        const secret = {
            secretName: reference?.name ?? getDefaultSecretName(args, gatewayName, listener.name),
            secretNamespace: reference?.namespace,
            hasOwnCertificate: !isManaged(listener),
        };
        // Unlike a spread, this copies the listener's properties without reading them. The cast adds their types.
        return Object.defineProperties(secret, {
            ...Object.getOwnPropertyDescriptors(listener),
            ...Object.getOwnPropertyDescriptors(secret),
        }) as typeof secret & typeof listener;
    });
    const implied = listeners.filter(isManaged).map(({ secretName }) => [secretName, {}] as const);
    return { gatewayName, listeners, declared: args.certificates ?? Object.fromEntries(implied) };
}
