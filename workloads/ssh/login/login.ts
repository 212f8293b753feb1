/** Opens an SSH session on a managed machine (a worker), with strict host key checking and key-based login only. */
import { once, setMaxListeners } from "node:events";
import { connect } from "node:net";
import type { Duplex } from "node:stream";
import { Client, utils, type ServerHostKeyAlgorithm } from "ssh2";
import { raceWithAbort } from "../../../provider/shared/abortable";
import { PortcullisError } from "../../../provider/shared/errors";
import { toShortLine, sanitizeLine } from "../../../provider/shared/text/one-line";
import { getSystemCode } from "../../../provider/shared/error-code";
import type { CertifiedKey } from "../certificates/certified-key";
import { presentCertificates } from "../certificates/present-certificates";
import { HostKeyRefused, LoginFailed, hostUnreachableError } from "./login-failed";
import { watchServer } from "./ssh2-internals";
import { createSession, type Session } from "./login-session";
import { computeSshFingerprint } from "../../../provider/ssh/public-key";
import type { WorkerLogin } from "../workers/records";

export interface SessionOptions {
    /** The time limit for the login, in milliseconds. Default: 15 seconds. */
    readonly connectMs?: number;
    /** The time limit for the entire session, in milliseconds. Default: none. */
    readonly limitMs?: number;
    /** Certificates to present instead of the plain public key, each as `<type> <base64>`. One must be accepted. */
    readonly certificates?: readonly string[];
    /** A second key, whose certificates are presented if those are refused. */
    readonly fallback?: CertifiedKey;
    /** Aborts the session, and rejects all of its pending requests with the signal's reason. */
    readonly signal?: AbortSignal;
    /** Opens the connection to a worker behind a jump host. Default: a direct TCP connection. */
    readonly tunnel?: Tunnel;
}

/** Opens a connection to a worker through a jump host. `endSignal` aborts when the session ends or its login fails. */
export type Tunnel = (login: WorkerLogin, endSignal: AbortSignal) => Promise<Duplex>;

export type { Session };

const TOO_MANY_TRIES = /too many authentication failures/i;
const DEFAULT_CONNECT_MS = 15_000;
/** ssh2 disconnects after three unanswered keepalives. */
const KEEPALIVE_MS = 15_000;
/** How long the host may take to close its side of the connection. */
const CLOSE_TIMEOUT_MS = 1_000;

/** The signature algorithms to accept for each type of host key. SHA-1 is excluded. */
const ALGORITHMS_BY_KEY_TYPE: Readonly<Record<string, readonly ServerHostKeyAlgorithm[]>> = {
    "ssh-ed25519": ["ssh-ed25519"],
    "ecdsa-sha2-nistp256": ["ecdsa-sha2-nistp256"],
    "ecdsa-sha2-nistp384": ["ecdsa-sha2-nistp384"],
    "ecdsa-sha2-nistp521": ["ecdsa-sha2-nistp521"],
    "ssh-rsa": ["rsa-sha2-512", "rsa-sha2-256"],
};

/**
 * Logs in to a worker.
 * @param privateKey unencrypted, in OpenSSH's format; never included in an error
 * @throws HostKeyRefused or LoginFailed; PortcullisError `InvalidInput` if the private key is unusable
 */
export async function openSession(
    login: WorkerLogin,
    privateKey: string,
    options: SessionOptions = {},
): Promise<Session> {
    const { fallback, ...others } = options;
    return logIn(login, privateKey, options).catch((error: unknown) => {
        // sshd may reach its MaxAuthTries before it has seen the second key.
        const isCutOff = error instanceof LoginFailed && TOO_MANY_TRIES.test(String(error.cause));
        if (fallback === undefined || !isCutOff) throw error;
        return logIn(login, fallback.privateKey, { ...others, certificates: fallback.certificates });
    });
}

async function logIn(
    login: WorkerLogin,
    privateKey: string,
    { connectMs = DEFAULT_CONNECT_MS, limitMs, certificates, fallback, signal, tunnel }: SessionOptions,
): Promise<Session> {
    validatePrivateKey(privateKey);
    signal?.throwIfAborted();
    const host = `${sanitizeLine(login.user)}@${login.address}:${login.port}`;
    const algorithms = login.hostKeys.flatMap((key) => ALGORITHMS_BY_KEY_TYPE[key.split(" ")[0] ?? ""] ?? []);
    if (algorithms.length === 0) throw new HostKeyRefused(host, undefined);

    const lifetime = new AbortController();
    // Every pending request adds a listener, so remove the limit.
    setMaxListeners(0, lifetime.signal);
    const endSession = (reason: unknown): void => {
        lifetime.abort(reason);
    };
    const startTimeout = (problem: string, ms: number) =>
        setTimeout(endSession, ms, hostUnreachableError(host, `${problem} within ${ms / 1_000} seconds`));
    const loginTimer = startTimeout("did not complete the login", connectMs);
    const sessionTimer = limitMs === undefined ? undefined : startTimeout("did not finish", limitMs);
    const onAbort = (): void => {
        endSession(signal?.reason);
    };
    signal?.addEventListener("abort", onAbort);
    lifetime.signal.addEventListener("abort", () => {
        clearTimeout(loginTimer);
        clearTimeout(sessionTimer);
        signal?.removeEventListener("abort", onAbort);
    });
    const socket =
        tunnel === undefined
            ? connect({ host: login.address, port: login.port, noDelay: true })
            : await raceWithAbort(lifetime.signal, tunnel(login, lifetime.signal)).catch((error: unknown) => {
                  endSession(error);
                  throw error;
              });
    lifetime.signal.addEventListener("abort", () => socket.destroy());

    const client = new Client();
    let unknownKeyFingerprint: string | undefined;
    client.on("error", (error) => {
        const credential = certificates === undefined ? "key" : "certificate";
        if (unknownKeyFingerprint === undefined) endSession(toLoginError(host, error, credential));
        else endSession(new HostKeyRefused(host, unknownKeyFingerprint));
    });
    client.on("close", () => {
        endSession(hostUnreachableError(host, "closed the connection"));
    });

    // One attempt for each certificate, or one for the plain key.
    const attemptKeys = [
        ...(certificates ?? [""]).map(() => privateKey),
        ...(fallback?.certificates.map(() => fallback.privateKey) ?? []),
    ];
    client.connect({
        sock: socket,
        username: login.user,
        privateKey,
        // Omit the method "none", which does not test the key.
        authHandler: attemptKeys.map((key) => ({ type: "publickey", username: login.user, key })),
        // With compression, a hostile host could exhaust the memory with a few bytes.
        algorithms: { serverHostKey: [...new Set(algorithms)], compress: ["none"] },
        hostVerifier: (blob: Buffer) => {
            const hostKey = blob.toString("base64");
            const isKnown = login.hostKeys.some((key) => key.split(" ")[1] === hostKey);
            if (!isKnown) unknownKeyFingerprint = computeSshFingerprint(`key ${hostKey}`);
            return isKnown;
        },
        // Disables ssh2's login timeout, because `loginTimer` replaces it.
        readyTimeout: 0,
        keepaliveInterval: KEEPALIVE_MS,
    });
    if (certificates !== undefined)
        presentCertificates(client, [...certificates, ...(fallback?.certificates ?? [])]);
    const getServerFacts = watchServer(client);
    await raceWithAbort(lifetime.signal, once(client, "ready"));
    clearTimeout(loginTimer);
    const close = (): void => {
        client.end();
        // Let pending data be sent, but do not wait for an unresponsive host.
        setTimeout(endSession, CLOSE_TIMEOUT_MS, hostUnreachableError(host, "closed the connection")).unref();
    };
    return createSession({ client, host, endSignal: lifetime.signal, getServerFacts, close });
}

function validatePrivateKey(privateKey: string): void {
    const parsed = utils.parseKey(privateKey);
    if (!(parsed instanceof Error) && parsed.isPrivateKey()) return;
    throw new PortcullisError({
        code: "InvalidInput",
        problem:
            "No login was tried: the private key in the SshKeyRotation's secret is damaged or has a passphrase.",
        remedy: "If the secret was edited, move its label AWSCURRENT back to the version before the edit.",
    });
}

const REJECTION_REMEDIES = {
    key: "Check the machine's authorized_keys and its sshd log.",
    certificate:
        "Check the machine's sshd log. The user must exist there, and sshd must trust the certificate authority.",
} as const;

function toLoginError(
    host: string,
    error: Error & { readonly level?: string },
    credential: keyof typeof REJECTION_REMEDIES,
): LoginFailed {
    // The tunnel's errors already have a message for the user.
    if (error instanceof LoginFailed) return error;
    const { message, level } = error;
    if (/no matching host key format/.test(message)) return new HostKeyRefused(host, undefined);
    if (level === "client-authentication" || TOO_MANY_TRIES.test(message)) {
        return new LoginFailed("keyRefused", {
            problem: `${host} rejected the ${credential}.`,
            remedy: REJECTION_REMEDIES[credential],
            cause: error,
        });
    }
    return hostUnreachableError(host, `cannot be reached (${getSystemCode(error) ?? toShortLine(message)})`);
}
