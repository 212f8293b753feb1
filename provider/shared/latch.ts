/** Defines a flag that is set once, and that others can wait for. */

/** How long a resource waits for another that Pulumi reads at the same time. With `--target`, that one may never come. */
const MAX_WAIT_MS = 1_000;

export class Latch {
    public isSet = false;
    #resolve?: () => void;
    readonly #whenSet = new Promise<void>((resolve) => (this.#resolve = resolve));

    public set(): void {
        this.isSet = true;
        this.#resolve?.();
    }

    /** Returns whether the flag is set within a second. */
    public async wait(sleep: (ms: number) => Promise<void>): Promise<boolean> {
        if (!this.isSet) await Promise.race([this.#whenSet, sleep(MAX_WAIT_MS)]);
        return this.isSet;
    }
}
