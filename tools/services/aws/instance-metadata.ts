/** Mocks the EC2 instance metadata service. Only IMDSv2 is supported, so every read needs a session token. */
import { randomBytes } from "node:crypto";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { listen } from "../../../emulators/shared/listening";

export interface InstanceIdentity {
    /** For example, i-0123456789abcdef0. */
    readonly id: string;
    /** The private IPv4 address. */
    readonly address: string;
    /** The credentials of the instance profile's role, if the instance has one. */
    readonly credentials?: RoleCredentials;
}

export interface RoleCredentials {
    readonly role: string;
    readonly accessKeyId: string;
    readonly secretAccessKey: string;
    readonly token: string;
}

/** The events that the service announces to the instance. */
interface Notices {
    /** The time of a Spot interruption, which AWS announces two minutes ahead. */
    readonly interruption?: Date;
    /** The time of a rebalance recommendation. */
    readonly rebalance?: Date;
    /** The Auto Scaling target lifecycle state. Default: InService. */
    readonly targetState?: "InService" | "Terminated";
}

export interface RunningMetadata {
    /** `http://127.0.0.1:<port>`. */
    readonly url: string;
    /** Adds to the current notices. */
    readonly announce: (notices: Notices) => void;
    readonly invalidateTokens: () => void;
    /** Returns `<method> <path> <status>` for each request, oldest first. */
    readonly requests: () => readonly string[];
    readonly close: () => Promise<void>;
}

const TOKEN_HEADER = "x-aws-ec2-metadata-token";
const TTL_HEADER = "x-aws-ec2-metadata-token-ttl-seconds";

export async function startInstanceMetadata(identity: InstanceIdentity): Promise<RunningMetadata> {
    const tokenExpiries = new Map<string, number>();
    const requests: string[] = [];
    let notices: Notices = {};
    const handleRequest = (request: IncomingMessage): readonly [status: number, text: string] => {
        const path = request.url ?? "";
        // Like the real service, reject requests that came through a proxy.
        if (request.headers["x-forwarded-for"] !== undefined) return [403, ""];
        if (path === "/latest/api/token") {
            if (request.method !== "PUT") return [405, ""];
            const seconds = Number(request.headers[TTL_HEADER]);
            if (!Number.isInteger(seconds) || seconds < 1 || seconds > 21_600) return [400, ""];
            const token = randomBytes(24).toString("base64");
            tokenExpiries.set(token, Date.now() + seconds * 1_000);
            return [200, token];
        }
        const token = request.headers[TOKEN_HEADER];
        if (typeof token !== "string" || (tokenExpiries.get(token) ?? 0) < Date.now()) return [401, ""];
        if (request.method !== "GET") return [405, ""];
        const text = buildMetadata(identity, notices).get(path.replace("/latest/meta-data/", ""));
        return text === undefined ? [404, ""] : [200, text];
    };
    const server = createServer((request: IncomingMessage, response: ServerResponse) => {
        const [status, text] = handleRequest(request);
        requests.push(`${request.method ?? ""} ${request.url ?? ""} ${status}`);
        const ttl = request.headers[TTL_HEADER];
        response.writeHead(status, {
            "Content-Type": "text/plain",
            // AWS's SDKs ignore a token unless the response echoes its TTL header.
            ...(ttl !== undefined && { [TTL_HEADER]: ttl }),
        });
        response.end(text);
    });
    const { port, close } = await listen(server);
    return {
        url: `http://127.0.0.1:${port}`,
        announce: (newNotices) => void (notices = { ...notices, ...newNotices }),
        invalidateTokens: () => {
            tokenExpiries.clear();
        },
        requests: () => requests,
        close,
    };
}

/** Returns the response bodies by their path under `/latest/meta-data/`. */
function buildMetadata(
    { id, address, credentials }: InstanceIdentity,
    { interruption, rebalance, targetState = "InService" }: Notices,
): ReadonlyMap<string, string> {
    const rolePath = "iam/security-credentials/";
    const bodies = new Map([
        ["instance-id", id],
        ["local-ipv4", address],
        ["autoscaling/target-lifecycle-state", targetState],
    ]);
    const setJson = (path: string, body: object) => bodies.set(path, JSON.stringify(body));
    if (interruption)
        setJson("spot/instance-action", { action: "terminate", time: formatTime(interruption) });
    if (rebalance) setJson("events/recommendations/rebalance", { noticeTime: formatTime(rebalance) });
    if (credentials) {
        bodies.set(rolePath, credentials.role);
        setJson(rolePath + credentials.role, {
            Code: "Success",
            Type: "AWS-HMAC",
            AccessKeyId: credentials.accessKeyId,
            SecretAccessKey: credentials.secretAccessKey,
            Token: credentials.token,
            Expiration: formatTime(new Date(Date.now() + 3_600_000)),
        });
    }
    return bodies;
}

/** Formats a date without milliseconds, such as 2026-01-01T00:00:00Z. */
function formatTime(date: Date): string {
    return `${date.toISOString().slice(0, 19)}Z`;
}
