/** Realms of a real Keycloak whose people sign in to AWS, and an administrator who can lose the connection to them. */
import assert from "node:assert/strict";
import { z } from "zod";
import { SignInFailed } from "../../../cli/aws/sign-in/failure";
import { createIdentityProvider } from "../../../cli/aws/sign-in/providers";
import { jwksSchema } from "../../../emulators/aws/sts/provider-keys";
import { createAgent } from "../../../provider/shared/https/agent";
import { sendHttpRequest } from "../../../provider/shared/https/send-request";
import type { Keycloak } from "../../../tools/services/aws/keycloak";
import { OIDC_CLIENT, REALM, SAML_PROVIDER, SIGN_IN_NAME, user } from "../aws/sign-in/keycloak-realm";
import { personWith, sessionInMemory } from "../aws/sign-in/sign-in";
import { PROVIDER } from "../aws/sts";
import { InterceptingProxy } from "../vault/proxy";
import type { Proof } from "./aws";
import type { Outage } from "./suite";

const PASSWORD = "correct horse";
/** IAM takes no issuer with a port. Only the tokens have this name: nothing connects to it. */
const PUBLIC_URL = "https://sso.example.org";
export const ISSUER = `${PUBLIC_URL}/realms/oidc`;
export const ID_TOKEN_SECONDS = 1_800;

const tokensSchema = z.object({ access_token: z.string(), id_token: z.string(), refresh_token: z.string() });
type Protocol = "saml" | "oidc";

/** Adds the realms "saml" and "oidc". Each has the given people, whose names are also their ids. The SAML provider is "Staff". */
export async function addRealms(keycloak: Keycloak, people: Readonly<Record<Protocol, readonly string[]>>) {
    const [samlClient, oidcClient] = REALM.clients;
    const clients = [samlClient, { ...oidcClient, directAccessGrantsEnabled: true }];
    const administrator = user("root", PASSWORD, { clientRoles: { "realm-management": ["realm-admin"] } });
    for (const realm of ["saml", "oidc"] as const) {
        const settings = {
            ...REALM,
            realm,
            clients: clients.map((client, index) => ({ ...client, id: `${realm}-${index}` })),
            users: [administrator, ...people[realm].map((id) => user(id, PASSWORD, { id }))],
            accessTokenLifespan: ID_TOKEN_SECONDS,
            ssoSessionIdleTimeout: 2 * ID_TOKEN_SECONDS,
            attributes: realm === "oidc" ? { frontendUrl: PUBLIC_URL } : {},
        };
        await keycloak.addRealm(
            JSON.parse(JSON.stringify(settings).replaceAll(SAML_PROVIDER, PROVIDER)) as typeof settings,
        );
    }
    // The administrator comes through this proxy, which the outage closes.
    const proxy = await new InterceptingProxy(new URL(keycloak.realmUrl).origin).open();

    function send(method: string, path: string, headers = {}, body = "") {
        const url = new URL(path, keycloak.realmUrl);
        const limits = { timeoutMs: 60_000 };
        return sendHttpRequest({ url, method, headers, body, agent: createAgent(url, keycloak), ...limits });
    }
    async function requestTokens(realm: Protocol, grant: Readonly<Record<string, string>>) {
        const form = new URLSearchParams({ client_id: OIDC_CLIENT, scope: "openid", ...grant }).toString();
        const headers = { "Content-Type": "application/x-www-form-urlencoded" };
        const { status, body } = await send(
            "POST",
            `/realms/${realm}/protocol/openid-connect/token`,
            headers,
            form,
        );
        if (status === 200) return tokensSchema.parse(JSON.parse(body));
        assert.match(body, /invalid_grant/);
        return undefined;
    }
    const signIn = (realm: Protocol, username: string) =>
        requestTokens(realm, { grant_type: "password", username, password: PASSWORD });
    async function administer(realm: Protocol, method: string, path: string, value?: object): Promise<void> {
        const token = (await signIn(realm, "root"))?.access_token ?? "";
        const headers = { "Content-Type": "application/json", Authorization: `Bearer ${token}` };
        const url = `${proxy.url}/admin/realms/${realm}/users/${path}`;
        const answer = await send(method, url, headers, JSON.stringify(value));
        assert.equal(answer.status, 204, answer.body);
    }

    return {
        metadata: (await send("GET", "/realms/saml/protocol/saml/descriptor")).body,
        keys: jwksSchema.parse(
            JSON.parse((await send("GET", "/realms/oidc/protocol/openid-connect/certs")).body),
        ),
        outage: { begin: () => proxy.close(), end: () => proxy.open() } satisfies Outage,
        close: () => proxy.close(),
        disable: (realm: Protocol, id: string) => administer(realm, "PUT", id, { enabled: false }),
        endSessions: (realm: Protocol, id: string) => administer(realm, "POST", `${id}/logout`),
        resetPassword: (realm: Protocol, id: string) =>
            administer(realm, "PUT", `${id}/reset-password`, { type: "password", value: "battery staple" }),
        takeRolesAway: (id: string) => administer("saml", "DELETE", `${id}/role-mappings/clients/saml-0`),

        /** Gets an ID token with the refresh token, or else with the password. */
        proveByOidc(id: string): () => Promise<Proof | undefined> {
            let refreshToken = "none";
            return async () => {
                const refresh = { grant_type: "refresh_token", refresh_token: refreshToken };
                const tokens = (await requestTokens("oidc", refresh)) ?? (await signIn("oidc", id));
                refreshToken = tokens?.refresh_token ?? refreshToken;
                return tokens && { WebIdentityToken: tokens.id_token, RoleSessionName: id };
            };
        },

        /** Gets an assertion with the session's cookies, or else with the password. */
        proveBySaml(username: string): () => Promise<Proof | undefined> {
            const url = new URL(`/realms/saml/protocol/saml/clients/${SIGN_IN_NAME}`, keycloak.realmUrl).href;
            const provider = createIdentityProvider({ kind: "keycloak", url, username }, keycloak);
            const session = sessionInMemory();
            return async () => {
                const proof = await provider
                    .signIn(personWith({ password: PASSWORD }), AbortSignal.timeout(120_000), session)
                    .catch((error: unknown) => {
                        if (!(error instanceof SignInFailed && error.reason === "wrongPassword")) throw error;
                    });
                return proof?.kind === "saml"
                    ? { SAMLAssertion: proof.response, PrincipalArn: PROVIDER }
                    : undefined;
            };
        },
    };
}
