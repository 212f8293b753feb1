/** Checks that the listener of each route would accept and serve it. */
import { ifKnown, knownEntries } from "../../../shared/arguments/rules";
import { certificateCovers, isSubdomain, isWildcard, listenerAccepts } from "../../api/names";
import { resolveDnsNames } from "../certificates";
import { getRedirectName } from "../manifests";
import { groupRedirects } from "../routes";
import type { PlanRule } from "../secrets";
import { spellArgument } from "../../../../provider/shared/text/naming";

const checkListeners: PlanRule = ({ routes }, { listeners }, refuse) => {
    for (const [key, route] of knownEntries(routes)) {
        const listener = listeners.find(({ name }) => name === route.listener);
        if (listener === undefined) {
            const reason = `There is no listener "${route.listener}". Use one of ${listeners.map(({ name }) => name).join(", ")}.`;
            refuse(`routes["${key}"].listener`, reason);
        } else if (!isSubdomain(listener.name)) {
            refuse(`routes["${key}"].listener`, "The listener's name is invalid. Change it here too.");
        } else if (
            listener.protocol === "TLS" &&
            (route.rules.length !== 1 || route.rules[0]?.pathPrefix !== undefined)
        ) {
            const reason = `The listener "${listener.name}" is for TLS without HTTP, which has no paths. Use one rule, without ${spellArgument("pathPrefix")}.`;
            refuse(`routes["${key}"].rules`, reason);
        }
    }
};

const checkNamespaces: PlanRule = ({ routes, namespace }, { listeners }, refuse) => {
    for (const [key, route] of knownEntries(routes)) {
        const listener = listeners.find(({ name }) => name === route.listener);
        if (listener?.allowedRoutes !== "Same" || (ifKnown(route, "namespace") ?? namespace) === namespace)
            continue;
        const reason = `The listener "${listener.name}" only allows routes from the namespace "${namespace}", so this one would not attach. Set ${spellArgument("allowedRoutes")} on the listener.`;
        refuse(`routes["${key}"].namespace`, reason);
    }
};

const checkHostNames: PlanRule = ({ routes }, { listeners, declared }, refuse) => {
    for (const [key, route] of knownEntries(routes)) {
        const listener = listeners.find(({ name }) => name === route.listener);
        if (listener === undefined || ifKnown(listener, "hostname") === undefined) continue;
        const { name, hostname, secretName, hasOwnCertificate } = listener;
        const isCovered = (host: string): boolean =>
            resolveDnsNames(secretName, declared[secretName] ?? {}, listeners).some(
                (dnsName) => certificateCovers(dnsName, host) || listenerAccepts(host, dnsName),
            );
        for (const [index, host] of knownEntries(ifKnown(route, "hostnames"))) {
            // A route's wildcard may be wider than its listener, whose hosts it then serves.
            if (host !== hostname && listenerAccepts(host, hostname)) continue;
            if (!listenerAccepts(hostname, host)) {
                const reason = `"${host}" does not match "${hostname}" of the listener "${name}", so it would never be served. Use another listener.`;
                refuse(`routes["${key}"].hostnames[${index}]`, reason);
            } else if (!hasOwnCertificate && !isCovered(host)) {
                const reason = `The listener "${name}" accepts "${host}", but its certificate does not cover it: in a certificate, "*" covers exactly one label. Add a separate listener for it${isWildcard(host) ? "" : `, or add it to ${spellArgument("dnsNames")}`}.`;
                refuse(`routes["${key}"].hostnames[${index}]`, reason);
            }
        }
    }
};

const checkRedirectNames: PlanRule = (args, { listeners, gatewayName }, refuse) => {
    const reason =
        "The route that redirects from HTTP has the same name, and one would replace the other. Use another name.";
    const groups = groupRedirects({ redirectHttp: args.redirectHttp ?? false, listeners });
    for (const key of groups.map((group) => getRedirectName(gatewayName, group))) {
        const { listener, namespace = args.namespace } = args.routes[key] ?? {};
        // A route on a TLS listener is a TLSRoute, which cannot conflict.
        const isHttpRoute = listeners.some(({ name, protocol }) => name === listener && protocol === "HTTPS");
        if (isHttpRoute && namespace === args.namespace) refuse(`routes["${key}"]`, reason);
    }
};

export const ROUTE_RULES = [checkListeners, checkNamespaces, checkHostNames, checkRedirectNames];
