/** Pairs the arguments of TrustBundle that decide whom pods trust with their deployed values. */
import type { ListRows, ReadChild, Rule } from "../../shared/access/gains";
import { relyOnAuthorities, type Reliance } from "../../shared/access/swaps";
import { readAuthorities, readFlag, readPairs, readPatterns } from "../../shared/access/unchecked-arguments";
import type { BundleSettings } from "./schema";

const ROOTS: Rule = [readAuthorities, { may: "issue certificates that pods trust" }];
const PUBLIC: Rule = [readFlag, { so: "pods trust every public CA" }];
const NAMES: Rule = [readPatterns(), { so: "more namespaces trust the roots" }];
const LABELS: Rule = [readPairs(), { lifted: "more namespaces trust the roots" }];
const SELECTOR = "spec.target.namespaceSelector";

export function compareBundle(args: BundleSettings): ListRows {
    return (read) => [
        ["roots", read("bundle", "spec.sources.0.inLine"), args.roots, ROOTS],
        [
            "includePublicRoots",
            read("bundle", "spec.sources.1.useDefaultCAs"),
            args.includePublicRoots,
            PUBLIC,
        ],
        ["namespaces", read("bundle", `${SELECTOR}.matchExpressions.0.values`), args.namespaces, NAMES],
        ["namespaceLabels", read("bundle", `${SELECTOR}.matchLabels`), args.namespaceLabels, LABELS],
    ];
}

/** Pods find the roots by namespace, ConfigMap and key, so each must keep one of its deployed values. */
export function listBundleReliances(args: BundleSettings, read: ReadChild): Reliance[] {
    const places = [
        ["namespaces", `${SELECTOR}.matchExpressions.0.values`, args.namespaces],
        ["configMapName", "metadata.name", args.configMapName],
        ["key", "spec.target.configMap.key", args.key],
    ] as const;
    const readNames = (names: unknown) => ({ value: [names ?? []].flat().map(String) });
    const fix =
        "declare the new place beside the old one, if need be in a second TrustBundle, and remove the old one once no pod mounts it";
    return [
        relyOnAuthorities("roots", read("bundle", "spec.sources.0.inLine"), args.roots),
        ...places.flatMap(([argument, path, planned]) => {
            const child = read("bundle", path);
            const last = child && { ...readNames(child.deployed), isSecret: child.wasSecret };
            return planned === undefined ? [] : { argument, last, planned, read: readNames, fix };
        }),
    ];
}
