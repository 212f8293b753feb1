/** An identity provider for tests: makes SAML responses as real ones do, and signs what it is told to. */
import { randomUUID } from "node:crypto";
import { SignedXml } from "xml-crypto";
import { currentAuthority, rsaKey } from "../../pki/certificates";

const ATTRIBUTES = "https://aws.amazon.com/SAML/Attributes/";
const PROTOCOL = "urn:oasis:names:tc:SAML:2.0:protocol";
const ASSERTION = "urn:oasis:names:tc:SAML:2.0:assertion";
export const SIGN_IN_URL = "https://signin.aws.amazon.com/saml";

export interface Claims {
    /** The values of the attribute `Role`: pairs of ARNs with a comma between. */
    readonly roles: readonly string[];
    readonly sessionName?: string | undefined;
    /** Further attributes of AWS by the last part of their names, as `SessionDuration`. */
    readonly attributes?: Readonly<Record<string, string>>;
    readonly subject?: string;
    /** The system's clock unless given. */
    readonly now?: Date;
    /** How long the assertion is good, in seconds; 60 unless given. */
    readonly lifetime?: number;
    /** Seconds until the provider's own session ends; never unless given. */
    readonly sessionEnd?: number;
    readonly recipient?: string;
    readonly audience?: string;
    readonly issuer?: string;
}

export type Signed = "assertion" | "response";

export interface SamlIdentityProvider {
    readonly entityId: string;
    /** What is registered with AWS. */
    readonly metadata: string;
    /** In PEM, for other programs that sign. */
    readonly privateKey: string;
    readonly certificate: string;
    /** A response as it is before anything of it is signed. */
    readonly draft: (claims: Claims) => string;
    /** Signs the assertion or the whole response in the text. */
    readonly sign: (text: string, what?: Signed) => string;
    /** A signed response in base64, as a provider posts it. */
    readonly respond: (claims: Claims, what?: Signed) => string;
}

function attribute(name: string, values: readonly string[]): string {
    const inner = values.map((value) => `<saml:AttributeValue>${value}</saml:AttributeValue>`).join("");
    return `<saml:Attribute Name="${ATTRIBUTES}${name}">${inner}</saml:Attribute>`;
}

function draftOf(entityId: string, claims: Claims): string {
    const { roles, subject = "alice", recipient = SIGN_IN_URL, audience = SIGN_IN_URL } = claims;
    const now = (claims.now ?? new Date()).getTime();
    const at = (seconds: number) => new Date(now + seconds * 1000).toISOString();
    const end = at(claims.lifetime ?? 60);
    const issuer = `<saml:Issuer>${claims.issuer ?? entityId}</saml:Issuer>`;
    const sessionEnd =
        claims.sessionEnd === undefined ? "" : ` SessionNotOnOrAfter="${at(claims.sessionEnd)}"`;
    const named = {
        RoleSessionName: "sessionName" in claims ? claims.sessionName : subject,
        ...claims.attributes,
    };
    const attributes = Object.entries(named).map(([name, value]) =>
        value === undefined ? "" : attribute(name, [value]),
    );
    return [
        `<samlp:Response xmlns:samlp="${PROTOCOL}" xmlns:saml="${ASSERTION}" ID="_${randomUUID()}" Version="2.0" `,
        `IssueInstant="${at(0)}" Destination="${recipient}">${issuer}`,
        `<samlp:Status><samlp:StatusCode Value="urn:oasis:names:tc:SAML:2.0:status:Success"/></samlp:Status>`,
        `<saml:Assertion ID="_${randomUUID()}" Version="2.0" IssueInstant="${at(0)}">${issuer}`,
        `<saml:Subject><saml:NameID Format="urn:oasis:names:tc:SAML:2.0:nameid-format:persistent">${subject}`,
        `</saml:NameID><saml:SubjectConfirmation Method="urn:oasis:names:tc:SAML:2.0:cm:bearer">`,
        `<saml:SubjectConfirmationData NotOnOrAfter="${end}" Recipient="${recipient}"/>`,
        `</saml:SubjectConfirmation></saml:Subject>`,
        `<saml:Conditions NotBefore="${at(0)}" NotOnOrAfter="${end}"><saml:AudienceRestriction>`,
        `<saml:Audience>${audience}</saml:Audience></saml:AudienceRestriction></saml:Conditions>`,
        `<saml:AuthnStatement AuthnInstant="${at(0)}"${sessionEnd}><saml:AuthnContext><saml:AuthnContextClassRef>`,
        `urn:oasis:names:tc:SAML:2.0:ac:classes:PasswordProtectedTransport`,
        `</saml:AuthnContextClassRef></saml:AuthnContext></saml:AuthnStatement><saml:AttributeStatement>`,
        attribute("Role", roles),
        ...attributes,
        `</saml:AttributeStatement></saml:Assertion></samlp:Response>`,
    ].join("");
}

export function signOf(
    privateKey: string,
    certificate: string,
    text: string,
    what: Signed,
    {
        signatureAlgorithm = "http://www.w3.org/2001/04/xmldsig-more#rsa-sha256",
        digestAlgorithm = "http://www.w3.org/2001/04/xmlenc#sha256",
    } = {},
): string {
    const element = what === "assertion" ? "Assertion" : "Response";
    const signer = new SignedXml({
        privateKey,
        publicCert: certificate,
        signatureAlgorithm,
        canonicalizationAlgorithm: "http://www.w3.org/2001/10/xml-exc-c14n#",
    });
    signer.addReference({
        xpath: `//*[local-name(.)='${element}']`,
        digestAlgorithm,
        transforms: [
            "http://www.w3.org/2000/09/xmldsig#enveloped-signature",
            "http://www.w3.org/2001/10/xml-exc-c14n#",
        ],
    });
    const issuer = `//*[local-name(.)='${element}']/*[local-name(.)='Issuer']`;
    signer.computeSignature(text, { prefix: "ds", location: { reference: issuer, action: "after" } });
    return signer.getSignedXml();
}

function metadataOf(entityId: string, certificate: string): string {
    const body = certificate.replace(/-----[A-Z ]+-----|\s/g, "");
    return [
        `<md:EntityDescriptor xmlns:md="urn:oasis:names:tc:SAML:2.0:metadata" entityID="${entityId}">`,
        `<md:IDPSSODescriptor protocolSupportEnumeration="${PROTOCOL}"><md:KeyDescriptor use="signing">`,
        `<ds:KeyInfo xmlns:ds="http://www.w3.org/2000/09/xmldsig#"><ds:X509Data><ds:X509Certificate>${body}`,
        `</ds:X509Certificate></ds:X509Data></ds:KeyInfo></md:KeyDescriptor>`,
        `<md:SingleSignOnService Binding="urn:oasis:names:tc:SAML:2.0:bindings:HTTP-POST" Location="${entityId}/sso"/>`,
        `</md:IDPSSODescriptor></md:EntityDescriptor>`,
    ].join("");
}

const keys: Promise<string>[] = [];
let providers = 0;

/** One of three in turn, since a key takes a fifth of a second to make. */
function nextKey(): Promise<string> {
    const index = providers++ % 3;
    return (keys[index] ??= rsaKey(2048));
}

/** A provider with other keys than the two before it. */
export async function makeSamlProvider(
    entityId = "https://login.example.com/realms/staff",
): Promise<SamlIdentityProvider> {
    const privateKey = await nextKey();
    const { certificatePem: certificate } = await currentAuthority("Test identity provider", {}, privateKey);
    const draft = (claims: Claims) => draftOf(entityId, claims);
    const sign = (text: string, what: Signed = "assertion") => signOf(privateKey, certificate, text, what);
    return {
        entityId,
        metadata: metadataOf(entityId, certificate),
        privateKey,
        certificate,
        draft,
        sign,
        respond: (claims, what) => Buffer.from(sign(draft(claims), what)).toString("base64"),
    };
}
