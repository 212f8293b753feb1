/** Pairs the arguments of TrustBundle that decide whom pods trust with their deployed values. */
import { CA_BUNDLE, type ListSettings } from "../../shared/access/gains";
import { readFlag, readNames, readPairs, readPatterns } from "../../shared/access/setting-values";
import type { BundleSettings } from "./schema";

const ROOTS = { ...CA_BUNDLE, may: "issue certificates that pods trust" };
const PUBLIC = { read: readFlag, so: "pods trust every public CA" };
const NAMES = { read: readPatterns(), so: "more namespaces trust the roots" };
const LABELS = { read: readPairs(), lifted: "more namespaces trust the roots" };
/** Pods find the roots by namespace, ConfigMap and key, so each must keep one of its deployed values. */
const PLACE = {
    read: readNames,
    fix: "declare the new place beside the old one, if need be in a second TrustBundle, and remove the old one once no pod mounts it",
};
const SELECTOR = "spec.target.namespaceSelector";

export function compareBundle(args: BundleSettings): ListSettings {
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
        ["namespaces", read("bundle", `${SELECTOR}.matchExpressions.0.values`), args.namespaces, PLACE],
        ["configMapName", read("bundle", "metadata.name"), args.configMapName, PLACE],
        ["key", read("bundle", "spec.target.configMap.key"), args.key, PLACE],
        ["pkcs12Key", read("bundle", "spec.target.additionalFormats.pkcs12.key"), args.pkcs12Key, PLACE],
    ];
}
