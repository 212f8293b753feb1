/** Signing in at a real Keycloak, by SAML and by OpenID Connect; what it gives opens the emulated, strict STS. */
import assert from "node:assert/strict";
import { startStsEmulator } from "../../../emulators/aws/sts";
import type { FailureReason } from "../../../cli/aws/sign-in/failure";
import type { Page } from "../../../cli/aws/sign-in/forms/page";
import type { IdentityProof, ProviderSession } from "../../../cli/aws/sign-in/identity-provider";
import { createOidcProvider } from "../../../cli/aws/sign-in/oidc/sign-in";
import { readTokens } from "../../../cli/aws/sign-in/oidc/tokens";
import { createIdentityProvider } from "../../../cli/aws/sign-in/providers";
import { createAgent } from "../../../provider/shared/https/agent";
import { sendHttpRequest } from "../../../provider/shared/https/send-request";
import type { Keycloak } from "../../../tools/services/aws/keycloak";
import { visit } from "../../support/aws/sign-in/browser";
import {
    codeNow,
    OIDC_CLIENT,
    ROLE,
    SAML_PROVIDER,
    SIGN_IN_NAME,
} from "../../support/aws/sign-in/keycloak-realm";
import { ADA, useKeycloak } from "../../support/aws/sign-in/keycloak-server";
import { personWith, refusalOf, sessionInMemory, type Answers } from "../../support/aws/sign-in/sign-in";
import { followStartPage } from "../../support/aws/sign-in/start-page";
import { assume, trusting } from "../../support/aws/sts";

describe("signing in at Keycloak", function () {
    let keycloak: Keycloak;
    useKeycloak(this, (started) => (keycloak = started));

    describe("the start page, with AWS CLI 2", () => {
        followStartPage(() => keycloak);
    });

    const signIn = (
        username: string,
        answers: Answers,
        session?: ProviderSession,
    ): Promise<IdentityProof> => {
        const url = `${keycloak.realmUrl}/protocol/saml/clients/${SIGN_IN_NAME}`;
        const provider = createIdentityProvider({ kind: "keycloak", url, username }, keycloak);
        return provider.signIn(personWith(answers), AbortSignal.timeout(120_000), session);
    };

    const taken: readonly (readonly [string, string, Answers])[] = [
        ["a password", "ada", { password: "correct horse" }],
        ["a password and a one-time code", "grace", { password: "battery staple", code: codeNow }],
    ];
    for (const [what, username, answers] of taken) {
        it(`gives for ${what} a session, whose assertions STS takes`, async () => {
            const session = sessionInMemory();
            await signIn(username, answers, session);
            // Neither password nor code is known from here on. Waiting processes use the cookies at the same time.
            const shared = { ...session, isReadOnly: true };
            await Promise.all([1, 2, 3].map(() => signIn(username, {}, shared)));
            const proof = await signIn(username, {}, session);
            assert.equal(proof.kind, "saml");
            const answer = await assumeRole(keycloak, proof.response);
            assert.match(
                answer,
                new RegExp(`<Arn>arn:aws:sts::123456789012:assumed-role/Deploy/${username}</Arn>`),
            );
        });
    }

    it("refreshes an ID token without the browser, and opens it again after a logout", async () => {
        const settings = {
            issuer: new URL(keycloak.realmUrl),
            clientId: OIDC_CLIENT,
            flow: "browser",
        } as const;
        let visits = 0;
        const provider = createOidcProvider(settings, keycloak, (address) => {
            visits += 1;
            void visit(address, keycloak.caPem, ADA);
            return Promise.resolve(true);
        });
        const session = sessionInMemory();
        const renew = () =>
            provider.signIn(personWith(), AbortSignal.timeout(120_000), { ...session, isRejected: true });
        assert.notDeepEqual(await renew(), await renew());
        assert.equal(visits, 1);
        const { refreshToken = "" } = readTokens(session.state, Date.now()) ?? {};
        const url = new URL(`${keycloak.realmUrl}/protocol/openid-connect/logout`);
        await sendHttpRequest({
            url,
            method: "POST",
            headers: { "Content-Type": "application/x-www-form-urlencoded" },
            body: new URLSearchParams({ client_id: OIDC_CLIENT, refresh_token: refreshToken }).toString(),
            agent: createAgent(url, keycloak),
            timeoutMs: 60_000,
        });
        await renew();
        assert.equal(visits, 2);
    });

    const refused: readonly (readonly [string, string, Answers, FailureReason])[] = [
        ["a wrong password", "ada", { password: "battery staple" }, "wrongPassword"],
        ["an unknown user", "nobody", { password: "battery staple" }, "wrongPassword"],
        ["a wrong code", "grace", { password: "battery staple", code: "000000" }, "secondFactor"],
        ["a password that has to be changed", "new", { password: "first password" }, "wrongPassword"],
    ];
    for (const [what, username, answers, reason] of refused) {
        it(`says ${what}`, async () => {
            const said = await refusalOf(signIn(username, answers), reason);
            assert.doesNotMatch(said, /battery staple|first password|000000/);
        });
    }

    it("gives an ID token for the client by the browser's way back to this machine", async () => {
        const settings = {
            issuer: new URL(keycloak.realmUrl),
            clientId: OIDC_CLIENT,
            flow: "browser",
        } as const;
        let last: Promise<Page> | undefined;
        const provider = createOidcProvider(settings, keycloak, (address) => {
            last = visit(address, keycloak.caPem, ADA);
            return Promise.resolve(true);
        });
        const proof = await provider.signIn(personWith(), AbortSignal.timeout(120_000));
        assert.deepEqual(audienceOf(proof), [keycloak.realmUrl, OIDC_CLIENT]);
        assert.equal((await last)?.findText(["p"]), "You can close this window.");
    });

    it("gives an ID token for the client when another device has signed in", async () => {
        const settings = {
            kind: "oidc",
            url: keycloak.realmUrl,
            clientId: OIDC_CLIENT,
            flow: "device",
        } as const;
        const person = personWith();
        const tell = (line: string): boolean => {
            person.show(line);
            void visit(new URL(/https:\S+/.exec(line)?.[0] ?? ""), keycloak.caPem, ADA);
            return true;
        };
        const provider = createIdentityProvider(settings, keycloak);
        const proof = await provider.signIn({ ask: person.ask, show: tell }, AbortSignal.timeout(120_000));
        assert.deepEqual(audienceOf(proof), [keycloak.realmUrl, OIDC_CLIENT]);
        assert.match(person.shown[0] ?? "", /compare the code: [A-Z]{4}-[A-Z]{4}$/);
    });
});

function audienceOf(proof: IdentityProof): readonly unknown[] {
    const [, claims = ""] = (proof.kind === "oidc" ? proof.idToken : "").split(".");
    // Claims of a token that Keycloak made.
    const { iss, aud } = JSON.parse(Buffer.from(claims, "base64url").toString()) as Record<string, unknown>;
    return [iss, aud];
}

/** STS knows the realm by its metadata alone, as AWS does. */
async function assumeRole({ realmUrl, caPem }: Keycloak, response: string): Promise<string> {
    const url = new URL(`${realmUrl}/protocol/saml/descriptor`);
    const limits = { timeoutMs: 60_000 };
    const agent = createAgent(url, { caPem });
    const metadata = await sendHttpRequest({ url, method: "GET", headers: {}, body: "", agent, ...limits });
    const sts = await startStsEmulator();
    try {
        sts.account.putSamlProvider({ arn: SAML_PROVIDER, metadata: metadata.body });
        const condition = { StringEquals: { "SAML:aud": "https://signin.aws.amazon.com/saml" } };
        const trustPolicy = trusting(SAML_PROVIDER, "sts:AssumeRoleWithSAML", condition);
        sts.account.putRole({ arn: ROLE, trustPolicy });
        const { body } = await assume(sts, response, { RoleArn: ROLE, PrincipalArn: SAML_PROVIDER });
        return body;
    } finally {
        await sts.stop();
    }
}
