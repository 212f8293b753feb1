/** Warns about a Gateway's certificates that may work, but are unwise or rest on an assumption. */
import { isVaultIssuer } from "../../api/issuer";
import { certificateCovers } from "../../api/names";
import { findCoveringWildcard } from "../certificates";
import type { Listener } from "../listeners";
import { findTimingWarnings } from "../renewal";
import type { SecretPlan } from "../secrets";
import { listRequests, REQUEST_CHECKS, type CertificateRequest } from "./certificate-requests";
import type { KnownSettings } from "./gateway-schema";
import { spellArgument } from "../../../../provider/shared/text/naming";

/** The arguments must have passed the schema, which refuses the fatal problems. */
export function findCertificateWarnings(args: KnownSettings, plan: SecretPlan): readonly string[] {
    const requests = listRequests(args, plan);
    const problems = requests
        .flatMap((request) => REQUEST_CHECKS.flatMap((check) => check(request) ?? []))
        .map(({ property, reason }) => `${spellArgument(property)}: ${reason}`);
    const timingWarnings = Object.entries(plan.declared).flatMap(([secret, certificate]) =>
        findTimingWarnings(certificate, certificate.issuer ?? args.issuer).map(
            ({ property, reason }) => `${spellArgument(`certificates["${secret}"].${property}`)}: ${reason}`,
        ),
    );
    const nameWarnings = requests.flatMap((request) => {
        const listeners = plan.listeners.filter(
            ({ secretName, hasOwnCertificate }) => secretName === request.secretName && !hasOwnCertificate,
        );
        const redundant = findRedundantNameWarnings(request);
        const reportsSharing = args.secretPerListener !== false && redundant.length === 0;
        return [
            ...redundant,
            ...findCoverageWarnings(request, listeners),
            ...(reportsSharing ? findSharingWarnings(request, listeners) : []),
        ];
    });
    return [...new Set([...problems, ...timingWarnings, ...nameWarnings])];
}

function findCoverageWarnings(
    { secretName, readDnsNames }: CertificateRequest,
    listeners: readonly Listener[],
): readonly string[] {
    const path = `certificates["${secretName}"]`;
    if (listeners.length === 0)
        return [
            `${spellArgument(path)}: Unused certificate. Add it to a listener's ${spellArgument("tls.certificateRefs")}, or remove it.`,
        ];
    const dnsNames = readDnsNames();
    return listeners
        .filter(({ hostname }) => !dnsNames.some((name) => certificateCovers(name, hostname)))
        .map(
            ({ name, hostname }) =>
                `${spellArgument(`${path}.dnsNames`)}: The listener "${name}" accepts all of "${hostname}", but clients reject its certificate for any host that is not listed here. Add the wildcard, or give each host its own listener.`,
        );
}

/** Browsers reuse an HTTPS connection for all names in its certificate, if the port is the same. */
function findSharingWarnings(
    { secretName }: CertificateRequest,
    listeners: readonly Listener[],
): readonly string[] {
    const ports = listeners.filter(({ protocol }) => protocol === "HTTPS").map(({ port }) => port);
    if (new Set(ports).size === ports.length) return [];
    return [
        `Listeners share the certificate in "${secretName}", so browsers may send requests for one listener to another, which answers 404 or 421. Declare a certificate for each listener, or set ${spellArgument("secretPerListener")}: false to keep sharing one.`,
    ];
}

/** Warns if a certificate lists both a name and a wildcard that covers it. */
function findRedundantNameWarnings(request: CertificateRequest): readonly string[] {
    const { secretName, issuer, readDnsNames } = request;
    if (isVaultIssuer(issuer)) return [];
    return readDnsNames().flatMap((name, _index, names) => {
        const wildcard = findCoveringWildcard(name, names);
        if (wildcard === undefined) return [];
        return `${spellArgument(`certificates["${secretName}"]`)} is for "${name}" and "${wildcard}", which Let's Encrypt rejects. Remove the first: the wildcard covers it.`;
    });
}
