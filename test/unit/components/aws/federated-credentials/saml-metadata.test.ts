/** Metadata of SAML providers: what AWS would refuse, or nobody could sign in by, is found before. */
import { beforeAll, expect, test } from "@jest/globals";
import {
    cleanMetadata,
    findFormerMetadataProblem,
    findMetadataProblem,
    withFormerKeys,
} from "../../../../../components/aws/federated-credentials/saml-metadata";
import { readMetadata } from "../../../../../emulators/aws/sts/saml/metadata";
import { normalisePem } from "../../../../../provider/pki/x509/pem";
import { makeHolders, type Holders, type Pair } from "../../../../support/shared/holders";
import { keys, metadataOf } from "../../../../support/aws/sign-in/saml-metadata";

let holders: Holders;
beforeAll(async () => {
    holders = await makeHolders();
});

const a = () => holders.authorities.a;
const keyOf = ({ certificatePem }: Pair): string => certificatePem.replace(/-----[A-Z ]+-----|\s/g, "");
const SHORT =
    '<EntityDescriptor xmlns="urn:oasis:names:tc:SAML:2.0:metadata" entityID="x"><IDPSSODescriptor><KeyDescriptor><KeyInfo xmlns="http://www.w3.org/2000/09/xmldsig#"><X509Certificate>…</X509Certificate></KeyInfo></KeyDescriptor></IDPSSODescriptor></EntityDescriptor>';
const signature =
    '<ds:Signature xmlns:ds="http://www.w3.org/2000/09/xmldsig#"><ds:SignedInfo/></ds:Signature>';

test("is taken as providers write it", () => {
    expect(findMetadataProblem(metadataOf([a()]))).toBeUndefined();
    // As a file with a line end in front, and with a key that has no use of its own.
    expect(findMetadataProblem(`\n${metadataOf([], { inner: keys([a()], "") })}\n`)).toBeUndefined();
    // AWS does not look at the end of a certificate.
    expect(findMetadataProblem(metadataOf([holders.expired]))).toBeUndefined();
});

test.each<[string, () => string, RegExp]>([
    ["an address", () => "https://sso.example.org/realms/main/protocol/saml/descriptor", /Not valid XML/],
    ["half a document", () => metadataOf([a()]).slice(0, -20), /Not valid XML/],
    ["a document type", () => metadataOf([a()]).replace("?>", "?><!DOCTYPE x>"), /Not valid XML/],
    ["a page", () => "<html><body>Sign in</body></html>", /Not the metadata of a single SAML entity/],
    [
        "AWS's own",
        () => metadataOf([a()]).replaceAll("IDPSSO", "SPSSO"),
        /Not the metadata of an identity provider/,
    ],
    ["no key", () => metadataOf([]), /no signing certificate/],
    [
        "a key for encryption alone",
        () => metadataOf([], { inner: keys([a()], ' use="encryption"') }),
        /no signing certificate/,
    ],
    [
        "UTF-16 that was read as UTF-8",
        () => Buffer.from(`\uFEFF${metadataOf([a()])}`, "utf16le").toString("utf8"),
        /encoded in UTF-16/,
    ],
    ["too little", () => SHORT.replace("…", keyOf(a())), /AWS accepts 1000 to/],
])("%s is refused", (_title, make, fault) => {
    expect(findMetadataProblem(make())).toMatch(fault);
});

test("is accepted after its own end", () => {
    const past = metadataOf([a()], { attributes: ' validUntil="2020-01-01T00:00:00Z"' });
    expect(findMetadataProblem(past)).toBeUndefined();
});

test("reaches IAM as it takes it, however it was saved", () => {
    const clean = metadataOf([a()]);
    const pem = (text: string) =>
        text.replace(keyOf(a()), `\n-----BEGIN CERTIFICATE-----\n${keyOf(a())}\n-----END CERTIFICATE-----\n`);
    const declared = clean.replace('<?xml version="1.0"', '<?xml version="1.0" encoding="utf-16"');
    const compact = (text: string): string => text.replaceAll(/\s/g, "");
    for (const text of [clean, `\uFEFF${clean}`, `\n  ${clean}`, pem(clean), declared]) {
        expect(findMetadataProblem(text)).toBeUndefined();
        expect(cleanMetadata(text)).toMatch(/^</);
        expect(compact(cleanMetadata(text))).toBe(compact(clean));
    }
    expect(withFormerKeys(`\uFEFF${clean}`, clean)).toBe(clean);
});

test("is joined with the keys before, once each, those that have ended among them", () => {
    const [old, now] = [
        metadataOf([holders.expired, a(), holders.authorities.b]),
        metadataOf([a(), holders.alice]),
    ];
    const signed = now.replace("<md:IDPSSODescriptor", `${signature}<md:IDPSSODescriptor`);
    const joined = withFormerKeys(signed, old);
    expect(readMetadata(joined).certificates.map((pem) => normalisePem(pem))).toEqual(
        [a(), holders.alice, holders.expired, holders.authorities.b].map(
            ({ certificatePem }) => certificatePem,
        ),
    );
    expect(joined).not.toContain("SignedInfo");
    expect(joined.indexOf("</md:KeyDescriptor><md:SingleSignOnService")).toBeGreaterThan(0);
    expect(findMetadataProblem(joined)).toBeUndefined();
    expect(withFormerKeys(signed, metadataOf([a()]))).toBe(signed);
});

test("is joined with the same provider's alone", () => {
    const now = metadataOf([a()]);
    expect(findFormerMetadataProblem(now, metadataOf([holders.authorities.b]))).toBeUndefined();
    expect(findFormerMetadataProblem(now, metadataOf([a()], { entityId: "https://evil.example" }))).toMatch(
        /another identity provider /,
    );
    expect(findFormerMetadataProblem(now, "old.xml")).toMatch(/Not valid XML/);
});
