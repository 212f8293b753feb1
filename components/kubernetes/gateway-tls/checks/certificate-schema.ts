/** Defines the limits of a Gateway's certificates, and of the references to their issuers. */
import { z } from "zod";
import { integerField, textField } from "../../../shared/arguments/fields";
import { NO_VALUE } from "../../../../provider/engine/resource";
import { rule } from "../../../shared/arguments/rules";
import { schemaFor } from "../../../shared/arguments/schema";
import { durationField } from "../../api/fields";
import { CERT_MANAGER_GROUP } from "../../api/issuer";
import { isSubdomain } from "../../api/names";
import { keyBitsRule } from "../../api/private-keys";
import type { CertificateArgs, CertificateDefaultsArgs, IssuerArgs, IssuerLimitsArgs } from "../args";
import { hostNamesField } from "./fields";
import { nameArgument, spellArgument } from "../../../../provider/shared/text/naming";

/** Source: RFC 5280, appendix A.1, ub-common-name. */
export const MAX_COMMON_NAME_BYTES = 64;

const lifetimeField = durationField("90d");
const percentageField = integerField(1, 99, "Use a whole number from 1 to 99, such as 33.");
const limitsSchema = schemaFor<IssuerLimitsArgs>()
    .fields({
        domains: z.array(z.string({ error: ({ input }) => (input === undefined ? NO_VALUE : undefined) })),
        leafLifetime: lifetimeField,
        shortestLifetime: lifetimeField,
    })
    .check(keyBitsRule);
const defaultsSchema = schemaFor<CertificateDefaultsArgs>().fields({
    renewBeforePercentage: percentageField,
});

export const issuerSchema = schemaFor<IssuerArgs>()
    .fields({
        name: textField(isSubdomain, "Invalid issuer name. Use the name of an Issuer or ClusterIssuer."),
        group: textField(
            (group) => isSubdomain(group) && group.includes("."),
            'Invalid API group. Use a group such as "awspca.cert-manager.io", or remove it.',
        ),
        // An issuer of CertIssuers may lack any of these. The issuer enforces its limits itself.
        namespace: z.string(),
        limits: limitsSchema,
        certificateDefaults: defaultsSchema,
    })
    .check(
        rule((issuer, refuse) => {
            const { group = CERT_MANAGER_GROUP, kind } = issuer;
            if (group !== CERT_MANAGER_GROUP) {
                if (!/^[A-Z][A-Za-z0-9]*$/.test(kind))
                    refuse("kind", 'Invalid kind. Use a kind of that group, such as "AWSPCAClusterIssuer".');
            } else if (!["ClusterIssuer", "Issuer"].includes(kind)) {
                const reason = `cert-manager itself has no kind ${JSON.stringify(kind)}. Use "ClusterIssuer" or "Issuer", or set ${nameArgument("group")} to the API group of the kind.`;
                refuse("kind", reason);
            } else if (kind === "ClusterIssuer" && issuer.namespace !== undefined) {
                refuse("namespace", "A ClusterIssuer has no namespace. Remove it.");
            }
        }),
    );

/** The limits of the two durations depend on the issuer: see renewal.ts. */
export const certificateSchema = schemaFor<CertificateArgs>().fields({
    issuer: issuerSchema,
    dnsNames: hostNamesField,
    commonName: textField(
        (name) => Buffer.byteLength(name) <= MAX_COMMON_NAME_BYTES,
        `The common name has more than ${MAX_COMMON_NAME_BYTES} bytes. Remove it: clients only read ${spellArgument("dnsNames")}.`,
    ),
    validity: z.string(),
    renewBefore: z.string(),
    renewBeforePercentage: percentageField,
});
