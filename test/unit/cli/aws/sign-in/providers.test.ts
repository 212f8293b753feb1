/** Tests that a sign-in tries a password once, sends it only to its provider, and verifies what comes back. */
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "@jest/globals";
import type { FailureReason } from "../../../../../cli/aws/sign-in/failure";
import { createOidcProvider } from "../../../../../cli/aws/sign-in/oidc/sign-in";
import { createIdentityProvider } from "../../../../../cli/aws/sign-in/providers";
import {
    startIdentityProvider,
    type MockIdentityProvider,
} from "../../../../../tools/services/aws/identity-provider";
import type { Reply, SignInSettings } from "../../../../../tools/services/aws/identity-provider/pages";
import { json } from "../../../../support/aws/sign-in/authenticator-pages";
import { personWith, refusalOf, sessionInMemory } from "../../../../support/aws/sign-in/sign-in";

const ANSWERS = { password: "correct horse", code: "123456" };
const { signal } = new AbortController();

let provider: MockIdentityProvider;
let other: MockIdentityProvider;
let defaults: SignInSettings;
let session: ReturnType<typeof sessionInMemory>;
beforeAll(async () => {
    [provider, other] = await Promise.all([
        startIdentityProvider(() => "cmVzcG9uc2U="),
        startIdentityProvider(() => ""),
    ]);
    defaults = { ...provider.settings, pages: () => undefined };
});
beforeEach(() => {
    Object.assign(provider.settings, defaults);
    session = sessionInMemory();
});
afterAll(() => Promise.all([provider.end(), other.end()]));

function signIn(
    kind: keyof MockIdentityProvider["urls"],
    settings = {},
    caPem = `${provider.caPem}\n${other.caPem}`,
) {
    return createIdentityProvider({ kind, url: provider.urls[kind], ...settings }, { caPem }).signIn(
        personWith(ANSWERS),
        signal,
        session,
    );
}

describe.each(["keycloak", "adfs", "okta"] as const)("%s", (kind) => {
    test.each<[Partial<SignInSettings>, FailureReason, string]>([
        [{ password: "another" }, "wrongPassword", "rejected this user name"],
        [{ isPasswordExpired: true }, "wrongPassword", "new password"],
        [{ factor: "code", code: "654321" }, "secondFactor", "rejected the one-time code"],
        [{ factor: "securityKey" }, "secondFactor", "OpenID Connect"],
    ])(
        "stops after one password at a server with %j, also with stale cookies",
        async (settings, reason, phrase) => {
            Object.assign(provider.settings, settings);
            session.state = "stale";
            const attempts = provider.countPasswordAttempts();
            expect(await refusalOf(signIn(kind), reason)).toContain(phrase);
            expect([provider.countPasswordAttempts() - attempts, session.state]).toEqual([1, "stale"]);
        },
    );
});

const showForm = (action: string, more = ""): Reply => ({
    body: `<form method="post" action="${action}"><input name="username"><input type="password" name="password"></form>${more}`,
});
const DEVICES = ["old phone", "new phone"].map(
    (name, id) =>
        `<input type="radio" name="selectedCredentialId" id="d${id}" value="${id}"><label for="d${id}">${name}</label>`,
);
const CODE_PAGE = { body: `<form method="post">${DEVICES.join("")}<input name="otp"></form>` };

test.each<[string, (method: string) => Reply, FailureReason, string]>([
    ["a form for another host", () => showForm(other.urls.adfs), "answer", "neither the configured provider"],
    [
        "a password that is forwarded",
        (method) => (method === "GET" ? showForm("/login") : { status: 307, location: other.urls.adfs }),
        "answer",
        "forwards a form",
    ],
    [
        "a redirect to HTTP",
        () => ({ status: 302, location: other.urls.adfs.replace("https", "http") }),
        "answer",
        "does not use HTTPS",
    ],
    ["a redirect loop", () => ({ status: 302, location: "/again" }), "answer", "redirects too often"],
    ["an outage", () => ({ status: 503 }), "unreachable", "is down"],
    ["an oversized page", () => ({ body: "<br>".repeat(10_001) }), "answer", "too large"],
    [
        "a password that the page repeats",
        () => showForm("/login", '<p id="input-error">Not correct horse</p>'),
        "wrongPassword",
        '"Not …"',
    ],
    ["a wrong code, by its device", () => CODE_PAGE, "secondFactor", 'code from "old phone"'],
    [
        "a choice of passkeys only",
        () => ({
            body: '<form id="kc-select-credential-form" method="post"><button name="authenticationExecution" value="1">Passkey</button></form>',
        }),
        "secondFactor",
        "aws login",
    ],
])("refuses %s", async (_case, reply, reason, phrase) => {
    provider.settings.pages = ({ method }) => reply(method);
    expect(await refusalOf(signIn("keycloak"), reason)).toContain(phrase);
    expect([other.log, session.state]).toEqual([[], undefined]);
});

test("sends no password over HTTP, to an untrusted server, or for a name that ADFS cannot take", async () => {
    const attempts = provider.countPasswordAttempts();
    expect(() => signIn("okta", { url: provider.urls.okta.replace("https", "http") })).toThrow(
        "must start with https://",
    );
    await expect(signIn("okta", {}, other.caPem)).rejects.toThrow("certificate");
    await refusalOf(signIn("adfs", { username: "ada" }), "settings");
    expect(provider.countPasswordAttempts()).toBe(attempts);
});

test("stops when a push is denied", async () => {
    Object.assign(provider.settings, { factor: "push", approvesPush: false, pollsUntilPushResponse: 0 });
    expect(await refusalOf(signIn("okta"), "secondFactor")).toContain("approve");
    expect(session.state).toBeUndefined();
});

test.each([
    ["POST", "answer", "does not respond like Okta"],
    ["GET", "secondFactor", "refused access to the AWS app"],
] as const)("saves no session if Okta forbids a %s", async (forbidden, reason, phrase) => {
    provider.settings.pages = ({ method }) =>
        method === forbidden ? { status: 403, body: "No." } : undefined;
    expect(await refusalOf(signIn("okta"), reason)).toContain(phrase);
    expect(session.state).toBeUndefined();
});

test("a silent attempt does not answer ADFS's page that calls the phone", async () => {
    await signIn("adfs");
    Object.assign(session, { isSilent: true });
    const methods: unknown[] = [];
    provider.settings.pages = ({ method }) => {
        methods.push(method);
        return {
            body: '<form method="post"><input type="hidden" name="AuthMethod" value="AzureMfaAuthentication"/></form>',
        };
    };
    await refusalOf(signIn("adfs"), "noTerminal");
    expect(methods).toEqual(["GET"]);
});

test("refuses a name that matches two authenticators", async () => {
    provider.settings.pages = () => CODE_PAGE;
    expect(await refusalOf(signIn("keycloak", { authenticator: "phone" }), "secondFactor")).toContain(
        "exactly one",
    );
});

describe("OpenID Connect", () => {
    const clientSecret = "secret-of-the-client";
    const encode = (part: object) => Buffer.from(JSON.stringify(part)).toString("base64url");
    const issueToken = (claims: object) =>
        json({
            access_token: "a",
            token_type: "bearer",
            id_token: `${encode({ alg: "RS256" })}.${encode(claims)}.c2ln`,
        });

    /** The parameters of each address that the browser opened. */
    let visits: Record<string, string>[];
    beforeEach(() => {
        visits = [];
    });

    /** The browser comes back twice: first with a wrong state, then with the right one. */
    function signInByBrowser(respond: (claims: object, form: URLSearchParams) => Reply, username?: string) {
        const issuer = provider.urls.adfs;
        const iat = Math.floor(Date.now() / 1_000);
        let nonce: string | null = null;
        provider.settings.pages = ({ method, form }) =>
            method === "GET"
                ? json({
                      issuer,
                      authorization_endpoint: `${issuer}/authorize`,
                      token_endpoint: `${issuer}/token`,
                      scopes_supported: ["openid", "email"],
                  })
                : respond({ iss: issuer, aud: "aws", sub: "ada", iat, exp: iat + 300, nonce }, form);
        const openBrowser = async ({ searchParams }: URL) => {
            visits.push(Object.fromEntries(searchParams));
            nonce = searchParams.get("nonce");
            for (const query of [
                "code=wrong&state=wrong",
                `code=right&state=${searchParams.get("state") ?? ""}`,
            ])
                await (await fetch(`${searchParams.get("redirect_uri") ?? ""}?${query}`)).text();
            return searchParams.has("code_challenge") || Promise.reject(new Error("PKCE is missing."));
        };
        const settings = { issuer: new URL(issuer), clientId: "aws", clientSecret, flow: "browser" } as const;
        return createOidcProvider({ ...settings, username }, provider, openBrowser).signIn(
            personWith(),
            signal,
            session,
        );
    }

    test("redeems only the code that comes with its state", async () => {
        const forms: object[] = [];
        await signInByBrowser((claims, form) => {
            forms.push(Object.fromEntries(form));
            return issueToken(claims);
        });
        expect(forms).toMatchObject([
            { code: "right", code_verifier: expect.any(String), client_secret: clientSecret },
        ]);
    });

    test.each([{ nonce: "other" }, { aud: "other" }, { exp: 1 }])(
        "refuses an ID token with %j",
        async (change) => {
            expect(
                await refusalOf(
                    signInByBrowser((claims) => issueToken({ ...claims, ...change })),
                    "answer",
                ),
            ).toContain("claim");
            expect(session.state).toBeUndefined();
        },
    );

    test("explains a rejected client secret without repeating it", async () => {
        const rejection = json({ error: "invalid_client", error_description: `Not ${clientSecret}` }, 400);
        expect(
            await refusalOf(
                signInByBrowser(() => rejection),
                "answer",
            ),
        ).toMatch(/"Not …".*--client-secret-file/);
    });

    test("refuses an access token without an ID token", async () => {
        const signingIn = signInByBrowser(() => json({ access_token: "a", token_type: "bearer" }));
        expect(await refusalOf(signingIn, "answer")).toContain("allow the scope `openid`");
        expect(session.state).toBeUndefined();
    });

    const saveExpiredToken = () =>
        (session.state = JSON.stringify({
            idToken: "old",
            refreshToken: "refresh",
            receivedAt: 0,
            expiresAt: 0,
            signedInAt: Date.now(),
        }));

    test("keeps the refresh token during an outage", async () => {
        const saved = saveExpiredToken();
        const grants: unknown[] = [];
        const signingIn = signInByBrowser((_claims, form) => {
            grants.push(form.get("grant_type"));
            return { status: 503 };
        });
        expect(await refusalOf(signingIn, "unreachable")).toContain("is down");
        expect([grants, session.state]).toEqual([["refresh_token"], saved]);
    });

    test("does not use a refresh token that another process may be using", async () => {
        saveExpiredToken();
        Object.assign(session, { isReadOnly: true });
        const requests = provider.log.length;
        await refusalOf(signInByBrowser(issueToken), "noTerminal");
        expect(provider.log).toHaveLength(requests);
    });

    test("a silent attempt uses the refresh token, but opens no browser", async () => {
        Object.assign(session, { isSilent: true });
        saveExpiredToken();
        await refusalOf(
            signInByBrowser(() => json({ error: "invalid_grant" }, 400)),
            "noTerminal",
        );
        expect(await signInByBrowser((claims) => issueToken({ ...claims, nonce: undefined }))).toMatchObject({
            kind: "oidc",
        });
        expect(visits).toEqual([]);
    });

    test("makes the provider ask who signs in only if nothing is saved", async () => {
        await signInByBrowser(issueToken);
        session.state = "expired";
        await signInByBrowser(issueToken);
        expect(visits.map(({ prompt, scope }) => [prompt, scope])).toEqual([
            ["login", "openid"],
            [undefined, "openid"],
        ]);
    });

    test("takes neither the saved token nor the browser's account for another user", async () => {
        await signInByBrowser(issueToken);
        const asAsked = (claims: object) =>
            issueToken({
                ...claims,
                email: visits.at(-1)?.prompt === "login" ? "Admin@example.com" : "ada@example.com",
            });
        await signInByBrowser(asAsked, "admin@example.com");
        const hint = { login_hint: "admin@example.com", scope: "openid email" };
        expect(visits.slice(1)).toMatchObject([hint, { ...hint, prompt: "login" }]);
        expect(await signInByBrowser(asAsked, "admin@example.com")).toMatchObject({ isReused: true });
    });

    test("refuses another user who signs in at the form", async () => {
        expect(await refusalOf(signInByBrowser(issueToken, "admin"), "answer")).toContain(
            'signed in "ada", not "admin"',
        );
        expect([visits.length, session.state]).toEqual([1, undefined]);
    });

    test.each([
        ["has the device flow", true, undefined, "compare the code: AB-CD"],
        ["refuses the device flow", false, undefined, "ssh -L"],
        ["is not to use the device flow", true, "browser", "ssh -L"],
    ] as const)(
        "without a browser, says what to do at a provider that %s",
        async (...[, isAllowed, flow, advice]) => {
            const issuer = provider.urls.adfs;
            provider.settings.pages = ({ method }) => {
                if (method === "GET")
                    return json({
                        issuer,
                        authorization_endpoint: issuer,
                        device_authorization_endpoint: issuer,
                    });
                const codes = {
                    device_code: "d",
                    user_code: "AB-CD",
                    verification_uri: issuer,
                    expires_in: 60,
                };
                return isAllowed ? json(codes) : json({ error: "unauthorized_client" }, 400);
            };
            const leaving = new AbortController();
            const person = personWith();
            const show = (line: string) => {
                leaving.abort(new Error("The user has read it."));
                return person.show(line);
            };
            const oidc = createOidcProvider(
                { issuer: new URL(issuer), clientId: "aws", flow },
                provider,
                () => Promise.resolve(false),
            );
            await expect(oidc.signIn({ ...person, show }, leaving.signal)).rejects.toThrow("has read it");
            expect(person.shown.join()).toContain(advice);
        },
    );

    /** Signs in with neither a terminal nor a browser. */
    function signInUnattended(
        settings: { flow: "browser" | "device" | undefined; port?: number },
        network = provider,
    ) {
        const issuer = provider.urls.adfs;
        provider.settings.pages = ({ method }) =>
            json(
                method === "GET"
                    ? { issuer, authorization_endpoint: issuer, device_authorization_endpoint: issuer }
                    : { device_code: "d", user_code: "u", verification_uri: issuer, expires_in: 60 },
            );
        const client = { issuer: new URL(issuer), clientId: "aws", ...settings };
        const nobody = { ...personWith(), show: () => false };
        return createOidcProvider(client, network, () => Promise.resolve(false)).signIn(
            nobody,
            signal,
            session,
        );
    }

    test.each(["browser", "device", undefined] as const)(
        "with the flow %s, does not wait for a sign-in that nobody was told of",
        async (flow) => {
            expect(await refusalOf(signInUnattended({ flow }), "noTerminal")).toContain("where to sign in");
        },
    );

    test("refuses an untrusted issuer, and a port on which another program would get the code", async () => {
        await expect(signInUnattended({ flow: "device" }, other)).rejects.toThrow("certificate");
        const port = Number(new URL(other.urls.adfs).port);
        expect(await refusalOf(signInUnattended({ flow: "browser", port }), "settings")).toContain(
            "EADDRINUSE",
        );
    });
});
