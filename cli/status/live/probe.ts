/** Defines the findings of `portcullis status --live`, and the probes that ask services for them. */
import type { AccountFlags } from "../../outscale/access/account-settings";
import type { AwsApi } from "../../../provider/aws/api/calls";
import { EncryptedOutput } from "../../../provider/engine/exported-state";
import { PortcullisError } from "../../../provider/shared/errors";
import { joinNames } from "../../../provider/shared/text/join-names";
import type { Finding } from "../report";

export type LiveTopic = "drift" | "health" | "version" | "workers" | "snapshot" | "copy" | "restore";

/** A list keeps apart a step that another probe of the same topic may ask for too, so that it is printed once. */
export type Remedy = string | readonly string[];

export interface Verdict extends Pick<Finding, "differences" | "additions" | "unchecked" | "secretIds"> {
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
}

export interface ProbeContext extends Required<LiveOptions> {
    /** All probes share a region's clients, which slow down together if AWS throttles. */
    readonly getAwsApi: (region: string) => AwsApi;
}

/** A finding before those of the same topic are merged into it. */
export type Answer = Verdict & Pick<LiveFinding, "component" | "topic">;

/** Asks a service about one topic. If `run` throws or takes too long, the finding is unknown. */
export interface Probe extends Pick<LiveFinding, "component" | "topic"> {
    /** Completes "Cannot check …", such as "the roles in IAM". */
    readonly subject: string;
    readonly run: (context: ProbeContext) => Promise<Verdict>;
}

export const UNDO_STEP = "To undo a change, run `pulumi up --refresh`.";
export const REFRESH_REMEDY = [UNDO_STEP, "To keep it, first declare it in the program."];

/** The text of a verdict that is OK, but has left a part out. */
const PARTLY_UNCHANGED = "The parts that could be checked are as deployed.";

const MAX_LISTED = 5;

/** Reports the differences, each a sentence, or `unchanged` if there are none. */
export function toDriftVerdict(
    differences: readonly string[],
    unchanged: string,
    remedy: Remedy = REFRESH_REMEDY,
): Verdict {
    if (differences.length === 0) return { state: "ok", text: unchanged };
    const text = joinSentences(differences);
    return { state: "attention", text, remedy, ...(differences.length > MAX_LISTED && { differences }) };
}

/** What one part of a check has found. */
export type Part = Pick<Verdict, "differences" | "additions" | "unchecked">;

/** Does not call everything unchanged if a part was left out. */
export function toPartVerdict(
    { differences = [], additions = [], unchecked = [] }: Part,
    unchanged: string,
    remedy: Remedy,
): Verdict {
    return {
        ...toDriftVerdict(differences, unchecked.length === 0 ? unchanged : PARTLY_UNCHANGED, remedy),
        ...(additions.length > 0 && { additions }),
        ...(unchecked.length > 0 && { unchecked }),
    };
}

/** Reports all parts. One that fails makes the verdict unknown, unless another has found a difference. */
export async function joinParts(parts: Promise<Part>[], unchanged: string, remedy: Remedy): Promise<Verdict> {
    const results = await Promise.allSettled(parts);
    const found = results.flatMap((result) => (result.status === "fulfilled" ? result.value : []));
    const failure: unknown = results.find((result) => result.status === "rejected")?.reason;
    const list = (key: keyof Part) => [...new Set(found.flatMap((part) => part[key] ?? []))].sort();
    const [differences, additions, unchecked] = [list("differences"), list("additions"), list("unchecked")];
    if (failure !== undefined && differences.length > 0)
        unchecked.push(failure instanceof PortcullisError ? failure.message : "A part whose request failed.");
    const verdict = toPartVerdict({ differences, additions, unchecked }, unchanged, remedy);
    if (failure === undefined || differences.length > 0) return verdict;
    if (failure instanceof PortcullisError) {
        const text = `The check is incomplete. ${failure.problem}`;
        return { ...verdict, state: "unknown", text, remedy: failure.remedy, ...markSecretNeed(failure) };
    }
    // Throws any other failure, for the caller to explain.
    await Promise.all(parts);
    return verdict;
}

export function markSecretNeed(error: unknown): Pick<Verdict, "needsSecrets"> {
    return error instanceof EncryptedOutput ? { needsSecrets: true } : {};
}

/** Joins the first few sentences, and counts the rest. */
export function joinSentences(sentences: readonly string[]): string {
    const omitted = sentences.length - MAX_LISTED;
    return [...sentences.slice(0, MAX_LISTED), ...(omitted > 0 ? [`And ${omitted} more.`] : [])].join(" ");
}

/** Says which values were added and removed, such as "has gained a and lost b". Undefined if both sets are equal. */
export function describeSetChange(deployed: readonly string[], live: readonly string[]): string | undefined {
    const describe = (verb: string, values: readonly string[], others: readonly string[]): string[] => {
        const known = new Set(others);
        const difference = [...new Set(values)].filter((value) => !known.has(value));
        return difference.length === 0 ? [] : [`${verb} ${joinNames(difference)}`];
    };
    const changes = [...describe("gained", live, deployed), ...describe("lost", deployed, live)];
    return changes.length === 0 ? undefined : `has ${changes.join(", and ")}`;
}

/** Builds the error for credentials or an address that lead to another account or cluster than the stack's. */
export function otherTargetError(problem: string, remedy: string): PortcullisError {
    return new PortcullisError({ code: "AmbiguousMatch", problem, remedy });
}
