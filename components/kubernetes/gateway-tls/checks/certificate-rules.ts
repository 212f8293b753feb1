/** Checks that each listener of a Gateway gets a certificate that covers it, and that its issuer can issue. */
import { ifKnown, isGiven, knownEntries, refuseAll } from "../../../shared/arguments/rules";
import { checkIssuerAllowsHost } from "../../api/issuer";
import { certificateCovers, listenerAccepts } from "../../api/names";
import { validateCertificateTiming } from "../renewal";
import { listRequests, REQUEST_CHECKS } from "./certificate-requests";
import { findHostNameProblem } from "./fields";
import { getIssuer, type PlanRule } from "../secrets";
import { nameArgument, spellArgument } from "../../../../provider/shared/text/naming";

/** Without `certificates`, a default secret and a referenced one each get a Certificate, so their names must differ. */
const checkListenerSecrets: PlanRule = (args, { uses }, refuse) => {
    if (args.certificates !== undefined) return;
    const unnamed = uses.filter(({ index }) => args.listeners[index]?.tls?.certificateRefs === undefined);
    for (const use of uses) {
        const other = unnamed.find((each) => [each.name, each.secretName].includes(use.secretName));
        if (use.hasOwnCertificate || unnamed.includes(use) || other === undefined) continue;
        const reason = `The listener "${other.name}" or its default secret has this name too. Use another name, or give that listener ${spellArgument("certificateRefs")} as well.`;
        refuse(`listeners[${use.index}].tls.certificateRefs`, reason);
    }
};

const checkIssuable: PlanRule = (args, { uses, declared }, refuse) => {
    const unused = `Unused certificate. Add it to a listener's ${spellArgument("tls.certificateRefs")}, or remove it.`;
    for (const [secret, certificate] of knownEntries(declared)) {
        if (!isGiven(args, "issuer") && !isGiven(certificate, "issuer"))
            refuse(
                "issuer",
                "It is missing. Set it to one of the issuers of CertIssuers, or to { name, kind }.",
            );
        const own = uses.filter(({ secretName }) => secretName === secret);
        if (own.some((use) => isGiven(use, "hostname")) || certificate.dnsNames?.length) continue;
        if (own.length === 0) refuse(`certificates["${secret}"]`, unused);
        const reason = `The certificate in "${secret}" would have no names. Set a host name, or its ${spellArgument("dnsNames")} in ${nameArgument("certificates")}. If something else fills that secret, set ${spellArgument("tls.ownCertificate")}.`;
        for (const { index } of own) refuse(`listeners[${index}].hostname`, reason);
    }
};

const checkIssuerLimits: PlanRule = (args, { uses, declared }, refuse) => {
    const checkHost = (property: string, secret: string, host: string | undefined): void => {
        if (host === undefined || !isGiven(declared, secret)) return;
        const reason = checkIssuerAllowsHost(getIssuer(args, declared[secret]), host);
        if (reason !== undefined) refuse(property, reason);
    };
    for (const use of uses) {
        const host = ifKnown(use, "hostname");
        if (
            !use.hasOwnCertificate &&
            !isGiven(declared[use.secretName] ?? {}, "dnsNames") &&
            !findHostNameProblem(host ?? "")
        )
            checkHost(`listeners[${use.index}].hostname`, use.secretName, host);
    }
    for (const [secret, { dnsNames }] of knownEntries(declared))
        for (const [index, host] of knownEntries(dnsNames))
            checkHost(`certificates["${secret}"].dnsNames[${index}]`, secret, host);
};

const checkDeclaredSecrets: PlanRule = ({ certificates }, { uses }, refuse) => {
    if (certificates === undefined) return;
    const secrets = Object.keys(certificates);
    const remedy =
        secrets.length === 0
            ? "Declare it in certificates."
            : `Use one of those in certificates: ${secrets.join(", ")}.`;
    for (const { index, name, secretName, hasOwnCertificate } of uses) {
        if (hasOwnCertificate || secrets.includes(secretName)) continue;
        const reason = `No certificate is issued into "${secretName}", which the listener "${name}" uses. ${remedy} If the secret contains your own certificate, set ${spellArgument("ownCertificate")}.`;
        refuse(`listeners[${index}].tls.certificateRefs`, reason);
    }
};

const checkCoverage: PlanRule = ({ certificates }, { uses }, refuse) => {
    for (const listener of uses) {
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

/** cert-manager must not overwrite a certificate that the user supplies. */
const checkOwnCertificates: PlanRule = (args, { uses }, refuse) => {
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

const requestRules = REQUEST_CHECKS.map((check): PlanRule => (args, plan, refuse) => {
    for (const request of listRequests(args, plan)) {
        const problem = check(request);
        if (problem?.isFatal === true) refuse(problem.property, problem.reason);
    }
});

const checkTiming: PlanRule = (args, { declared }, refuse) => {
    for (const [secret, certificate] of knownEntries(declared)) {
        const failures = validateCertificateTiming(certificate, getIssuer(args, certificate));
        refuseAll(refuse, failures, `certificates["${secret}"]`);
    }
};

export const CERTIFICATE_RULES = [
    checkListenerSecrets,
    checkOwnCertificates,
    checkIssuerLimits,
    checkDeclaredSecrets,
    checkIssuable,
    checkCoverage,
    ...requestRules,
    checkTiming,
];
