/** Defines the defaults and limits of TrustBundle's arguments. */
import { z } from "zod";
import { parsedText, textField } from "../../shared/arguments/fields";
import { refuseIf } from "../../shared/arguments/rules";
import { mapOf, schemaFor, type Settings } from "../../shared/arguments/schema";
import { INVALID_LABEL, namespaceField } from "../api/fields";
import { isLabelKey, isLabelValue, isSubdomain } from "../api/names";
import type { TrustBundleArgs } from "./args";
import { parseRoots } from "./roots";

export type BundleSettings = Settings<TrustBundleArgs, typeof createBundleSchema>;

/** The API server accepts a Bundle with an invalid key, and trust-manager then fails to write the ConfigMaps. */
const keyField = textField(
    /^(?!\.$|\.\.)[\w.-]{1,253}$/,
    "Invalid key for a ConfigMap. Use a file name of letters, digits, hyphens, dots and underscores.",
);

/** Unlike an object's label, a selector's must have a value: without it, more namespaces would match. */
const selectorField = mapOf(textField(isLabelKey, INVALID_LABEL), textField(isLabelValue, INVALID_LABEL));

export function createBundleSchema(name: string, now: Date) {
    return schemaFor<TrustBundleArgs>()
        .fields({
            roots: parsedText((roots) => parseRoots(roots, now)),
            key: keyField.default("ca.crt"),
            pkcs12Key: keyField,
            namespaces: z
                .array(namespaceField)
                .min(1, "Give a list of at least one namespace, or leave it out for all namespaces."),
            namespaceLabels: selectorField.default({}),
        })
        .check(
            refuseIf(
                // trust-manager also puts the name into a label of each ConfigMap.
                ({ configMapName = name }) => !isSubdomain(configMapName) || !isLabelValue(configMapName),
                "configMapName",
                "Invalid name for a Bundle. Use at most 63 lower-case letters, digits, hyphens and dots. It defaults to the component's name.",
            ),
            refuseIf(
                ({ key, pkcs12Key }) => pkcs12Key === key,
                "pkcs12Key",
                'The PEM file already uses this ConfigMap key. Use another, such as "truststore.p12".',
            ),
        );
}
