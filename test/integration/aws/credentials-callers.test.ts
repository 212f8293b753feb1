/** Calls to AWS by its own tools, through profiles that sign in; and that nothing of it leaves a secret but the sessions. */
import assert from "node:assert/strict";
import { existsSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { runProgram } from "../../../tools/pulumi/processes";
import * as openId from "../../../tools/services/aws/openid-provider";
import { findCaller, type Call } from "../../oracles/aws/aws-callers";
import { startBrowser } from "../../support/aws/sign-in/browser";
import { writeProfile } from "../../support/aws/cli-profiles";
import { filesBelow } from "../../support/shared/secrets";
import { CODE, PASSWORD, ROLE, signInScene, type SignInScene } from "../../support/aws/sign-in/sign-in-scene";
import { foundOrSkip } from "../../support/shared/skip";
import { ACCOUNT_ID, trusting } from "../../support/aws/sts";
import { LOOK_MS, Traces } from "../../support/shared/traces";

const READER = `arn:aws:iam::${ACCOUNT_ID}:role/Reader`;

describe("the tools of AWS with a profile that signs in", function () {
    let scene: SignInScene;
    let provider: openId.OpenIdProvider;
    let traces: Traces;

    before(async () => {
        [scene, provider] = await Promise.all([signInScene(), openId.startOpenIdProvider()]);
        traces = new Traces(scene.home);
        scene.idp.settings.factor = "code";
        scene.idp.settings.latencyMs = 2 * LOOK_MS;
        scene.sts.faults.latencyMs = 2 * LOOK_MS;
    });
    after(async () => {
        traces.end();
        provider.end();
        await scene.end();
    });

    const put = (profile: string, roleArn: string, more: object) => {
        const path = join(scene.home, ".aws", "config");
        return writeProfile({ profile, path, roleArn, region: "eu-west-3", cache: "file", ...more });
    };

    /** Who AWS says has called. */
    async function arnOf(call: Call, profile: string, more: Readonly<Record<string, string>> = {}) {
        const { home, sts } = scene;
        const environment = { HOME: home, TMPDIR: home, AWS_ENDPOINT_URL_STS: sts.endpoint, ...more };
        const { code, stdout, stderr } = await call(profile, environment);
        traces.add(`output of call ${sts.count("GetCallerIdentity")}`, `${stdout}${stderr}`);
        assert.equal(code, 0, stderr);
        // Each of the programs prints exactly this.
        return (JSON.parse(stdout) as { readonly Arn: string }).Arn;
    }

    describe("by SAML", () => {
        let calls = 0;
        before(async () => {
            const { PORTCULLIS_ASKPASS: askpass, AWS_CA_BUNDLE: caFile } = scene.environment;
            const signIn = { keycloak: { url: scene.idp.urls.keycloak, username: "ada" } };
            await put("deployer", ROLE, { askpass, caFile, signIn });
        });

        for (const caller of ["the AWS CLI", "the SDK for JavaScript"] as const) {
            it(`lets ${caller} call as the role`, async function () {
                this.timeout(600_000);
                const { call } = foundOrSkip(this, await findCaller(caller));
                const arn = await arnOf(call, "deployer");
                assert.equal(arn, `arn:aws:sts::${ACCOUNT_ID}:assumed-role/Deploy/alice`);
                calls += 1;
            });
        }

        it("has asked the person once for all of them", () => {
            const { idp, sts } = scene;
            const counts = [idp.countPasswordAttempts(), idp.countSignIns(), sts.count("AssumeRoleWithSAML")];
            assert.deepEqual([...counts, sts.count("GetCallerIdentity")], [1, 1, 1, calls]);
        });
    });

    describe("by OpenID Connect", () => {
        before(async () => {
            const { issuer: url, keys, caPem } = provider;
            const { account } = scene.sts;
            const clientIds = [openId.CLIENT_ID];
            const arn = account.putOidcProvider({ accountId: ACCOUNT_ID, url, clientIds, keys });
            const condition = { StringEquals: { [`${url.slice("https://".length)}:sub`]: "grace" } };
            const trustPolicy = trusting(arn, "sts:AssumeRoleWithWebIdentity", condition);
            account.putRole({ arn: READER, trustPolicy });
            const caFile = join(dirname(scene.home), "openid.pem");
            writeFileSync(caFile, caPem);
            const oidc = { url, clientId: openId.CLIENT_ID, sessionName: "grace" };
            await put("reader", READER, { caFile, signIn: { oidc } });
        });

        it("opens a browser, and calls as the role of whoever signs in there", async function () {
            const { call } = foundOrSkip(this, await findCaller("the SDK for JavaScript"));
            const who = { username: "grace", password: openId.PASSWORD };
            const browser = startBrowser(join(dirname(scene.home), "bin"), provider.caPem, who);
            const called = arnOf(call, "reader", browser.environment).finally(browser.end);
            assert.equal(await called, `arn:aws:sts::${ACCOUNT_ID}:assumed-role/Reader/grace`);
            assert.equal(await arnOf(call, "reader"), await called);
            assert.equal(scene.sts.count("AssumeRoleWithWebIdentity"), 1);
        });
    });

    describe("and afterwards", () => {
        before(function () {
            foundOrSkip(this, existsSync("/proc/self/environ") ? {} : { missing: "there is no /proc here" });
            traces.add("STS's record", JSON.stringify(scene.sts.calls));
            traces.add("addresses at the identity providers", [...scene.idp.log, ...provider.log].join("\n"));
        });

        it("finds no password, code or assertion anywhere, and cookie and tokens only in the saved sign-ins", () => {
            for (const kind of ["keycloak", "oidc"])
                assert.match(traces.processes, new RegExp(` credentials --provider ${kind} `));
            const [cookie = "", response = ""] = scene.idp.issuedSecrets;
            const [code = "", idToken = "", accessToken = "", refreshToken = ""] = provider.issuedSecrets;
            // Each sign-in was one.
            assert.deepEqual([scene.idp.issuedSecrets.size, provider.issuedSecrets.length], [2, 4]);
            const assertion = Buffer.from(response, "base64").toString();
            const [, signature = ""] = /<ds:SignatureValue>([^<]+)/.exec(assertion) ?? [];
            const secrets = {
                password: PASSWORD,
                oneTimeCode: CODE,
                browserPassword: openId.PASSWORD,
                cookie,
                response,
                signature,
                code,
                idToken,
                accessToken,
                refreshToken,
            };
            const found = Object.entries(secrets).flatMap(([name, secret]) => {
                assert.ok(secret.length >= 8, `${name} is not known`);
                return traces
                    .holding(secret)
                    .map((place) => `${name} in ${place.replace(/^.*\.sign-in$/, "its file")}`);
            });
            assert.deepEqual(found, [
                "cookie in its file",
                "idToken in its file",
                "refreshToken in its file",
            ]);
        });

        it("finds each session in the file that keeps it, and nowhere else", () => {
            const folder = join(scene.home, ".aws", "portcullis");
            const sessions = [...filesBelow(folder)].filter(([name]) => name.endsWith(".json"));
            assert.equal(sessions.length, 2);
            for (const [name, text] of sessions) {
                // The command's own file.
                const kept = JSON.parse(text) as Record<"secretAccessKey" | "sessionToken", string>;
                assert.deepEqual(traces.holding(kept.secretAccessKey), [name]);
                assert.deepEqual(traces.holding(kept.sessionToken), [name]);
            }
        });

        it("would find what a careless program leaves", async () => {
            const secret = "a password for once";
            const careless = 'printf "ada:%s" "$1" | base64 > "$HOME/notes"; sleep 2';
            const environment = { HOME: scene.home };
            await runProgram("sh", ["-c", careless, "sh", secret], { environment, timeoutMs: 10_000 });
            assert.deepEqual(traces.holding(secret), [join(scene.home, "notes"), "processes"]);
        });
    });
});
