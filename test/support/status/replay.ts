/** A server that passes each call to its real service once, repeats the answer from then on, and can fail one call. */
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { text } from "node:stream/consumers";
import timers from "node:timers/promises";
import { DefaultRateLimiter } from "@smithy/core/retry";
import { listen } from "../../../emulators/shared/listening";
import type { Pair } from "../shared/holders";
import { parseCall, type Answer, type Call, type Failure } from "./failures";

export type Upstream = (call: Call, request: IncomingMessage, body: string) => Promise<Answer>;
export type Replay = Awaited<ReturnType<typeof startReplay>>;

/** The probes' time limit. No other timer has this length, and it only ends when `fail` makes it. */
export const TIMEOUT_MS = 123_456;

const realSleep = timers.setTimeout;

export async function startReplay({ certificatePem, privateKeyPem }: Pair, upstream: Upstream) {
    const answers = new Map<string, Promise<Answer>>();
    let seen: Call[] = [];
    let failing:
        | { readonly key: string; readonly failure: Failure; readonly ended: Promise<void> }
        | undefined;
    const clock = hurryTimers();

    async function serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
        const body = await text(request);
        const call = parseCall(request, body);
        seen.push(call);
        const { failure, ended } = failing?.key === call.key ? failing : {};
        if (failure === "reset") return void response.destroy();
        if (failure === "silence") {
            clock.expireTimeouts();
            await ended;
        }
        if (!answers.has(call.key)) answers.set(call.key, upstream(call, request, body));
        const answer = typeof failure === "object" ? failure : await answers.get(call.key);
        response.writeHead(answer?.status ?? 502, answer?.headers).end(answer?.body);
    }
    const listener = (request: IncomingMessage, response: ServerResponse): void => {
        serve(request, response).catch(() => response.destroy());
    };
    const plain = await listen(createServer(listener));
    const secure = await listen(createTlsServer({ cert: certificatePem, key: privateKeyPem }, listener));

    async function record<T>(work: () => Promise<T>): Promise<{ result: T; calls: readonly Call[] }> {
        seen = [];
        const result = await work();
        return { result, calls: [...new Map(seen.map((call) => [call.key, call])).values()] };
    }
    /** A probe that has failed may still be making its other calls. */
    async function waitUntilQuiet(): Promise<void> {
        while ((await record(() => realSleep(200))).calls.length > 0);
    }

    return {
        url: `http://127.0.0.1:${plain.port}`,
        tlsUrl: `https://127.0.0.1:${secure.port}`,
        record,
        waitUntilQuiet,
        /** Fails every attempt of one call while `work` runs. */
        async fail<T>({ key }: Call, failure: Failure, work: () => Promise<T>) {
            let end = (): void => undefined;
            failing = { key, failure, ended: new Promise((resolve) => (end = resolve)) };
            clock.forgetTimeouts();
            return record(work).finally(() => {
                failing = undefined;
                end();
            });
        },
        async close(): Promise<void> {
            await waitUntilQuiet();
            clock.restore();
            await Promise.all([plain.close(), secure.close()]);
        },
    };
}

/** Leaves out the pauses before retries, and lets the probes' time limit end at once. */
function hurryTimers() {
    const [realTimeout, realRandom] = [globalThis.setTimeout, Math.random];
    let timeouts: (() => void)[] = [];
    // AWS's clients pause for a random part of their limit, and Vault's for less than a second.
    Math.random = () => 0.001;
    // Once they were throttled, they also wait for their turn.
    const realTurn = Object.getOwnPropertyDescriptors(DefaultRateLimiter.prototype);
    DefaultRateLimiter.prototype.getSendToken = () => Promise.resolve();
    // OUTSCALE's client pauses with this.
    Object.assign(timers, { setTimeout: () => realSleep(0) });
    const hurried = (run: (...args: unknown[]) => void, delay = 0, ...args: unknown[]) => {
        const timer = realTimeout(run, delay < 1_000 ? 0 : delay, ...args);
        if (delay === TIMEOUT_MS) timeouts.push(run);
        return timer;
    };
    Object.assign(globalThis, { setTimeout: Object.assign(hurried, realTimeout) });
    return {
        forgetTimeouts: () => (timeouts = []),
        expireTimeouts(): void {
            for (const run of timeouts.splice(0)) run();
        },
        restore(): void {
            Object.assign(globalThis, { setTimeout: realTimeout });
            Object.assign(timers, { setTimeout: realSleep });
            Math.random = realRandom;
            Object.defineProperties(DefaultRateLimiter.prototype, realTurn);
        },
    };
}
