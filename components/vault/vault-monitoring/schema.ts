/** Defines the defaults and limits of VaultMonitoring's arguments. */
import { z } from "zod";
import { alertRuleFields, PROMETHEUS_LABEL, type AlertRuleArgs } from "../../kubernetes/alerts";
import { labelsField, namespaceField } from "../../kubernetes/api/fields";
import { isDnsLabel } from "../../kubernetes/api/names";
import { textField } from "../../shared/arguments/fields";
import { refuseIf } from "../../shared/arguments/rules";
import { allowNoValue, mapOf, schemaFor } from "../../shared/arguments/schema";
import type { VaultMonitoringArgs } from "./args";
import { parseTime, readNextUpdate, readNotAfter } from "./expiries";
import { nameArgument } from "../../../provider/shared/text/naming";

/** An entry that is null counts as omitted. */
function expiriesField(readExpiry: (text: string) => Date | undefined, reason: string) {
    const isReadable = (text: unknown): boolean =>
        text === null || (typeof text === "string" && readExpiry(text) !== undefined);
    return z.record(z.string(), z.unknown().refine(isReadable, reason));
}

const selectorField = mapOf(
    textField(PROMETHEUS_LABEL, "Invalid Prometheus label. Use letters, digits and underscores."),
    z.string("Give its value as a plain string."),
).check(
    refuseIf(
        (selector) => Object.keys(selector).length === 0,
        "",
        'Must not be empty: it would then match every Vault server in Prometheus. Give a label of this cluster\'s nodes, for example { job: "vault" }.',
    ),
);

export function createMonitoringSchema(name: string) {
    return schemaFor<VaultMonitoringArgs>()
        .fields({
            namespace: namespaceField,
            // It appears in the names of Kubernetes objects, and in Prometheus templates.
            clusterName: textField(
                /^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$/,
                "Give letters, digits, dots, hyphens and underscores.",
            ).default(name),
            selector: selectorField,
            nodes: z.int("Give a whole number.").min(1, "Give at least 1."),
            alerts: schemaFor<AlertRuleArgs>().fields(alertRuleFields).prefault({}),
            dashboardLabels: labelsField.default({ grafana_dashboard: "1" }),
            certificates: allowNoValue(
                expiriesField(readNotAfter, "Cannot read a PEM certificate. Give the certificate's text."),
            ).default({}),
            revocationLists: allowNoValue(
                expiriesField(
                    readNextUpdate,
                    "Cannot read a CRL. Give its PEM text, or the base64 of its file.",
                ),
            ).default({}),
            secretIds: allowNoValue(
                expiriesField(
                    parseTime,
                    `Invalid time. Give ${nameArgument("secretIdEnd")} of the AppRole, for example "2027-03-01T12:00:00Z".`,
                ),
            ).default({}),
        })
        .check(
            refuseIf(
                () => !isDnsLabel(name) || name.length > 52,
                "name",
                "Invalid name for Kubernetes objects. Use at most 52 lower-case letters, digits and hyphens.",
            ),
        );
}
