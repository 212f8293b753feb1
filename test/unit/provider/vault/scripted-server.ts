/** Serves scripted answers on loopback in place of Vault or AWS, and records the calls. */
import { once } from "node:events";
import { createServer as createPlainServer, type IncomingMessage, type ServerResponse } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo, Server } from "node:net";
import { devNull } from "node:os";
import { buffer } from "node:stream/consumers";
import { afterAll, beforeAll, beforeEach } from "@jest/globals";
import { createNodeCertificate } from "../../../../cli/vault/snapshot/drill/certificate";
import { useEnvironment } from "../../cleanup";

export interface Call {
    /** The method and path, as in "POST sys/init", or the operation of an AWS API. */
    readonly line: string;
    readonly headers: IncomingMessage["headers"];
    readonly token: unknown;
    readonly body: Readonly<Record<string, unknown>>;
    readonly bytes: Buffer;
}

export class Reply {
    constructor(
        readonly status: number,
        readonly body: object,
    ) {}
}

/** A bare body has the status 200. Without an answer, a GET finds nothing and any other call succeeds. */
type Answer = Reply | Buffer | Readonly<Record<string, unknown>> | undefined;
export type Script = Readonly<Record<string, Answer | ((call: Call) => Answer)>>;

export const refuse = (status: number, ...errors: string[]): Reply => new Reply(status, { errors });

/** Gives the answers in turn, and then repeats the last. */
export function answerInTurn(...answers: Answer[]): () => Answer {
    return () => (answers.length > 1 ? answers.shift() : answers[0]);
}

export class ScriptedServer {
    target = { address: "", caCertificatePem: "" };
    /** Serves the same script without TLS. */
    plainAddress = "";
    /** A plain address beyond loopback. Requests for it arrive here too, because this server is the HTTP proxy. */
    readonly exposedAddress = "http://vault.invalid:8200";
    script: Script = {};
    /** The calls whose body arrived whole. */
    calls: Call[] = [];

    answer(script: Script): void {
        this.script = { ...this.script, ...script };
    }

    listCalls(pattern = /./): string[] {
        return this.calls.map(({ line }) => line).filter((line) => pattern.test(line));
    }

    listBodies(line: string): Call["body"][] {
        return this.calls.filter((call) => call.line === line).map(({ body }) => body);
    }

    /** Lists the calls that change Vault, apart from signing in and out. */
    listWrites(): string[] {
        return this.listCalls(/^(POST|DELETE) (?!.*(login|revoke-self)$)/);
    }

    async serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
        const { method = "", url = "", headers } = request;
        const bytes = await buffer(request);
        const operation =
            headers["x-amz-target"]?.toString().split(".")[1] ??
            /(?:^|&)Action=(\w+)/.exec(bytes.toString())?.[1];
        const line = operation ?? `${method} ${url.replace(/^(http:\/\/[^/]+)?\/(v1\/)?|\?.*/g, "")}`;
        const body = bytes.indexOf("{") === 0 ? (JSON.parse(bytes.toString()) as Call["body"]) : {};
        const call = { line, headers, token: headers["x-vault-token"], body, bytes };
        this.calls.push(call);
        const entry = this.script[line];
        const answer =
            (typeof entry === "function" ? entry(call) : entry) ?? (method === "GET" ? refuse(404) : {});
        const reply = answer instanceof Reply ? answer : new Reply(200, answer);
        response.statusCode = reply.status;
        response.end(Buffer.isBuffer(reply.body) ? reply.body : JSON.stringify(reply.body));
    }
}

/** Starts a server for a test file. Each test begins with an empty script, and with AWS clients pointed at it. */
export function useScriptedServer(): ScriptedServer {
    const scripted = new ScriptedServer();
    const setVariable = useEnvironment();
    const { certificatePem: cert, privateKeyPem: key } = createNodeCertificate(new Date());
    const handle = (request: IncomingMessage, response: ServerResponse): void => {
        scripted.serve(request, response).catch(() => response.destroy());
    };
    const [secure, plain] = [createServer({ cert, key }, handle), createPlainServer(handle)];
    beforeAll(async () => {
        scripted.target = { address: `https://${await listen(secure)}`, caCertificatePem: cert };
        scripted.plainAddress = `http://${await listen(plain)}`;
    });
    beforeEach(() => {
        scripted.script = {};
        scripted.calls = [];
        for (const name of Object.keys(process.env))
            if (/^(AWS|VAULT|BAO)_/.test(name)) setVariable(name, undefined);
        const variables = {
            http_proxy: scripted.plainAddress,
            no_proxy: "localhost",
            AWS_ENDPOINT_URL: scripted.plainAddress,
            AWS_EC2_METADATA_SERVICE_ENDPOINT: scripted.plainAddress,
            AWS_EC2_METADATA_DISABLED: "true",
            AWS_CONFIG_FILE: devNull,
            AWS_SHARED_CREDENTIALS_FILE: devNull,
            AWS_ACCESS_KEY_ID: "test",
            AWS_SECRET_ACCESS_KEY: "test",
            AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED: "true",
        };
        for (const [name, value] of Object.entries(variables)) setVariable(name, value);
    });
    afterAll(() => {
        for (const server of [secure, plain]) server.close().closeAllConnections();
    });
    return scripted;
}

async function listen(server: Server): Promise<string> {
    await once(server.listen(0, "127.0.0.1"), "listening");
    return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}
