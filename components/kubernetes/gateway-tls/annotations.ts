/** Builds and validates the cert-manager annotations of a Gateway, from which cert-manager creates certificates. */
import { CERT_MANAGER_GROUP, needsCommonName, type Issuer } from "../api/issuer";
import {
    allowsKey,
    formatKey,
    getRequiredKey,
    getSmallestKey,
    KEY_SPECS,
    type KeySpec,
} from "../api/private-keys";
import { suggestName } from "../../../provider/shared/text/suggest-name";
import type { CheckFailure } from "../../../provider/engine/resource";
import { checkAnnotationValue, findValueWarning } from "./checks/annotation-values";
import { chooseCommonName } from "./certificates";
import type { ServedHost } from "./listeners";
import { findTimingWarnings, validateCertificateTiming, type TimingArgs } from "./renewal";

type Annotations = Readonly<Record<string, string>>;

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

/** @param key without the "cert-manager.io/" prefix */
export function readAnnotation(annotations: Annotations, key: string): string | undefined {
    // Pulumi omits an entry that is null, which a program without types may pass.
    return annotations[`${PREFIX}${key}`] ?? undefined;
}

export function formatAnnotationPath(key: string): string {
    return `annotations["${PREFIX}${key}"]`;
}

/** Returns the key that cert-manager generates for a Gateway with these annotations. */
export function readAnnotatedKey(annotations: Annotations): KeySpec {
    const size = Number(readAnnotation(annotations, "private-key-size")) || 0;
    return getSmallestKey(readAnnotation(annotations, "private-key-algorithm") ?? "RSA", size);
}

/** Completes the key in the user's annotations with what the issuer prefers or requires. */
export function resolveAnnotatedKey(annotations: Annotations, issuer: Issuer): KeySpec {
    const [key, required] = [readAnnotatedKey(annotations), getRequiredKey(issuer)];
    if (readAnnotation(annotations, "private-key-size") !== undefined) return key;
    if (readAnnotation(annotations, "private-key-algorithm") !== undefined)
        return required?.algorithm === key.algorithm ? required : key;
    const preferred = issuer.certificateDefaults?.keyAlgorithm;
    // A mere preference must not change a key that cert-manager may not replace.
    const isPinned = readAnnotation(annotations, "private-key-rotation-policy") === "Never";
    if (preferred !== undefined && !isPinned && allowsKey(issuer, KEY_SPECS[preferred]))
        return KEY_SPECS[preferred];
    return required ?? key;
}

/** Returns the annotations for the issuer's key and renewal percentage. The user's own take precedence. */
export function buildDefaultAnnotations(issuer: Issuer, annotations: Annotations): Annotations {
    const percentage = issuer.certificateDefaults?.renewBeforePercentage;
    const key = resolveAnnotatedKey(annotations, issuer);
    return {
        ...(percentage !== undefined &&
            annotations[RENEW_BEFORE] === undefined && { [RENEW_PERCENTAGE]: String(percentage) }),
        ...(formatKey(key) !== formatKey(readAnnotatedKey(annotations)) && {
            [`${PREFIX}private-key-algorithm`]: key.algorithm,
            ...(key.size !== undefined && { [`${PREFIX}private-key-size`]: String(key.size) }),
            [`${PREFIX}private-key-rotation-policy`]: "Always",
        }),
    };
}

/** Warns about annotations that have passed validation. */
export function findAnnotationWarnings(annotations: Annotations, issuer: Issuer): readonly CheckFailure[] {
    const valueWarnings = SUPPORTED_KEYS.flatMap((key) => {
        const value = readAnnotation(annotations, key);
        const reason = value && findValueWarning(key, value, issuer);
        return reason ? [{ property: formatAnnotationPath(key), reason }] : [];
    });
    return [
        ...valueWarnings,
        ...findTimingWarnings(readTiming(annotations), issuer).map(locateTimingFailure),
    ];
}

/** Returns the annotations that select the issuer, plus a common name if the issuer requires one. */
export function buildIssuerAnnotations(issuer: Issuer, listeners: readonly ServedHost[]): Annotations {
    const { kind, name, group = CERT_MANAGER_GROUP } = issuer;
    const managedListeners = listeners.filter(({ hasOwnCertificate }) => !hasOwnCertificate);
    const hasSingleCertificate = new Set(managedListeners.map(({ secretName }) => secretName)).size === 1;
    // cert-manager puts the common name into every certificate of the Gateway, so set it only for a single certificate.
    const commonName =
        hasSingleCertificate && needsCommonName(issuer)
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

/** Returns the issuer that a Gateway's annotations select, if any. */
export function readAnnotatedIssuer(annotations: Annotations): Issuer | undefined {
    const read = (key: string) => readAnnotation(annotations, key);
    const name = read("issuer") ?? read("cluster-issuer");
    const kind = read("issuer-kind") ?? (read("issuer") === undefined ? "ClusterIssuer" : "Issuer");
    return name === undefined ? undefined : { name, kind, group: read("issuer-group") };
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
            ? "With this annotation, cert-manager would create its own certificates for the secrets in `certificates`. Remove it."
            : "The component sets the issuer, and with two such annotations cert-manager issues nothing. Set `issuer` instead.";
    }
    if (declaresCertificates)
        return "cert-manager ignores this annotation when certificates are declared. Move the setting to `certificates`, which also replaces secretPerListener.";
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
    const timingFailures = validateCertificateTiming(readTiming(annotations), issuer, true).map(
        locateTimingFailure,
    );
    const invalidProperties = new Set(failures.map(({ property }) => property));
    return [...failures, ...timingFailures.filter(({ property }) => !invalidProperties.has(property))];
}

function readTiming(annotations: Annotations): TimingArgs {
    const percentage = readAnnotation(annotations, "renew-before-percentage");
    return {
        validity: readAnnotation(annotations, "duration"),
        renewBefore: readAnnotation(annotations, "renew-before"),
        renewBeforePercentage: percentage === undefined ? undefined : Number(percentage),
    };
}

function locateTimingFailure({ property, reason }: CheckFailure): CheckFailure {
    return { property: `annotations["${ANNOTATION_BY_ARGUMENT[property] ?? property}"]`, reason };
}

const ANNOTATION_BY_ARGUMENT: Readonly<Record<string, string>> = {
    validity: `${PREFIX}duration`,
    renewBefore: RENEW_BEFORE,
    renewBeforePercentage: RENEW_PERCENTAGE,
};
