/** Points every AWS client of a test at a loopback server whose answers the test gives. */
import { createServer, type IncomingMessage } from "node:http";
import { devNull } from "node:os";
import { text } from "node:stream/consumers";
import { afterEach, beforeEach } from "@jest/globals";
import { listen } from "../../../../emulators/shared/listening";
import { useEnvironment } from "../../cleanup";

export interface AwsReply {
    readonly status?: number;
    readonly headers?: Readonly<Record<string, string>>;
    readonly body: string;
}

interface FakeAws {
    url: string;
    /** The bodies of the running test's requests. */
    requests: string[];
    respond: (body: string, request: IncomingMessage) => AwsReply;
    /** Changes one of the variables that point at this server, for the running test. */
    readonly setVariable: ReturnType<typeof useEnvironment>;
}

export const ACCESS_DENIED: AwsReply = { status: 400, body: '{"__type":"AccessDeniedException"}' };

/** An answer in the XML of IAM or STS. EC2's has no element for the result. */
export function toXmlReply(action: string, content: string): AwsReply {
    const result = action.startsWith("Describe") ? content : `<${action}Result>${content}</${action}Result>`;
    return { body: `<${action}Response>${result}</${action}Response>` };
}

export function toXmlError(status: number, code: string): AwsReply {
    return { status, body: `<ErrorResponse><Error><Code>${code}</Code></Error></ErrorResponse>` };
}

/** Call it at the top of a test file. */
export function useFakeAws(): FakeAws {
    const setVariable = useEnvironment();
    const aws: FakeAws = { url: "", requests: [], respond: () => ACCESS_DENIED, setVariable };
    let stop: () => Promise<void>;
    beforeEach(async () => {
        const server = createServer((request, response) => {
            void text(request).then((requestBody) => {
                aws.requests.push(requestBody);
                const { status = 200, headers, body } = aws.respond(requestBody, request);
                response.writeHead(status, headers).end(body);
            });
        });
        const { port, close } = await listen(server);
        stop = close;
        Object.assign(aws, { url: `http://127.0.0.1:${port}`, requests: [], respond: () => ACCESS_DENIED });
        for (const name of Object.keys(process.env))
            if (name.startsWith("AWS_")) setVariable(name, undefined);
        const variables = {
            AWS_ENDPOINT_URL: aws.url,
            AWS_EC2_METADATA_SERVICE_ENDPOINT: aws.url,
            AWS_EC2_METADATA_DISABLED: "true",
            AWS_CONFIG_FILE: devNull,
            AWS_SHARED_CREDENTIALS_FILE: devNull,
            AWS_REGION: "eu-west-3",
            AWS_ACCESS_KEY_ID: "testing",
            AWS_SECRET_ACCESS_KEY: "testing",
            AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED: "true",
        };
        for (const [name, value] of Object.entries(variables)) setVariable(name, value);
    });
    afterEach(() => stop());
    return aws;
}
