/** Defines the findings of `portcullis status --live`, and the probes that ask services for them. */
import type { ExportedResource } from "../../../provider/engine/state/exported-state";
import type { AccountFlags } from "../../outscale/access/account-settings";
import type { AwsApi } from "../../../provider/aws/api/calls";
import { EncryptedOutput, type StateDetails } from "../../../provider/engine/state/exported-state";
import { PortcullisError } from "../../../provider/shared/errors";
import type { Finding } from "../report";

export type LiveTopic = "drift" | "health" | "version" | "workers" | "snapshot" | "copy" | "restore";

/** A list keeps apart a step that another probe of the same topic may ask for too, so that it is printed once. */
export type Remedy = string | readonly string[];

export interface Verdict extends Pick<
    Finding,
    "differences" | "additions" | "unchecked" | "secretIds" | "modes"
> {
    readonly state: "ok" | "attention" | "unknown";
    /** One or more sentences. If the state is unknown, they give the reason. */
    readonly text: string;
    readonly remedy?: Remedy;
    /** When the snapshot was saved, or last restored: ISO 8601. */
    readonly at?: string;
    /** Set if the check could not read a secret of the state. No report has this. */
    readonly needsSecrets?: boolean;
    /** Vault's groups and aliases that the program lacks. Vault chooses their paths, so those reveal no secret. No report has this. */
    readonly strayPaths?: readonly string[];
}

/** The answer to one topic for one component. No two findings of a component have the same topic. */
export interface LiveFinding extends Verdict {
    /** The name of the component, or of a resource that has none. */
    readonly component: string;
    readonly topic: LiveTopic;
    readonly remedy?: string;
}

export interface LiveOptions {
    /** Whether VAULT_ADDR may be plain HTTP beyond loopback. */
    readonly allowPlainHttp?: boolean;
    /** Default: the current time. */
    readonly now?: Date;
    /** How long the probes wait for an answer. Each one from AWS starts that time again. Default: 20 seconds. */
    readonly timeoutMs?: number;
    /** Selects the OUTSCALE account. Default: the environment, then the profile files. */
    readonly outscale?: AccountFlags;
    /** The components' own outputs, by URN. Default: none. */
    readonly outputs?: StateDetails["outputs"];
}

export interface ProbeContext extends Required<Omit<LiveOptions, "outputs">> {
    /** All probes share a region's clients, which slow down together if AWS throttles. */
    readonly getAwsApi: (region: string) => AwsApi;
    /** The resources that wait for the next update to delete them. Default: none. */
    readonly replaced?: readonly ExportedResource[];
}

/** A finding before those of the same topic are merged into it. */
export type Answer = Verdict & Pick<LiveFinding, "component" | "topic">;

/** Asks a service about one topic. If `run` throws or takes too long, the finding is unknown. */
export interface Probe extends Pick<LiveFinding, "component" | "topic"> {
    /** Completes "Cannot check …", such as "the roles in IAM". */
    readonly subject: string;
    readonly run: (context: ProbeContext) => Promise<Verdict>;
}

export const MAX_LISTED = 5;

export function markSecretNeed(error: unknown): Pick<Verdict, "needsSecrets"> {
    return error instanceof EncryptedOutput ? { needsSecrets: true } : {};
}

/** Joins the first few sentences, and counts the rest. */
export function joinSentences(sentences: readonly string[]): string {
    const omitted = sentences.length - MAX_LISTED;
    return [...sentences.slice(0, MAX_LISTED), ...(omitted > 0 ? [`And ${omitted} more.`] : [])].join(" ");
}

/** Builds the error for credentials or an address that lead to another account or cluster than the stack's. */
export function otherTargetError(problem: string, remedy: string): PortcullisError {
    return new PortcullisError({ code: "AmbiguousMatch", problem, remedy });
}
