/** Signing in at pages of the shape of Keycloak's, ADFS's and Okta's, over TLS: what comes out, and what goes wrong. */
import assert from "node:assert/strict";
import type { FailureReason } from "../../../cli/aws/sign-in/failure";
import { createIdentityProvider } from "../../../cli/aws/sign-in/providers";
import {
    startIdentityProvider,
    type MockIdentityProvider,
} from "../../../tools/services/aws/identity-provider";
import type { SignInSettings } from "../../../tools/services/aws/identity-provider/pages";
import { personWith, refusalOf } from "../../support/aws/sign-in/sign-in";

const RESPONSE = Buffer.from("<samlp:Response>+/=</samlp:Response>").toString("base64");
const KINDS = ["keycloak", "adfs", "okta"] as const;
const ANSWERS = { password: "correct horse", code: "123456" };

describe("signing in by forms", () => {
    let provider: MockIdentityProvider;
    beforeEach(async () => {
        provider = await startIdentityProvider(() => RESPONSE);
    });
    afterEach(() => provider.end());

    const signIn = (
        kind: (typeof KINDS)[number],
        person = personWith(ANSWERS),
        signal = AbortSignal.timeout(20_000),
    ) =>
        createIdentityProvider({ kind, url: provider.urls[kind] }, { caPem: provider.caPem }).signIn(
            person,
            signal,
        );

    for (const kind of KINDS) {
        it(`${kind}: gives the response as it was posted, for user name and password`, async () => {
            const person = personWith(ANSWERS);
            assert.deepEqual(await signIn(kind, person), { kind: "saml", response: RESPONSE });
            assert.deepEqual(person.asked, ["username", "password"]);
            assert.equal(provider.countPasswordAttempts(), 1);
        });

        it(`${kind}: gives it for a one-time code too`, async () => {
            provider.settings.factor = "code";
            const person = personWith(ANSWERS);
            assert.deepEqual(await signIn(kind, person), { kind: "saml", response: RESPONSE });
            assert.deepEqual(person.asked, ["username", "password", "code"]);
        });
    }

    for (const firstPage of [
        "loginForm",
        "kerberos",
        "autoSubmit",
        "usernameOnly",
        "customTheme",
        "passkey",
    ] as const) {
        it(`keycloak: goes by every second factor where "${firstPage}" comes first`, async () => {
            for (const [factor, reason] of [
                ["none", undefined],
                ["code", undefined],
                ["securityKey", "secondFactor"],
                ["notEnrolled", "secondFactor"],
            ] as const) {
                Object.assign(provider.settings, { firstPage, factor });
                const signingIn = signIn("keycloak");
                if (reason === undefined) assert.equal((await signingIn).kind, "saml", factor);
                else await refusalOf(signingIn, reason);
            }
            assert.deepEqual([provider.countPasswordAttempts(), provider.countSignIns()], [4, 2]);
        });
    }

    for (const kind of ["adfs", "okta"] as const) {
        it(`${kind}: waits for the telephone, and shows the number once`, async () => {
            Object.assign(provider.settings, { factor: "push", pollsUntilPushResponse: 3 });
            const person = personWith(ANSWERS);
            assert.deepEqual(await signIn(kind, person), { kind: "saml", response: RESPONSE });
            assert.equal(person.shown.length, 1);
            assert.match(person.shown[0] ?? "", /\b42\b/);
        });
    }

    const refused: readonly (readonly [
        string,
        Partial<SignInSettings>,
        FailureReason,
        RegExp,
        readonly (typeof KINDS)[number][],
    ])[] = [
        [
            "a wrong password",
            { password: "another" },
            "wrongPassword",
            /rejected this user name and password/,
            KINDS,
        ],
        [
            "an old password",
            { isPasswordExpired: true },
            "wrongPassword",
            /requires you to choose a new password/,
            KINDS,
        ],
        [
            "a wrong code",
            { factor: "code", code: "654321" },
            "secondFactor",
            /rejected the one-time code/,
            KINDS,
        ],
        ["a key for browsers", { factor: "securityKey" }, "secondFactor", /OpenID Connect/, KINDS],
        [
            "a refusal on the telephone",
            { factor: "push", approvesPush: false },
            "secondFactor",
            /approve/,
            ["adfs", "okta"],
        ],
    ];
    for (const [what, rules, reason, message, kinds] of refused) {
        for (const kind of kinds) {
            it(`${kind}: says ${what}, after one try and without a secret`, async () => {
                Object.assign(provider.settings, rules);
                const said = await refusalOf(signIn(kind), reason);
                assert.match(said, message);
                assert.doesNotMatch(said, /correct horse|123456|\n/);
                assert.deepEqual([provider.countPasswordAttempts(), provider.countSignIns()], [1, 0]);
            });
        }
    }

    it("sends ADFS no user name that it cannot take", async () => {
        await refusalOf(signIn("adfs", personWith({ ...ANSWERS, username: "ada" })), "settings");
        assert.equal(provider.countPasswordAttempts(), 0);
    });

    it("ends with the signal, by its reason", async () => {
        provider.settings.latencyMs = 10_000;
        const reason = new Error("gone");
        const signal = AbortSignal.any([AbortSignal.timeout(20_000), abortedSoon(reason)]);
        let answers = 0;
        provider.settings.pages = () => void (answers += 1);
        await assert.rejects(signIn("keycloak", personWith(ANSWERS), signal), reason);
        assert.equal(answers, 0, "it waited for the page");
    });
});

function abortedSoon(reason: Error): AbortSignal {
    const controller = new AbortController();
    setTimeout(() => {
        controller.abort(reason);
    }, 200);
    return controller.signal;
}
