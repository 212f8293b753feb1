/** Signing in at realms of a real Keycloak with short sessions, Kerberos, several authenticators and other themes. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { createOidcProvider } from "../../../cli/aws/sign-in/oidc/sign-in";
import { createIdentityProvider } from "../../../cli/aws/sign-in/providers";
import type { Keycloak } from "../../../tools/services/aws/keycloak";
import { visit } from "../../support/aws/sign-in/browser";
import {
    authenticatorsRealm,
    CLIENT_SECRET,
    PASSWORD,
} from "../../support/aws/sign-in/keycloak-authenticators";
import { codeNow, OIDC_CLIENT, REALM, SIGN_IN_NAME } from "../../support/aws/sign-in/keycloak-realm";
import { ADA, useKeycloak } from "../../support/aws/sign-in/keycloak-server";
import { personWith, refusalOf, sessionInMemory } from "../../support/aws/sign-in/sign-in";

describe("signing in at other realms of Keycloak", function () {
    let keycloak: Keycloak;
    useKeycloak(this, (started) => (keycloak = started));

    it("asks for the password again when its session has timed out", async () => {
        const brief = { ...REALM, realm: "brief", ssoSessionMaxLifespan: 2 };
        const url = `${await keycloak.addRealm(brief)}/protocol/saml/clients/${SIGN_IN_NAME}`;
        const provider = createIdentityProvider({ kind: "keycloak", url, username: "ada" }, keycloak);
        const [person, session] = [personWith(ADA), sessionInMemory()];
        await provider.signIn(person, AbortSignal.timeout(120_000), session);
        await sleep(3_000);
        await provider.signIn(person, AbortSignal.timeout(120_000), session);
        assert.deepEqual(person.asked, ["password", "password"]);
    });

    it("signs in by password where workstations could show a Kerberos ticket", async () => {
        const realm = await keycloak.addRealm(kerberosRealm());
        const url = `${realm}/protocol/saml/clients/${SIGN_IN_NAME}`;
        const provider = createIdentityProvider({ kind: "keycloak", url, username: "ada" }, keycloak);
        const proof = await provider.signIn(personWith(ADA), AbortSignal.timeout(120_000));
        assert.equal(proof.kind, "saml");
    });

    for (const [theme, language] of [
        ["keycloak.v2", "en"],
        ["keycloak", "fr"],
    ] as const) {
        describe(`with several authenticators, in the theme ${theme}`, () => {
            let realm: string;
            before(async () => {
                realm = await keycloak.addRealm(authenticatorsRealm(theme, language));
            });
            const attempt = (username: string, choice: string, authenticator?: string) => {
                const url = `${realm}/protocol/saml/clients/${SIGN_IN_NAME}`;
                const provider = createIdentityProvider(
                    { kind: "keycloak", url, username, authenticator },
                    keycloak,
                );
                const person = personWith({ password: PASSWORD, code: codeNow, choice });
                return { person, proof: provider.signIn(person, AbortSignal.timeout(120_000)) };
            };

            it("asks once for the device, and names it if its code is wrong", async () => {
                assert.equal((await attempt("devices", "yubikey").proof).kind, "saml");
                const { person, proof } = attempt("devices", "old");
                assert.match(await refusalOf(proof, "secondFactor"), /code from "old phone"/);
                assert.deepEqual(person.asked, ["password", "choice", "code"]);
            });

            it("goes past a passkey to the named device", async () => {
                const { person, proof } = attempt("passkey-first", "", "YubiKey");
                assert.equal((await proof).kind, "saml");
                assert.deepEqual(person.asked, ["password", "code"]);
                assert.match(await refusalOf(attempt("passkey-only", "").proof, "secondFactor"), /aws login/);
            });

            if (language !== "en") return;
            it("sends a client's secret with the code and with the refresh token", async () => {
                let visits = 0;
                const open = (address: URL) => {
                    visits += 1;
                    void visit(address, keycloak.caPem, ADA);
                    return Promise.resolve(true);
                };
                const settings = { issuer: new URL(realm), clientId: OIDC_CLIENT, flow: "browser" } as const;
                const provider = createOidcProvider(
                    { ...settings, clientSecret: CLIENT_SECRET },
                    keycloak,
                    open,
                );
                const saved: string[] = [];
                const save = (state: string) => Promise.resolve(void saved.push(state));
                const signal = AbortSignal.timeout(120_000);
                for (const isRejected of [false, true]) {
                    await provider.signIn(personWith(), signal, {
                        state: saved[0],
                        save,
                        isReadOnly: false,
                        isRejected,
                    });
                }
                assert.deepEqual([visits, saved.length], [1, 2]);
                const without = createOidcProvider(settings, keycloak, open).signIn(personWith(), signal);
                assert.match(
                    await refusalOf(without, "answer"),
                    /It says: "Invalid client.*--client-secret-file/,
                );
            });
        });
    }
});

/** The same people, whose browsers are asked for a ticket first. */
function kerberosRealm(): typeof REALM {
    const plain = { authenticatorFlow: false, userSetupAllowed: false };
    const by = (authenticator: string, requirement: string, priority: number) => ({
        authenticator,
        requirement,
        priority,
        ...plain,
    });
    const forms = { flowAlias: "forms of the company", requirement: "ALTERNATIVE", priority: 30 };
    const flow = (alias: string, topLevel: boolean, authenticationExecutions: readonly object[]) => ({
        alias,
        providerId: "basic-flow",
        topLevel,
        builtIn: false,
        authenticationExecutions,
    });
    const company = {
        realm: "company",
        browserFlow: "company",
        authenticationFlows: [
            flow("company", true, [
                by("auth-cookie", "ALTERNATIVE", 10),
                by("auth-spnego", "ALTERNATIVE", 20),
                { ...forms, ...plain, authenticatorFlow: true },
            ]),
            flow("forms of the company", false, [by("auth-username-password-form", "REQUIRED", 10)]),
        ],
    };
    return { ...REALM, ...company };
}
