/** Checks the arguments of TrustBundle, and reports all faults at once. */
import type { CheckFailure } from "../../../provider/engine/resource";
import { collectFailures, throwIfFailures } from "../../../provider/shared/invalid-args";
import { isDeferred } from "../../shared/arguments/type-guards";
import { validateObjectLabels } from "../alerts";
import { isDnsLabel, isLabelValue, isSubdomain } from "../api/names";
import { DEFAULT_KEY, type TrustBundleArgs } from "./args";
import { parseRoots } from "./roots";

/** @throws PortcullisError `InvalidInput` that lists every invalid argument, except unresolved Pulumi outputs */
export function checkKnownArgs(name: string, args: TrustBundleArgs, now: Date): void {
    const { roots, configMapName = name, key = DEFAULT_KEY, pkcs12Key, namespaceLabels = {} } = args;
    throwIfFailures("TrustBundle", name, [
        ...(isDeferred(roots) ? [] : collectFailures(() => parseRoots(roots, now))),
        ...validateName(configMapName),
        ...validateKey("key", key),
        ...(pkcs12Key === key
            ? [
                  {
                      property: "pkcs12Key",
                      reason: 'The PEM file has this key. Use another, such as "truststore.p12".',
                  },
              ]
            : validateKey("pkcs12Key", pkcs12Key)),
        ...validateNamespaces(args.namespaces),
        ...validateObjectLabels("namespaceLabels", namespaceLabels),
    ]);
}

function validateName(configMapName: string): readonly CheckFailure[] {
    // trust-manager also puts the name into a label of each ConfigMap.
    if (isSubdomain(configMapName) && isLabelValue(configMapName)) return [];
    const reason =
        "Invalid name for a Bundle. Use at most 63 lower-case letters, digits, hyphens and dots. It defaults to the component's name.";
    return [{ property: "configMapName", reason }];
}

/** The API server accepts a Bundle with an invalid key, and trust-manager then fails to write the ConfigMaps. */
function validateKey(property: string, key: string | undefined): readonly CheckFailure[] {
    if (key === undefined || (/^[\w.-]{1,253}$/.test(key) && key !== "." && !key.startsWith(".."))) return [];
    const reason =
        "Invalid key for a ConfigMap. Use a file name of letters, digits, hyphens, dots and underscores.";
    return [{ property, reason }];
}

function validateNamespaces(namespaces: unknown): readonly CheckFailure[] {
    if (namespaces === undefined || isDeferred(namespaces)) return [];
    if (!Array.isArray(namespaces) || namespaces.length === 0) {
        const reason = "Give a list of at least one namespace, or leave it out for all namespaces.";
        return [{ property: "namespaces", reason }];
    }
    return namespaces.flatMap((namespace: unknown, index) => {
        if (isDeferred(namespace) || (typeof namespace === "string" && isDnsLabel(namespace))) return [];
        const reason = "Invalid namespace. Use at most 63 lower-case letters, digits and hyphens.";
        return [{ property: `namespaces[${index}]`, reason }];
    });
}
