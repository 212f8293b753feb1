/** Defines the rules that several parts of VaultCluster's schema use. */
import type { z } from "zod";
import { ifKnown, isGiven, knownEntries, refuseIf, rule } from "../../shared/arguments/rules";

export const noDuplicates = refuseIf<readonly unknown[] | Readonly<Record<string, unknown>>>(
    (items) => new Set(knownEntries(items).map(([, item]) => item)).size < knownEntries(items).length,
    "",
    "Contains a duplicate. List each only once.",
);

/** Checks the fields of one variant of a union. They are ignored if `winner` selects the other variant. */
export function checkFieldsUnless(winner: string, fields: Readonly<Record<string, z.ZodType>>) {
    return rule<Readonly<Record<string, unknown>>>((value, refuse) => {
        if (isGiven(value, winner)) return;
        for (const [key, field] of Object.entries(fields))
            for (const { message } of field.optional().safeParse(ifKnown(value, key)).error?.issues ?? [])
                refuse(key, message);
    });
}
