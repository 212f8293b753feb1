/** Provides a CA certificate at once, for tests in which it does not matter which. */
import { X509Certificate } from "node:crypto";
import { rootCertificates } from "node:tls";

const isValidTomorrow = (pem: string): boolean =>
    Date.parse(new X509Certificate(pem).validTo) > Date.now() + 86_400_000;

export const ANY_CA = new X509Certificate(rootCertificates.find(isValidTomorrow) ?? "").toString();
