/** Checks the arguments of VaultMonitoring, and reads when the certificates, lists and AppRole secret ids expire. */
import { decodeCertificates } from "../../../provider/pki/x509/file-formats";
import { findLowest } from "../../../provider/pki/x509/issuance";
import { parseCertificate, tryParseCertificate } from "../../../provider/pki/x509/parsed-certificate";
import { parseRevocationList } from "../../../provider/pki/x509/revocation-list";
import { throwIfFailures } from "../../../provider/shared/invalid-args";
import type { CheckFailure } from "../../../provider/engine/resource";
import { splitCertificates } from "../../../provider/vault/initialization/administrators";
import { validateAlertRuleArgs, validateObjectLabels, PROMETHEUS_LABEL } from "../../kubernetes/alerts";
import { isDeferred } from "../../shared/arguments/type-guards";
import type { Expiry } from "./alerts";
import type { VaultMonitoringArgs } from "./args";

type ExpiringArgs = Readonly<
    Partial<Record<"certificates" | "revocationLists" | "secretIds", Readonly<Record<string, unknown>>>>
>;
type Expiries = Readonly<Record<keyof ExpiringArgs, readonly Expiry[]>>;

/** @throws PortcullisError `InvalidInput` that lists every invalid argument, except unresolved Pulumi outputs */
export function checkPlainArgs(name: string, args: VaultMonitoringArgs): void {
    const { namespace, clusterName = name, selector, nodes, alerts = {}, dashboardLabels = {} } = args;
    const failures = [
        ...validateNames(name, clusterName),
        ...validateNamespace(namespace),
        ...validateSelector(selector),
        ...([1, 3, 5, 7].includes(nodes) ? [] : [{ property: "nodes", reason: "Give 1, 3, 5 or 7." }]),
        ...validateAlertRuleArgs(alerts),
        ...validateObjectLabels("dashboardLabels", dashboardLabels),
        ...parseExpiries(args).failures,
    ];
    throwIfFailures("VaultMonitoring", name, failures);
}

/** @throws PortcullisError `InvalidInput` that lists every certificate and time that cannot be parsed */
export function readExpiries(name: string, resolvedArgs: ExpiringArgs): Expiries {
    const { failures, ...expiries } = parseExpiries(resolvedArgs);
    throwIfFailures("VaultMonitoring", name, failures);
    return expiries;
}

/** Parses the expiry times. Skips unresolved Pulumi outputs, and entries without a value. */
function parseExpiries(args: ExpiringArgs): Expiries & { readonly failures: readonly CheckFailure[] } {
    const failures: CheckFailure[] = [];
    const parseArgument = (
        property: keyof ExpiringArgs,
        readExpiry: (text: string) => Date | undefined,
        reason: string,
    ) =>
        Object.entries(args[property] ?? {}).flatMap(([name, value]): readonly Expiry[] => {
            if (value === undefined || value === null || isDeferred(value)) return [];
            const expiresAt = typeof value === "string" ? readExpiry(value) : undefined;
            if (expiresAt !== undefined) return [{ name, expiresAt }];
            failures.push({ property: `${property}["${name}"]`, reason });
            return [];
        });
    return {
        certificates: parseArgument(
            "certificates",
            readNotAfter,
            "Cannot read a PEM certificate. Give the certificate's text.",
        ),
        revocationLists: parseArgument(
            "revocationLists",
            readNextUpdate,
            "Cannot read a revocation list. Give its PEM text, or the base64 of its file.",
        ),
        secretIds: parseArgument(
            "secretIds",
            parseTime,
            'Invalid time. Give `secretIdEnd` of the AppRole, for example "2027-03-01T12:00:00Z".',
        ),
        failures,
    };
}

function readNotAfter(pem: string): Date | undefined {
    try {
        // A PKCS#7 file has its certificates in any order.
        const first =
            splitCertificates(pem).slice(0, 1).find(tryParseCertificate) ??
            findLowest(decodeCertificates(pem), "certificates");
        return parseCertificate(first).notAfter;
    } catch {
        return undefined;
    }
}

function readNextUpdate(content: string): Date | undefined {
    try {
        return parseRevocationList(content, "revocationLists").nextUpdate;
    } catch {
        return undefined;
    }
}

function parseTime(text: string): Date | undefined {
    const time = new Date(text);
    return Number.isNaN(time.getTime()) ? undefined : time;
}

/** Checks both names, which appear in Kubernetes object names. `clusterName` also appears in Prometheus templates. */
function validateNames(name: string, clusterName: string): readonly CheckFailure[] {
    const failures: CheckFailure[] = [];
    if (!/^[a-z0-9](?:[a-z0-9-]{0,50}[a-z0-9])?$/.test(name)) {
        const reason =
            "Invalid name for Kubernetes objects. Use at most 52 lower-case letters, digits and hyphens.";
        failures.push({ property: "name", reason });
    }
    if (!/^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$/.test(clusterName)) {
        const reason = "Give letters, digits, dots, hyphens and underscores.";
        failures.push({ property: "clusterName", reason });
    }
    return failures;
}

function validateNamespace(namespace: string): readonly CheckFailure[] {
    if (/^[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$/.test(namespace)) return [];
    const reason = "Invalid namespace. Use at most 63 lower-case letters, digits and hyphens.";
    return [{ property: "namespace", reason }];
}

function validateSelector(selector: VaultMonitoringArgs["selector"]): readonly CheckFailure[] {
    if (Object.keys(selector).length === 0) {
        const reason =
            'Must not be empty: it would then match every Vault server in Prometheus. Give a label of this cluster\'s nodes, for example { job: "vault" }.';
        return [{ property: "selector", reason }];
    }
    return Object.entries(selector).flatMap(([label, value]: readonly [string, unknown]) => {
        const property = `selector["${label}"]`;
        if (!PROMETHEUS_LABEL.test(label))
            return [{ property, reason: "Invalid Prometheus label. Use letters, digits and underscores." }];
        if (typeof value !== "string") return [{ property, reason: "Give its value as a plain string." }];
        return [];
    });
}
