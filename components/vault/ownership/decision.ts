/** Decides whose an existing object in Vault is, where "create" overwrites (docs/adr/0060). */
import { tryParseJson } from "../../../provider/shared/json";
import { nameArgument, quoteArgument } from "../../../provider/shared/text/naming";

/** The component that wants to write. */
export interface Claimant {
    /** Such as "VaultPki". */
    readonly kind: string;
    readonly urn: string;
    /** The component's `adopt` argument; undefined if it has no such argument. */
    readonly adopt: boolean | undefined;
}

/** What a look-up has found out about an object that exists. An object without any of these is somebody else's. */
export interface Found {
    /** The URN that the object is marked with. */
    readonly owner?: string | undefined;
    /** Why the object cannot be used, regardless of its owner: `is of type "kv", not "pki"`. */
    readonly obstacle?: string | undefined;
    /** Whether other evidence than the mark shows that this component made it. */
    readonly isRecognized?: boolean;
    /** Whether `adopt` may take it, provided that it has no `foreignContents`. */
    readonly isAdoptable?: boolean;
    /** What others keep in it, such as `the role "databases"`. */
    readonly foreignContents?: readonly string[];
}

export type Ownership =
    | { readonly status: "absent" | "ours" }
    /** `wayToTake` is a sentence that says how the component could have the object after all. */
    | { readonly status: "foreign"; readonly reason: string; readonly wayToTake?: string }
    | { readonly status: "unknown"; readonly reason: string };

/** @param found undefined if there is no such object, or the error of a failed look-up */
export function decideOwnership(found: Found | Error | undefined, { kind, urn, adopt }: Claimant): Ownership {
    if (found === undefined) return { status: "absent" };
    if (found instanceof Error) return { status: "unknown", reason: found.message };
    const { owner, obstacle, isRecognized = false, isAdoptable = false, foreignContents = [] } = found;
    if (obstacle !== undefined) return { status: "foreign", reason: obstacle };
    if (owner === urn || isRecognized) return { status: "ours" };
    // Refuse even with `adopt`: this update would delete the former component, and with it the imported objects.
    if (owner !== undefined && getStackPrefix(owner) === getStackPrefix(urn))
        return {
            status: "foreign",
            reason: "belongs to another component of this stack",
            wayToTake: `If you renamed or moved this component, add the option ${quoteArgument("aliases", `["${owner}"]`)}; if the state was lost too, first deploy it once under its former name.`,
        };
    const reason = owner === undefined ? `was not created by ${kind}` : `is managed by ${owner}`;
    if (foreignContents.length > 0)
        return { status: "foreign", reason: `${reason}. It holds ${formatContents(foreignContents)}` };
    if (!isAdoptable || adopt === undefined) return { status: "foreign", reason };
    if (adopt) return { status: "ours" };
    const wayToTake = `If nothing else manages it any more, set ${nameArgument("adopt", "true")} for one update.`;
    return { status: "foreign", reason, wayToTake };
}

const MAX_NAMED = 20;

export function formatContents(contents: readonly string[]): string {
    const rest = contents.length > MAX_NAMED ? ` and ${contents.length - MAX_NAMED} more` : "";
    return contents.slice(0, MAX_NAMED).join(", ") + rest;
}

const OWNER_PREFIX = "managed by ";

/** Appends the owning component's URN to a mount's description. */
export function markDescription(description: string, urn: string): string {
    return `${description}, ${OWNER_PREFIX}${urn}`;
}

/** Returns the URN that `markDescription` appended, if any. */
export function readOwner(description: string): string | undefined {
    const prefixIndex = description.indexOf(`${OWNER_PREFIX}urn:pulumi:`);
    return prefixIndex < 0 ? undefined : description.slice(prefixIndex + OWNER_PREFIX.length);
}

/** Appends the owning component's URN to a policy, as a comment. The quoting keeps any name on one line. */
export function markPolicy(rules: string, urn: string): string {
    return `${rules}# ${OWNER_PREFIX}${JSON.stringify(urn)}\n`;
}

/** Returns the URN that `markPolicy` appended, if any. */
export function readPolicyOwner(policy: string): string | undefined {
    const owner = tryParseJson(/^# managed by ("urn:pulumi:.*")$/m.exec(policy)?.[1] ?? "");
    return typeof owner === "string" ? owner : undefined;
}

/** Returns the URN's prefix `urn:pulumi:<stack>::<project>`. */
function getStackPrefix(urn: string): string {
    return urn.split("::").slice(0, 2).join("::");
}
