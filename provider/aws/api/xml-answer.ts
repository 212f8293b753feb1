/** Reads the body of an XML answer for an SDK client, which would take an empty one or a proxy's page for an empty list. */
import type { Readable } from "node:stream";
import { readBody } from "../../shared/https/send-request";

export async function collectXml(stream: Readable): Promise<Buffer> {
    const body = await readBody(stream);
    if (/<\/\w*Response>/.test(body.toString())) return body;
    throw Object.assign(new Error("The answer is not AWS's."), { name: "UnexpectedAnswer" });
}
