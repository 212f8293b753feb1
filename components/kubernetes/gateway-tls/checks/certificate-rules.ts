/** Checks that each listener of a Gateway gets a certificate that covers it, and that its issuer can issue. */
import { ifKnown, isGiven, knownEntries, refuseAll } from "../../../shared/arguments/rules";
import { checkIssuerAllowsHost } from "../../api/issuer";
import { certificateCovers, isSubdomain, listenerAccepts } from "../../api/names";
import { validateCertificateTiming } from "../renewal";
import { listRequests, REQUEST_CHECKS } from "./certificate-requests";
import { checkOwnCertificates } from "./own-certificates";
import type { PlanRule } from "../secrets";
import { spellArgument } from "../../../../provider/shared/text/naming";

/** Without `certificates`, a default secret and a referenced one each get a Certificate, so their names must differ. */
const checkListenerSecrets: PlanRule = (args, { listeners, gatewayName }, refuse) => {
    if (args.certificates !== undefined) return;
    const unnamed = listeners.filter((_, index) => args.listeners[index]?.tls?.certificateRefs === undefined);
    for (const [index, listener] of listeners.entries()) {
        const { name, secretName, hasOwnCertificate } = listener;
        if (hasOwnCertificate) continue;
        if (!unnamed.includes(listener)) {
            const other = unnamed.find((each) => [each.name, each.secretName].includes(secretName));
            if (other === undefined) continue;
            const reason = `The listener "${other.name}" or its default secret has this name too. Use another name, or give that listener ${spellArgument("certificateRefs")} as well.`;
            refuse(`listeners[${index}].tls.certificateRefs`, reason);
        } else if (isSubdomain(gatewayName) && isSubdomain(name) && !isSubdomain(secretName)) {
            const reason = `The name of the listener's secret would have ${secretName.length} characters, and Kubernetes allows 253. Use a shorter name.`;
            refuse(`listeners[${index}].name`, reason);
        }
    }
};

const checkIssuerLimits: PlanRule = ({ issuer }, { listeners, declared }, refuse) => {
    const checkHost = (property: string, secret: string, host: string | undefined): void => {
        if (host === undefined || !isGiven(declared, secret)) return;
        const reason = checkIssuerAllowsHost(declared[secret]?.issuer ?? issuer, host);
        if (reason !== undefined) refuse(property, reason);
    };
    for (const [index, listener] of listeners.entries())
        if (!listener.hasOwnCertificate && !isGiven(declared[listener.secretName] ?? {}, "dnsNames"))
            checkHost(`listeners[${index}].hostname`, listener.secretName, ifKnown(listener, "hostname"));
    for (const [secret, { dnsNames }] of knownEntries(declared))
        for (const [index, host] of knownEntries(dnsNames))
            checkHost(`certificates["${secret}"].dnsNames[${index}]`, secret, host);
};

const checkDeclaredSecrets: PlanRule = ({ certificates }, { listeners }, refuse) => {
    if (certificates === undefined) return;
    const secrets = Object.keys(certificates);
    const remedy =
        secrets.length === 0
            ? "Declare it in certificates."
            : `Use one of those in certificates: ${secrets.join(", ")}.`;
    for (const [index, { name, secretName, hasOwnCertificate }] of listeners.entries()) {
        if (hasOwnCertificate || secrets.includes(secretName)) continue;
        const reason = `No certificate is issued into "${secretName}", which the listener "${name}" uses. ${remedy} If the secret contains your own certificate, set ${spellArgument("ownCertificate")}.`;
        refuse(`listeners[${index}].tls.certificateRefs`, reason);
    }
    const unused = `Unused certificate. Add it to a listener's ${spellArgument("tls.certificateRefs")}, or remove it.`;
    // With dnsNames, it can be issued before a listener uses it.
    for (const secret of secrets)
        if (
            !listeners.some(({ secretName }) => secretName === secret) &&
            !ifKnown(certificates, secret)?.dnsNames?.length
        )
            refuse(`certificates["${secret}"]`, unused);
};

const checkCoverage: PlanRule = ({ certificates }, { listeners }, refuse) => {
    for (const listener of listeners) {
        const [hostname, dnsNames] = [
            ifKnown(listener, "hostname"),
            certificates?.[listener.secretName]?.dnsNames,
        ];
        if (listener.hasOwnCertificate || hostname === undefined || dnsNames === undefined) continue;
        // A wildcard listener serves those of its hosts that the certificate lists.
        if (dnsNames.some((name) => certificateCovers(name, hostname) || listenerAccepts(hostname, name)))
            continue;
        const reason = `None of the ${spellArgument("dnsNames")} covers "${hostname}", which the listener "${listener.name}" serves with this certificate ("*" covers exactly one label). Add that name, or remove ${spellArgument("dnsNames")}.`;
        refuse(`certificates["${listener.secretName}"].dnsNames`, reason);
    }
};

const requestRules = REQUEST_CHECKS.map((check): PlanRule => (args, plan, refuse) => {
    for (const request of listRequests(args, plan)) {
        const problem = check(request);
        if (problem?.isFatal === true) refuse(problem.property, problem.reason);
    }
});

const checkTiming: PlanRule = ({ issuer }, { declared }, refuse) => {
    for (const [secret, certificate] of knownEntries(declared)) {
        const failures = validateCertificateTiming(certificate, certificate.issuer ?? issuer);
        refuseAll(refuse, failures, `certificates["${secret}"]`);
    }
};

export const CERTIFICATE_RULES = [
    checkListenerSecrets,
    checkOwnCertificates,
    checkIssuerLimits,
    checkDeclaredSecrets,
    checkCoverage,
    ...requestRules,
    checkTiming,
];
