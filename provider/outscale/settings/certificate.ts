/** Loads and validates the client certificate and the endpoint's CA certificates that the OUTSCALE settings name. */
import { createPrivateKey, X509Certificate, type KeyObject } from "node:crypto";
import { isTokenUri, TOKEN_KEY_PROBLEM, TOKEN_KEY_REMEDY } from "../../pki/x509/keys";
import { decodeLeniently } from "../../shared/input/encoding";
import { readSettingFile } from "../../shared/settings/files";
import { rejectSetting } from "../../shared/settings/reject";
import type { NamedSetting } from "../../shared/settings/sources";
import type { ClientCertificate } from "../api/identity";
import type { Layer, PemSetting } from "./layers";
import type { SettingSources } from "./settings";
import { readSettingCertificates } from "../../pki/setting-certificates";
import { LIMITS } from "../../shared/input/limits";

const PRIVATE_KEY_BLOCK =
    /-----BEGIN (?:[A-Z]+ )*PRIVATE KEY-----[\s\S]*?-----END (?:[A-Z]+ )*PRIVATE KEY-----/;

/** Checks whether a layer (one source of settings) specifies a client certificate or its private key. */
export function hasCertificateSetting({ certificate, privateKey }: Layer): boolean {
    return [certificate, privateKey].some(({ file, base64 }) => file !== undefined || base64 !== undefined);
}

/** Loads the client certificate and its private key, which must both be set in the same source. */
export function loadClientCertificate(layer: Layer, sources: SettingSources): ClientCertificate {
    for (const { file, base64 } of [layer.privateKey, layer.certificate]) refuseTokenUri(file ?? base64);
    const certificate = readPemSetting(layer.certificate, layer.privateKey, sources);
    const privateKey = readPemSetting(layer.privateKey, layer.certificate, sources);
    const certificatePem = readSettingCertificates(certificate.name, certificate.value, "client");
    const privateKeyPem = `${PRIVATE_KEY_BLOCK.exec(privateKey.value)?.[0].replaceAll("\r", "") ?? ""}\n`;
    const leaf = new X509Certificate(certificatePem);
    const key = parseKey(privateKeyPem, privateKey);
    if (!leaf.checkPrivateKey(key)) {
        rejectSetting(
            privateKey.name,
            `The private key of ${privateKey.name} does not belong to the certificate of ${certificate.name}.`,
            "Use the key that the certificate was requested with. If the file contains a chain, put that certificate first.",
        );
    }
    return { certificatePem, privateKeyPem };
}

export function loadCaCertificates(caFile: NamedSetting, sources: SettingSources): string {
    return readSettingCertificates(caFile.name, readSettingFile(caFile, sources, LIMITS.pem), "trusted");
}

/** The error does not quote the URI, which may contain a PIN. */
function refuseTokenUri(setting: NamedSetting | undefined): void {
    if (setting === undefined || !isTokenUri(setting.value)) return;
    rejectSetting(setting.name, `${setting.name} is a PKCS#11 URI. ${TOKEN_KEY_PROBLEM}`, TOKEN_KEY_REMEDY);
}

/** Reads the certificate or the private key. The setting is required, because its counterpart is set. */
function readPemSetting(setting: PemSetting, counterpart: PemSetting, sources: SettingSources): NamedSetting {
    const { file, base64 } = setting;
    if (file !== undefined && base64 !== undefined) {
        rejectSetting(file.name, `${file.name} and ${base64.name} are both set.`, "Keep one of them.");
    }
    if (file !== undefined) return { name: file.name, value: readSettingFile(file, sources, LIMITS.pem) };
    if (base64 !== undefined) return { name: base64.name, value: decodeBase64(base64) };
    const counterpartName = (counterpart.file ?? counterpart.base64)?.name ?? counterpart.name;
    return rejectSetting(
        setting.name,
        `${counterpartName} is set, but ${setting.name} is not.`,
        "Set both in the same place: a certificate and its private key are never read from different places.",
    );
}

function decodeBase64({ name, value }: NamedSetting): string {
    const compact = value.replaceAll(/\s/g, "");
    if (!/^[A-Za-z0-9+/]+={0,2}$/.test(compact)) {
        rejectSetting(name, `${name} is not base64.`, "Encode the whole PEM file in base64.");
    }
    return decodeLeniently(Buffer.from(compact, "base64"));
}

function parseKey(pem: string, { name }: NamedSetting): KeyObject {
    try {
        return createPrivateKey(pem);
    } catch {
        // Node's error is dropped, so that no part of a private key can reach a log.
        if (pem.includes("ENCRYPTED")) {
            return rejectSetting(
                name,
                `The private key of ${name} is encrypted, and Portcullis cannot ask for its passphrase.`,
                "Decrypt it to a file that only you can read (`openssl pkey -in encrypted.pem -out key.pem`). To keep it off the disk, " +
                    "remove the settings of both files, and run " +
                    '`export OSC_X509_CLIENT_KEY_B64="$(openssl pkey -in encrypted.pem | base64)" OSC_X509_CLIENT_CERT=certificate.pem`.',
            );
        }
        return rejectSetting(
            name,
            `${name} contains no valid PEM private key.`,
            "Use a file with the lines from -----BEGIN PRIVATE KEY----- to -----END PRIVATE KEY-----, and real line breaks. " +
                "Convert DER with `openssl pkey -inform DER -in FILE -out key.pem`, and PKCS#12 with `openssl pkcs12 -in FILE -nocerts -nodes -out key.pem`.",
        );
    }
}
