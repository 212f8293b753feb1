/** Records the resources that a provider process has seen in this run, so that one resource can look up others. */
import type { z } from "zod";
import { Latch } from "../shared/latch";
import { memoize } from "../shared/memo";
import { STACK_PROVIDER_NAME } from "./engine-names";
import { NO_PEERS } from "./peers";
import type { ExportedResource } from "./state/exported-state";

/** What the program has read of the stack's OUTSCALE resources. The engine does not tell it which provider has which. */
export interface DeployedAccounts {
    /** Some resources of each type and account, with only the outputs that show the account. */
    readonly resources: readonly Pick<ExportedResource, "type" | "name" | "outputs">[];
    /** The names of the deployed providers, with "" for those that use the stack's own settings. */
    readonly providers: readonly string[];
    /** Whether the stack has rules, CAs or keys of OUTSCALE's own provider. */
    readonly hasOtherHolders: boolean;
    /** The criteria of the rules outside AccountMfa that have no secret. Only a new rule is sent them. */
    readonly singleRules?: readonly object[];
}

/** A resource that the running program declares. */
export interface Declaration {
    readonly inputs: object;
    /** The inputs of its previous deployment, not validated. Empty for a new resource. */
    readonly last: object;
}

/**
 * The resources of this run, by type token. Pulumi deletes resources last, so every declaration is known by then. A
 * refresh or a destroy runs no program, so only the states read or deleted so far are known.
 */
export class Declarations {
    readonly #byToken = new Map<string, Declaration[]>();
    readonly #states = new Map<string, { readonly state: object; readonly isDeleted: boolean }[]>();
    /** Returns the latch that is set once a resource of this type is declared, read or deleted. */
    public readonly getArrival = memoize(() => new Latch());
    /** The values of secret arguments, which are masked in every note, refusal and error. */
    public readonly secrets = new Set<string>();
    /** The warnings that many resources have in common, once they are printed. */
    public readonly warnings = new Set<string>();
    /** Whether a program is running. False in a refresh or a destroy. */
    public hasProgram = false;
    /** Whether the program runs for a deployment rather than a preview. */
    public isDeployment = false;
    /** The stack's name for the Pulumi CLI; undefined if neither the program nor the engine has supplied it. */
    public stack: string | undefined;
    /** Undefined without a program, and for a single resource in another language. */
    public accounts: DeployedAccounts | undefined;
    /** The stack's setting `pulumi:autonaming`, as JSON. */
    public autonaming: string | undefined;
    /** The name of the provider resource that this process serves; undefined for Pulumi's default provider. */
    public provider: string | undefined;
    /** Whether this process is the plugin, rather than Pulumi's process for dynamic providers. */
    public isPlugin = false;
    /** Asks the engine for the stack whose program runs, even if it declares nothing with this process's provider. */
    public findRunningStack = (): Promise<string | undefined> => Promise.resolve(undefined);
    /** The processes that serve the run's other providers. */
    public peers = NO_PEERS;

    /** Returns a copy, to which resources can be added without an effect on the rest of the run. */
    public copy(): Declarations {
        const copy: Declarations = Object.assign(new Declarations(), this);
        for (const [token, declarations] of this.#byToken) copy.#byToken.set(token, declarations);
        for (const [token, states] of this.#states) copy.#states.set(token, states);
        return copy;
    }

    public add(token: string, declaration: Declaration): void {
        this.#byToken.set(token, [...this.list(token), declaration]);
        this.getArrival(token).set();
    }

    /** Returns the declared resources of a type. Empty if no program runs, as in a destroy. */
    public list(token: string): readonly Declaration[] {
        return this.#byToken.get(token) ?? [];
    }

    public listInputs(token: string): readonly object[] {
        return this.list(token).map(({ inputs }) => inputs);
    }

    /** Records the state of a resource that is about to be read or deleted. */
    public recordState(token: string, state: object, isDeleted = false): void {
        this.#states.set(token, [...(this.#states.get(token) ?? []), { state, isDeleted }]);
        this.getArrival(token).set();
    }

    public listStates(token: string): readonly object[] {
        return (this.#states.get(token) ?? []).map(({ state }) => state);
    }

    /** Returns the states of the resources of a type that this process has deleted or is about to delete. */
    public listDeleted(token: string): readonly object[] {
        return (this.#states.get(token) ?? []).filter(({ isDeleted }) => isDeleted).map(({ state }) => state);
    }

    public markDeployment(): void {
        this.isDeployment = true;
    }
}

/** Parses each item of a list with the schema, and skips the invalid ones. Anything but a list has no items. */
export function parseValidItems<T>(schema: z.ZodType<T>, items: unknown): readonly T[] {
    return (Array.isArray(items) ? items : []).flatMap((item) => {
        const { success, data } = schema.safeParse(item);
        return success ? [data] : [];
    });
}

/**
 * Returns the provider's name if the user declared that provider. Returns undefined for providers that use the stack's
 * own settings: Pulumi's default providers, and those that this package creates.
 */
export function explicitProviderName(provider: string | undefined): string | undefined {
    if (provider === undefined || provider.endsWith(STACK_PROVIDER_NAME)) return undefined;
    return /^(default(_\d.*)?|portcullis)$/.test(provider) ? undefined : provider;
}
