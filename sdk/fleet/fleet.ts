/**
 * Defines a validated fleet: one Pulumi program, run as a separate stack for each account. The stacks are run either by
 * the "driver" (the command `portcullis fleet`) or by the "operator" (the Pulumi Kubernetes Operator).
 */

/** A key of a Kubernetes Secret, in the namespace of the Stack that refers to it. */
export interface SecretKeyRef {
    readonly name: string;
    readonly key: string;
}

/**
 * The source of a secret; at least one field is set. The driver reads `environment` or `file`, and the operator reads
 * `secretRef`. A fleet file never contains the secret itself.
 */
export interface SecretReference {
    /** The name of a variable in the driver's environment. */
    readonly environment?: string | undefined;
    /** A file path, absolute or relative to the fleet file's folder. One trailing line break is stripped. */
    readonly file?: string | undefined;
    readonly secretRef?: SecretKeyRef | undefined;
}

/** A literal string, or a reference to a secret. */
export type FleetValue = string | SecretReference;

export type FleetLiteral = string | number | boolean | FleetLiteral[] | { [key: string]: FleetLiteral };

/** A list or a map. `literal` has an empty string in the place of each secret. */
export interface FleetStructure<Source = FleetValue> {
    readonly literal: FleetLiteral;
    readonly secrets: readonly { readonly path: readonly (string | number)[]; readonly source: Source }[];
}

export interface FleetAccount {
    /** The account's name, used in messages and as the name of its Kubernetes Stack object. */
    readonly name: string;
    /** The Pulumi stack name: `stack`, `organisation/stack` or `organisation/project/stack`. */
    readonly stack: string;
    /** The stack's configuration, by configuration key. */
    readonly config: Readonly<Record<string, FleetValue>>;
    /** The configuration keys whose values are lists or maps. */
    readonly structuredConfig?: Readonly<Record<string, FleetStructure>>;
    /** Environment variables for the engine, the program and its providers. */
    readonly environment: Readonly<Record<string, FleetValue>>;
}

/** The Git repository that the operator checks out. */
export interface GitSource {
    readonly repo: string;
    /** The repository's folder that contains Pulumi.yaml. Default: the root. */
    readonly directory?: string | undefined;
    /** The full hash of the commit. */
    readonly commit?: string | undefined;
    /** A branch to follow instead of a commit. Requires `rollout.canary` to be 0. */
    readonly branch?: string | undefined;
    /** The access token for a private repository. */
    readonly token?: SecretKeyRef | undefined;
}

export interface FleetSource {
    /** The absolute path of the folder that contains Pulumi.yaml. Used by the driver. */
    readonly workDir?: string | undefined;
    /** The absolute path of a module whose default export is an inline program, to run instead of the project's. */
    readonly program?: string | undefined;
    /** The program's repository. Used by the operator. */
    readonly git?: GitSource | undefined;
}

/** The rules for rolling a change out to the accounts. */
export interface RolloutRules {
    /** The number of accounts (canaries) that run first. The other accounts start once all canaries have succeeded. */
    readonly canary: number;
    /** The number of failed accounts after which no more accounts are started. */
    readonly stopAfter: number;
    /** The maximum number of retries for an account after transient failures. */
    readonly retries: number;
    /** The number of accounts that run concurrently. Default: the number of processors. */
    readonly parallel?: number | undefined;
}

export interface OperatorSettings {
    readonly namespace: string;
    /** Service account of the pods in which the engine runs. */
    readonly serviceAccount: string;
    /** Image of the pods in which the engine runs. Default: the operator's default image. */
    readonly image?: string | undefined;
}

export interface Fleet {
    readonly source: FleetSource;
    /** The URL of Pulumi's backend. Default: the backend set in the environment or by `pulumi login`. */
    readonly backend?: string | undefined;
    /** The provider that encrypts the stacks' secrets: `passphrase`, or the URL of a key service. */
    readonly secretsProvider?: string | undefined;
    readonly rollout: RolloutRules;
    readonly operator: OperatorSettings;
    readonly accounts: readonly FleetAccount[];
}

/**
 * Replaces `${account}` with the account's name (`shop-eu`), and `${ACCOUNT}` with its upper snake case (`SHOP_EU`).
 */
export function expandPlaceholders(text: string, account: string): string {
    const variableForm = account.toUpperCase().replaceAll("-", "_");
    return text.replaceAll("${account}", account).replaceAll("${ACCOUNT}", variableForm);
}
