/** Checks that cert-manager cannot overwrite a certificate that the user supplies for a Gateway listener. */
import { IGNORE_LISTENERS_ANNOTATION, parseIgnoredListeners } from "../annotations";
import type { PlanRule } from "../secrets";

export const checkOwnCertificates: PlanRule = (args, { listeners }, refuse) => {
    const { certificates, secretPerListener } = args;
    const ignoredNames = parseIgnoredListeners(args.annotations);
    for (const name of ignoredNames) {
        if (listeners.some((listener) => listener.name === name)) continue;
        const reason = `There is no listener "${name}". Remove it, or correct its name.`;
        refuse(`annotations["${IGNORE_LISTENERS_ANNOTATION}"]`, reason);
    }
    for (const [index, { name, secretName, secretNamespace, hasOwnCertificate }] of listeners.entries()) {
        if (!hasOwnCertificate) continue;
        const tlsPath = `listeners[${index}].tls`;
        // cert-manager only writes this Gateway's secrets in the Gateway's namespace, so a secret elsewhere is safe.
        const isInOtherNamespace = secretNamespace !== undefined && secretNamespace !== args.namespace;
        const conflictingListener = isInOtherNamespace
            ? undefined
            : listeners.find((listener) => listener.secretName === secretName && !listener.hasOwnCertificate);
        if (ignoredNames.includes(name) && args.listeners[index]?.tls?.certificateRefs === undefined) {
            const reason =
                "cert-manager issues no certificate for this listener. Set the secret that contains one.";
            refuse(`${tlsPath}.certificateRefs`, reason);
        } else if (certificates === undefined && secretPerListener !== true && !ignoredNames.includes(name)) {
            const reason = `cert-manager would overwrite your certificate: GatewayTls gives this Gateway the annotation cert-manager.io/cluster-issuer or cert-manager.io/issuer, which requests a certificate for every listener. Set secretPerListener: true, or declare the certificates of the other listeners in \`certificates\`.`;
            refuse(`${tlsPath}.ownCertificate`, reason);
        } else if (!isInOtherNamespace && certificates !== undefined && secretName in certificates) {
            const reason = `This certificate would overwrite your own certificate for the listener "${name}". Remove it, or remove that listener's ownCertificate.`;
            refuse(`certificates["${secretName}"]`, reason);
        } else if (conflictingListener !== undefined) {
            const reason = `The certificate issued for the listener "${conflictingListener.name}" would overwrite yours. Use another secret for that listener, or set ownCertificate there too.`;
            refuse(`${tlsPath}.certificateRefs`, reason);
        }
    }
};
