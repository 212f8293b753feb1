/** Checks that the listener of each route would accept and serve it. */
import { ifKnown, isGiven, knownEntries } from "../../../shared/arguments/rules";
import { certificateCovers, isWildcard, listenerAccepts } from "../../api/names";
import { resolveDnsNames } from "../certificates";
import { ANY_HOST } from "../listeners";
import { expandAllowed } from "../manifests";
import { getRouteKind } from "../routes";
import type { PlanRule } from "../secrets";
import { spellArgument } from "../../../../provider/shared/text/naming";

const checkListeners: PlanRule = ({ routes, listeners }, _plan, refuse) => {
    for (const [key, route] of knownEntries(routes)) {
        const listener = listeners.find(({ name }) => name === route.listener);
        if (listener === undefined) {
            const reason = `There is no listener "${route.listener}". Use one of ${listeners.map(({ name }) => name).join(", ")}.`;
            refuse(`routes["${key}"].listener`, reason);
        } else if (
            getRouteKind({ listeners }, route) !== "HTTPRoute" &&
            (route.rules.length !== 1 || route.rules[0]?.pathPrefix !== undefined)
        ) {
            const reason = `The listener "${listener.name}" is for ${listener.protocol} without HTTP, which has no paths. Use one rule, without ${spellArgument("pathPrefix")}.`;
            refuse(`routes["${key}"].rules`, reason);
        }
    }
};

const checkNamespaces: PlanRule = ({ routes, namespace, listeners }, _plan, refuse) => {
    for (const [key, route] of knownEntries(routes)) {
        const listener = listeners.find(({ name }) => name === route.listener);
        if (listener === undefined || (ifKnown(route, "namespace") ?? namespace) === namespace) continue;
        if ((expandAllowed(listener.allowedRoutes).namespaces?.from ?? "Same") !== "Same") continue;
        const reason = `The listener "${listener.name}" only allows routes from the namespace "${namespace}", so this one would not attach. Set ${spellArgument("allowedRoutes")} on the listener.`;
        refuse(`routes["${key}"].namespace`, reason);
    }
};

const checkHostNames: PlanRule = ({ routes, listeners }, { uses, declared }, refuse) => {
    for (const [key, route] of knownEntries(routes)) {
        const listener = listeners.find(({ name }) => name === route.listener);
        if (listener === undefined || (isGiven(listener, "hostname") && !ifKnown(listener, "hostname")))
            continue;
        const { name, hostname = ANY_HOST } = listener;
        const issued = uses.filter((use) => use.name === name && !use.hasOwnCertificate);
        const isCovered = (host: string): boolean =>
            issued
                .flatMap(({ secretName }) => resolveDnsNames(secretName, declared[secretName] ?? {}, uses))
                .some((dnsName) => certificateCovers(dnsName, host) || listenerAccepts(host, dnsName));
        for (const [index, host] of knownEntries(ifKnown(route, "hostnames"))) {
            // A route's wildcard may be wider than its listener, whose hosts it then serves.
            if (host !== hostname && listenerAccepts(host, hostname)) continue;
            if (!listenerAccepts(hostname, host)) {
                const reason = `"${host}" does not match "${hostname}" of the listener "${name}", so it would never be served. Use another listener.`;
                refuse(`routes["${key}"].hostnames[${index}]`, reason);
            } else if (issued.length > 0 && !isCovered(host)) {
                const reason = `The listener "${name}" accepts "${host}", but its certificate does not cover it: in a certificate, "*" covers exactly one label. Add a separate listener for it${isWildcard(host) ? "" : `, or add it to ${spellArgument("dnsNames")}`}.`;
                refuse(`routes["${key}"].hostnames[${index}]`, reason);
            }
        }
    }
};

export const ROUTE_RULES = [checkListeners, checkNamespaces, checkHostNames];
