/** Pairs the arguments of TrustBundle that decide whom pods trust with their deployed values. */
import type { ListRows, Rule } from "../../shared/access/gains";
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
