/** How often clients log in that watch a rotation: all the time while something changes, once a second while the test waits. */
import { setTimeout as sleep } from "node:timers/promises";

const SLOW = 1_000;

export class LoginPace {
    #pause: number;

    /** @param usual milliseconds between two rounds of logins */
    constructor(private readonly usual: number) {
        this.#pause = usual;
    }

    /** For a client, after each round. */
    public async pause(): Promise<void> {
        await sleep(this.#pause);
    }

    /** For the test: a second or more. When it ends, all clients are back at their usual pace. */
    public async wait(milliseconds: number): Promise<void> {
        this.#pause = SLOW;
        await sleep(milliseconds - SLOW);
        this.#pause = this.usual;
        await sleep(SLOW);
    }
}
