/** Holds the state that all API clients of one OUTSCALE account share within a process. */
import { createHash } from "node:crypto";
import { SerialQueue } from "../../shared/serial-queue";
import type { OutscaleSettings } from "../settings/settings";
import { ResponseCache } from "./response-cache";
import { isAccessKeyRejected, type OutscaleError } from "./errors";
import type { Ca } from "./objects";
import type { TlsIdentity } from "./identity";

export class AccountSession {
    public readonly responseCache = new ResponseCache();
    public readonly exclusiveQueue = new SerialQueue();
    // Ids of the objects that resources have created or adopted, so that no object is adopted twice.
    public readonly claimedIds = new Set<string>();
    public readonly storedCas = new Map<string, Ca>();
    readonly #refusedIdentityKeys = new Set<string>();

    /** The error with which the API rejected the access key. Further calls would only get the caller blocked. */
    #keyRejection: OutscaleError | undefined;
    #firstCall: Promise<unknown> | undefined;

    /**
     * Sends a call, unless the API has already rejected the access key. Later calls wait for the first call to finish:
     * the API blocks a caller after four rejections, and `pulumi refresh` would send that many calls concurrently.
     */
    public async sendUnlessKeyRejected<T>(send: () => Promise<T>): Promise<T> {
        const firstCall = this.#firstCall;
        if (firstCall !== undefined) await firstCall.catch(() => undefined);
        if (this.#keyRejection !== undefined) throw this.#keyRejection;
        const call = send();
        this.#firstCall ??= call;
        try {
            return await call;
        } catch (error) {
            if (isAccessKeyRejected(error)) this.#keyRejection = error;
            throw error;
        }
    }

    /** Orders the identities (client certificates) to try. Any that the API refused on their last use come last. */
    public sortRefusedLast(identities: readonly TlsIdentity[]): readonly TlsIdentity[] {
        const wasRefused = (identity: TlsIdentity): boolean => this.#refusedIdentityKeys.has(identity.key);
        return [...identities.filter((identity) => !wasRefused(identity)), ...identities.filter(wasRefused)];
    }

    public recordOutcome(identity: TlsIdentity, wasAccepted: boolean): void {
        if (wasAccepted) this.#refusedIdentityKeys.delete(identity.key);
        else this.#refusedIdentityKeys.add(identity.key);
    }
}

const sessions = new Map<string, AccountSession>();

/** Returns the shared state for these settings, and creates it on first use. */
export function getSharedSession(settings: OutscaleSettings): AccountSession {
    const { endpoint, region, accessKey, secretKey, caPem } = settings;
    const serializedSettings = JSON.stringify([endpoint, region, accessKey, secretKey, caPem]);
    const key = createHash("sha256").update(serializedSettings).digest("hex");
    const session = sessions.get(key) ?? new AccountSession();
    sessions.set(key, session);
    return session;
}
