/** Defines a flag that is set once, and that others can wait for. */

/** How long a resource waits for another that Pulumi reads at the same time. With `--target`, that one may never come. */
const MAX_WAIT_MS = 1_000;

export class Latch {
    public isSet = false;
    readonly #whenSet = Promise.withResolvers<undefined>();

    public set(): void {
        this.isSet = true;
        this.#whenSet.resolve(undefined);
    }

    /** Returns whether the flag is set within a second. */
    public async wait(sleep: (ms: number) => Promise<void>): Promise<boolean> {
        if (!this.isSet) await Promise.race([this.#whenSet.promise, sleep(MAX_WAIT_MS)]);
        return this.isSet;
    }
}
