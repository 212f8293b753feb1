/** Defines the interface that every custom resource implements: plain functions over inputs, state and context. */
import type { Message } from "../shared/access/result";
import type { z } from "zod";
import type { Declarations } from "./declarations";

/** The placeholder, in a preview, for a value that is only known during the deployment. */
export const UNKNOWN: unique symbol = Symbol("unknown until deployed");
export type Unknown = typeof UNKNOWN;

/** `T` as a preview sees it: any part of it may still be unknown. */
export type Planned<T> =
    | Unknown
    | (T extends readonly (infer Item)[]
          ? readonly Planned<Item>[]
          : T extends object
            ? { readonly [Key in keyof T]: Planned<T[Key]> }
            : T);

/** A resource's inputs in a preview: the object itself is known, but any property may be unknown. */
export type PlannedInputs<T> = { readonly [Key in keyof T]: Planned<T[Key]> };

/** The dependencies that a resource's functions receive. */
export interface Context<Client> {
    readonly client: Client;
    /** The provider's configuration, for what is known without credentials. */
    readonly config?: ReadConfig;
    readonly now: () => Date;
    /** The other resources that the program has declared in this run (a preview or a deployment). */
    readonly declared: Declarations;
    readonly sleep: (ms: number) => Promise<void>;
    /** Prints a message in the deployment's diagnostics. */
    readonly log?: (message: Message) => void;
}

/** An invalid input: the property's path (`rules[2].cns`) and a message for the user. */
export interface CheckFailure {
    readonly property: string;
    readonly reason: string;
}

export interface CheckResult<Inputs> {
    /** The inputs, with their known parts normalised. */
    readonly inputs: PlannedInputs<Inputs>;
    readonly failures: readonly CheckFailure[];
    /** The inputs to show to the other resources of this run, in `Context.declared`. Default: `inputs`. */
    readonly declaredInputs?: object;
    /** Lines to print in a preview or a deployment. */
    readonly note?: Message | readonly Message[] | undefined;
    /**
     * Warnings about the program, which are stored, and printed when they are new (docs/adr/0116). A type that has any
     * returns a list from each valid check, and derives it from the inputs and the last inputs alone.
     */
    readonly warnings?: readonly string[];
}

/** Reads a value of the stack's configuration by its full key (`outscale:region`), decrypted. */
export type ReadConfig = (key: string) => string | undefined;

export type UncheckedInputs = Readonly<Record<string, unknown>>;

/** Checks that use the deploying machine's files and settings, but no service. They run in previews too. */
export interface MachineChecks<Inputs extends object> {
    /**
     * Fills in omitted inputs with this machine's defaults, before `check`. `lastInputs` is from the last deployment.
     */
    applyDefaults?(inputs: UncheckedInputs, lastInputs: UncheckedInputs, config: ReadConfig): UncheckedInputs;
    /** Finds the inputs that cannot work on this machine. Only called for valid inputs that are new or changed. */
    findFailures(inputs: PlannedInputs<Inputs>): Promise<readonly CheckFailure[]>;
}

export interface DiffResult {
    /** The properties that have changed, ignoring equivalent spellings. */
    readonly changed: readonly string[];
    /** The changed properties that require a replacement. */
    readonly replaces: readonly string[];
    /** Whether the old object must be deleted before the new one is created. Default: false. */
    readonly deleteBeforeReplace?: boolean;
    /** Lines to print in a preview. */
    readonly note?: Message | readonly Message[] | undefined;
}

export const NOTHING_CHANGED: DiffResult = { changed: [], replaces: [] };

export interface CreateResult<State> {
    readonly id: string;
    readonly state: State;
}

/** Converts inputs and state to and from their stored form, for a resource that stores them differently. */
export interface StorageCodec {
    pack(values: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>>;
    /** Leaves the values unchanged if they were never packed. */
    unpack(values: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>>;
}

/**
 * A resource type as plain functions that do not depend on Pulumi.
 *
 * `check` and `diff` do no I/O and accept unknown values. `State` includes `Inputs`, because later calls only see what
 * `create`, `read` and `update` return. `read` returns undefined if the object no longer exists.
 */
export interface ResourceType<Inputs extends object, State extends Inputs, Client> {
    /** `<module>:<Type>`, for example `outscale:ApiAccessRule`. Never rename it: it is stored in users' state. */
    readonly token: string;
    /** The schema of the inputs. `npm run reference` checks the public arguments against it. */
    readonly schema: z.ZodObject;
    readonly storage?: StorageCodec;
    /**
     * Validates the inputs. `lastInputs` holds the last deployment's inputs, unvalidated, and is empty for a new
     * resource.
     */
    check(inputs: unknown, now: Date, lastInputs: unknown): CheckResult<Inputs>;
    readonly onMachine?: MachineChecks<Inputs>;
    /**
     * Replaces `check` for a type whose check needs other resources of the run, or the service. The returned inputs
     * must not depend on whether credentials are available. Otherwise, applying a plan that was saved by
     * `pulumi preview --save-plan` fails.
     */
    checkInRun?(
        inputs: UncheckedInputs,
        lastInputs: UncheckedInputs,
        context: Context<Client>,
    ): Promise<CheckResult<Inputs>>;
    diff(state: State, inputs: PlannedInputs<Inputs>, now: Date): DiffResult;
    /**
     * Throws if the credentials belong to a different account or cluster than the one in the state. Called before every
     * `diff`, in previews too. Returns quickly if there are no credentials or the service is unreachable.
     */
    verify?(state: State, inputs: PlannedInputs<Inputs>, context: Context<Client>): Promise<void>;
    /**
     * Queries the service for changes that were made outside Pulumi. Called when a program runs and `diff` finds no
     * change. A preview may have no credentials, and this method must not fail for that reason.
     */
    drift?(id: string, state: State, inputs: Inputs, context: Context<Client>): Promise<DiffResult>;
    create(inputs: Inputs, context: Context<Client>): Promise<CreateResult<State>>;
    read(id: string, state: State, context: Context<Client>): Promise<CreateResult<State> | undefined>;
    /** Builds the initial state that `pulumi import` passes to `read`. Absent if the type cannot be imported. */
    prepareImport?(id: string, now: Date): CreateResult<State> | Promise<CreateResult<State>>;
    update(id: string, state: State, inputs: Inputs, context: Context<Client>): Promise<State>;
    delete(id: string, state: State, context: Context<Client>): Promise<void>;
}

/**
 * Thrown by `create` or `update` if a step fails after the object exists. Pulumi stores the id and the state, so that
 * the next run continues with that object instead of creating a duplicate.
 */
export class PartialFailure<State> extends Error {
    public readonly reason: Error;

    /** @param reason what the failed step threw */
    constructor(
        public readonly id: string,
        public readonly state: State,
        reason: unknown,
    ) {
        const error = reason instanceof Error ? reason : new Error(String(reason));
        super(error.message, { cause: error });
        this.reason = error;
        this.name = "PartialFailure";
    }
}

/** What a resource's class sends in place of an output without a value, which Pulumi would drop. */
export const NO_VALUE_MARKER = "portcullis:no-value";

export const NO_VALUE =
    "The output has no value. If `--target` or `--exclude` leaves its resource out, include that. If it comes from another stack, check its name, and deploy that stack first.";
