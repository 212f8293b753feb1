/**
 * Implements the OUTSCALE API client, with signed calls, safe retries, cached reads and fallback certificates. An
 * "identity" is the client certificate that a call presents, or the absence of one.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { describeKeySource, type OutscaleSettings } from "../settings/settings";
import { AccountSession, getSharedSession } from "./account-session";
import { classifyCall, serializeRequest, type CallName, type Calls } from "./calls";
import { deliverCall, type DeliveryOptions } from "./delivery";
import { EndpointUnreachable, isRefusedByRules } from "./errors";
import { createHttpsTransport } from "./https-transport";
import { createTlsIdentity, type ClientCertificate, type TlsIdentity } from "./identity";
import type { Ca } from "./objects";
import { DEFAULT_RETRY_POLICY, type RetryPolicy } from "./retry";

export type { CallName, Calls } from "./calls";
export { AnswerLost, EndpointUnreachable, isRefusedByRules, OutscaleError, UnusableAnswer } from "./errors";
export type { ClientCertificate } from "./identity";
export { createOnce } from "./exactly-once";
export type { RetryPolicy } from "./retry";
export { TransportFailure } from "../../shared/https/failure";
export type { Transport, TransportResponse, TransportRequest, TransportTls } from "./transport";

export interface CallOptions {
    /** Maximum age of a cached response. Default: 0, which only joins identical reads that are in flight. */
    readonly maxAgeMs?: number;
}

/** Any write by this process clears the cache. The check that a write will lock nobody out bypasses it. */
export const CACHED: CallOptions = { maxAgeMs: 5_000 };

interface AccountOrigin {
    readonly region: string;
    /** Completes "key from …", such as `OSC_ACCESS_KEY`. */
    readonly keySource?: string | undefined;
}

export interface OutscaleApi {
    /**
     * Makes one call. The response is frozen, because callers may share it.
     * @throws OutscaleError if the service refuses the call; AnswerLost if a write may or may not have happened;
     * EndpointUnreachable if nothing responds; UnusableAnswer if the response is malformed.
     */
    call<Name extends CallName>(
        name: Name,
        request: Calls[Name]["request"],
        options?: CallOptions,
    ): Promise<Calls[Name]["response"]>;

    /**
     * Returns a client that repeats a call with this certificate if the access rules refuse the configured identity
     * (HTTP 401, code 14). A refused identity is tried last from then on.
     */
    withFallbackCertificate(certificate: ClientCertificate | undefined): OutscaleApi;

    /** Returns a client that presents only this certificate, or none, with no fallback. */
    withOnlyCertificate(certificate: ClientCertificate | undefined): OutscaleApi;

    /** Returns a client that makes one short attempt per call. For previews, which can continue without a response. */
    withoutRetries(): OutscaleApi;

    /** Runs `work` under the account's reentrant in-process lock, so that read-then-write changes do not interleave. */
    runExclusively<T>(work: () => Promise<T>): Promise<T>;

    /** Ids of the objects that resources in this process have created or adopted, so that none is adopted twice. */
    readonly claimedIds: Set<string>;

    /** The CAs in the stack's state, by id. They stand in for the account's once the API no longer lists any. */
    readonly storedCas: Map<string, Ca>;

    /** Whether this client has any client certificate to present. */
    readonly hasCertificate: boolean;

    /** The client certificate in the settings, if any. */
    readonly configuredCertificate: ClientCertificate | undefined;

    /** The id of the access key that signs the calls. */
    readonly accessKeyId: string;

    /** The URL of the API. */
    readonly endpoint: string;

    /** The region, and where the access key came from. */
    readonly origin: AccountOrigin;

    /** Returns an independent client that signs with another access key and presents the same certificates. */
    withAccessKey(key: AccessKeyPair): OutscaleApi;
}

export interface AccessKeyPair {
    readonly accessKey: string;
    readonly secretKey: string;
}

/** A client with a `transport` of its own shares no state with other clients. */
export type OutscaleApiOptions = Partial<Omit<DeliveryOptions, "retry"> & { retry: Partial<RetryPolicy> }>;

const defaultTransport = createHttpsTransport();
const SHORT_TIMEOUT_MS = 5_000;

export function createOutscaleApi(settings: OutscaleSettings, options: OutscaleApiOptions = {}): OutscaleApi {
    const delivery: DeliveryOptions = {
        transport: options.transport ?? defaultTransport,
        now: options.now ?? (() => new Date()),
        sleep: options.sleep ?? sleep,
        random: options.random ?? Math.random,
        retry: { ...DEFAULT_RETRY_POLICY, ...options.retry },
        timeoutMs: options.timeoutMs ?? 30_000,
    };
    const session = options.transport === undefined ? getSharedSession(settings) : new AccountSession();
    return new ApiClient(settings, delivery, session, [createTlsIdentity(settings.certificate)], true);
}

/** A client that presents its identities in order of preference. */
class ApiClient implements OutscaleApi {
    readonly #settings: OutscaleSettings;
    readonly #delivery: DeliveryOptions;
    readonly #session: AccountSession;
    readonly #identities: readonly TlsIdentity[];
    readonly #mayFallBack: boolean;

    constructor(
        settings: OutscaleSettings,
        delivery: DeliveryOptions,
        session: AccountSession,
        identities: readonly TlsIdentity[],
        mayFallBack: boolean,
    ) {
        this.#settings = settings;
        this.#delivery = delivery;
        this.#session = session;
        this.#identities = identities;
        this.#mayFallBack = mayFallBack;
    }

    public async call<Name extends CallName>(
        name: Name,
        request: Calls[Name]["request"],
        options: CallOptions = {},
    ): Promise<Calls[Name]["response"]> {
        const body = serializeRequest(name, request);
        const cache = this.#session.responseCache;
        const send = (identity: TlsIdentity) =>
            this.#session.sendUnlessKeyRejected(() =>
                deliverCall(name, body, identity.certificate, this.#settings, this.#delivery),
            );
        if (classifyCall(name) !== "read") return cache.runWrite(() => this.#tryIdentities(send));
        // Each page of the log is read only once, and caching them all would fill the memory.
        if (name === "ReadApiLogs") return this.#tryIdentities(send);
        return this.#tryIdentities((identity) => {
            const key = `${name}\0${identity.key}\0${body}`;
            return cache.read(key, options.maxAgeMs ?? 0, this.#delivery.now, () => send(identity));
        });
    }

    public withFallbackCertificate(certificate: ClientCertificate | undefined): OutscaleApi {
        if (certificate === undefined || !this.#mayFallBack) return this;
        const fallback = createTlsIdentity(certificate);
        if (this.#identities.some((identity) => identity.key === fallback.key)) return this;
        return this.#withIdentities([...this.#identities, fallback], true);
    }

    public withOnlyCertificate(certificate: ClientCertificate | undefined): OutscaleApi {
        return this.#withIdentities([createTlsIdentity(certificate)], false);
    }

    public withoutRetries(): OutscaleApi {
        const retry = { ...this.#delivery.retry, retries: 0 };
        const delivery = { ...this.#delivery, retry, timeoutMs: SHORT_TIMEOUT_MS };
        return new ApiClient(this.#settings, delivery, this.#session, this.#identities, this.#mayFallBack);
    }

    public get configuredCertificate(): ClientCertificate | undefined {
        return this.#settings.certificate;
    }

    public get hasCertificate(): boolean {
        return this.#identities.some(({ certificate }) => certificate !== undefined);
    }

    public get accessKeyId(): string {
        return this.#settings.accessKey;
    }

    public get endpoint(): string {
        return this.#settings.endpoint;
    }

    public get origin(): AccountOrigin {
        return { region: this.#settings.region, keySource: describeKeySource(this.#settings) };
    }

    public withAccessKey(key: AccessKeyPair): OutscaleApi {
        const { accessKeyName: _oldKeyName, ...otherSettings } = this.#settings;
        const settings = { ...otherSettings, ...key };
        const session = new AccountSession();
        return new ApiClient(settings, this.#delivery, session, this.#identities, this.#mayFallBack);
    }

    public get claimedIds(): Set<string> {
        return this.#session.claimedIds;
    }

    public get storedCas(): Map<string, Ca> {
        return this.#session.storedCas;
    }

    public runExclusively<T>(work: () => Promise<T>): Promise<T> {
        return this.#session.exclusiveQueue.run(work);
    }

    #withIdentities(identities: readonly TlsIdentity[], mayFallBack: boolean): OutscaleApi {
        return new ApiClient(this.#settings, this.#delivery, this.#session, identities, mayFallBack);
    }

    /** Tries each identity until the API admits one. If all are refused, throws the last listed identity's error. */
    async #tryIdentities<T>(send: (identity: TlsIdentity) => Promise<T>): Promise<T> {
        const [first, second] = this.#identities;
        if (first !== undefined && second === undefined) return send(first);
        let lastIdentityError: unknown;
        for (const identity of this.#session.sortRefusedLast(this.#identities)) {
            try {
                const response = await send(identity);
                this.#session.recordOutcome(identity, true);
                return response;
            } catch (error) {
                if (!isIdentityRefused(error)) throw error;
                this.#session.recordOutcome(identity, false);
                if (identity === this.#identities.at(-1)) lastIdentityError = error;
            }
        }
        throw lastIdentityError;
    }
}

/** Checks whether the call failed because its client certificate was refused or missing. */
function isIdentityRefused(error: unknown): boolean {
    return isRefusedByRules(error) || (error instanceof EndpointUnreachable && error.certificateRefused);
}
