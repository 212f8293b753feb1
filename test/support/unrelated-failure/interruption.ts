/** Stops every component of one update at the same point of its writes, and then fails an unrelated bucket. */
import assert from "node:assert/strict";
import type { RunResult } from "../../../tools/pulumi/engine";
import type { ResourceEvent } from "../../../tools/pulumi/events";

/** The names of the unrelated buckets start with this. */
export const UNRELATED = "unrelated";

export const MOMENTS = ["before", "between", "after"] as const;
export type Moment = (typeof MOMENTS)[number];

/** The children that are objects in a service, and OfflineAuthority's requests, for it has no service. */
const WRITTEN_TYPES = /^(aws|vault|kubernetes):|outscale:ApiAccessRule$|pki:CertificateRequest$/;

export interface Write {
    /** The class of the outermost component. */
    readonly component: string;
    /** "<type>::<name>". */
    readonly resource: string;
    readonly isDeletion: boolean;
}

/** Returns the write that an event completes, if any. */
function toWrite({ phase, operation, type, urn }: ResourceEvent): Write | undefined {
    const [component] = /(?<=::portcullis:index:)\w+(?=\$)/.exec(urn) ?? [];
    const isWritten = phase === "done" && /^(create|update|delete)/.test(operation);
    if (component === undefined || !isWritten || !WRITTEN_TYPES.test(type)) return undefined;
    const resource = urn.slice(urn.lastIndexOf(`$${type}::`) + 1);
    return { component, resource, isDeletion: operation.startsWith("delete") };
}

export function listWrites({ resources }: RunResult): readonly Write[] {
    return resources.flatMap((event) => toWrite(event) ?? []);
}

export class Interruption {
    readonly #components: readonly string[];
    /** The components that have come to their first write. */
    readonly #arrived = new Set<string>();
    readonly #done: Write[] = [];
    readonly #reached = Promise.withResolvers<undefined>();
    readonly #failed = Promise.withResolvers<undefined>();

    /** @param planned what the same update writes if nothing fails */
    constructor(
        private readonly moment: Moment,
        private readonly planned: readonly Write[],
    ) {
        this.#components = [...new Set(planned.map(({ component }) => component))].sort();
    }

    /** A transform that changes nothing. The engine waits for it, so a write that is held has not started. */
    async holdWrite({ type, name }: { type: string; name: string }): Promise<undefined> {
        const write = this.planned.find(
            ({ resource, isDeletion }) => resource === `${type}::${name}` && !isDeletion,
        );
        if (write === undefined || this.moment === "after") return;
        const isFirst = !this.#arrived.has(write.component);
        this.#arrived.add(write.component);
        this.#checkReached();
        if (this.moment === "between" && isFirst) return;
        await this.#failed.promise;
        // The engine reports the failure before it stops taking steps, so a released write might still be made.
        throw new Error("The update has ended.");
    }

    observe(event: ResourceEvent): void {
        if (event.phase === "failed") this.#failed.resolve(undefined);
        const write = toWrite(event);
        if (write !== undefined) this.#done.push(write);
        this.#checkReached();
    }

    /** Pulumi deletes last, so only a bucket's deletion can come after all writes, and its creation holds all deletions. */
    async failBucket(operation: string): Promise<void> {
        if (operation !== (this.moment === "after" ? "delete" : "create")) return;
        await this.#reached.promise;
        throw new Error("Failed by the test.");
    }

    /** Asserts that the update has made no write, one in each component, or all. */
    assertMoment(): void {
        const expected = {
            before: [],
            between: this.#components,
            after: this.planned.map(({ component }) => component).sort(),
        };
        assert.deepEqual(this.#listWriters(), expected[this.moment]);
    }

    /** Lists the component of each write so far. */
    #listWriters(): readonly string[] {
        // The old object of a replacement may have to go first.
        const counted = this.#done.filter(({ isDeletion }) => this.moment === "after" || !isDeletion);
        return counted.map(({ component }) => component).sort();
    }

    #checkReached(): void {
        const isReached = {
            before: this.#arrived.size === this.#components.length,
            between: this.#listWriters().length >= this.#components.length,
            after: this.#done.length >= this.planned.length,
        };
        if (isReached[this.moment]) this.#reached.resolve(undefined);
    }
}
