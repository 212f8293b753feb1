/** A proxy before a Vault server that keeps what was called and answered, and shuts before or after any of the calls. */
import type { IncomingMessage } from "node:http";
import { bodyOf, InterceptingProxy, type Interceptor, type ProxyOptions } from "./proxy";

/** Where the gate shuts: before it passes the call on, or when it has the answer and keeps it. */
export interface Fall {
    /** Of the calls through the gate, counted from 0. */
    readonly at: number;
    readonly when: "before" | "after";
    /** Whether it stays shut until it is opened again; else only this one call is cut off. */
    readonly forGood: boolean;
}

/** One call that reached the gate. */
export interface GateCall {
    readonly method: string;
    readonly path: string;
    /** Empty where there was none. */
    answer: string;
}

export class VaultGate extends InterceptingProxy {
    /** It also shuts, for good, before the first call of this path. */
    public shutBefore: string | undefined;
    /** Calls of this path always pass, and are not counted. */
    public ignoredPath: string | undefined;
    public calls: GateCall[] = [];
    #fall: Fall | undefined;
    #isShut = false;

    constructor(target: string, options: ProxyOptions) {
        super(target, options);
        this.intercept((incoming) => this.#decide(incoming));
    }

    /** Lets everything through again, counting from 0. */
    public reset(fall?: Fall): void {
        this.#isShut = false;
        this.#fall = fall;
        this.calls = [];
    }

    #decide({ method = "", url = "" }: IncomingMessage): ReturnType<Interceptor> {
        if (url === this.ignoredPath) return undefined;
        const call: GateCall = { method, path: url, answer: "" };
        const fall = this.#fall?.at === this.calls.length ? this.#fall : undefined;
        this.calls.push(call);
        this.#isShut ||= this.shutBefore === url;
        if (this.#isShut || fall?.when === "before") {
            this.#isShut ||= fall?.forGood === true;
            return "cut";
        }
        return (answer, outgoing) => {
            void bodyOf(answer).then((body) => {
                call.answer = body.toString();
                this.#isShut ||= fall?.forGood === true;
                if (fall === undefined)
                    outgoing.writeHead(answer.statusCode ?? 500, answer.headers).end(body);
                else outgoing.destroy();
            });
        };
    }
}
