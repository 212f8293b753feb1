/**
 * Serves a test OpenID Connect provider with one public client, on loopback over TLS. Runs as a child process, and
 * takes the lifetime of ID tokens, in seconds, as its argument.
 */
import { createServer } from "node:https";
import { text } from "node:stream/consumers";
import { listen } from "../../../../emulators/shared/listening";
import { makeTlsIdentity } from "../../../../emulators/shared/tls";
import { CLIENT_ID, PASSWORD, type ProviderMessage } from ".";

const SIGN_IN_PATH = "/sign-in";
const SIGN_IN_FORM = `<form method="post"><input name="username"/><input name="password" type="password"/></form>`;

function sendToParent(message: ProviderMessage): void {
    process.send?.(message);
}

/** Sends the parent process the codes and tokens of an authorization or token response (RFC 6749, 4.1.2, 5.1). */
function reportSecrets(response: unknown): void {
    const values = new Map<string, unknown>(Object.entries(response ?? {}));
    for (const name of ["code", "id_token", "access_token", "refresh_token"]) {
        const secret = values.get(name);
        if (typeof secret === "string") sendToParent({ issued: secret });
    }
}

async function main(): Promise<void> {
    const [{ Provider }, jose] = await Promise.all([import("oidc-provider"), import("jose")]);
    const { caPem, certificatePem, keyPem } = await makeTlsIdentity("127.0.0.1", "identity provider");
    const server = createServer({ cert: certificatePem, key: keyPem });
    const { port } = await listen(server);
    const issuer = `https://127.0.0.1:${port}`;
    const { privateKey, publicKey } = await jose.generateKeyPair("RS256", { extractable: true });
    const keyMetadata = { kid: "1", use: "sig", alg: "RS256" };

    const provider = new Provider(issuer, {
        clients: [
            {
                client_id: CLIENT_ID,
                application_type: "native",
                token_endpoint_auth_method: "none",
                grant_types: ["authorization_code", "refresh_token"],
                redirect_uris: ["http://127.0.0.1/signed-in"],
            },
        ],
        jwks: { keys: [{ ...(await jose.exportJWK(privateKey)), ...keyMetadata }] },
        ttl: { IdToken: Number(process.argv[2]) },
        features: { devInteractions: { enabled: false } },
        interactions: { url: () => SIGN_IN_PATH },
        // Grant consent automatically.
        loadExistingGrant: async ({ oidc: { session, provider } }) => {
            const grant = new provider.Grant({ clientId: CLIENT_ID, accountId: session?.accountId });
            grant.addOIDCScope("openid offline_access");
            await grant.save();
            return grant;
        },
    });
    provider.use(async (context, next) => {
        if (context.path !== SIGN_IN_PATH) {
            await next();
            return;
        }
        // A browser that is signed in sees no form, unless the client asks for one.
        const { prompt } = await provider.interactionDetails(context.req, context.res);
        if (prompt.name !== "login") {
            context.redirect(await provider.interactionResult(context.req, context.res, { consent: {} }));
            return;
        }
        const form = new URLSearchParams(await text(context.req));
        if (form.get("password") !== PASSWORD) {
            context.body = SIGN_IN_FORM;
            return;
        }
        const result = { login: { accountId: form.get("username") ?? "" }, consent: {} };
        context.redirect(await provider.interactionResult(context.req, context.res, result));
    });
    provider.on("authorization.success", (_context, response) => {
        reportSecrets(response);
    });
    provider.on("grant.success", ({ body }) => {
        reportSecrets(body);
    });
    const handleRequest = provider.callback();
    server.on("request", (request, response) => {
        sendToParent({ requested: request.url ?? "" });
        void handleRequest(request, response);
    });
    const publicJwk = { ...(await jose.exportJWK(publicKey)), ...keyMetadata };
    sendToParent({ issuer, caPem, keys: { keys: [publicJwk] } });
}

process.once("disconnect", () => process.exit());
void main();
