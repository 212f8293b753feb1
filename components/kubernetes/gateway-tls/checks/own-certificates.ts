/** Checks that cert-manager cannot overwrite a certificate that the user supplies for a Gateway listener. */
import type { PlanRule } from "../secrets";
import { spellArgument } from "../../../../provider/shared/text/naming";

export const checkOwnCertificates: PlanRule = (args, { uses }, refuse) => {
    const { certificates } = args;
    for (const { index, name, secretName, secretNamespace, hasOwnCertificate } of uses) {
        if (!hasOwnCertificate) continue;
        // cert-manager only writes this Gateway's secrets in the Gateway's namespace, so a secret elsewhere is safe.
        if (secretNamespace !== undefined && secretNamespace !== args.namespace) continue;
        const conflictingListener = uses.find(
            (listener) => listener.secretName === secretName && !listener.hasOwnCertificate,
        );
        if (certificates !== undefined && secretName in certificates) {
            const reason = `This certificate would overwrite your own certificate for the listener "${name}". Remove it, or remove that listener's ${spellArgument("ownCertificate")}.`;
            refuse(`certificates["${secretName}"]`, reason);
        } else if (conflictingListener !== undefined) {
            const reason = `The certificate issued for the listener "${conflictingListener.name}" would overwrite yours. Use another secret for that listener, or set ${spellArgument("ownCertificate")} there too.`;
            refuse(`listeners[${index}].tls.certificateRefs`, reason);
        }
    }
};
