/** Tells which service a request of `status --live` is for, and builds each kind of failure in that service's format. */
import type { IncomingHttpHeaders, IncomingMessage } from "node:http";

export interface Call {
    /** The service in an AWS signature, or else "vault", "outscale" or "cloudhsm". */
    readonly service: string;
    /** The right that it needs: an action of AWS, a method and path of Vault, a call of OUTSCALE, or an HSM's command. */
    readonly name: string;
    /** The same for a repeated call, whatever its signature or token. */
    readonly key: string;
}

export interface Answer {
    readonly status: number;
    readonly headers?: IncomingHttpHeaders;
    readonly body: string | Buffer;
}

export type Failure = Answer | "reset" | "silence";

export function parseCall({ method = "", url = "", headers }: IncomingMessage, body: string): Call {
    if (url.startsWith("/v1/")) {
        // Without the body, so that a sign-in fails with every role that it tries.
        const name = `${method} ${url.slice(4)}`;
        return { service: "vault", name, key: name };
    }
    if (url === "/cloudhsm") return { service: "cloudhsm", name: body, key: body };
    if (url.startsWith("/api/v1/")) return { service: "outscale", name: url.slice(8), key: `${url} ${body}` };
    const [, service = ""] = /([^/]+)\/aws4_request/.exec(headers.authorization ?? "") ?? [];
    const action =
        headers["x-amz-target"]?.toString().split(".")[1] ??
        new URLSearchParams(body).get("Action") ??
        REST_ACTIONS.find(([path]) => path.test(url))?.[1] ??
        url;
    // The HSMs themselves have the name under which CloudHSM's API is signed.
    return {
        service: service === "cloudhsm" ? "cloudhsmv2" : service,
        name: `${service}:${action}`,
        key: `${action} ${url} ${body}`,
    };
}

const REST_ACTIONS = [
    [/\/functions\/[^/]+\/policy$/, "GetPolicy"],
    [/\/functions\/[^/]+$/, "GetFunction"],
    [/\?policy=?$/, "GetBucketPolicy"],
    [/list-type=2/, "ListBucket"],
    [/x-id=GetObject/, "GetObject"],
] as const;

type Refusals = readonly [denied: Answer, notFound: Answer, throttled: Answer, broken: Answer];

const json = (status: number, value: object, headers = {}): Answer => ({
    status,
    headers: { "content-type": "application/json", ...headers },
    body: JSON.stringify(value),
});
const page = (status: number): Answer => ({
    status,
    headers: { "content-type": "text/html" },
    body: "<html><body><p>Sign in to the proxy.</p></body></html>",
});

function listXmlRefusals(wrappers: readonly string[], codes: readonly [string, string, string]): Refusals {
    const refuse = (status: number, code: string): Answer => ({
        status,
        body: wrappers.reduceRight(
            (inner, name) => `<${name}>${inner}</${name}>`,
            `<Error><Code>${code}</Code><Message>No.</Message></Error>`,
        ),
    });
    return [
        refuse(403, codes[0]),
        refuse(404, codes[1]),
        refuse(400, codes[2]),
        refuse(500, "InternalError"),
    ];
}

function listRefusals({ service, name }: Call): Refusals {
    const vault = (status: number, ...errors: string[]) => json(status, { errors });
    const outscale = (status: number, Code: string, Type: string) =>
        json(status, { Errors: [{ Code, Type, Details: "" }], ResponseContext: { RequestId: "1" } });
    const hsm = (data: string) => json(200, { error_code: 1, data });
    const aws = (status: number, code: string) =>
        json(status, { __type: code }, { "x-amzn-errortype": code });
    switch (service) {
        case "vault":
            return [
                vault(403, "permission denied"),
                vault(404),
                vault(429, "rate limit"),
                vault(500, "internal"),
            ];
        case "outscale":
            return [
                outscale(403, "4", "AccessDenied"),
                outscale(404, "5000", "InvalidResource"),
                outscale(429, "6", "RequestLimitExceeded"),
                outscale(500, "2000", "InternalError"),
            ];
        case "cloudhsm":
            return [hsm("Not permitted"), hsm("Not found"), hsm("HSM is throttled"), hsm("Internal error")];
        case "iam":
        case "sts":
            return listXmlRefusals(["ErrorResponse"], ["AccessDenied", "NoSuchEntity", "Throttling"]);
        case "ec2":
            return listXmlRefusals(
                ["Response", "Errors"],
                ["UnauthorizedOperation", "InvalidGroup.NotFound", "RequestLimitExceeded"],
            );
        case "s3":
            return listXmlRefusals(
                [],
                ["AccessDenied", name === "s3:GetObject" ? "NoSuchKey" : "NoSuchBucket", "SlowDown"],
            );
        default:
            return [
                aws(400, "AccessDeniedException"),
                aws(404, service === "kms" ? "NotFoundException" : "ResourceNotFoundException"),
                aws(400, "ThrottlingException"),
                aws(500, "InternalFailure"),
            ];
    }
}

/** Returns the ways in which a call can fail, by their names. */
export function listFailures(call: Call): Readonly<Record<string, Failure>> {
    const [denied, notFound, throttled, broken] = listRefusals(call);
    return {
        denied,
        "not found": notFound,
        throttled,
        "a server error": broken,
        "a reset connection": "reset",
        "no answer": "silence",
        "an empty 200": { status: 200, body: "" },
        "a 200 without data": json(200, call.service === "cloudhsm" ? { error_code: 0, data: {} } : {}),
        "a proxy's page": page(200),
        "a proxy's 403": page(403),
        "a gateway's 404": json(404, { message: "Not Found" }),
    };
}
