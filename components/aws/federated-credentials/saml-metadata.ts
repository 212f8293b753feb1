/** Validates a SAML identity provider's metadata for IAM, and adds the previous keys during a key rotation. */
import { hash, X509Certificate } from "node:crypto";
import type * as Xml from "@xmldom/xmldom";
import type { Document, Element } from "@xmldom/xmldom";
import { nameArgument } from "../../../provider/shared/text/naming";

const METADATA_NS = "urn:oasis:names:tc:SAML:2.0:metadata";
const SIGNATURE_NS = "http://www.w3.org/2000/09/xmldsig#";
/** IAM's limits for a metadata document, in characters. */
const [MIN_LENGTH, MAX_LENGTH] = [1_000, 10_000_000];
const LENGTH_PROBLEM = `AWS accepts ${MIN_LENGTH} to ${MAX_LENGTH} characters. Use the whole document.`;

interface SigningKey {
    readonly descriptor: Element;
    readonly certificates: readonly X509Certificate[];
}

interface Metadata {
    readonly document: Document;
    readonly entityId: string;
    readonly provider: Element;
    readonly keys: readonly SigningKey[];
}

/**
 * Normalizes metadata for IAM. Removes leading white space (including the byte order mark in Microsoft's files), any
 * declaration of an encoding other than UTF-8, and PEM markers around pasted certificates.
 */
export function cleanMetadata(text: string): string {
    return text
        .trimStart()
        .replace(/^(<\?xml[^>]{0,100}?)\s{1,100}encoding=(["'])(?!utf-8\2)[^"'>]*\2/i, "$1")
        .replaceAll(/(?:(?<!\s)\s+)?-----(?:BEGIN|END) CERTIFICATE-----\s*/g, "");
}

/**
 * Returns why the metadata is invalid, or undefined if it is valid. Expired certificates and a past `validUntil` are
 * accepted, because refusing them would block every deployment of the stack.
 */
export function findMetadataProblem(text: string): string | undefined {
    if (text.length > MAX_LENGTH) return LENGTH_PROBLEM;
    const metadata = parseMetadata(text);
    if (typeof metadata === "string") return metadata;
    return cleanMetadata(text).length < MIN_LENGTH ? LENGTH_PROBLEM : undefined;
}

/** What decides whose assertions AWS accepts, and the document's dates in ISO 8601. */
export interface MetadataSummary {
    readonly entityId: string;
    /** `keyId` is the SHA-256 of the public key (SPKI) in hex, so it stays the same if only the certificate is renewed. */
    readonly certificates: readonly { readonly keyId: string; readonly notAfter: string }[];
    readonly validUntil: string | undefined;
}

/** Returns undefined if the metadata is invalid. */
export function summarizeMetadata(text: string): MetadataSummary | undefined {
    const metadata = parseMetadata(text);
    if (typeof metadata === "string") return undefined;
    const { document, entityId, keys } = metadata;
    const validUntil = new Date(document.documentElement?.getAttribute("validUntil") ?? "");
    return {
        entityId,
        certificates: keys
            .flatMap(({ certificates }) => certificates)
            .map(({ publicKey, validTo }) => ({
                keyId: hash("sha256", publicKey.export({ type: "spki", format: "der" })),
                notAfter: new Date(validTo).toISOString(),
            })),
        validUntil: Number.isNaN(validUntil.getTime()) ? undefined : validUntil.toISOString(),
    };
}

/** Returns why the previous metadata cannot be merged into the current one, or undefined if it can. */
export function findFormerMetadataProblem(text: string, previousText: string): string | undefined {
    const [current, previous] = [parseMetadata(text), parseMetadata(previousText)];
    if (typeof previous === "string") return previous;
    if (typeof current === "string" || current.entityId === previous.entityId) return undefined;
    return `This is the metadata of another identity provider (entityID). Use earlier metadata of the provider in ${nameArgument("saml.metadata")}.`;
}

/**
 * Adds the previous metadata's signing keys. Expired keys are added too, because AWS accepts them and the provider may
 * still use them. Removes the document's signature, because the change invalidates it.
 */
export function withFormerKeys(text: string, previousText: string): string {
    const [current, previous] = [parseMetadata(text), parseMetadata(previousText)];
    const clean = cleanMetadata(text);
    if (typeof current === "string" || typeof previous === "string") return clean;
    const trusted = new Set(current.keys.flatMap(listFingerprints));
    const added = previous.keys.filter((key) => listFingerprints(key).some((hash) => !trusted.has(hash)));
    if (added.length === 0) return clean;
    const { document, provider, keys } = current;
    for (const signature of findChildren(document.documentElement, SIGNATURE_NS, "Signature")) {
        signature.parentNode?.removeChild(signature);
    }
    // The schema requires the keys to be adjacent, before the provider's other elements.
    const nodeAfterKeys = keys.at(-1)?.descriptor.nextSibling ?? null;
    for (const { descriptor } of added)
        provider.insertBefore(document.importNode(descriptor, true), nodeAfterKeys);
    return new (loadXml().XMLSerializer)().serializeToString(document);
}

function listFingerprints({ certificates }: SigningKey): readonly string[] {
    return certificates.map(({ fingerprint256 }) => fingerprint256);
}

/** Parses the metadata, or returns a message that says why it is invalid. */
function parseMetadata(text: string): Metadata | string {
    // Two replacement characters are a UTF-16 byte order mark that was decoded as UTF-8.
    if (/^\uFFFD{2}|\0/.test(text)) {
        return "The metadata is encoded in UTF-16, the default of Windows PowerShell. Save it in UTF-8, for example with `Out-File -Encoding utf8`.";
    }
    const document = parseXml(cleanMetadata(text));
    const root = document?.documentElement;
    if (document === undefined || !root) {
        return "Not valid XML. Use the text of the identity provider's metadata, not its URL or a file name.";
    }
    const entityId = root.getAttribute("entityID") ?? "";
    if (root.namespaceURI !== METADATA_NS || root.localName !== "EntityDescriptor" || entityId === "") {
        return "Not the metadata of a single SAML entity (EntityDescriptor). Download it from the identity provider.";
    }
    const [provider] = findChildren(root, METADATA_NS, "IDPSSODescriptor");
    if (provider === undefined) {
        return "Not the metadata of an identity provider (IDPSSODescriptor), but perhaps AWS's own. Download it from the identity provider.";
    }
    const keys = findChildren(provider, METADATA_NS, "KeyDescriptor")
        .filter((key) => ["", "signing"].includes(key.getAttribute("use") ?? ""))
        .map((descriptor) => ({ descriptor, certificates: readCertificates(descriptor) }));
    if (keys.every(({ certificates }) => certificates.length === 0)) {
        return "The metadata has no signing certificate, which AWS needs to verify the provider. Download the metadata again.";
    }
    return { document, entityId, provider, keys };
}

/** A program with OpenID Connect never loads the library. */
function loadXml(): typeof Xml {
    // The cast is safe: it is the module's own type.
    // oxlint-disable-next-line typescript/no-require-imports
    return require("@xmldom/xmldom") as typeof Xml;
}

function parseXml(text: string): Document | undefined {
    // Refuse entities, which could read local files or expand without limit.
    if (text === "" || /<!(?:DOCTYPE|ENTITY)/i.test(text)) return undefined;
    const { DOMParser, onWarningStopParsing } = loadXml();
    try {
        return new DOMParser({ onError: onWarningStopParsing }).parseFromString(text, "text/xml");
    } catch {
        return undefined;
    }
}

function readCertificates(key: Element): readonly X509Certificate[] {
    return Array.from(key.getElementsByTagNameNS(SIGNATURE_NS, "X509Certificate")).flatMap((element) => {
        try {
            return [new X509Certificate(Buffer.from(element.textContent ?? "", "base64"))];
        } catch {
            return [];
        }
    });
}

function findChildren(parent: Element | null, namespace: string, name: string): readonly Element[] {
    if (parent === null) return [];
    return Array.from(parent.getElementsByTagNameNS(namespace, name)).filter(
        (element) => element.parentNode === parent,
    );
}
