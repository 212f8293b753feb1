/** Mocks the resources of @pulumi/tls with real keys, certificate requests and certificates. */
import { createPrivateKey, createPublicKey } from "node:crypto";
import { createCsr } from "../../../provider/pki/offline/create-csr";
import {
    computeKeyIdentifier,
    getIssuerKeyIdentifier,
    loadX509Library,
    signCertificate,
} from "../../../provider/pki/x509/certificates";
import { generatePrivateKey, KEY_ALGORITHMS } from "../../../provider/pki/x509/keys";
import { EXTENSION, parseCertificate } from "../../../provider/pki/x509/parsed-certificate";
import { readRequest } from "../../../provider/pki/x509/request";
import { asList, asProperties, asText, type Properties } from "../values";
import type { ComputedOutputs, MockedResource } from "./mocked-resource";
import { HOUR_MS } from "../../../provider/shared/duration";

/** A key of a kind that this package does not support, such as Ed25519, gets no outputs, nor does what it signs. */
export async function computeTlsOutputs({ type, name, inputs }: MockedResource): Promise<ComputedOutputs> {
    const [key, requestPem, caKey, caPem] = [
        inputs.privateKeyPem,
        inputs.certRequestPem,
        inputs.caPrivateKeyPem,
        inputs.caCertPem,
    ].map((value) => (asText(value)?.startsWith("-----BEGIN") === true ? asText(value) : undefined));
    if (type.endsWith(":PrivateKey")) return createKey(inputs);
    if (type.endsWith(":CertRequest") && key)
        return { certRequestPem: await createRequest(name, inputs, key) };
    if (type.endsWith(":SelfSignedCert") && key)
        return issue(inputs, await createRequest(name, inputs, key), key);
    if (type.endsWith(":LocallySignedCert") && requestPem && caKey && caPem)
        return issue(inputs, requestPem, caKey, caPem);
    return {};
}

async function createKey({ algorithm, rsaBits = 2048, ecdsaCurve }: Properties): Promise<ComputedOutputs> {
    const wanted = algorithm === "RSA" ? `RSA-${String(rsaBits)}` : `EC-${String(ecdsaCurve)}`;
    const supported = KEY_ALGORITHMS.find((known) => known === wanted);
    if (supported === undefined) return {};
    const privateKeyPem = await generatePrivateKey(supported);
    const publicKeyPem = createPublicKey(privateKeyPem).export({ type: "spki", format: "pem" });
    return { privateKeyPem, privateKeyPemPkcs8: privateKeyPem, publicKeyPem };
}

function createRequest(name: string, inputs: Properties, key: string): Promise<string> {
    const { commonName, organization, country } = asProperties(inputs.subject);
    const subject = {
        commonName: asText(commonName) ?? name,
        organization: asText(organization),
        country: asText(country),
    };
    const dnsNames = asList(inputs.dnsNames).map(String);
    const ipAddresses = asList(inputs.ipAddresses).map(String);
    const names = dnsNames.length + ipAddresses.length > 0 ? { dnsNames, ipAddresses } : undefined;
    // `issue` copies only the names from a request, so its tier does not matter.
    return createCsr({ subject, tier: "server", names }, key);
}

/** Signs a request. Without `caPem`, the certificate is self-signed. */
async function issue(inputs: Properties, requestPem: string, caKey: string, caPem?: string) {
    const library = await loadX509Library();
    const { KeyUsageFlags, ExtendedKeyUsage } = library;
    const { publicKey, subject, extensions } = readRequest(requestPem);
    const authority = caPem === undefined ? undefined : parseCertificate(caPem);
    const pickAllowed = <T>(byUse: Readonly<Record<string, T>>): T[] =>
        asList(inputs.allowedUses).flatMap((use) => byUse[String(use)] ?? []);
    const usages = pickAllowed({
        digital_signature: KeyUsageFlags.digitalSignature,
        key_encipherment: KeyUsageFlags.keyEncipherment,
        cert_signing: KeyUsageFlags.keyCertSign,
        crl_signing: KeyUsageFlags.cRLSign,
    }).reduce((all: number, flag) => all | flag, 0);
    const purposes = pickAllowed({
        server_auth: ExtendedKeyUsage.serverAuth,
        client_auth: ExtendedKeyUsage.clientAuth,
    });
    const names = extensions.get(EXTENSION.subjectAltName);
    const pathLength = typeof inputs.maxPathLength === "number" ? inputs.maxPathLength : undefined;
    const keyId = computeKeyIdentifier(publicKey);
    const notBefore = new Date();
    const notAfter = new Date(notBefore.getTime() + Number(inputs.validityPeriodHours) * HOUR_MS);
    const certPem = await signCertificate(library, createPrivateKey(caKey), {
        subject: new library.Name(subject),
        issuer: new library.Name(authority?.subject ?? subject),
        publicKey,
        notBefore,
        notAfter,
        extensions: [
            new library.BasicConstraintsExtension(inputs.isCaCertificate === true, pathLength, true),
            new library.SubjectKeyIdentifierExtension(keyId),
            new library.AuthorityKeyIdentifierExtension(
                authority ? getIssuerKeyIdentifier(authority) : keyId,
            ),
            ...(usages === 0 ? [] : [new library.KeyUsagesExtension(usages, true)]),
            ...(purposes.length === 0 ? [] : [new library.ExtendedKeyUsageExtension(purposes)]),
            ...(names ? [new library.Extension(EXTENSION.subjectAltName, false, names.value)] : []),
        ],
    });
    return { certPem, validityStartTime: notBefore.toISOString(), validityEndTime: notAfter.toISOString() };
}
