import { beforeAll, describe, expect, test } from "@jest/globals";
import { Refusal } from "../../../../../../emulators/aws/sts/refusals";
import { readAssertion } from "../../../../../../emulators/aws/sts/saml/assertion";
import { readMetadata } from "../../../../../../emulators/aws/sts/saml/metadata";
import { extractSignedAssertion } from "../../../../../../emulators/aws/sts/saml/signature";
import {
    makeSamlProvider,
    signOf,
    type SamlIdentityProvider,
    type Signed,
} from "../../../../../support/aws/sign-in/saml-responses";

const BAD_SIGNATURE = "Response signature invalid";
const UNSIGNED = "Response (with optional signature) must contain an assertion with a mandatory signature";
const ONE = "Invalid SAMLResponse: it must have exactly one unencrypted assertion";
const MALFORMED = "Invalid SAMLResponse: it must be well-formed XML with no DOCTYPE";

let provider: SamlIdentityProvider;
let stranger: SamlIdentityProvider;

beforeAll(async () => {
    provider = await makeSamlProvider();
    stranger = await makeSamlProvider(provider.entityId);
    // Keys of RSA take their time on a busy machine.
}, 60_000);

const base64 = (text: string) => Buffer.from(text).toString("base64");

/** Who is signed in by the response, or why nobody is. */
function subjectOf(response: string, takesResponses = true): string {
    try {
        return readAssertion(
            extractSignedAssertion(response, readMetadata(provider.metadata), takesResponses),
        ).subject;
    } catch (error) {
        if (error instanceof Refusal) return error.message.replace(/ \(Service: .*/, "");
        throw error;
    }
}

const draft = () => provider.draft({ roles: [] });
const signed = (what?: Signed) => provider.sign(draft(), what);

/** An element of the text with all that is in it. */
function element(text: string, name: string): string {
    return new RegExp(`<${name}[ >].*</${name}>`, "s").exec(text)?.[0] ?? "";
}

/** The signed assertion stays in the document, and another is put where one is looked for. */
function wrapped(hide: (forged: string, original: string) => string): string {
    const text = signed();
    const original = element(text, "saml:Assertion");
    const forged = original
        .replace(/<ds:Signature.*<\/ds:Signature>/s, "")
        .replace(/ ID="[^"]+"/, ' ID="_forged"')
        .replaceAll("alice", "mallory");
    return text.replace(original, () => hide(forged, original));
}

describe("who has signed in", () => {
    test.each<[string, () => string]>([
        ["a signed assertion", () => signed()],
        ["a signed response", () => signed("response")],
        ["both signed", () => provider.sign(signed(), "response")],
        [
            "a comment around its elements",
            () => signed().replace("<saml:Subject>", "<!-- x --><saml:Subject>"),
        ],
    ])("is known by %s", (_, make) => {
        expect(subjectOf(base64(make()))).toBe("alice");
    });

    test("is not known by a signed response alone, unless that is to do", () => {
        expect(subjectOf(base64(signed("response")), false)).toBe(UNSIGNED);
        expect(subjectOf(base64(signed("assertion")), false)).toBe("alice");
    });

    test.each([
        { signatureAlgorithm: "http://www.w3.org/2000/09/xmldsig#rsa-sha1" },
        { digestAlgorithm: "http://www.w3.org/2000/09/xmldsig#sha1" },
    ])("is not known by %j", (algorithm) => {
        const text = signOf(provider.privateKey, provider.certificate, draft(), "assertion", algorithm);
        expect(subjectOf(base64(text))).toBe(BAD_SIGNATURE);
    });

    test("is read from what was signed, not from what was put beside it", () => {
        const extended = signed().replace("</ds:Signature>", "<ds:Object>mallory</ds:Object></ds:Signature>");
        const read = extractSignedAssertion(base64(extended), readMetadata(provider.metadata), false);
        expect(read.textContent).toContain("alice");
        expect(read.textContent).not.toContain("mallory");
    });

    test("is the whole name, where a comment cuts it", () => {
        const text = provider.sign(provider.draft({ roles: [], subject: "alice.evil" }));
        expect(subjectOf(base64(text.replace(/alice\.evil/g, "alice<!-- -->.evil")))).toBe("alice.evil");
    });

    test.each<[string, () => string, string]>([
        ["no signature", draft, UNSIGNED],
        [
            "a signature that was taken out",
            () => signed().replace(/<ds:Signature.*<\/ds:Signature>/s, ""),
            UNSIGNED,
        ],
        ["another name", () => signed().replaceAll("alice", "mallory"), BAD_SIGNATURE],
        [
            "another name in a signed response",
            () => signed("response").replaceAll("alice", "mallory"),
            BAD_SIGNATURE,
        ],
        [
            "the signature of its assertion at the response",
            () => {
                const text = signed();
                const signature = element(text, "ds:Signature");
                return text
                    .replace(signature, "")
                    .replace("<samlp:Status>", () => `${signature}<samlp:Status>`);
            },
            BAD_SIGNATURE,
        ],
        [
            "a good signature inside, and a bad one of the whole",
            () => provider.sign(signed(), "response").replace(/Destination="[^"]*"/, ""),
            BAD_SIGNATURE,
        ],
        ["a foreign key, which it names itself", () => stranger.sign(draft()), BAD_SIGNATURE],
        [
            "another issuer",
            () => provider.sign(provider.draft({ roles: [], issuer: "https://other.example" })),
            "Issuer not present in specified provider",
        ],
        ["two assertions", () => wrapped((forged, original) => forged + original), ONE],
        ["two assertions, the forged one last", () => wrapped((forged, original) => original + forged), ONE],
        [
            "its signed assertion wrapped into a forged one",
            () =>
                wrapped((forged, original) =>
                    forged.replace("</saml:Assertion>", `${original}</saml:Assertion>`),
                ),
            ONE,
        ],
        [
            "its signed assertion hidden in the signature of a forged one",
            () =>
                wrapped((forged, original) => {
                    const signature = element(original, "ds:Signature");
                    const hidden = `<ds:Object>${original.replace(signature, "")}</ds:Object></ds:Signature>`;
                    return forged.replace(
                        "<saml:Subject>",
                        () => `${signature.replace("</ds:Signature>", hidden)}<saml:Subject>`,
                    );
                }),
            ONE,
        ],
        [
            "its signed assertion renamed and kept aside",
            () =>
                wrapped((forged, original) => {
                    const signature = element(original, "ds:Signature");
                    const aside = original.replace(signature, "").replaceAll("saml:Assertion", "saml:Advice");
                    return forged.replace("<saml:Subject>", () => `${signature}<saml:Subject>`) + aside;
                }),
            BAD_SIGNATURE,
        ],
        [
            "an ID that another element has too",
            () =>
                signed().replace(
                    /ID="([^"]+)"(.*)<saml:AttributeStatement>/s,
                    (_all, id: string, between: string) =>
                        `ID="${id}"${between}<saml:AttributeStatement ID="${/:Assertion ID="([^"]+)/.exec(between)?.[1] ?? ""}">`,
                ),
            BAD_SIGNATURE,
        ],
        ["a document type", () => `<!DOCTYPE x [<!ENTITY a "b">]>${signed()}`, MALFORMED],
        ["an entity of its own", () => signed().replace("alice", "&a;"), MALFORMED],
        ["an element without its end", () => signed().replace("</saml:Subject>", ""), MALFORMED],
        [
            "no root of its kind",
            () =>
                element(signed(), "saml:Assertion").replace(
                    / /,
                    ' xmlns:saml="urn:oasis:names:tc:SAML:2.0:assertion" ',
                ),
            "Invalid SAMLResponse: it is not a SAML 2.0 Response",
        ],
        [
            "the word that nobody signed in",
            () => signed().replace("status:Success", "status:Responder"),
            "The identity provider (IdP) reported that authentication failed.",
        ],
    ])("is nobody with %s", (_, make, why) => {
        expect(subjectOf(base64(make()))).toBe(why);
    });
});
