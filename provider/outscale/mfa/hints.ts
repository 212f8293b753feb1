/** Parses hints: facts about an AccountMfa component that it adds to its children's inputs. They are never stored. */
import { z } from "zod";
import { HINTS_INPUT } from "../../engine/engine-names";
import type { ExportedResource } from "../../engine/state/exported-state";
import type { UncheckedInputs } from "../../engine/resource";
import { PortcullisError } from "../../shared/errors";
import { accessKeySchema } from "../access-key/inputs";
import { keyAuditSchema } from "../access-key/key-audit-inputs";
import { searchCriteriaSchema } from "../rule/recorded-rule";

/** A key that exists has its id in `adoptId`, or else is found by its tag. */
export const plannedKeySchema = accessKeySchema.extend({ since: z.string().optional() });
const { expire } = keyAuditSchema.shape;
const sessionSchema = keyAuditSchema.extend({
    /** The argument that has the policy. */
    argument: z.string().default("trustedSession"),
    keys: z.array(plannedKeySchema),
    lastAudit: z.object({ expire, dates: expire }),
    /** The rules that the proofs have listed, also in a deployment that failed. */
    ruleIds: z.array(z.string()),
});
export type SessionHints = z.output<typeof sessionSchema>;

/** The hints for the component's ApiAccessPlan, the child that checks the intended rules before any is changed. */
const planHintsSchema = z.object({
    /** Whether the component creates the certificate authority itself. False if the user supplies the authority. */
    isMade: z.boolean(),
    /** Set if the program has no `clients`, and so no CA. */
    isWithoutCertificates: z.boolean().optional(),
    /** The component's `onlyClients` argument: whether rules admit only the common names of declared clients. */
    onlyClients: z.boolean().optional(),
    /** Whether the program sets `protect`. By default, removing a client is how it leaves that list. */
    setsProtect: z.boolean(),
    rules: z.array(
        z.object({
            name: z.string(),
            /** The number or user-given label of the rule's authority. */
            authority: z.string().optional(),
            /** Whether the rule's common names come from `clients`, rather than from its own `cns`. */
            namesClients: z.boolean(),
        }),
    ),
    defaultRules: z.array(
        z.object({
            name: z.string(),
            /** A description of the callers that this default rule (a rule that a new account starts with) admits. */
            who: z.string(),
            isKept: z.boolean(),
            /** Absent while any criterion is unknown. */
            criteria: searchCriteriaSchema.optional().catch(undefined),
        }),
    ),
    knownRules: z.array(z.string()).catch([]),
    /** All clients, if the stack has no private key for Pulumi to present. In a preview, values may be unknown. */
    keylessClients: z
        .array(z.object({ commonName: z.unknown().optional(), certificatePem: z.unknown().optional() }))
        .optional(),
    /** The component's `inUse` argument. In a preview, it may be unknown. */
    inUse: z.unknown().optional(),
    allowLockout: z.string().optional().catch(undefined),
    /** Whether the update leaves the secure mode on, or turns it off. Absent if it leaves the mode alone. */
    secureMode: z.boolean().optional(),
    hadSecureMode: z.boolean().optional(),
    /** Whether the program has `trustedSession` or `secureMode`. */
    hasSession: z.boolean().optional(),
    /** Whether the component's own trusted session is deployed. */
    hadSession: z.boolean().optional(),
    /** The policy for keys that this update may turn on, unless a part of it is unknown. */
    session: sessionSchema.optional().catch(undefined),
});
export type PlanHints = z.output<typeof planHintsSchema>;

// The cast is safe: only `describeDeployed` sets this hint.
const parseChildren = (json: string) => JSON.parse(json) as readonly ExportedResource[];

const hintsSchema = z.object({
    /** The component's name, which is also the name of its ApiAccessPlan. */
    component: z.string(),
    /** Identifies the child: the name of an access rule, or the number of an authority. */
    part: z.string().optional(),
    /** The component's outputs from its last finished deployment. Only sent to children that have no dependencies. */
    memory: z.unknown().optional(),
    /** The deployed children that the checks need, as JSON. Sent to the same children as `memory`. */
    deployed: z.string().transform(parseChildren).default([]),
    /** Data to detect that the component was renamed without an alias. Only sent if `memory` is absent. */
    newcomer: z
        .object({ urns: z.array(z.string()), otherNames: z.array(z.string()), isProtected: z.boolean() })
        .optional(),
    /** For an authority: whether it is the newest one, which issues the certificates. */
    isIssuing: z.boolean().optional(),
    plan: planHintsSchema.optional(),
});
export type Hints = z.output<typeof hintsSchema>;

/** Returns undefined if the resource is not a child of AccountMfa. */
export function readHints(inputs: UncheckedInputs): Hints | undefined {
    const hints = inputs[HINTS_INPUT];
    if (typeof hints !== "object" || hints === null) return undefined;
    if (("memory" in hints || "newcomer" in hints) && !("deployed" in hints))
        throw new PortcullisError({
            code: "InvalidConfiguration",
            problem: "A copy of pulumi-portcullis before 0.6.0 declares this AccountMfa.",
            remedy: "Upgrade the library that has this copy. `npm ls pulumi-portcullis` names it.",
        });
    return hintsSchema.parse(hints);
}
