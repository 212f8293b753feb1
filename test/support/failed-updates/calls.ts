/** Lets one of a deployment's writes fail, and asks who gets in after each of the others. */

export interface Fault {
    /** A write has the same name if it is retried, and in every run of one change. */
    readonly name: string;
    /** If set, the write succeeds, and this runs before its answer is sent. Otherwise the write is denied. */
    readonly kill?: (() => void) | undefined;
}

export class WatchedCalls {
    /** The names of the writes since the last `reset`. */
    public names: string[] = [];
    /** A sentence for each write after which somebody was locked out. */
    public readonly lockouts: string[] = [];
    public hasStruck = false;
    /** Unset during the first deployment, before which nobody gets in. */
    public listLockedOut: (() => Promise<readonly string[]>) | undefined;
    #fault: Fault | undefined;
    readonly #checks: Promise<void>[] = [];

    public reset(fault?: Fault): void {
        [this.names, this.hasStruck, this.#fault] = [[], false, fault];
    }

    /** Notes a write, and returns whether to send it to the service. */
    public admit(name: string): boolean {
        if (this.hasStruck && this.#fault?.kill !== undefined) return false;
        if (!this.names.includes(name)) this.names.push(name);
        if (name !== this.#fault?.name) return true;
        this.hasStruck = true;
        return this.#fault.kill !== undefined;
    }

    /** Call it once the service has answered, and before the answer is passed on. */
    public check(name: string): Promise<void> {
        if (name === this.#fault?.name) this.#fault.kill?.();
        const checked = (this.listLockedOut?.() ?? Promise.resolve([])).then(
            (lockedOut) =>
                void this.lockouts.push(...lockedOut.map((who) => `${who} is locked out after ${name}`)),
            (error: unknown) => void this.lockouts.push(String(error)),
        );
        this.#checks.push(checked);
        return checked;
    }

    public async settle(): Promise<void> {
        await Promise.all(this.#checks.splice(0));
    }
}
