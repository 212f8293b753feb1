/** What lies between this machine and an identity provider: proxies, certificates, and pages that lead astray. */
import assert from "node:assert/strict";
import type { IncomingMessage } from "node:http";
import { createServer } from "node:https";
import { listen } from "../../../emulators/shared/listening";
import { makeTlsIdentity } from "../../../emulators/shared/tls";
import type { FailureReason } from "../../../cli/aws/sign-in/failure";
import { createFormsProvider } from "../../../cli/aws/sign-in/forms/sign-in";
import type { PageReader } from "../../../cli/aws/sign-in/forms/step";
import { createIdentityProvider } from "../../../cli/aws/sign-in/providers";
import {
    startIdentityProvider,
    type MockIdentityProvider,
} from "../../../tools/services/aws/identity-provider";
import { findFreePorts } from "../../../tools/services/shared/server";
import { startProxy, type ProxyOptions } from "../../support/aws/proxy";
import { personWith, refusalOf } from "../../support/aws/sign-in/sign-in";

const RESPONSE = Buffer.from("<samlp:Response/>").toString("base64");
const PROXY = ["HTTPS_PROXY", "https_proxy", "NO_PROXY", "no_proxy", "ALL_PROXY", "all_proxy"];

describe("reaching an identity provider", () => {
    const environment = PROXY.map((name) => [name, process.env[name]] as const);
    const ends: (() => Promise<void>)[] = [];
    let provider: MockIdentityProvider;
    beforeEach(async () => {
        for (const name of PROXY) Reflect.deleteProperty(process.env, name);
        process.env.NO_PROXY = "<-loopback>";
        provider = await startIdentityProvider(() => RESPONSE);
        ends.push(provider.end);
    });
    afterEach(async () => {
        for (const end of ends.splice(0)) await end();
        for (const [name, value] of environment) {
            if (value === undefined) Reflect.deleteProperty(process.env, name);
            else process.env[name] = value;
        }
    });

    const proxyWith = async (options?: ProxyOptions) => {
        const proxy = await startProxy(options);
        ends.push(proxy.end);
        return proxy;
    };
    const signIn = (url = provider.urls.keycloak, caPem: string | undefined = provider.caPem) =>
        createIdentityProvider({ kind: "keycloak", url }, { caPem }).signIn(
            personWith({ password: "correct horse" }),
            AbortSignal.timeout(20_000),
        );

    it("goes through the proxy that HTTPS_PROXY names, which sees no more than where to", async () => {
        const proxy = await proxyWith();
        process.env.HTTPS_PROXY = `http://user:secret@127.0.0.1:${proxy.port}`;
        assert.deepEqual(await signIn(), { kind: "saml", response: RESPONSE });
        const { host } = new URL(provider.urls.keycloak);
        assert.deepEqual([...new Set(proxy.seen)], [`CONNECT ${host} Basic dXNlcjpzZWNyZXQ=`]);
    });

    it("leaves it out where NO_PROXY says so", async () => {
        const proxy = await proxyWith();
        Object.assign(process.env, {
            HTTPS_PROXY: `http://127.0.0.1:${proxy.port}`,
            NO_PROXY: "<-loopback>,127.0.0.1",
        });
        assert.deepEqual(await signIn(), { kind: "saml", response: RESPONSE });
        assert.deepEqual(proxy.seen, []);
    });

    it("says that the proxy refuses, and not with which password", async () => {
        const proxy = await proxyWith({ refuses: true });
        process.env.HTTPS_PROXY = `http://user:secret@127.0.0.1:${proxy.port}`;
        const message = await refusal(signIn(), "unreachable");
        assert.match(
            message,
            /the proxy http:\/\/127\.0\.0\.1:\d+ requires a valid user name and password \(status 407\)/,
        );
        assert.doesNotMatch(message, /secret/);
    });

    it("says that a certificate is not trusted, whatever the environment would let pass", async () => {
        process.env.NODE_TLS_REJECT_UNAUTHORIZED = "0";
        try {
            const another = await makeTlsIdentity("127.0.0.1", "site");
            assert.match(
                await refusal(signIn(undefined, another.caPem), "unreachable"),
                /TLS certificate is not trusted/,
            );
        } finally {
            Reflect.deleteProperty(process.env, "NODE_TLS_REJECT_UNAUTHORIZED");
        }
        assert.equal(provider.countPasswordAttempts(), 0);
    });

    it("holds a proxy to the certificate of who was meant, though that is an address and not a name", async () => {
        const { port } = new URL(provider.urls.keycloak);
        const proxy = await proxyWith({ routes: { "192.0.2.1:443": `127.0.0.1:${port}` } });
        process.env.HTTPS_PROXY = `http://localhost:${proxy.port}`;
        assert.match(
            await refusal(signIn("https://192.0.2.1/"), "unreachable"),
            /TLS certificate is not trusted \(ERR_TLS_CERT_ALTNAME_INVALID\)/,
        );
    });

    it("says that nothing is there", async () => {
        const [port = 0] = await findFreePorts(1);
        const message = await refusal(signIn(`https://127.0.0.1:${port}/`), "unreachable");
        assert.match(message, /127\.0\.0\.1:\d+ cannot be reached: connection refused/);
    });

    const FORM = (action: string): string =>
        `<form id="kc-form-login" method="post" action="${action}"><input name="username"/><input name="password"/></form>`;

    it("sends no password to a host that the provider itself did not redirect to", async () => {
        const other = await startPages(ends, () => ({}));
        const first = await startPages(ends, () => ({ body: FORM(other.origin) }));
        assert.match(
            await refusal(signIn(first.origin, first.caPem), "answer"),
            /neither the configured provider/,
        );
        assert.deepEqual(other.seen, []);
    });

    it("sends one to a host that it did redirect to", async () => {
        const other = await startPages(ends, ({ method }) => ({
            body:
                method === "GET"
                    ? FORM("/next")
                    : `<form action="https://signin.aws.amazon.com/saml"><input name="SAMLResponse" value="${RESPONSE}"/></form>`,
        }));
        const first = await startPages(ends, () => ({ location: other.origin }));
        const both = `${first.caPem}\n${other.caPem}`;
        assert.deepEqual(await signIn(first.origin, both), { kind: "saml", response: RESPONSE });
        assert.deepEqual(other.seen, [
            "GET / ",
            "POST /next username=ada%40example.com&password=correct+horse",
        ]);
    });

    it("follows no redirect that leaves HTTPS", async () => {
        const plain = await proxyWith();
        const first = await startPages(ends, () => ({ location: `http://127.0.0.1:${plain.port}/` }));
        assert.match(await refusal(signIn(first.origin, first.caPem), "answer"), /does not use HTTPS/);
        assert.deepEqual(plain.seen, []);
    });

    it("lets a form be passed on to no other host, though it was redirected", async () => {
        const other = await startPages(ends, () => ({}));
        const first = await startPages(ends, ({ method }) =>
            method === "GET" ? { body: FORM("/") } : { status: 307, location: other.origin },
        );
        assert.match(await refusal(signIn(first.origin, first.caPem), "answer"), /forwards a form to/);
        assert.deepEqual(other.seen, []);
    });

    it("does not go round in circles", async () => {
        const first = await startPages(ends, () => ({ location: "/" }));
        assert.match(await refusal(signIn(first.origin, first.caPem), "answer"), /redirects too often/);
        assert.equal(first.seen.length, 31);
    });

    it("reads no page that would take it minutes", async () => {
        const site = await startPages(ends, () => ({ body: "<div>".repeat(100_000) }));
        assert.match(
            await refusal(signIn(site.origin, site.caPem), "answer"),
            /too large for a sign-in form/,
        );
    });

    it("does not send one form for ever", async () => {
        const site = await startPages(ends, () => ({ body: FORM("/") }));
        const reader: PageReader = {
            start: new URL(site.origin),
            read: ({ forms: [form] }) => {
                assert.ok(form);
                return { kind: "ask", form, fields: {} };
            },
            readError: () => undefined,
        };
        const signingIn = createFormsProvider(reader, undefined, site).signIn(
            personWith(),
            AbortSignal.timeout(50_000),
        );
        await refusal(signingIn, "secondFactor");
        assert.equal(site.seen.length, 301);
    });
});

/** The same, of people whose password is none of what is said. */
async function refusal(signingIn: Promise<unknown>, reason: FailureReason): Promise<string> {
    const message = await refusalOf(signingIn, reason);
    assert.doesNotMatch(message, /correct horse/);
    return message;
}

interface Given {
    readonly status?: number;
    readonly body?: string;
    readonly location?: string;
}

/** A site of its own, with an authority of its own. */
async function startPages(ends: (() => Promise<void>)[], answer: (request: IncomingMessage) => Given) {
    const { caPem, certificatePem, keyPem } = await makeTlsIdentity("127.0.0.1", "site");
    const seen: string[] = [];
    const server = createServer({ cert: certificatePem, key: keyPem }, (request, response) => {
        let sent = "";
        request.setEncoding("utf8").on("data", (part: string) => (sent += part));
        request.on("end", () => {
            seen.push(`${request.method ?? ""} ${request.url ?? ""} ${sent}`);
            const { location, body, status = location === undefined ? 200 : 302 } = answer(request);
            response.writeHead(status, location === undefined ? {} : { Location: location }).end(body);
        });
    });
    const { port, close } = await listen(server);
    ends.push(close);
    return { origin: `https://127.0.0.1:${port}`, caPem, seen };
}
