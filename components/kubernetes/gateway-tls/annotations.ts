/** Builds and validates the cert-manager annotations of a Gateway, from which cert-manager creates certificates. */
import { CERT_MANAGER_GROUP, type Issuer } from "../api/issuer";
import { suggestName } from "../../../provider/shared/text/suggest-name";
import type { CheckFailure } from "../../../provider/engine/resource";
import { checkAnnotationValue } from "./checks/annotation-values";
import { chooseCommonName } from "./certificates";
import type { ServedHost } from "./listeners";
import { findEarlyRenewalWarnings, validateCertificateTiming } from "./renewal";

const PREFIX = "cert-manager.io/";

/** The annotations that cert-manager reads on a Gateway. Source: its pkg/controller/certificate-shim/helper.go. */
const SUPPORTED_KEYS = [
    "alt-names",
    "common-name",
    "duration",
    "email-sans",
    "ignore-tls-listeners",
    "ip-sans",
    "private-key-algorithm",
    "private-key-encoding",
    "private-key-rotation-policy",
    "private-key-size",
    "renew-before",
    "renew-before-percentage",
    "revision-history-limit",
    "secret-template",
    "subject-countries",
    "subject-localities",
    "subject-organizations",
    "subject-organizationalunits",
    "subject-postalcodes",
    "subject-provinces",
    "subject-serialnumber",
    "subject-streetaddresses",
    "usages",
];

/** The annotation that lists listeners for which cert-manager (1.21 or later) issues no certificate. */
export const IGNORE_LISTENERS_ANNOTATION = `${PREFIX}ignore-tls-listeners`;

export function parseIgnoredListeners(annotations: Readonly<Record<string, string>>): readonly string[] {
    const names = (annotations[IGNORE_LISTENERS_ANNOTATION] ?? "").split(",").map((name) => name.trim());
    return names.filter((name) => name !== "");
}

const RENEW_BEFORE = `${PREFIX}renew-before`;
const RENEW_PERCENTAGE = `${PREFIX}renew-before-percentage`;

/** Returns the annotation for the issuer's default renewal percentage, unless the user's annotations set renewal. */
export function buildRenewalAnnotations(
    percentage: number | undefined,
    annotations: Readonly<Record<string, string>>,
): Readonly<Record<string, string>> {
    const userSetsRenewal =
        annotations[RENEW_BEFORE] !== undefined || annotations[RENEW_PERCENTAGE] !== undefined;
    return percentage === undefined || userSetsRenewal ? {} : { [RENEW_PERCENTAGE]: String(percentage) };
}

export function findRenewalAnnotationWarnings(
    annotations: Readonly<Record<string, string>>,
    issuer: Issuer,
): readonly string[] {
    return findEarlyRenewalWarnings(`annotations["${RENEW_BEFORE}"]`, annotations[RENEW_BEFORE], issuer);
}

/** Returns the annotations that select the issuer, plus a common name if the issuer requires one. */
export function buildIssuerAnnotations(
    { kind, name, group = CERT_MANAGER_GROUP, certificateDefaults = {} }: Issuer,
    listeners: readonly ServedHost[],
): Readonly<Record<string, string>> {
    const managedListeners = listeners.filter(({ hasOwnCertificate }) => !hasOwnCertificate);
    const hasSingleCertificate = new Set(managedListeners.map(({ secretName }) => secretName)).size === 1;
    // cert-manager puts the common name into every certificate of the Gateway, so set it only for a single certificate.
    const commonName =
        hasSingleCertificate && certificateDefaults.commonName === true
            ? chooseCommonName(managedListeners.map(({ hostname }) => hostname))
            : undefined;
    const issuerReference: Readonly<Record<string, string>> =
        group === CERT_MANAGER_GROUP
            ? { [`${PREFIX}${kind === "Issuer" ? "issuer" : "cluster-issuer"}`]: name }
            : {
                  [`${PREFIX}issuer`]: name,
                  [`${PREFIX}issuer-kind`]: kind,
                  [`${PREFIX}issuer-group`]: group,
              };
    return { ...issuerReference, ...(commonName !== undefined && { [`${PREFIX}common-name`]: commonName }) };
}

/** Warns about annotations whose prefix looks like a misspelling of "cert-manager.io". */
export function findMisspeltPrefixWarnings(annotations: Readonly<Record<string, string>>): readonly string[] {
    return Object.keys(annotations).flatMap((key) => {
        const [prefix = "", ...nameParts] = key.split("/");
        if (
            nameParts.length === 0 ||
            prefix === CERT_MANAGER_GROUP ||
            suggestName(prefix, [CERT_MANAGER_GROUP]) === undefined
        )
            return [];
        return [
            `cert-manager does not read annotations["${key}"]. Did you mean "${PREFIX}${nameParts.join("/")}"?`,
        ];
    });
}

/** Validates the user's cert-manager annotations. If GatewayTls declares the Certificates, none is allowed. */
export function validateAnnotations(
    annotations: Readonly<Record<string, string>>,
    issuer: Issuer,
    declaresCertificates: boolean,
): readonly CheckFailure[] {
    const certManagerKeys = Object.keys(annotations).filter((key) => key.startsWith(PREFIX));
    const failures = certManagerKeys.flatMap((key) => {
        const reason = checkKey(key.slice(PREFIX.length), declaresCertificates);
        return reason === undefined ? [] : [{ property: `annotations["${key}"]`, reason }];
    });
    return declaresCertificates ? failures : [...failures, ...validateValues(annotations, issuer)];
}

function checkKey(key: string, declaresCertificates: boolean): string | undefined {
    if (["issuer", "cluster-issuer", "issuer-kind", "issuer-group"].includes(key)) {
        return declaresCertificates
            ? "With it, cert-manager would create its own certificates for the secrets in `certificates`. Remove it."
            : "The component sets the issuer, and with two such annotations cert-manager issues nothing. Set `issuer` instead.";
    }
    if (declaresCertificates)
        return "cert-manager ignores it when certificates are declared. Set it in `certificates`, which also replaces secretPerListener.";
    if (SUPPORTED_KEYS.includes(key)) return undefined;
    const suggestion = suggestName(key, SUPPORTED_KEYS);
    if (suggestion !== undefined)
        return `cert-manager reads no such annotation. Did you mean "${PREFIX}${suggestion}"?`;
    return `cert-manager silently ignores this annotation on a Gateway. For certificates, it reads ${SUPPORTED_KEYS.map((name) => `${PREFIX}${name}`).join(", ")}.`;
}

function validateValues(
    annotations: Readonly<Record<string, string>>,
    issuer: Issuer,
): readonly CheckFailure[] {
    const valuesByKey = Object.fromEntries(
        Object.keys(annotations).flatMap((key) => {
            const value = key.startsWith(PREFIX) && annotations[key];
            return typeof value === "string" ? [[key.slice(PREFIX.length), value] as const] : [];
        }),
    );
    const failures = Object.keys(valuesByKey).flatMap((key): readonly CheckFailure[] => {
        const reason = checkAnnotationValue(key, valuesByKey, issuer);
        return reason === undefined ? [] : [{ property: `annotations["${PREFIX}${key}"]`, reason }];
    });
    const percentage = valuesByKey["renew-before-percentage"];
    const timingArgs = {
        validity: valuesByKey.duration,
        renewBefore: valuesByKey["renew-before"],
        renewBeforePercentage: percentage === undefined ? undefined : Number(percentage),
    };
    // Without a duration annotation, cert-manager requests its default, so skip the issuer's maximum (`leafLifetime`).
    const { leafLifetime: _unused, ...otherLimits } = issuer.limits ?? {};
    const effectiveIssuer = valuesByKey.duration === undefined ? { ...issuer, limits: otherLimits } : issuer;
    const timingFailures = validateCertificateTiming(timingArgs, effectiveIssuer).map(
        ({ property, reason }) => ({
            property: `annotations["${ANNOTATION_BY_ARGUMENT[property] ?? property}"]`,
            reason,
        }),
    );
    const invalidProperties = new Set(failures.map(({ property }) => property));
    return [...failures, ...timingFailures.filter(({ property }) => !invalidProperties.has(property))];
}

const ANNOTATION_BY_ARGUMENT: Readonly<Record<string, string>> = {
    validity: `${PREFIX}duration`,
    renewBefore: RENEW_BEFORE,
    renewBeforePercentage: RENEW_PERCENTAGE,
};
