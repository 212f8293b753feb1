/** Reads the hosts of a Gateway or a ListenerSet, and which namespaces may attach routes to each. */
import { grantInputs, type Holder, type Reader } from "../shared/grants/grant";
import { createFactKind } from "../shared/grants/kinds";
import { findHidden, toList, toProperties, toText, type Properties } from "../shared/grants/stack";
import { joinNames } from "../shared/text/join-names";

const GATEWAY = /^kubernetes:gateway\.networking\.(x-)?k8s\.io\/\w+:(Gateway|X?ListenerSet)$/;
const NAME_LABEL = "kubernetes.io/metadata.name";
const ALL = "all namespaces";

/** Returns one text for each namespace that a selector names, or one for the whole selector. */
function listSelected(selector: unknown): readonly string[] {
    const { matchLabels, matchExpressions } = toProperties(selector);
    const terms = [
        ...Object.entries(toProperties(matchLabels)).map(([key, value]) => ({
            key,
            operator: "In",
            values: [value],
        })),
        ...toList(matchExpressions).map(toProperties),
    ].map(({ key, operator, values }) => ({
        key: toText(key),
        operator: toText(operator),
        values: toList(values).map(toText).sort(),
    }));
    const [first] = terms;
    if (first === undefined) return [ALL];
    if (terms.length === 1 && first.operator === "In")
        return first.values.map((value) =>
            first.key === NAME_LABEL ? `the namespace ${value}` : `namespaces with ${first.key}=${value}`,
        );
    const texts = terms.map(({ key, operator, values }) =>
        operator === "In" ? `${key}=${values.join("|")}` : `${key} ${operator} ${values.join("|")}`.trim(),
    );
    return [`namespaces with ${joinNames(texts.sort())}`];
}

function listAttaching(value: unknown) {
    const { what, place, own, namespaces, defaultFrom } = toProperties(value);
    const { from = defaultFrom, selector } = toProperties(namespaces);
    const sources =
        from === "Selector"
            ? listSelected(selector)
            : from === "All"
              ? [ALL]
              : from === "Same"
                ? [`the namespace ${toText(own)}`]
                : [];
    return sources.map((source) => ({
        source,
        place,
        how: `${toText(what)} from ${source}${toText(place)}`,
    }));
}

const ATTACHING = createFactKind(
    listAttaching,
    (wide, narrow) => wide.source === ALL && wide.place === narrow.place,
);

function describeListener({ port, protocol, tls, allowedRoutes }: Properties, own: unknown): unknown {
    const { namespaces, kinds } = toProperties(allowedRoutes);
    const { mode } = toProperties(tls);
    const notes = [
        protocol === "HTTPS" && port === 443 ? [] : `${toText(protocol)} on port ${toText(port)}`,
        mode === "Passthrough" ? "passthrough" : [],
        toList(kinds)
            .map((each) => toText(toProperties(each).kind))
            .sort(),
    ].flat();
    const place = notes.length === 0 ? "" : ` (${notes.join(", ")})`;
    return (
        findHidden([port, protocol, mode, allowedRoutes]) ?? {
            what: "routes",
            place,
            own,
            namespaces,
            defaultFrom: "Same",
        }
    );
}

export const readGateway: Reader = (resource) => {
    if (!GATEWAY.test(resource.type)) return undefined;
    const { metadata, spec } = resource.inputs;
    const { name = resource.name, namespace: own = "default" } = toProperties(metadata);
    const { listeners = findHidden(spec), allowedListeners, parentRef } = toProperties(spec);
    const gateway = { name, namespace: own, ...toProperties(parentRef) };
    const place = `the Gateway ${toText(gateway.namespace)}/${toText(gateway.name)}`;
    const grant = (label: string, value: unknown) =>
        grantInputs({ place, key: label, label } satisfies Holder, resource)(ATTACHING, "spec", value);
    const { namespaces = findHidden(allowedListeners) } = toProperties(allowedListeners);
    return [
        ...toList(listeners).flatMap((listener) => {
            const { hostname = "any host" } = toProperties(listener);
            const hidden = typeof listener === "string" ? listener : findHidden(hostname);
            return grant(
                hidden ? "a host" : toText(hostname),
                hidden ?? describeListener(toProperties(listener), own),
            );
        }),
        ...(namespaces === undefined
            ? []
            : grant("any host", findHidden(namespaces) ?? { what: "listener sets", own, namespaces })),
    ];
};
