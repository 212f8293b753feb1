/** `portcullis credentials` where the way to the services leads through a proxy, or is bad for a while. */
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { createServer, request } from "node:https";
import { join } from "node:path";
import { listen } from "../../../emulators/shared/listening";
import { makeTlsIdentity } from "../../../emulators/shared/tls";
import { findTinyproxy, PROXY_PASSWORD, startTinyproxy } from "../../../tools/services/shared/tinyproxy";
import { foundOrSkip } from "../../support/shared/skip";
import { runPortcullis, type Ended } from "../../support/shared/portcullis";
import { startProxy, type ProxyOptions, type TestProxy } from "../../support/aws/proxy";
import { signInScene, type SignInScene } from "../../support/aws/sign-in/sign-in-scene";

describe("portcullis credentials on its way out", () => {
    const proxies: TestProxy[] = [];
    let scene: SignInScene;
    beforeEach(async () => {
        scene = await signInScene({ tls: true });
    });
    afterEach(async () => {
        for (const { end } of proxies.splice(0)) await end();
        await scene.end();
    });

    async function proxyWith(options?: ProxyOptions): Promise<TestProxy> {
        const proxy = await startProxy(options);
        proxies.push(proxy);
        return proxy;
    }
    const run = (environment: Readonly<Record<string, string>>, args = scene.args) =>
        runPortcullis(args, {
            directory: scene.home,
            environment: { ...scene.environment, NO_PROXY: "<-loopback>", ...environment },
        });
    const hostOf = (address: string) => new URL(address).host;

    function assertCredentials({ code, out, err }: Ended): void {
        assert.deepEqual([code, err], [0, ""]);
        assert.match(out, /^\{"Version":1,"AccessKeyId":"ASIA[^\n]+\}\n$/);
    }

    it("reaches both services through Tinyproxy, given as user:password@host:port", async function () {
        const proxy = await startTinyproxy(foundOrSkip(this, await findTinyproxy()));
        try {
            assertCredentials(await run({ HTTPS_PROXY: `ada:${PROXY_PASSWORD}@${proxy.host}` }));
            assert.deepEqual(
                [...new Set(proxy.takeRequests())],
                [scene.idp.urls.keycloak, scene.sts.endpoint].map((url) => `CONNECT ${hostOf(url)}`),
            );
        } finally {
            await proxy.end();
        }
    });

    it("takes region, FIPS and CA bundle from the hand-written profile that has its arguments", async () => {
        const fips = "sts-fips.us-west-2.amazonaws.com:443";
        const tls = await makeTlsIdentity("sts-fips.us-west-2.amazonaws.com", "STS");
        const sts = new URL(scene.sts.endpoint);
        const front = await listen(
            createServer({ cert: tls.certificatePem, key: tls.keyPem }, (incoming, outgoing) => {
                const options = {
                    method: "POST",
                    ca: scene.sts.caPem,
                    headers: { ...incoming.headers, host: sts.host },
                };
                incoming.pipe(request(sts, options, (answer) => answer.pipe(outgoing)));
            }),
        );
        const proxy = await proxyWith({ routes: { [fips]: `127.0.0.1:${front.port}` }, routesOnly: true });
        mkdirSync(join(scene.home, ".aws"));
        writeFileSync(join(scene.home, "ca.pem"), scene.idp.caPem + tls.caPem);
        writeFileSync(
            join(scene.home, ".aws", "config"),
            `[default]\nregion = eu-west-3\n[profile work]\ncredential_process = portcullis ${scene.args.join(" ")}\n` +
                "region = us-west-2\nuse_fips_endpoint = true\nca_bundle = ~/ca.pem\n",
        );
        const unset = { AWS_ENDPOINT_URL_STS: "", AWS_CA_BUNDLE: "", NO_PROXY: "" };
        assertCredentials(
            await run({ ...unset, HTTPS_PROXY: `127.0.0.1:${proxy.port}` }).finally(front.close),
        );
        assert.deepEqual(proxy.seen, [`CONNECT ${fips}`]);
    });

    it("follows AWS_ENDPOINT_URL, and does not give that session to a caller without it", async () => {
        const { port } = await proxyWith({ refuses: true });
        const base = {
            AWS_ENDPOINT_URL_STS: "",
            HTTPS_PROXY: `http://ada:hidden@127.0.0.1:${port}`,
            NO_PROXY: "",
        };
        assertCredentials(await run({ ...base, AWS_ENDPOINT_URL: scene.sts.endpoint }));
        const { code, out, err } = await run({ ...base, AWS_REGION: "eu-west-3" });
        assert.match(
            err,
            /^portcullis: sts\.eu-west-3\.amazonaws\.com cannot be reached: the proxy .* \(status 407\)/,
        );
        assert.doesNotMatch(err, /hidden/);
        assert.deepEqual([code, out], [10, ""]);
    });

    it("spends no password if the settings cannot work", async () => {
        const cases = [
            [
                { ALL_PROXY: "socks5://127.0.0.1:1", NO_PROXY: "", AWS_ENDPOINT_URL_STS: "https://sts.test" },
                /ALL_PROXY names a SOCKS proxy/,
            ],
            [
                { AWS_CA_BUNDLE: scene.environment.PORTCULLIS_ASKPASS ?? "" },
                /is not a PEM certificate.* Correct AWS_CA_BUNDLE/,
            ],
            [
                { AWS_ENDPOINT_URL_STS: "", AWS_ENDPOINT_URL: "http://sts.test" },
                /AWS_ENDPOINT_URL must be an https/,
            ],
        ] as const;
        for (const [environment, message] of cases) {
            const { code, err } = await run(environment);
            assert.match(err, message);
            assert.equal(code, 2);
        }
        assert.equal(scene.idp.countPasswordAttempts(), 0);
    });

    it("says that what it was given as STS is none", async () => {
        const { port } = await proxyWith();
        const { code, out, err } = await run({ AWS_ENDPOINT_URL_STS: `http://127.0.0.1:${port}` });
        assert.equal(
            err,
            `portcullis: 127.0.0.1:${port} answered without credentials. If AWS_ENDPOINT_URL_STS or AWS_ENDPOINT_URL is set, check that it points to STS.\n`,
        );
        assert.deepEqual([code, out], [11, ""]);
    });

    it("asks STS again where it throttles, breaks off or fails for a moment", async () => {
        scene.sts.faults.refuseNext(1, "Throttling");
        scene.sts.faults.dropNext(1);
        assertCredentials(await run({}));
        scene.sts.faults.refuseNext(1, "ServiceUnavailable");
        assert.equal((await run({}, [...scene.args, "forget"])).code, 0);
        assertCredentials(await run({}));
        assert.deepEqual(
            scene.sts.calls.map(({ outcome }) => outcome),
            ["Throttling", "dropped", "ok", "ServiceUnavailable", "ok"],
        );
        assert.equal(scene.idp.countPasswordAttempts(), 2);
    });
});
