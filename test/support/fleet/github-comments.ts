/** A pull request with its comments, labels and statuses as GitHub's API serves them, for the real `gh`: plain HTTP, reached as its proxy. */
import { createServer, type IncomingMessage, type Server } from "node:http";
import { text } from "node:stream/consumers";
import { z } from "zod";

export interface Comment {
    readonly id: number;
    readonly user: { readonly login: string };
    readonly body: string;
}

/** Who the token of a workflow writes as. */
export const BOT = "github-actions[bot]";
const PAGE = 30;
const REPOSITORY = "acme/platform";
export const PULL_REQUEST = "7";
const COMMENTS = `/repos/${REPOSITORY}/issues/${PULL_REQUEST}/comments`;
const LABELS = `/repos/${REPOSITORY}/issues/${PULL_REQUEST}/labels`;

const labelled = z.strictObject({ labels: z.array(z.string()) });
const written = z.strictObject({ body: z.string().max(65_536) });
const commitStatus = z.strictObject({
    state: z.enum(["error", "failure", "pending", "success"]),
    context: z.string(),
    description: z.string().max(140),
    target_url: z.url().optional(),
});

/** The permission that a call needs. Every token may read a collaborator's role. */
function findPermission(path: string): string | undefined {
    if (path.includes("/collaborators/")) return undefined;
    return path.includes("/statuses/") ? "statuses" : "pull-requests";
}

export class GithubComments {
    public readonly token = `ghs_${"x7".repeat(18)}`;
    public comments: Comment[] = [];
    public readonly labels = new Set<string>();
    /** The repository's labels. */
    public readonly definedLabels = new Set<string>();
    /** The pull request's commits. The last is its head. */
    public commits = ["a1".repeat(20)];
    public base = "main";
    /** Each commit's latest status, by the commit and the context. */
    public readonly statuses = new Map<string, string>();
    public readonly roles = new Map<string, string>();
    /** The permissions of the job that has the token. */
    public permissions: Readonly<Record<string, string>> = {};
    private next = 1;
    private readonly server: Server;

    constructor() {
        this.server = createServer((request, response) => {
            const invalid = { status: 422, body: { message: "Validation Failed" }, link: undefined };
            void this.answer(request)
                .catch(() => invalid)
                .then(({ status, body, link }) => {
                    const headers = { "content-type": "application/json", ...(link && { link }) };
                    response.writeHead(status, headers).end(JSON.stringify(body));
                });
        });
    }

    /** Listens, and gives the variables by which the steps of a workflow reach it. */
    async start(): Promise<Readonly<Record<string, string>>> {
        await new Promise<void>((ready) => this.server.listen(0, "127.0.0.1", ready));
        const address = this.server.address();
        if (address === null || typeof address === "string") throw new Error("no port");
        return {
            // `gh` speaks plain HTTP with this host alone.
            GH_HOST: "github.localhost",
            HTTP_PROXY: `http://127.0.0.1:${address.port}`,
            GITHUB_SERVER_URL: "https://github.localhost",
            GITHUB_RUN_ID: "1",
            GITHUB_REPOSITORY: REPOSITORY,
        };
    }

    stop(): Promise<void> {
        this.server.closeAllConnections();
        return new Promise((done) =>
            this.server.close(() => {
                done();
            }),
        );
    }

    /** Puts comments there, one of each of these texts. */
    say(login: string, ...bodies: readonly string[]): void {
        for (const body of bodies) this.comments.push({ id: this.next++, user: { login }, body });
    }

    private async answer(
        request: IncomingMessage,
    ): Promise<{ status: number; body: unknown; link?: string }> {
        const url = new URL(request.url ?? "", "http://api.github.localhost");
        if (request.headers.authorization !== `token ${this.token}`)
            return { status: 401, body: { message: "Bad credentials" } };
        const call = `${request.method ?? ""} ${url.pathname}`;
        const needed = findPermission(url.pathname);
        const granted = needed === undefined ? "read" : this.permissions[needed];
        if (granted !== "write" && (granted !== "read" || request.method !== "GET"))
            return { status: 403, body: { message: "Resource not accessible by integration" } };
        if (call === `GET /repos/${REPOSITORY}/pulls/${PULL_REQUEST}`)
            return { status: 200, body: { head: { sha: this.commits.at(-1) }, base: { ref: this.base } } };
        const login = new RegExp(`^GET /repos/${REPOSITORY}/collaborators/([^/]+)/permission$`).exec(
            call,
        )?.[1];
        if (login !== undefined && this.roles.has(login))
            return { status: 200, body: { role_name: this.roles.get(login) } };
        const commit = this.commits.find((each) => call === `POST /repos/${REPOSITORY}/statuses/${each}`);
        if (commit !== undefined) {
            const { context, state } = commitStatus.parse(JSON.parse(await text(request)));
            this.statuses.set(`${commit} ${context}`, state);
            return { status: 201, body: { context, state } };
        }
        if (call === `GET ${COMMENTS}`) {
            const page = Number(url.searchParams.get("page") ?? "1");
            const rest = this.comments.slice(page * PAGE);
            url.searchParams.set("page", String(page + 1));
            return {
                status: 200,
                body: this.comments.slice((page - 1) * PAGE, page * PAGE),
                ...(rest.length > 0 && { link: `<${url.href}>; rel="next"` }),
            };
        }
        if (call === `POST ${COMMENTS}`) {
            this.say(BOT, written.parse(JSON.parse(await text(request))).body);
            return { status: 201, body: this.comments.at(-1) };
        }
        if (call === `GET ${LABELS}`)
            return { status: 200, body: [...this.labels].map((name) => ({ name })) };
        if (call === `POST ${LABELS}`) {
            const { labels } = labelled.parse(JSON.parse(await text(request)));
            if (labels.some((name) => name.length > 50 || !this.definedLabels.has(name)))
                return { status: 422, body: { message: "Validation Failed" } };
            for (const name of labels) this.labels.add(name);
            return { status: 200, body: [] };
        }
        const label = new RegExp(`^DELETE ${LABELS}/([^/]+)$`).exec(call)?.[1] ?? "";
        if (this.labels.delete(decodeURIComponent(label))) return { status: 200, body: [] };
        const id = Number(/^PATCH \/repos\/acme\/platform\/issues\/comments\/(\d+)$/.exec(call)?.[1]);
        const found = this.comments.find((comment) => comment.id === id);
        if (found === undefined) return { status: 404, body: { message: "Not Found" } };
        const changed = { ...found, body: written.parse(JSON.parse(await text(request))).body };
        this.comments = this.comments.map((comment) => (comment === found ? changed : comment));
        return { status: 200, body: changed };
    }
}
