/**
 * Parses the inputs and states of two OUTSCALE resources, for other resources to use. A plan (ApiAccessPlan) checks API
 * access rules for a lock-out before they are deployed. A proof (ApiAccessProof) checks them on the live account.
 */
import { z } from "zod";
import { parseValidItems } from "../../engine/declarations";
import type { UncheckedInputs } from "../../engine/resource";
import { memoizeWeak } from "../../shared/memo";
import type { ClientCertificate } from "../api/client";
import { pemSchema, protectionFields } from "../schemas";

export const PLAN_TOKEN = "outscale:ApiAccessPlan";
export const PROOF_TOKEN = "outscale:ApiAccessProof";

const planSchema = z.object({
    name: z.string().default("plan"),
    rules: z.array(z.object({ authorityPems: z.array(pemSchema).default([]) })).default([]),
    protect: protectionFields.protect,
    clientCertificates: protectionFields.clientCertificates,
    /** The certificates that Pulumi presented in earlier deployments. */
    formerCertificates: protectionFields.clientCertificates,
    /** The rules that the program has deleted. Destroying the proof creates them again. */
    restores: z.array(z.array(z.unknown())).default([]),
    /** Whether a proof also checks the certificates of the last deployment. */
    protectPrevious: z.boolean().default(true),
});
export type PlanInputs = z.output<typeof planSchema>;

/** Many resources parse the same objects, and parsing certificates and keys is slow. */
const parsePlan = memoizeWeak((source: object) => parseValidItems(planSchema, [source]));

/** Parses the inputs or states of plans and proofs, and skips those that are invalid. */
export function parsePlans(sources: readonly object[]): readonly PlanInputs[] {
    return sources.flatMap(parsePlan);
}

const certificateSchema = z.object({ certificatePem: z.string(), privateKeyPem: z.string() });

/** Returns the entries of `clientCertificates` whose values are known. */
export function parseClientCertificates(inputs: UncheckedInputs): readonly ClientCertificate[] {
    return parseValidItems(certificateSchema, inputs.clientCertificates);
}
