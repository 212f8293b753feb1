/** A program that declares VaultAccess on a real server, and service account tokens as a Kubernetes cluster signs them. */
import { generateKeyPairSync, sign } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import * as pulumi from "@pulumi/pulumi";
import type { PulumiFn } from "@pulumi/pulumi/automation";
import * as vault from "@pulumi/vault";
import { checkSignIn } from "../../../cli/status/live/vault/sign-in";
import { Survey } from "../../../cli/status/live/vault/survey";
import { makeTlsIdentity } from "../../../emulators/shared/tls";
import { toExportedState } from "../../../provider/engine/state/exported-state";
import { VaultAccess, type VaultAccessArgs } from "../../../sdk/vault";
import type { EngineStack } from "../../../tools/pulumi/engine";
import type { VaultApi } from "./vault-api";
import type { RunningSingle } from "./vault-stack";

export const PUBLIC_ADDRESS = "https://vault.example.org:8200";

export interface AccessOptions extends pulumi.ComponentResourceOptions {
    /** The component's. Default: "access". */
    readonly name?: string;
    /** The provider's. Default: the root. */
    readonly namespace?: string;
}

/** `args` may be a function, because outputs can only be made while a program runs. */
export function vaultAccessProgram(
    { server, token }: Pick<RunningSingle, "server" | "token">,
    args: Partial<VaultAccessArgs> | (() => Partial<VaultAccessArgs>),
    { name = "access", namespace, ...opts }: AccessOptions = {},
): { program: PulumiFn } {
    const program = () => {
        const provider = new vault.Provider("vault", {
            address: server.url,
            token: pulumi.secret(token),
            ...(namespace !== undefined && { namespace }),
        });
        const allArgs = { address: PUBLIC_ADDRESS, ...(typeof args === "function" ? args() : args) };
        const { redirectUris, workloads } = new VaultAccess(name, allArgs, {
            ...opts,
            providers: [provider],
        });
        return Promise.resolve({ redirectUris, workloads });
    };
    return { program };
}

export async function exportResources(stack: EngineStack) {
    return toExportedState(await stack.exportState(), "the state").resources;
}

/** Returns what `portcullis status --live` says about the stack's sign-in. */
export async function readDrift(stack: EngineStack, api: VaultApi): Promise<string> {
    const resources = await exportResources(stack);
    const read = async (path: string) => {
        const { status, data } = await api.call("GET", path);
        return status === 404 ? undefined : data;
    };
    const children = resources.filter(({ parent }) => parent?.includes(":VaultAccess::"));
    const { text } = await checkSignIn(children, new Survey(read, resources));
    return text;
}

/** Removes every resource from the state, and nothing from the server. */
export async function loseState(stack: EngineStack): Promise<void> {
    const state = await stack.exportState();
    await stack.importState({ ...state, deployment: { ...(state.deployment as object), resources: [] } });
}

export function createSigningKey(type: "rsa" | "ec" = "rsa") {
    const { publicKey, privateKey } =
        type === "rsa"
            ? generateKeyPairSync("rsa", { modulusLength: 2048 })
            : generateKeyPairSync("ec", { namedCurve: "P-256" });
    const encode = (part: object): string => Buffer.from(JSON.stringify(part)).toString("base64url");
    const alg = type === "rsa" ? "RS256" : "ES256";
    return {
        pem: publicKey.export({ type: "spki", format: "pem" }),
        keySet: JSON.stringify({ keys: [{ ...publicKey.export({ format: "jwk" }), alg, use: "sig" }] }),
        /** @param account "namespace:name" */
        signToken(iss: string, account: string, audience = "vault", more = {}): string {
            const now = Math.floor(Date.now() / 1000);
            const claims = {
                iss,
                sub: `system:serviceaccount:${account}`,
                aud: [audience],
                iat: now,
                nbf: now,
                exp: now + 600,
                ...more,
            };
            const text = `${encode({ alg })}.${encode(claims)}`;
            const signature = sign("sha256", Buffer.from(text), {
                key: privateKey,
                dsaEncoding: "ieee-p1363",
            });
            return `${text}.${signature.toString("base64url")}`;
        },
    };
}

/** Serves an issuer's discovery document and keys on loopback. It answers 503 while `isDown` returns true. */
export async function startIssuer(keySet: string, isDown = () => false) {
    const { caPem, certificatePem, keyPem } = await makeTlsIdentity("127.0.0.1", "issuer");
    const server = createServer({ cert: certificatePem, key: keyPem }, ({ url }, response) => {
        const document = JSON.stringify({ issuer, jwks_uri: `${issuer}/keys` });
        response.writeHead(isDown() ? 503 : 200, { "Content-Type": "application/json" });
        response.end(isDown() ? "" : url === "/keys" ? keySet : document);
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    // The cast is safe: the server listens on a TCP port.
    const issuer: string = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
    return { server, trust: { issuer, caBundle: caPem } };
}
