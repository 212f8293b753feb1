/**
 * Declares what SSH key rotation depends on: AWS, the clock, the log, and sshd on the workers (the machines that accept
 * the key). When you add an AWS call, also add its permission to `components/ssh/ssh-key-rotation/policies.ts` and its
 * simulated failures to `test/explore/ssh/runs.ts`.
 */
import type { KeyPair } from "../login/key-pair";
import type { WorkerLogin } from "../workers/records";
import type { Registry } from "../workers/registry";
import type { WorkerTag } from "./settings";

export interface RotationDependencies {
    readonly secret: SecretStore;
    /** The DynamoDB table of workers and their keys. */
    readonly registry: Registry;
    readonly fleet: Fleet;
    /**
     * Logs in with strict host key checking and runs a no-op. Returns the reason for a failure, or undefined.
     * @param reportedKeys the public keys that the SSM command has just reported as installed on the worker
     */
    tryLogin(
        login: WorkerLogin,
        privateKey: string,
        reportedKeys: readonly string[],
    ): Promise<string | undefined>;
    makeKeyPair(): Promise<KeyPair>;
    now(): Date;
    sleep(milliseconds: number): Promise<void>;
    log(entry: LogEntry): void;
}

/** A structured log line. It must never contain a secret. */
export type LogEntry = Readonly<Record<string, unknown>> & { readonly event: string };

/** The secret in Secrets Manager that contains the SSH key. */
export interface SecretStore {
    describe(): Promise<SecretState>;
    /** Returns a version's value. Returns undefined if the version has no value, or none that is readable yet. */
    read(versionId: string): Promise<string | undefined>;
    /** Sets the value of the pending version. @returns false if the version already has a different value */
    write(versionId: string, value: string, rotationToken?: string): Promise<boolean>;
    /** Moves the label AWSCURRENT to this version. */
    makeCurrent(versionId: string, fromVersionId: string | undefined): Promise<void>;
    /** Removes the label AWSPENDING from this version. */
    dropPending(versionId: string): Promise<void>;
}

export interface SecretState {
    readonly isRotationEnabled: boolean;
    /** The staging labels of each version, by version ID. */
    readonly stages: Readonly<Record<string, readonly string[]>>;
    /** The time of the last change of any kind to the secret. */
    readonly changedAt: Date | undefined;
}

/** The worker machines, accessed through EC2 and SSM. */
export interface Fleet {
    listMachines(tag: WorkerTag): Promise<readonly Machine[]>;
    /** Returns those of the instances that are not terminated, and have any given tag. One EC2 call per 100 IDs. */
    listExisting(ids: readonly string[], tag?: WorkerTag): Promise<readonly string[]>;
    /** Sends a command to at most 50 machines. Returns the command's ID, or the reason why SSM rejected the command. */
    send(ids: readonly string[], request: CommandRequest): Promise<string | RefusedCommand>;
    /** Returns the command's current status and output on each machine. */
    listInvocations(commandId: string): Promise<readonly CommandInvocation[]>;
    /** Returns the command's complete output on the machine `id`, or "" if SSM no longer has the output. */
    getOutput(commandId: string, id: string): Promise<string>;
}

export interface RefusedCommand {
    /** A sentence about the machine that caused the refusal. */
    readonly reason: string;
    /** Whether IAM denied the call, which also happens while a new permission propagates. */
    readonly isDenied?: boolean;
}

export interface Machine {
    /** `i-…` for EC2, or `mi-…` for a machine outside EC2. */
    readonly id: string;
    /** A machine that is starting or stopping counts as stopped. */
    readonly state: "running" | "stopped";
    /** Whether the machine's SSM agent is reachable. */
    readonly isOnline: boolean;
    /** The IP address to log in to. Absent if the machine has none of the configured kind (private or public). */
    readonly address?: string;
    /** When EC2 last started the machine. Absent for a machine outside EC2. */
    readonly startedAt?: Date;
}

/** The SSM document to run on workers, and its parameters. */
export interface CommandRequest {
    readonly document: string;
    /** The public keys to add and to remove, each as `<type> <base64>`. */
    readonly add: readonly string[];
    readonly remove: readonly string[];
    /** Whether to remove all keys that the rotation manages, unless the user would then have no way to log in. */
    readonly release?: boolean;
}

/** A command's state on the machine `id`: SSM's `StatusDetails`, and the start of the command's output. */
export interface CommandInvocation {
    readonly id: string;
    readonly status: string;
    readonly output: string;
}

export interface LambdaContext {
    getRemainingTimeInMillis(): number;
}

/** One invocation of the Lambda function. */
export interface FunctionRun {
    readonly deps: RotationDependencies;
    /** The time by which all work must be finished and recorded. */
    readonly deadline: Date;
}
