/** Callers of credentials in a time of their own: killed, and their files damaged, at any moment. */
import type { Credentials } from "../../../cli/aws/session/credentials";
import { parseFailureSince, serializeFailure } from "../../../cli/aws/session/failure-record";
import { parseCacheEntry, serializeCacheEntry } from "../../../cli/aws/session/cache-entry";
import { getSession } from "../../../cli/aws/session/session";
import { SignInFailed } from "../../../cli/aws/sign-in/failure";

/** How signing in goes for whoever does it. */
export interface Login {
    readonly takesMs: number;
    readonly fails?: "wrongPassword" | "unreachable";
    readonly lifeMs: number;
}

export interface Caller {
    readonly startsAt: number;
    readonly diesAt?: number | undefined;
    readonly isForced?: boolean;
}

export interface Ended {
    readonly at: number;
    readonly credentials?: Credentials;
    readonly reason?: string;
}

const KEY = "the request";
/** What a look at a file takes. */
const LOOK_MS = 1;
const EARLY_LIMIT_MS = 5_000;

export class VirtualCallers {
    public now = 0;
    /** When each sign-in began. */
    public readonly logins: number[] = [];
    /** How many signed in at the same moment, at most. */
    public most = 0;
    /** What became of each caller that was not killed. */
    public readonly ended = new Map<number, Ended>();
    private readonly files = new Map<"session" | "failure", string>();
    private readonly events: { readonly at: number; readonly run: () => void }[] = [];
    private earlyRenewalAt = -Infinity;
    private holder: symbol | undefined;
    private readonly signingIn = new Set<symbol>();

    constructor(private readonly login: (index: number) => Login) {}

    /** Puts a text in place of a file. */
    public damage(at: number, file: "session" | "failure", change: (text: string) => string): void {
        this.at(at, () => this.files.set(file, change(this.files.get(file) ?? "")));
    }

    public call(index: number, { startsAt, diesAt, isForced = false }: Caller): void {
        const me = Symbol(index.toString());
        let alive = true;
        this.at(startsAt, () => {
            this.caller(me, startsAt, isForced, () => alive).then(
                (credentials) => alive && this.ended.set(index, { at: this.now, credentials }),
                (error: unknown) => {
                    if (!(error instanceof SignInFailed)) throw error;
                    if (alive) this.ended.set(index, { at: this.now, reason: error.reason });
                },
            );
        });
        if (diesAt === undefined) return;
        this.at(diesAt, () => {
            alive = false;
            this.signingIn.delete(me);
            // The kernel does that.
            if (this.holder === me) this.holder = undefined;
        });
    }

    /** Lets everything happen in its order. */
    public async run(): Promise<void> {
        for (;;) {
            await new Promise(setImmediate);
            const next = this.events.reduce<number>(
                (first, { at }, index) => (at < (this.events[first]?.at ?? Infinity) ? index : first),
                0,
            );
            const [event] = this.events.splice(next, 1);
            if (event === undefined) return;
            this.now = event.at;
            event.run();
        }
    }

    private caller(
        me: symbol,
        startsAt: number,
        isForced: boolean,
        isAlive: () => boolean,
    ): Promise<Credentials> {
        /** What a process that was killed waits for never comes. */
        const pause = (milliseconds: number) =>
            new Promise<void>((resolve) => {
                this.at(this.now + milliseconds, () => {
                    if (isAlive()) resolve();
                });
            });
        return getSession({
            started: new Date(startsAt),
            now: () => new Date(this.now),
            sleep: pause,
            cache: {
                read: async () => {
                    await pause(LOOK_MS);
                    const kept = parseCacheEntry(KEY, this.files.get("session") ?? "");
                    return kept?.place === "here" ? kept.credentials : undefined;
                },
            },
            failures: {
                readSince: (moment) => parseFailureSince(this.files.get("failure") ?? "", moment),
                write: (failure, now) => this.files.set("failure", serializeFailure(failure, now)),
            },
            earlyRenewals: {
                isWithin: (milliseconds, now) => now.getTime() - this.earlyRenewalAt < milliseconds,
                write: (now) => (this.earlyRenewalAt = now.getTime()),
            },
            isForced,
            tryLock: () => {
                if (this.holder !== undefined) return undefined;
                this.holder = me;
                return {
                    release: () => {
                        if (this.holder === me) this.holder = undefined;
                    },
                };
            },
            renew: async (isEarly) => {
                const { takesMs, fails, lifeMs } = this.login(this.logins.length);
                this.logins.push(this.now);
                this.signingIn.add(me);
                this.most = Math.max(this.most, this.signingIn.size);
                const isTooSlow = isEarly && takesMs > EARLY_LIMIT_MS;
                await pause(isTooSlow ? EARLY_LIMIT_MS : takesMs);
                this.signingIn.delete(me);
                if (isTooSlow) throw new SignInFailed("noTerminal", "It took too long.", "Try again.");
                if (fails !== undefined) throw new SignInFailed(fails, "It failed.", "Try again.");
                const expiration = new Date(this.now + lifeMs);
                const credentials = {
                    accessKeyId: "ASIA",
                    secretAccessKey: "secret",
                    sessionToken: KEY,
                    expiration,
                };
                await pause(LOOK_MS);
                this.files.set("session", serializeCacheEntry(KEY, { place: "here", credentials }));
                return credentials;
            },
        });
    }
    private at(at: number, run: () => void): void {
        this.events.push({ at, run });
    }
}
