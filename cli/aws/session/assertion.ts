/** Reads the AWS roles and the issue time from a SAML response. It verifies nothing: AWS STS does that. */
import { parse } from "node-html-parser";
import { MAX_TAGS } from "../../../provider/shared/input/limits";
import { SignInFailed } from "../sign-in/failure";

export interface Assertion {
    /** The values of the SAML attribute that lists the user's roles. */
    readonly roles: readonly string[];
    /** Whether the assertion is encrypted, in which case only AWS can read its roles. */
    readonly isEncrypted: boolean;
    /** The time of issue, by the identity provider's clock. */
    readonly issued?: Date;
}

const ROLE_ATTRIBUTE = "https://aws.amazon.com/SAML/Attributes/Role";

/** Parses a base64-encoded SAML response. */
export function parseAssertion(response: string): Assertion {
    const xml = Buffer.from(response, "base64").toString();
    if (xml.split("<").length > MAX_TAGS)
        throw new SignInFailed(
            "answer",
            `The identity provider's SAML response has more than ${MAX_TAGS} tags.`,
            "Ask the identity provider's administrator to send fewer roles and attributes.",
        );
    const document = parse(xml);
    // Each identity provider picks different namespace prefixes, so match on local names.
    const elements = document.querySelectorAll("*");
    const findByName = (localName: string) =>
        elements.filter(({ rawTagName }) => rawTagName.replace(/^.*:/, "") === localName);
    const issued = new Date(findByName("Response")[0]?.getAttribute("IssueInstant") ?? "");
    return {
        roles: findByName("AttributeValue")
            .filter((value) => value.parentNode?.getAttribute("Name") === ROLE_ATTRIBUTE)
            .map((value) => value.text),
        isEncrypted: findByName("EncryptedAssertion").length > 0,
        ...(!Number.isNaN(issued.getTime()) && { issued }),
    };
}
