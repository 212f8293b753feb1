/** Warns about a Gateway's certificates that may work, but are unwise or rest on an assumption. */
import { isVaultIssuer } from "../../api/issuer";
import { findCoveringWildcard } from "../certificates";
import { findTimingWarnings } from "../renewal";
import { getIssuer, type SecretPlan } from "../secrets";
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
        findTimingWarnings(certificate, getIssuer(args, certificate)).map(
            ({ property, reason }) => `${spellArgument(`certificates["${secret}"].${property}`)}: ${reason}`,
        ),
    );
    return [...new Set([...problems, ...timingWarnings, ...requests.flatMap(findRedundantNameWarnings)])];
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
