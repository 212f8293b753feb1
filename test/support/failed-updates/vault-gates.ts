/** The gates in Vault, on a real OpenBao. Who gets in is found out by signing in, or from the server's own objects. */
import { dirname, resolve } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { Provider } from "@pulumi/vault/provider";
import { VaultInitialization, VaultPki } from "../../../sdk/vault";
import { findPulumi } from "../../../tools/pulumi/cli";
import { openStack } from "../../../tools/pulumi/engine";
import { findOpenBao } from "../../../tools/services/vault/programs";
import { bodyOf, InterceptingProxy } from "../vault/proxy";
import { createSigningKey, vaultAccessProgram } from "../vault/vault-access-program";
import { VaultApi } from "../vault/vault-api";
import { signedIn } from "../vault/vault-root";
import { VaultScene } from "../vault/vault-scene";
import { openVault, openVaultStack } from "../vault/vault-stack";
import { requireProviders } from "../shared/providers";
import { foundOrSkip } from "../shared/skip";
import type { WatchedCalls } from "./calls";
import { listMissing, type GateCase, type Surroundings } from "./suite";

/** These are sent as writes, but change nobody's access. */
const SESSION_CALLS = /^\/v1\/(auth\/token\/|auth\/cert\/login|sys\/capabilities)/;

function watchWrites(proxy: InterceptingProxy, calls: WatchedCalls): void {
    proxy.intercept(({ method = "", url = "" }) => {
        if (["GET", "LIST"].includes(method) || SESSION_CALLS.test(url)) return undefined;
        const name = `${method} ${url.replace("/v1/", "")}`;
        if (!calls.admit(name)) return "deny";
        return (answer, outgoing) =>
            void bodyOf(answer).then(async (body) => {
                await calls.check(name);
                outgoing.writeHead(answer.statusCode ?? 500, answer.headers).end(body);
            });
    });
}

/** Lists every role of every auth method, the keys that a method trusts, and every policy. */
async function listVaultAccess(api: VaultApi): Promise<string[]> {
    const mounts = Object.keys(await api.ok("GET", "sys/auth"));
    const folders = ["sys/policies/acl", ...mounts.map((mount) => `auth/${mount}role`)].map(
        async (folder) => {
            const { keys } = (await api.call("GET", `${folder}?list=true`)).data;
            return (Array.isArray(keys) ? keys : []).map((key) => `${folder}/${String(key)}`);
        },
    );
    const paths = [...mounts.map((mount) => `auth/${mount}config`), ...(await Promise.all(folders)).flat()];
    const objects = paths.map(async (path) => {
        const { modified: _modified, version: _version, ...data } = (await api.call("GET", path)).data;
        // An auth method without a configuration or a role admits nobody.
        return Object.keys(data).length === 0 ? [] : `${path}: ${JSON.stringify(data)}`;
    });
    return (await Promise.all(objects)).flat().sort();
}

export async function openProxiedVault({ calls, hook, onEnd }: Surroundings) {
    const program = foundOrSkip(hook, await findOpenBao());
    const vault = await openVault(program);
    onEnd(() => vault.close());
    await requireProviders(hook, "vault");
    const proxy = await new InterceptingProxy(vault.server.url).open();
    onEnd(() => proxy.close());
    const api = new VaultApi(vault.server.url, vault.token);
    watchWrites(proxy, calls);
    return {
        api,
        listAccess: () => listVaultAccess(api),
        shellEnvironment: { PATH: dirname(program.command), VAULT_ADDR: proxy.url, VAULT_TOKEN: vault.token },
        proxied: { token: vault.token, server: { ...vault.server, url: proxy.url } },
        stack: await openVaultStack(
            () => Promise.resolve(),
            vault,
            () => undefined,
        ),
    };
}

export const SIGN_IN: GateCase<"another role" | "another key" | "a second role" | "a second policy"> = {
    gate: "VaultAccess",
    changes: ["another role", "another key"],
    samples: { "another role": "PUT auth/jwt-main/role/store" },
    killedChanges: ["a second role", "a second policy", "another role", "another key"],
    kill: ["a second role", "PUT auth/jwt-main/role/batch"],
    async open(surroundings) {
        const { api, proxied, ...gate } = await openProxiedVault(surroundings);
        const issuer = "https://kubernetes.example.org";
        const [key, spare, next] = [createSigningKey("ec"), createSigningKey("ec"), createSigningKey("ec")];
        return {
            ...gate,
            declare(change, confirmation) {
                const policies = change === "a second policy" ? ["default", "payments"] : ["default"];
                const role = { namespace: "shop", serviceAccount: "api", policies };
                const publicKeys = [key.pem, (change === "another key" ? next : spare).pem];
                const roles = {
                    [change === "another role" ? "store" : "shop"]: role,
                    ...(change === "a second role" && { batch: { ...role, serviceAccount: "batch" } }),
                };
                void vaultAccessProgram(proxied, {
                    workloads: { main: { issuer, publicKeys, roles } },
                    ...confirmation,
                }).program();
            },
            async listLockedOut() {
                const jwt = key.signToken(issuer, "shop:api");
                const logins = ["shop", "store"].map((role) =>
                    api.call("POST", "auth/jwt-main/login", { role, jwt }),
                );
                return listMissing({
                    "shop:api": (await Promise.all(logins)).some(({ token }) => token !== undefined),
                });
            },
        };
    },
};

export const ISSUER: GateCase<"another client" | "another network" | "a second client"> = {
    gate: "VaultPki",
    changes: ["another client", "another network"],
    samples: { "another client": "PUT sys/policies/acl/pki-jwt-sign" },
    killedChanges: ["a second client", "another network", "another client"],
    kill: ["a second client", "PUT sys/policies/acl/pki-jwt-sign"],
    async open(surroundings) {
        const { api, proxied, ...gate } = await openProxiedVault(surroundings);
        const address = proxied.server.url;
        const maySign = async (policy: unknown): Promise<boolean> =>
            String((await api.call("GET", `sys/policies/acl/${String(policy)}`)).data.policy).includes(
                "/sign/",
            );
        return {
            ...gate,
            declare(change, confirmation) {
                const provider = new Provider("vault", { address, token: pulumi.secret(proxied.token) });
                const boundCidrs = [change === "another network" ? "127.0.0.0/24" : "127.0.0.1/32"];
                const clients = {
                    ...(change !== "another client" && { certManager: { boundCidrs } }),
                    ...((change === "another client" || change === "a second client") && { workloads: {} }),
                };
                const names = {
                    commonName: "Issuer",
                    organization: "Example",
                    country: "FR",
                    domains: ["example.org"],
                };
                new VaultPki(
                    "pki",
                    { address, mount: "pki", ...names, ...clients, ...confirmation },
                    { providers: [provider] },
                );
            },
            async listLockedOut() {
                const { data } = await api.call("GET", "auth/approle/role/cert-manager");
                const byAppRole =
                    String(data.token_bound_cidrs).includes("127.0.0.") &&
                    (await maySign(data.token_policies));
                return listMissing({ "cert-manager": byAppRole || (await maySign("pki-jwt-sign")) });
            },
        };
    },
};

export const ADMINISTRATION: GateCase<"another key" | "a third key"> = {
    gate: "VaultInitialization",
    changes: ["another key"],
    samples: { "another key": "POST auth/cert/certs/administrator-carol" },
    killedChanges: ["a third key", "another key"],
    kill: ["a third key", "POST auth/cert/certs/administrator-carol"],
    async open({ calls, hook, onEnd }) {
        const scene = foundOrSkip(hook, await VaultScene.set(3));
        onEnd(() => scene.close());
        const { alice, bob, authority, directory } = scene;
        const carol = authority.client("carol");
        const { url } = (await scene.emptyNode()).server;
        const proxy = await new InterceptingProxy(url, { tls: scene.server, clients: [alice] }).open();
        onEnd(() => proxy.close());
        watchWrites(proxy, calls);
        const stack = await openStack({
            project: "gates",
            stack: "prod",
            program: () => Promise.resolve(),
            directory: `${directory}/stack`,
            workDir: resolve(__dirname, "../../.."),
            cli: await findPulumi(),
            environment: {
                VAULT_CLIENT_CERT: alice.certificate,
                VAULT_CLIENT_KEY: alice.privateKey,
                VAULT_CACERT: "",
            },
        });
        return {
            stack,
            declare(change) {
                const people = { alice, ...(change !== "another key" && { bob }), ...(change && { carol }) };
                new VaultInitialization("vault", {
                    address: proxy.url,
                    caCertificatePem: authority.certificatePem,
                    pgpKeys: scene.pgp.holders.map(({ publicKey }) => publicKey),
                    administrators: Object.entries(people).map(([name, { certificatePem }]) => ({
                        name,
                        certificatePem,
                    })),
                });
            },
            async listAccess() {
                const logins = Object.entries({ alice, bob, carol }).map(([name, identity]) =>
                    signedIn(url, authority, identity, `administrator-${name}`).then(
                        () => [name],
                        () => [],
                    ),
                );
                return (await Promise.all(logins)).flat();
            },
            listLockedOut: () =>
                signedIn(url, authority, alice, "administrator-alice").then(
                    () => [],
                    () => ["alice"],
                ),
        };
    },
};
