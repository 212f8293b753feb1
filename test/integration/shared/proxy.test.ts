/** The shared agents, directly and through Tinyproxy: tunnels, trust, limits and what errors say. */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { randomBytes, X509Certificate } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer as createPlainServer, type Agent, type RequestListener } from "node:http";
import { createServer } from "node:https";
import { connect, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { buffer } from "node:stream/consumers";
import { inspect, promisify } from "node:util";
import { after, before, beforeEach, describe, it } from "mocha";
import { listen, type Listening } from "../../../emulators/shared/listening";
import { makeTlsIdentity, type TlsIdentity } from "../../../emulators/shared/tls";
import { createAgent, SecureAgent } from "../../../provider/shared/https/agent";
import { download } from "../../../provider/shared/https/download";
import { sendHttpRequest, type HttpRequest } from "../../../provider/shared/https/send-request";
import { explainFailure } from "../../../provider/shared/https/explain";
import { TransportFailure } from "../../../provider/shared/https/failure";
import { isConnected } from "../../../provider/vault/client/transport";
import { findFreePorts } from "../../../tools/services/shared/server";
import {
    findTinyproxy,
    PROXY_PASSWORD,
    startTinyproxy,
    type RunningProxy,
} from "../../../tools/services/shared/tinyproxy";
import { withEnvironment } from "../../support/shared/environment";
import { foundOrSkip } from "../../support/shared/skip";

const MIB = 2 ** 20;
const FILE = randomBytes(8 * MIB);

describe("the way to the network", () => {
    let proxy: RunningProxy;
    let tls: TlsIdentity;
    let folder: string;
    let [secure, plain] = ["", ""];
    const servers: Listening[] = [];
    const ends: (() => unknown)[] = [];

    const answer: RequestListener = (request, response) => {
        if (request.url === "/break") request.socket.destroy();
        else if (request.url === "/file") response.end(FILE);
        else if (request.url === "/large") response.end(Buffer.alloc(65 * MIB));
        else if (request.url === "/moved") response.writeHead(302, { location: `${secure}/file` }).end();
        else response.end(request.headers["user-agent"]);
    };
    const serve = async (server: Parameters<typeof listen>[0]): Promise<string> => {
        // Only the client ends an idle connection.
        server.keepAliveTimeout = 0;
        const listening = await listen(server);
        servers.push(listening);
        return `127.0.0.1:${listening.port}`;
    };
    before(async function () {
        this.timeout(400_000);
        proxy = await startTinyproxy(foundOrSkip(this, await findTinyproxy()));
        folder = mkdtempSync(join(tmpdir(), "portcullis-network-"));
        ends.push(proxy.end, () => {
            rmSync(folder, { recursive: true });
        });
        tls = await makeTlsIdentity("127.0.0.1", "site");
        secure = `https://${await serve(createServer({ cert: tls.certificatePem, key: tls.keyPem }, answer))}`;
        plain = `http://${await serve(createPlainServer(answer))}`;
    });
    beforeEach(() => proxy.takeRequests());
    after(() => Promise.all([...servers.map(({ close }) => close()), ...ends.map((end) => end())]));

    const pinned = (): SecureAgent =>
        new SecureAgent({ pinnedCaPem: tls.caPem }, { keepAlive: true, maxSockets: 1 });
    const get = (url: string, agent: Agent, more: Partial<HttpRequest> = {}) =>
        sendHttpRequest({
            url,
            method: "GET",
            headers: {},
            body: "",
            agent,
            timeoutMs: 20_000,
            ...more,
        });
    const proxied = <T>(action: () => Promise<T>, more = {}) =>
        withEnvironment({ ...proxy.environment, ...more }, action);
    const tunnel = (): string => `CONNECT ${new URL(secure).host}`;
    const save = (name: string, content: string | Buffer): string => {
        writeFileSync(join(folder, name), content);
        return join(folder, name);
    };
    async function failureOf(request: Promise<unknown>, isPinned = false) {
        const failure: unknown = await request.catch((error: unknown) => error);
        assert.ok(failure instanceof TransportFailure);
        assert.doesNotMatch(inspect(failure, { depth: 9 }), new RegExp(`${PROXY_PASSWORD}|Basic`));
        const own = (reason: string) => ({ why: reason, remedy: "Own remedy.", isPinned });
        const { why, remedy } = explainFailure(failure, "site.test:443", own);
        return { reason: failure.reason, mayHaveSent: failure.mayHaveSent, text: `${why}. ${remedy}` };
    }

    it("sends requests that start at once through one tunnel, each with the User-Agent", async () => {
        const agent = pinned();
        const answers = await proxied(() => Promise.all([1, 2, 3].map(() => get(secure, agent))));
        assert.deepEqual(
            answers.map(({ body }) => body),
            Array(3).fill("pulumi-portcullis"),
        );
        assert.deepEqual(proxy.takeRequests(), [tunnel()]);
    });

    it("lets the process end while a tunnel is idle", async () => {
        const script = `
            const { SecureAgent } = require("./dist/provider/shared/https/agent.js");
            const agent = new SecureAgent({}, { keepAlive: true });
            const get = (next) => require("https").get("${secure}", { agent }, (answer) => answer.resume().on("end", next));
            get(() => setTimeout(() => get(() => console.log("both")), 10));`;
        const env = { ...proxy.environment, SSL_CERT_FILE: save("idle.pem", tls.caPem) };
        const { stdout } = await promisify(execFile)(process.execPath, ["-e", script], {
            env,
            timeout: 30_000,
        });
        assert.deepEqual([stdout, proxy.takeRequests()], ["both\n", [tunnel()]]);
    });

    it("keeps a new tunnel in which the host has answered before the request is sent", async () => {
        const script = `
            const { SecureAgent } = require("./dist/provider/shared/https/agent.js");
            const pause = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 500);
            require("https")
                .get("${secure}", { agent: new SecureAgent({}) }, (answer) => console.log(answer.resume().statusCode))
                .on("proxyConnect", () => queueMicrotask(pause));`;
        const env = { ...proxy.environment, SSL_CERT_FILE: save("early.pem", tls.caPem) };
        assert.equal((await promisify(execFile)(process.execPath, ["-e", script], { env })).stdout, "200\n");
    });

    it("reaches this machine directly unless NO_PROXY says otherwise", async () => {
        await proxied(() => get(secure, pinned()), { no_proxy: "other.test" });
        assert.deepEqual(proxy.takeRequests(), []);
    });

    it("downloads through it, from http:// by a redirect to https://", async () => {
        const sink = new PassThrough();
        const bundle = { CURL_CA_BUNDLE: save("download.pem", tls.caPem) };
        const received = buffer(sink);
        assert.equal(
            await proxied(() => download(new URL(`${plain}/moved`), () => sink, 60_000), bundle),
            undefined,
        );
        assert.ok(FILE.equals(await received));
        assert.deepEqual(proxy.takeRequests(), [`GET ${plain}/moved`, tunnel()]);
    });

    it("knows that a request may have arrived once the tunnel's TLS is up, in a new tunnel and a reused one", async () => {
        const agent = pinned();
        await proxied(async () => {
            const first = await failureOf(get(`${secure}/break`, agent));
            await get(secure, agent);
            assert.deepEqual(await failureOf(get(`${secure}/break`, agent)), first);
            assert.deepEqual(first, {
                reason: "reset",
                mayHaveSent: true,
                text: `reset, through the proxy http://${proxy.host}. Own remedy. To connect without the proxy, add site.test to no_proxy.`,
            });
        });
        assert.deepEqual(proxy.takeRequests(), [tunnel(), tunnel()]);
    });

    it("knows that a request may have arrived if it waited for the connection of another", async () => {
        const agent = pinned();
        const [, second] = await proxied(() =>
            Promise.all([get(secure, agent), failureOf(get(`${secure}/break`, agent))]),
        );
        assert.equal(second.mayHaveSent, true);
    });

    it("fails every waiting request if the proxy refuses", async () => {
        const agent = pinned();
        const failures = await proxied(
            () => Promise.all([1, 2, 3].map(() => failureOf(get(secure, agent)))),
            { https_proxy: proxy.host },
        );
        assert.deepEqual(
            failures.map(({ reason }) => reason),
            Array(3).fill("proxyRefused"),
        );
    });

    it("shows its tunnels among the agent's sockets, and closes them with it", async () => {
        const agent = pinned();
        await proxied(() => get(secure, agent));
        assert.equal(isConnected(agent), true);
        agent.destroy();
        assert.equal(isConnected(agent), false);
    });

    it("stops waiting for a silent proxy if the request is aborted, or its agent is closed", async () => {
        for (const stop of ["abort", "destroy"]) {
            const [agent, controller] = [pinned(), new AbortController()];
            const silent = createPlainServer().on("connect", (_request, socket) => {
                ends.push(() => socket.destroy());
                socket.resume().on("end", () => socket.destroy());
                if (stop === "abort") controller.abort();
                else agent.destroy();
            });
            const { text } = await proxied(
                () => failureOf(get(secure, agent, { signal: controller.signal })),
                { https_proxy: await serve(silent) },
            );
            assert.doesNotMatch(text, /timeout|ETIMEDOUT/);
        }
    });

    it("keeps the proxy's password out of the library's debug output", async () => {
        const script = `
            const { SecureAgent } = require("./dist/provider/shared/https/agent.js");
            require("https").get("${secure}", { agent: new SecureAgent({}) }, (answer) => answer.resume());`;
        const env = { ...proxy.environment, DEBUG: "*", SSL_CERT_FILE: save("debug.pem", tls.caPem) };
        const { stderr } = await promisify(execFile)(process.execPath, ["-e", script], { env });
        assert.match(stderr, /https-proxy-agent/);
        assert.doesNotMatch(stderr, new RegExp(`${PROXY_PASSWORD}|Basic`));
    });

    it("knows that nothing was sent if no tunnel opens, and says why", async () => {
        const [closed = 0] = await findFreePorts(1);
        const cases = [
            [
                proxy.host,
                secure,
                /requires a valid user name and password \(status 407\)\. Put them into https_proxy/,
            ],
            [`ada:wrong@${proxy.host}`, secure, /requires a valid user name and password/],
            [
                proxy.environment.https_proxy,
                `https://127.0.0.1:${closed}`,
                /could not connect to site\.test:443 \(status 500\)/,
            ],
            [
                `127.0.0.1:${closed}`,
                secure,
                /connection to the proxy \S+ failed \(ECONNREFUSED\)\. Check https_proxy\./,
            ],
            [plain.replace("http:", "https:"), secure, /most proxies use http:\/\//],
        ] as const;
        for (const [value, url, message] of cases) {
            const { mayHaveSent, text } = await proxied(() => failureOf(get(url, pinned())), {
                https_proxy: value,
            });
            assert.match(text, message);
            assert.equal(mayHaveSent, false);
        }
    });

    it("closes the connection to a silent proxy at the request's deadline", async () => {
        const closings: Promise<unknown>[] = [];
        const silent = createPlainServer().on("connect", (_request, socket) => {
            closings.push(once(socket.resume(), "end").finally(() => socket.destroy()));
        });
        const { reason, mayHaveSent } = await proxied(
            () => failureOf(get(secure, pinned(), { timeoutMs: 500 })),
            {
                https_proxy: await serve(silent),
            },
        );
        assert.deepEqual([reason, mayHaveSent, (await Promise.all(closings)).length], ["timeout", false, 1]);
    });

    it("verifies a proxy that speaks TLS by the bundles, and the server behind it by its pinned authority", async () => {
        const own = await makeTlsIdentity("127.0.0.1", "proxy");
        const front = createServer({ cert: own.certificatePem, key: own.keyPem }).on(
            "connect",
            (_request, near) => {
                const far: Socket = connect(Number(new URL(secure).port), "127.0.0.1");
                near.write("HTTP/1.1 200 OK\r\n\r\n");
                near.pipe(far).pipe(near);
                ends.push(() => [near.destroy(), far.destroy()]);
            },
        );
        const named = { https_proxy: `https://${await serve(front)}` };
        const { text } = await proxied(() => failureOf(get(secure, pinned())), named);
        assert.match(text, /certificate of the proxy \S+ could not be verified .* Set NODE_EXTRA_CA_CERTS/);
        const trusted = { ...named, NODE_EXTRA_CA_CERTS: save("proxy.pem", own.caPem) };
        assert.equal((await proxied(() => get(secure, pinned()), trusted)).status, 200);
    });

    it("trusts the bundle of each variable, however it was saved, also beside a given one", async () => {
        const { caPem } = await makeTlsIdentity("127.0.0.1", "other");
        const bundles = {
            NODE_EXTRA_CA_CERTS: tls.caPem,
            SSL_CERT_FILE: new X509Certificate(tls.caPem).raw,
            CURL_CA_BUNDLE: Buffer.from(`\uFEFF${tls.caPem.replaceAll("\n", "\r\n")}`, "utf16le"),
            REQUESTS_CA_BUNDLE: caPem.trim() + tls.caPem.trim(),
            AWS_CA_BUNDLE: `-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n# ours\n${tls.caPem}`,
        };
        for (const [variable, content] of Object.entries(bundles)) {
            const environment = { [variable]: save(variable, content) };
            await withEnvironment(environment, () => get(secure, createAgent(new URL(secure), { caPem })));
        }
    });

    it("lets no bundle add to a pinned authority", async () => {
        const { caPem } = await makeTlsIdentity("127.0.0.1", "other");
        const { reason, text } = await proxied(
            () => failureOf(get(secure, new SecureAgent({ pinnedCaPem: caPem })), true),
            { SSL_CERT_FILE: save("wide.pem", tls.caPem) },
        );
        assert.equal(reason, "untrustedServer");
        assert.match(text, /If the proxy inspects TLS, have it exempt this host/);
    });

    it("skips an unusable bundle, and names it once a certificate cannot be verified", async () => {
        const unusable = { SSL_CERT_FILE: join(folder, "gone"), CURL_CA_BUNDLE: save("key.pem", tls.keyPem) };
        await withEnvironment(unusable, async () => {
            await get(secure, createAgent(new URL(secure), tls));
            const { text } = await failureOf(get(secure, createAgent(new URL(secure))));
            assert.match(
                text,
                /SSL_CERT_FILE \(\S+gone\) cannot be read \(ENOENT\)\..*CURL_CA_BUNDLE \S+ cannot be used: expected a certificate, but found a private key/,
            );
            assert.doesNotMatch(text, /proxy/i);
        });
    });

    it("names the limit of an answer that is too large", async () => {
        const { text } = await failureOf(get(`${secure}/large`, pinned()));
        assert.match(text, /^the response from site\.test:443 is larger than the limit of 64 MB\./);
    });
});
