/** Defines the calls that the AWS mock's handlers receive, and helpers that build and edit their responses. */
import type { IncomingHttpHeaders } from "node:http";
import { z } from "zod";

export interface AwsCall {
    /** The service name in the signature, such as "autoscaling". Empty if the call is not signed. */
    readonly service: string;
    /** For example, "CreateListener". For S3 and other REST APIs, the HTTP method. */
    readonly action: string;
    readonly accessKeyId: string;
    /** The region in the signature. Absent if the call is not signed. */
    readonly region?: string | undefined;
    /** The path, including the query string. */
    readonly path: string;
    /** The parameters of a Query API call, such as `{ "Tag.1.Key": "Name" }`. */
    readonly form: Form;
    readonly body: Buffer;
}

type JsonObject = Record<string, unknown>;
export type Form = Readonly<Record<string, string>>;

export interface AwsResponse {
    readonly status: number;
    readonly headers: IncomingHttpHeaders;
    readonly body: Buffer;
}

/**
 * Passes the call to the next handler, and finally to moto, the underlying AWS mock. If given, `form` replaces the
 * call's parameters, which invalidates its signature.
 */
type Next = (form?: Form) => Promise<AwsResponse>;

export type Handler = (call: AwsCall, next: Next) => AwsResponse | Promise<AwsResponse>;

/** Handlers by `<service>:<action>`. The key `<service>:*` matches any action that has no key of its own. */
export type Handlers = Readonly<Record<string, Handler>>;

/** Builds a successful response of a Query API other than EC2. */
export function queryResponse({ action }: AwsCall, result = ""): AwsResponse {
    return xmlResponse(200, xmlElement(`${action}Response`, xmlElement(`${action}Result`, result)));
}

export function jsonResponse(value: object, status = 200): AwsResponse {
    const headers = { "content-type": "application/x-amz-json-1.1" };
    return { status, headers, body: Buffer.from(JSON.stringify(value)) };
}

/** Builds an error response in the format of the call's API. */
export function errorResponse(call: AwsCall, code: string, message: string, status = 400): AwsResponse {
    const error = xmlElement("Error", xmlElement("Code", code) + xmlElement("Message", message));
    if (call.service === "s3") return xmlResponse(status, error);
    if (call.service === "ec2")
        return xmlResponse(status, xmlElement("Response", xmlElement("Errors", error)));
    if ("Action" in call.form) return xmlResponse(status, xmlElement("ErrorResponse", error));
    return jsonResponse({ __type: code, message }, status);
}

/** Edits the body of a successful response. Returns an error response unchanged. */
export function editResponse(response: AwsResponse, edit: (text: string) => string): AwsResponse {
    return response.status === 200
        ? { ...response, body: Buffer.from(edit(response.body.toString())) }
        : response;
}

export function editJson(response: AwsResponse, edit: (body: JsonObject) => object): AwsResponse {
    const parse = (text: string) => z.record(z.string(), z.unknown()).parse(JSON.parse(text));
    return editResponse(response, (text) => JSON.stringify(edit(parse(text))));
}

/** Parses the parameters of a JSON API call. An empty body counts as `{}`. */
export function parseBody<T>({ body }: AwsCall, schema: z.ZodType<T>): T {
    return schema.parse(body.length === 0 ? {} : JSON.parse(body.toString()));
}

function xmlResponse(status: number, text: string): AwsResponse {
    return { status, headers: { "content-type": "text/xml" }, body: Buffer.from(text) };
}

/** Wraps already escaped XML in an element. Returns "" if `content` is undefined. */
export function xmlElement(name: string, content: string | undefined): string {
    return content === undefined ? "" : `<${name}>${content}</${name}>`;
}

export function escapeXml(text: string): string {
    return text.replace(/[&<>]/g, (character) => `&#${character.charCodeAt(0)};`);
}

export function findElementContent(text: string, name: string): string | undefined {
    return new RegExp(`<${name}>(.*?)</${name}>`, "s").exec(text)?.[1];
}

export function withoutElements(text: string, names: readonly string[]): string {
    return text.replace(new RegExp(`<(${names.join("|")})(?:>.*?</\\1>| ?/>)`, "gs"), "");
}
