/** Defines what a run asks of the providers behind it. */
import type * as pulumi from "@pulumi/pulumi";
import type { Registration, StackState, StoredResource } from "../state";
import type { Operation } from "../steps";
import type { Properties } from "../values";

/** In a preview, an empty id and a missing output are unknown. */
export interface ProviderResult extends Pick<StoredResource, "id" | "outputs" | "checkedInputs"> {
    readonly operation: Exclude<Operation, "delete"> | "same";
    /** The properties whose change forces a replacement. */
    readonly replaces?: readonly string[];
    /** Whether this is a replacement whose predecessor must still be deleted. */
    readonly leavesOld?: boolean;
}

export interface Providers {
    /** Checks a resource, then creates, updates or replaces it if necessary. A preview only predicts the result. */
    apply(resource: Registration, old: StoredResource | undefined): Promise<ProviderResult>;
    delete(resource: StoredResource): Promise<void>;
    /** Returns undefined for a function that no provider has. */
    call(args: pulumi.runtime.MockCallArgs): Promise<Properties | undefined>;
    /** Returns what exists outside the stack's state. */
    snapshot(): Omit<StackState, "resources">;
}
