/** Decides which secret each listener of a Gateway uses, and which Certificates GatewayTls declares. */
import type { Refuse } from "../../shared/arguments/rules";
import { parseIgnoredListeners } from "./annotations";
import {
    findSoleSecretName,
    getListenerSecretName,
    getSharedSecretName,
    listManagedListeners,
    type Listener,
} from "./listeners";
import type { KnownSettings } from "./checks/gateway-schema";

export interface SecretPlan {
    readonly gatewayName: string;
    readonly listeners: readonly Listener[];
    /** The Certificates to create, by secret. Undefined if cert-manager creates them from the Gateway's annotation. */
    readonly declared: KnownSettings["certificates"];
}

/** A check of the arguments that needs to know each listener's secret. */
export type PlanRule = (args: KnownSettings, plan: SecretPlan, refuse: Refuse) => void;

/** Reads only what decides the secrets, so that rules can call it while other values are unknown or invalid. */
export function assignSecrets(name: string, args: KnownSettings): SecretPlan {
    const { gatewayName = name, secretPerListener = false } = args;
    const ignoredNames = parseIgnoredListeners(args.annotations);
    const getDefaultSecret = (listener: string): string =>
        secretPerListener
            ? getListenerSecretName(gatewayName, listener)
            : (findSoleSecretName(args) ?? getSharedSecretName(gatewayName));
    const listeners = args.listeners.map((listener) => {
        const reference = listener.tls?.certificateRefs?.[0];
        const secret = {
            secretName: reference?.name ?? getDefaultSecret(listener.name),
            secretNamespace: reference?.namespace,
            hasOwnCertificate: listener.tls?.ownCertificate === true || ignoredNames.includes(listener.name),
        };
        // Unlike a spread, this copies the listener's properties without reading them. The cast adds their types.
        return Object.defineProperties(secret, {
            ...Object.getOwnPropertyDescriptors(listener),
            ...Object.getOwnPropertyDescriptors(secret),
        }) as typeof secret & typeof listener;
    });
    const perListener = listManagedListeners(args.listeners).map(
        (listener) => [getDefaultSecret(listener), {}] as const,
    );
    const declared = args.certificates ?? (secretPerListener ? Object.fromEntries(perListener) : undefined);
    return { gatewayName, listeners, declared };
}
