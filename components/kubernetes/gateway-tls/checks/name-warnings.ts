/** Warns of names that Gateway API allows, but with which some controllers and issuers fail. */
import type { Listener } from "../listeners";
import { spellArgument } from "../../../../provider/shared/text/naming";

export function findNameWarnings(gatewayName: string, listeners: readonly Listener[]): readonly string[] {
    const dotted = `The name "${gatewayName}" has a dot, so a controller that names a Service after it may fail. For a new Gateway, use hyphens in ${spellArgument("gatewayName")}.`;
    const shortHosts = listeners
        .filter(({ hostname, hasOwnCertificate }) => !hostname.includes(".") && !hasOwnCertificate)
        .map(
            ({ hostname }) =>
                `"${hostname}" has no domain, so only a private CA can issue for it. Prefer a full name, such as "${hostname}.example.org".`,
        );
    return [...(gatewayName.includes(".") ? [dotted] : []), ...shortHosts];
}
