/** Computes the OSC4-HMAC-SHA256 signature of an OUTSCALE API request. AWS's signers only know the prefix AWS4. */
import { createHmac, hash } from "node:crypto";

export interface SignatureInput {
    /** The full URL. The host is signed as it appears in the `Host` header: with the port, unless that is 443. */
    readonly url: string;
    /** The exact bytes sent, as UTF-8. */
    readonly body: string;
    /** The request's timestamp. OUTSCALE refuses a call if this is more than 5 minutes off. */
    readonly date: Date;
    readonly accessKey: string;
    readonly secretKey: string;
    readonly region: string;
}

const ALGORITHM = "OSC4-HMAC-SHA256";
const CONTENT_TYPE = "application/json; charset=utf-8";
const SIGNED_HEADERS = "content-type;host;x-osc-date";

/**
 * Returns the headers that authenticate the request.
 * Source: https://docs.outscale.com/en/userguide/About-Signatures-of-API-Requests.html
 */
export function buildSignedHeaders(input: SignatureInput): Readonly<Record<string, string>> {
    const { host, pathname } = new URL(input.url);
    const date = formatBasicTimestamp(input.date);
    const day = date.slice(0, 8);
    const canonicalRequest = [
        "POST",
        pathname,
        "", // no query string
        `content-type:${CONTENT_TYPE}`,
        `host:${host}`,
        `x-osc-date:${date}`,
        "",
        SIGNED_HEADERS,
        hash("sha256", input.body),
    ].join("\n");
    const scope = `${day}/${input.region}/api/osc4_request`;
    const stringToSign = [ALGORITHM, date, scope, hash("sha256", canonicalRequest)].join("\n");
    const secret: Buffer = Buffer.from(`OSC4${input.secretKey}`);
    const signingKey = [day, input.region, "api", "osc4_request"].reduce(hmac, secret);
    const signature = hmac(signingKey, stringToSign).toString("hex");
    return {
        "Content-Type": CONTENT_TYPE,
        Host: host,
        "X-Osc-Date": date,
        Authorization: `${ALGORITHM} Credential=${input.accessKey}/${scope}, SignedHeaders=${SIGNED_HEADERS}, Signature=${signature}`,
    };
}

/** Formats a date in ISO 8601's basic format, in UTC and whole seconds: `20260131T235959Z`. */
function formatBasicTimestamp(date: Date): string {
    return `${date.toISOString().slice(0, 19).replaceAll(/[-:]/g, "")}Z`;
}

function hmac(key: Buffer, text: string): Buffer {
    return createHmac("sha256", key).update(text).digest();
}
