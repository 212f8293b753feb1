/** Defines a request for AWS credentials, and derives the cache key from everything that affects the result. */
import { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex } from "@noble/hashes/utils.js";
import { canonicalJson } from "../../../provider/shared/canonical-json";

export interface SessionRequest {
    /** The identity provider's kind, URL, user, and any other setting that affects its response. */
    readonly provider: Readonly<Record<string, string | undefined>>;
    /** The role's ARN. */
    readonly role?: string | undefined;
    /** The ARN of the SAML provider in IAM. */
    readonly idp?: string | undefined;
    /** The requested session duration. Default: one hour, or less if the identity provider limits it. */
    readonly seconds?: number | undefined;
    /** The region of STS. Default: the user's preferred region, or else the default region of the role's partition. */
    readonly region?: string | undefined;
    /** The role session name, for OpenID Connect only. With SAML, the assertion supplies the name. */
    readonly sessionName?: string | undefined;
    /** A custom STS endpoint. */
    readonly endpoint?: string | undefined;
}

export interface SessionKey {
    /** The request as canonical JSON. It is stored in each cache file, and compared when the file is read. */
    readonly text: string;
    /** A hash of `text`, for file names. */
    readonly name: string;
}

export function toSessionKey(request: SessionRequest): SessionKey {
    const text = canonicalJson(request);
    // Hash in JavaScript: loading `node:crypto` takes longer, and would slow down every run of the command.
    return { text, name: bytesToHex(sha256(Buffer.from(text))).slice(0, 32) };
}
