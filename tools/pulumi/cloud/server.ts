/**
 * Serves as much of Pulumi Cloud's protocol as the CLI needs, on loopback. As Pulumi's documents say of the service, a
 * stack's export shows an update only once it has finished or was cancelled. Source: apitype of Pulumi's SDK.
 */
import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import { buffer } from "node:stream/consumers";
import { gunzipSync } from "node:zlib";
import { z } from "zod";
import { applyJournal, deploymentSchema, entrySchema, type Deployment, type JournalEntry } from "./journal";

export interface CloudBackend {
    /** The variables that lead the CLI here. */
    readonly environment: Readonly<Record<string, string>>;
    stop(): Promise<void>;
}

interface CloudStack {
    readonly names: Readonly<Record<"orgName" | "projectName" | "stackName", string>>;
    version: number;
    deployment: Deployment;
    /** The journal of the running update. A preview has none. */
    journal?: JournalEntry[] | undefined;
}

class HttpError extends Error {
    constructor(
        public readonly code: number,
        message: string,
    ) {
        super(message);
    }
}

const ORGANIZATION = "example";
const EMPTY: Deployment = { manifest: { time: new Date(0).toISOString(), magic: "", version: "" } };
const ACCOUNT_ANSWERS: Readonly<Record<string, object>> = {
    user: { id: "1", githubLogin: "tester", organizations: [{ githubLogin: ORGANIZATION }] },
    "user/organizations/default": { gitHubLogin: ORGANIZATION },
    capabilities: {
        capabilities: [{ capability: "batch-encrypt" }, { capability: "begin-update", version: 1 }],
    },
};
const beginSchema = z.object({
    updateKind: z.string(),
    program: z.object({ options: z.object({ dryRun: z.boolean().optional() }) }),
});
const textsSchema = z.array(z.string());

export async function startCloudBackend(): Promise<CloudBackend> {
    const stacks = new Map<string, CloudStack>();
    const server = createServer((request, response) => {
        const send = (status: number, body: object) => response.writeHead(status).end(JSON.stringify(body));
        answer(stacks, request).then(
            (body) => send(200, body),
            (error: unknown) => {
                // The CLI would retry a 500.
                const code = error instanceof HttpError ? error.code : 400;
                send(code, { code, message: String(error) });
            },
        );
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    const { port } = z.object({ port: z.int() }).parse(server.address());
    return {
        environment: {
            PULUMI_BACKEND_URL: `http://127.0.0.1:${port}`,
            PULUMI_ACCESS_TOKEN: "loopback-token",
        },
        stop: () => server[Symbol.asyncDispose](),
    };
}

async function answer(stacks: Map<string, CloudStack>, request: IncomingMessage): Promise<object> {
    const body = await readBody(request);
    const path = new URL(request.url ?? "", "http://127.0.0.1").pathname.replace("/api/", "");
    const fixed = ACCOUNT_ANSWERS[path];
    if (fixed) return fixed;
    if (path === "user/stacks") return { stacks: [...stacks.values()].map(({ names }) => names) };
    const [area, orgName = "", projectName = "", stackName, ...rest] = path.split("/");
    if (area === "stacks" && stackName === undefined && request.method === "POST") {
        const names = { orgName, projectName, stackName: z.string().parse(body.stackName) };
        const key = Object.values(names).join("/");
        if (stacks.has(key)) throw new HttpError(409, "The stack already exists.");
        stacks.set(key, { names, version: 0, deployment: EMPTY });
        return {};
    }
    const stack = area === "stacks" && stacks.get([orgName, projectName, stackName].join("/"));
    if (!stack) throw new HttpError(404, `No such stack or route: ${path}`);
    const [route = "", id, action] = rest;
    return action === undefined || route === "decrypt"
        ? answerForStack(stack, route, body)
        : answerForUpdate(stack, id === "update", action, body);
}

type Body = Readonly<Record<string, unknown>>;

async function readBody(request: IncomingMessage): Promise<Body> {
    const bytes = await buffer(request);
    const text = String(request.headers["content-encoding"] === "gzip" ? gunzipSync(bytes) : bytes);
    return z.record(z.string(), z.unknown()).parse(JSON.parse(text || "{}"));
}

/** Secrets are not encrypted: their ciphertext is their text, which the protocol has in base64. */
function answerForStack(stack: CloudStack, route: string, body: Body): object {
    switch (route) {
        case "":
            return describeStack(stack);
        case "export":
            return { version: 3, deployment: stack.deployment };
        case "import":
            stack.deployment = deploymentSchema.parse(body.deployment);
            return { updateId: "import" };
        // The CLI waits for an import as for an update.
        case "update":
            return { status: "succeeded" };
        case "begin-update":
            return beginUpdate(stack, beginSchema.parse(body));
        case "encrypt":
            return { ciphertext: body.plaintext };
        case "decrypt":
            return { plaintext: body.ciphertext };
        case "batch-encrypt":
            return { ciphertexts: body.plaintexts };
        case "batch-decrypt":
            return {
                plaintexts: Object.fromEntries(
                    textsSchema.parse(body.ciphertexts).map((text) => [text, text]),
                ),
            };
        default:
            throw new HttpError(404, `No such route: ${route}`);
    }
}

function describeStack({ names, version, journal }: CloudStack): object {
    return { ...names, version, activeUpdate: journal ? "update" : "" };
}

/** The answer has the state, from which the engine then serves every read of its own stack. */
function beginUpdate(stack: CloudStack, { updateKind, program }: z.output<typeof beginSchema>): object {
    const isPreview = updateKind === "preview" || program.options.dryRun === true;
    if (!isPreview) {
        if (stack.journal) throw new HttpError(409, "Another update is currently in progress.");
        Object.assign(stack, { journal: [], version: stack.version + 1 });
    }
    return {
        ...grantLease(),
        updateID: isPreview ? "preview" : "update",
        version: stack.version,
        journalVersion: 1,
        stack: describeStack(stack),
        deployment: { version: 3, deployment: stack.deployment },
    };
}

function grantLease(): object {
    return { token: "lease", tokenExpiration: Math.floor(Date.now() / 1_000) + 3_600 };
}

function answerForUpdate(stack: CloudStack, isUpdate: boolean, action: string, body: Body): object {
    const journal = isUpdate ? stack.journal : undefined;
    switch (action) {
        case "renew_lease":
            return grantLease();
        case "events":
            return {};
        case "journalentries":
            journal?.push(...z.array(entrySchema).parse(body.entries));
            return {};
        case "complete":
        case "cancel":
            if (journal)
                Object.assign(stack, {
                    deployment: applyJournal(stack.deployment, journal),
                    journal: undefined,
                });
            return {};
        default:
            throw new HttpError(404, `No such route: ${action}`);
    }
}
