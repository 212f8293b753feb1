/** Reads the hosts of a Gateway or a ListenerSet, and which namespaces may attach routes to each. */
import { grantInputs, type Holder, type Reader } from "../shared/grants/grant";
import { createFactKind } from "../shared/grants/kinds";
import { findHidden, toList, toProperties, toText, type Properties } from "../shared/grants/stack";
import { joinNames } from "../shared/text/join-names";

const GATEWAY = /^kubernetes:gateway\.networking\.(x-)?k8s\.io\/\w+:(Gateway|X?ListenerSet)$/;
const NAME_LABEL = "kubernetes.io/metadata.name";

/** Returns the requirements that a namespace must meet. A single list of values is taken apart, one for each value. */
function listSelections(selector: unknown): readonly (readonly string[])[] {
    const { matchLabels, matchExpressions } = toProperties(selector);
    const labels = Object.entries(toProperties(matchLabels)).map(([key, values]) => ({
        key,
        operator: "In",
        values,
    }));
    const terms = [...labels, ...toList(matchExpressions).map(toProperties)].map(
        ({ key, operator, values }) => ({
            start: operator === "In" ? `${toText(key)}=` : `${toText(key)} ${toText(operator)} `,
            values: toList(values).map(toText).sort(),
        }),
    );
    const [first] = terms;
    if (terms.length === 1 && first?.start.endsWith("=") === true)
        return first.values.map((value) => [first.start + value]);
    return [terms.map(({ start, values }) => (start + values.join("|")).trim()).sort()];
}

function formatSelection(requirements: readonly string[]): string {
    if (requirements.length === 0) return "all namespaces";
    const text = joinNames(requirements);
    const isName = requirements.length === 1 && text.startsWith(`${NAME_LABEL}=`);
    return isName ? `the namespace ${text.slice(NAME_LABEL.length + 1)}` : `namespaces with ${text}`;
}

function listAttaching(value: unknown) {
    const { what, place, own, namespaces, defaultFrom } = toProperties(value);
    const { from = defaultFrom, selector } = toProperties(namespaces);
    const selectors = new Map([
        ["All", {}],
        ["Same", { matchLabels: { [NAME_LABEL]: own } }],
        ["Selector", selector],
    ]);
    return (selectors.has(toText(from)) ? listSelections(selectors.get(toText(from))) : []).map(
        (requirements) => ({
            requirements,
            scope: toText(what) + toText(place),
            how: `${toText(what)} from ${formatSelection(requirements)}${toText(place)}`,
        }),
    );
}

const ATTACHING = createFactKind(
    listAttaching,
    (wide, narrow) =>
        wide.scope === narrow.scope && wide.requirements.every((each) => narrow.requirements.includes(each)),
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
                hidden ? `host ${hidden}` : toText(hostname),
                hidden ?? describeListener(toProperties(listener), own),
            );
        }),
        ...(namespaces === undefined
            ? []
            : grant("any host", findHidden(namespaces) ?? { what: "listener sets", own, namespaces })),
    ];
};
