/** Reads which OUTSCALE account and region a stack's state has recorded. */
import { z } from "zod";
import { filterByToken, type StoredResource } from "../../engine/state/stored-resources";

/** The pattern matches neither an encrypted value nor the substitute for an id that could not be read. */
const idSchema = z.object({ accountId: z.string().regex(/^\d+$/) });
const planSchema = z.object({ location: idSchema.extend({ region: z.string() }) });

/** A value is null if the resources record none, or several. */
export function readAccountName(
    resources: readonly StoredResource[],
): Record<"id" | "region", string | null> {
    const own = resources.filter(({ type }) => /[:/]outscale:/.test(type));
    const plans = filterByToken(own, "outscale:ApiAccessPlan");
    // A plan is not updated when the stack moves to another account, so it may name the former one.
    const bound = own.filter((resource) => !plans.includes(resource));
    const readId = (from: readonly StoredResource[]) =>
        from.flatMap(({ outputs }) => idSchema.safeParse(outputs).data?.accountId ?? []);
    const id = getOnlyValue(readId(bound)) ?? getOnlyValue(readId(own));
    const locations = plans.flatMap(({ outputs }) => planSchema.safeParse(outputs).data?.location ?? []);
    return { id, region: locations.find(({ accountId }) => accountId === id)?.region ?? null };
}

function getOnlyValue(values: readonly string[]): string | null {
    return new Set(values).size === 1 ? (values[0] ?? null) : null;
}
