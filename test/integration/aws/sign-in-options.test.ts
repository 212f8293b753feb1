/** Providers as companies have them: several authenticators, number challenges, a client secret, and `BROWSER`. */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Prompter } from "../../../cli/aws/sign-in/identity-provider";
import { openBrowser } from "../../../cli/aws/sign-in/oidc/open-browser";
import { createIdentityProvider } from "../../../cli/aws/sign-in/providers";
import { createPrompter } from "../../../cli/aws/credentials/prompter";
import type { PageHandler } from "../../../tools/services/aws/identity-provider/pages";
import {
    adfsAuthenticators,
    CODES,
    json,
    oktaAuthenticators,
} from "../../support/aws/sign-in/authenticator-pages";
import { personWith, refusalOf } from "../../support/aws/sign-in/sign-in";
import { PASSWORD, ROLE, signInScene, type SignInScene } from "../../support/aws/sign-in/sign-in-scene";
import { runPortcullis } from "../../support/shared/portcullis";

const PAGES = { adfs: adfsAuthenticators, okta: oktaAuthenticators };
const SECRET = "GOCSPX-of-the-desktop-app";

/** Like Google, it wants the secret beside PKCE. It quotes a wrong one, with a terminal's control characters. */
const google: PageHandler = ({ url: { origin, pathname, searchParams }, form }) => {
    if (pathname.startsWith("/.well-known")) {
        return json({
            issuer: origin,
            authorization_endpoint: `${origin}/auth`,
            device_authorization_endpoint: `${origin}/device`,
            token_endpoint: `${origin}/token`,
        });
    }
    if (pathname === "/auth") {
        const location = `${searchParams.get("redirect_uri")}?code=c&state=${searchParams.get("state")}`;
        return { status: 302, location };
    }
    if (pathname === "/device") {
        const codes = { device_code: "d", user_code: "AB-CD" };
        return json({ ...codes, verification_url: `${origin}/code`, expires_in: 60, interval: 0.01 });
    }
    const secret = form.get("client_secret");
    return secret === null
        ? json({ error: "invalid_request", error_description: "client_secret is missing." }, 400)
        : json({ error: "invalid_client", error_description: `\u001b[2J${secret} is\nrevoked` }, 401);
};

describe("signing in at providers as they are", function () {
    let scene: SignInScene;
    beforeEach(async () => {
        scene = await signInScene();
    });
    afterEach(() => scene.end());

    const writeProgram = (name: string, script: string): string => {
        writeFileSync(join(scene.home, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
        return join(scene.home, name);
    };
    const run = (args: readonly string[], environment: Record<string, string> = {}) =>
        runPortcullis(["credentials", "--role", ROLE, "--cache", "file", ...args], {
            directory: scene.home,
            detached: true,
            environment: { ...scene.environment, ...environment },
        });
    const signIn = (kind: keyof typeof PAGES, person: Prompter, authenticator?: string) => {
        scene.idp.settings.pages = PAGES[kind];
        const provider = createIdentityProvider(
            { kind, url: scene.idp.urls[kind], authenticator },
            scene.idp,
        );
        return provider.signIn(person, AbortSignal.timeout(60_000));
    };

    for (const [kind, authenticator, choice, code, choices] of [
        ["adfs", undefined, "2", CODES.token, 1],
        ["adfs", "hardware", "", CODES.token, 0],
        ["adfs", "Azure", "text", CODES.text, 1],
        ["adfs", "Azure", "", "", 1],
        ["okta", undefined, "", CODES.token, 1],
        ["okta", undefined, "3", CODES.text, 1],
        ["okta", "google authenticator", "", CODES.google, 0],
    ] as const) {
        it(`${kind}: uses the authenticator for the option ${authenticator} and the answer "${choice}"`, async () => {
            const person = personWith({ password: PASSWORD, choice, code });
            assert.equal((await signIn(kind, person, authenticator)).kind, "saml");
            assert.equal(person.asked.filter((asked) => asked === "choice").length, choices);
            assert.equal(person.asked.includes("code"), code !== "");
        });
    }

    for (const [kind, name, list] of [
        ["adfs", "Hardware token", '1 "Azure Multi-Factor Authentication", 2 "Hardware token".'],
        [
            "okta",
            "Okta Verify code",
            '1 "Okta Verify code", 2 "Google Authenticator code", 3 "SMS +1 XXX-1337".',
        ],
    ] as const) {
        it(`${kind}: names the device of a wrong code, and lists the devices for a wrong name`, async () => {
            const person = personWith({ password: PASSWORD, code: "000000" });
            const wrongCode = await refusalOf(signIn(kind, person, name), "secondFactor");
            assert.ok(wrongCode.includes(`rejected the one-time code from "${name}"`), wrongCode);
            const wrongName = await refusalOf(signIn(kind, person, "pager"), "secondFactor");
            assert.ok(wrongName.includes(list), wrongName);
        });
    }

    it("takes the default from an askpass program that answers the choice with the password", async () => {
        scene.idp.settings.pages = oktaAuthenticators;
        const args = ["--provider", "okta", "--url", scene.idp.urls.okta, "--user", "ada"];
        const named = await run([...args, "--authenticator", "Google"], { TEST_CODE: CODES.token });
        assert.match(named.err, /code from "Google Authenticator code"/);
        const { code, err } = await run(args, { TEST_CODE: CODES.token });
        assert.deepEqual([code, err], [0, ""]);
    });

    it("shows Okta's number through the askpass program, and does not wait for that to end", async () => {
        Object.assign(scene.idp.settings, { factor: "push", pollsUntilPushResponse: 2 });
        const askpass = writeProgram(
            "ask",
            `[ "$SSH_ASKPASS_PROMPT" = none ] && echo "$1" > shown && exec sleep 300; echo '${PASSWORD}'`,
        );
        const args = [
            "--provider",
            "okta",
            "--url",
            scene.idp.urls.okta,
            "--user",
            "ada",
            "--askpass",
            askpass,
        ];
        const { code, err } = await run(args);
        assert.equal(code, 0, err);
        assert.match(readFileSync(join(scene.home, "shown"), "utf8"), /choose the number 42/);
    });

    it("ends a number challenge at once if nobody can see the number", async () => {
        scene.idp.settings.factor = "push";
        const typed = personWith({ password: PASSWORD });
        const { ask } = createPrompter({ environment: {} });
        const person: Prompter = {
            ask: (question) => (question.kind === "notice" ? ask(question) : typed.ask(question)),
            show: () => false,
        };
        const provider = createIdentityProvider({ kind: "okta", url: scene.idp.urls.okta }, scene.idp);
        const signingIn = provider.signIn(person, AbortSignal.timeout(60_000));
        assert.match(await refusalOf(signingIn, "noTerminal"), /Cannot show the number.*--askpass/);
    });

    it("opens BROWSER without a terminal, sends Google's secret, and repeats the provider's reason", async () => {
        scene.idp.settings.pages = google;
        const browser = writeProgram(
            "my browser",
            `NODE_EXTRA_CA_CERTS="$AWS_CA_BUNDLE" exec '${process.execPath}' -e 'fetch(process.argv[1])' "$2"`,
        );
        const environment = { BROWSER: `no-such-browser:false:"${browser}" --new-tab %s` };
        const args = ["--provider", "oidc", "--url", scene.idp.urls.adfs, "--client-id", "aws"];
        const without = await run(args, environment);
        assert.match(without.err, /It says: "client_secret is missing\.".*--client-secret-file/);
        const file = join(scene.home, "client.json");
        writeFileSync(file, JSON.stringify({ installed: { client_id: "aws", client_secret: SECRET } }));
        const { err } = await run([...args, "--client-secret-file", file], environment);
        assert.match(err, /"invalid_client"\. It says: "\[2J… is revoked"/);
    });

    it("understands Google's answer in the device flow", async () => {
        scene.idp.settings.pages = google;
        const person = personWith();
        const settings = { kind: "oidc", url: scene.idp.urls.adfs, clientId: "aws", flow: "device" } as const;
        await refusalOf(
            createIdentityProvider(settings, scene.idp).signIn(person, AbortSignal.timeout(60_000)),
            "answer",
        );
        assert.match(person.shown[0] ?? "", /\/code and compare the code: AB-CD$/);
    });

    it("reports that no browser opened if every command fails", async () => {
        const environment = { PATH: scene.home, BROWSER: writeProgram("broken", "exit 3") };
        assert.equal(await openBrowser(new URL(scene.idp.urls.adfs), environment), false);
    });
});
