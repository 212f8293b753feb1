/** What the library's errors come to; none of what they hold is repeated but the provider's code. */
import { expect, test } from "@jest/globals";
import { SignInFailed } from "../../../../../../cli/aws/sign-in/failure";
import { translateOidcError } from "../../../../../../cli/aws/sign-in/oidc/client";

const ISSUER = new URL("https://sso.example.com/realms/staff");
const waiting = new AbortController().signal;

const withFields = (fields: object): Error =>
    Object.assign(new Error("server responded with an error"), fields);

test.each([
    [withFields({ error: "access_denied" }), "answer", /sign-in was denied/],
    [withFields({ error: "expired_token" }), "noTerminal", /Nobody signed in/],
    [withFields({ code: "OAUTH_TIMEOUT" }), "noTerminal", /Nobody signed in/],
    [
        withFields({ error: "unauthorized_client", cause: { id_token: "secret" } }),
        "answer",
        /"unauthorized_client"/,
    ],
    [withFields({ code: "OAUTH_INVALID_RESPONSE" }), "answer", /invalid OpenID Connect answer/],
    [
        new Error("invalid", { cause: new Error('"id_token" property must be a string') }),
        "answer",
        /no ID token/,
    ],
    ["no error", "answer", /invalid OpenID Connect answer/],
])("%s is %s", (error, reason, message) => {
    const failure = translateOidcError(error, ISSUER, waiting);
    if (!(failure instanceof SignInFailed)) throw new Error("It is of another kind.");
    expect(failure.reason).toBe(reason);
    expect(failure.message).toMatch(message);
    expect(`${failure.message}${String(failure.cause)}`).not.toContain("secret");
});

test("a failure of this package behind the library's comes through as it is", () => {
    const own = new SignInFailed("unreachable", "No.", "Do.");
    expect(
        translateOidcError(
            new Error("something went wrong", { cause: new Error("x", { cause: own }) }),
            ISSUER,
            waiting,
        ),
    ).toBe(own);
});

test("whoever ended it says why", () => {
    const reason = new Error("gone");
    expect(translateOidcError(new Error("aborted"), ISSUER, AbortSignal.abort(reason))).toBe(reason);
});
