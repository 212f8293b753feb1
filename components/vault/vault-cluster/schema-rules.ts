/** Defines the rules that several parts of VaultCluster's schema use. */
import { knownEntries, refuseIf } from "../../shared/arguments/rules";

export const noDuplicates = refuseIf<readonly unknown[] | Readonly<Record<string, unknown>>>(
    (items) => new Set(knownEntries(items).map(([, item]) => item)).size < knownEntries(items).length,
    "",
    "Contains a duplicate. List each only once.",
);
