/** Parses a component's arguments as its constructor does, without declaring anything. */
import type { z } from "zod";
import { parseArgs } from "../../../../components/shared/arguments/parse-args";

export function parseAs<Args, Values>(kind: string, name: string, args: Args, schema: z.ZodType<Values>) {
    return parseArgs({ kind, name, guard: async (work) => work() }, args, schema);
}
