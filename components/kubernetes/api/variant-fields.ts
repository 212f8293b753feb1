/** Checks the fields of one variant of a union. Those of the other variants are ignored, so any value will do there. */
import type { z } from "zod";
import { ifKnown, type Refuse } from "../../shared/arguments/rules";

export function checkVariant(
    value: Readonly<Record<string, unknown>>,
    fields: Readonly<Record<string, z.ZodType>>,
    refuse: Refuse,
): void {
    for (const [key, field] of Object.entries(fields))
        for (const { message } of field.optional().safeParse(ifKnown(value, key)).error?.issues ?? [])
            refuse(key, message);
}
