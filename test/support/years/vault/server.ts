/**
 * Models a Vault cluster for the real VaultInitialization, because a real server's clock cannot be moved. It stores what
 * is written, and lets OpenSSL decide on each connection and sign-in.
 */
import "reflect-metadata";
import assert from "node:assert/strict";
import { createPrivateKey, randomUUID, X509Certificate } from "node:crypto";
import { X509Crl } from "@peculiar/x509";
import { z } from "zod";
import { TransportFailure } from "../../../../provider/shared/https/failure";
import type { CallOptions, VaultServer } from "../../../../provider/vault/client/client";
import { VaultRefusal, VaultUnreachable } from "../../../../provider/vault/client/errors";
import { splitPem, verifyNow } from "../../../oracles/pki/verify-now";

export const SERVER_NAME = "vault.example.org";
export const AS_SERVER = ["-purpose", "sslserver", "-verify_hostname", SERVER_NAME] as const;
const ROLES = "auth/cert/certs/";

const secretSchema = z.object({ certificate: z.string(), privateKey: z.string(), authorities: z.string() });
const roleSchema = z.object({ certificate: z.string(), allowed_dns_sans: z.array(z.string()).default([]) });
const bodySchema = z.looseObject({
    name: z.string().optional(),
    accessor: z.string().optional(),
    paths: z.array(z.string()).optional(),
    recovery_pgp_keys: z.array(z.string()).optional(),
});

type Answer = readonly [
    status: number,
    body: { readonly errors?: string[]; readonly [key: string]: unknown },
];
const DENIED: Answer = [403, { errors: ["permission denied"] }];

export class ModelCluster {
    /** The chain that the nodes present, and the roots with which they verify each other. */
    tls = { certificate: "", authorities: "" };
    #secret: string | undefined;
    #isInitialized = false;
    readonly #stored = new Map<string, object>();
    /** The role of each token, or "root". A token is its own accessor. */
    readonly #tokens = new Map<string, string>();
    readonly #revokedSerials = new Map<string, readonly bigint[]>();

    /** Booting nodes fetch the secret at once. Running nodes fetch it some minutes later, in `reloadTls`. */
    storeSecret(secret: string): void {
        this.#secret = secret;
        if (this.tls.certificate === "") this.reloadTls();
    }

    reloadTls(): void {
        if (this.#secret === undefined) return;
        const { certificate, privateKey, authorities } = secretSchema.parse(JSON.parse(this.#secret));
        assert.ok(new X509Certificate(certificate).checkPrivateKey(createPrivateKey(privateKey)));
        // Nodes keep their files if they would not accept each other with the new ones.
        if (verifyNow({ roots: authorities, chain: certificate }, ...AS_SERVER) === "valid")
            this.tls = { certificate, authorities };
    }

    /** Stands for the holders of the recovery shares at a node. */
    generateRootToken(): string {
        return this.#createToken("root");
    }

    get hasRootToken(): boolean {
        return [...this.#tokens.values()].includes("root");
    }

    /** Like `bao write auth/cert/crls/NAME`. Vault only keeps the serial numbers. */
    storeList(name: string, pem: string): void {
        const serials = new X509Crl(pem).entries.map(({ serialNumber }) => BigInt(`0x${serialNumber}`));
        this.#revokedSerials.set(name, serials);
    }

    isTrustedBy(roots: string): boolean {
        return verifyNow({ roots, chain: this.tls.certificate }, ...AS_SERVER) === "valid";
    }

    /** Applies the rule of the `cert` auth method: a role has either the very certificate, or an authority and names. */
    findRole(chain: string, wanted?: string): string | undefined {
        return this.#listRoles().find((name) => {
            if (wanted !== undefined && name !== wanted) return false;
            const { certificate, allowed_dns_sans: names } = roleSchema.parse(this.#stored.get(ROLES + name));
            const leaf = parseOnce(chain);
            const matches = parseOnce(certificate).ca
                ? names.length === 0 || names.some((dnsName) => leaf.checkHost(dnsName) !== undefined)
                : parseOnce(certificate).raw.equals(leaf.raw);
            return (
                matches &&
                !this.#isRevoked(chain) &&
                verifyNow({ roots: certificate, chain }, "-purpose", "sslclient", "-partial_chain") ===
                    "valid"
            );
        });
    }

    connect(roots: string, clientChain: string): VaultServer {
        const server: VaultServer = {
            call: (method, path, schema, options = {}) => {
                const call = `${method} ${path}`;
                const verdict = verifyNow({ roots, chain: this.tls.certificate }, ...AS_SERVER);
                if (verdict !== "valid") {
                    const code =
                        verdict === "certificate has expired" ? "CERT_HAS_EXPIRED" : "CERT_UNTRUSTED";
                    const failure = new TransportFailure("untrustedServer", false, code);
                    const details = { call, failure, host: SERVER_NAME, isPinned: true };
                    return Promise.reject(new VaultUnreachable(details));
                }
                const [status, body] = this.#answer(method, path, options, clientChain);
                return status === 200 || options.acceptStatuses?.includes(status) === true
                    ? Promise.resolve({ status, data: schema.parse(body) })
                    : Promise.reject(new VaultRefusal(call, status, body.errors ?? []));
            },
            withRetryWindow: () => server,
            close: () => undefined,
        };
        return server;
    }

    #answer(method: string, path: string, options: CallOptions, clientChain: string): Answer {
        const body = bodySchema.parse(options.body ?? {});
        const initialized = this.#isInitialized;
        switch (path) {
            case "sys/seal-status":
            case "sys/health": {
                const identity = initialized && { cluster_name: "vault", cluster_id: "model" };
                return [200, { initialized, sealed: !initialized, recovery_seal: true, ...identity }];
            }
            case "sys/leader":
                return [200, { ha_enabled: true, leader_address: SERVER_NAME }];
            case "sys/init": {
                assert.ok(!initialized);
                this.#isInitialized = true;
                const shares = body.recovery_pgp_keys?.map((_key, index) => btoa(`share ${index}`));
                return [200, { root_token: this.generateRootToken(), recovery_keys_base64: shares }];
            }
            case "auth/cert/login":
                return this.#signIn(clientChain, body.name);
            default:
                return this.#answerWithToken(method, path, body, options.token ?? "");
        }
    }

    #signIn(chain: string, wanted: string | undefined): Answer {
        if (Date.parse(parseOnce(chain).validTo) < Date.now()) {
            const reason = "x509: certificate has expired or is not yet valid";
            return [500, { errors: [`failed to verify client's certificate: ${reason}`] }];
        }
        const role = this.findRole(chain, wanted);
        return role === undefined
            ? [400, { errors: ["invalid certificate or no client certificate supplied"] }]
            : [200, { auth: { client_token: this.#createToken(role) } }];
    }

    #answerWithToken(method: string, path: string, body: z.output<typeof bodySchema>, token: string): Answer {
        const { accessor = token, paths = [] } = body;
        const role = this.#tokens.get(accessor);
        if (!this.#tokens.has(token) || role === undefined) return DENIED;
        switch (path) {
            case "auth/token/lookup-self":
            case "auth/token/lookup-accessor": {
                const origin = {
                    path: "auth/cert/login",
                    meta: { cert_name: role },
                    orphan: true,
                    creation_time: 0,
                };
                return [200, { data: { accessor, policies: [role], ...origin } }];
            }
            case "auth/token/revoke-self":
            case "auth/token/revoke-orphan":
            case "auth/token/revoke-accessor":
                this.#tokens.delete(accessor);
                return [200, {}];
            case "auth/token/accessors?list=true":
                return [200, { data: { keys: [...this.#tokens.keys()] } }];
            case "auth/cert/certs?list=true":
                return [200, { data: { keys: this.#listRoles() } }];
            case "sys/capabilities-self": {
                const all = ["create", "read", "update", "patch", "delete", "list", "sudo"];
                return [200, { data: Object.fromEntries(paths.map((asked) => [asked, all])) }];
            }
            default: {
                if (method === "POST") this.#stored.set(path, body);
                if (method === "DELETE") this.#stored.delete(path);
                const data = this.#stored.get(path);
                return method === "GET" && data === undefined ? [404, { errors: [] }] : [200, { data }];
            }
        }
    }

    #listRoles(): readonly string[] {
        return [...this.#stored.keys()].flatMap((path) =>
            path.startsWith(ROLES) ? path.slice(ROLES.length) : [],
        );
    }

    #isRevoked(chain: string): boolean {
        const revoked = [...this.#revokedSerials.values()].flat();
        return splitPem(chain).some((pem) => revoked.includes(BigInt(`0x${parseOnce(pem).serialNumber}`)));
    }

    #createToken(role: string): string {
        const token = `s.${randomUUID()}`;
        this.#tokens.set(token, role);
        return token;
    }
}

const parsed = new Map<string, X509Certificate>();

/** Parses the first certificate of a text. The same texts come up every day. */
export function parseOnce(pem: string): X509Certificate {
    const certificate = parsed.get(pem) ?? new X509Certificate(pem);
    parsed.set(pem, certificate);
    return certificate;
}
