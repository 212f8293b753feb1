/** Decides which protection `fleet destroy` lifts: that of components that are only protected by default. */
import { z } from "zod";
import { ANCHOR_TYPE, parseUrn } from "../../provider/engine/engine-names";
import { PortcullisError } from "../../provider/shared/errors";
import { joinNames } from "../../provider/shared/text/join-names";
import type { RunPulumi } from "./pulumi-command";
import { tryParseJson } from "../../provider/shared/json";

const resourceSchema = z.object({
    urn: z.string(),
    type: z.string(),
    parent: z.string().optional(),
    protect: z.boolean().optional(),
    inputs: z.object({ isDefault: z.unknown().optional() }).nullish(),
});
const exportSchema = z.object({ deployment: z.object({ resources: z.array(resourceSchema).nullish() }) });

/**
 * Unprotects the stack, or refuses before anything is deleted. The Automation API's `destroy` has no preview, and would
 * delete all that no protected resource depends on.
 */
export async function liftDefaultProtection(runPulumi: RunPulumi): Promise<void> {
    const { resources } = exportSchema.parse(tryParseJson(await runPulumi(["stack", "export"]))).deployment;
    const guarded = (resources ?? []).filter(({ protect }) => protect === true);
    const owners = guarded
        .filter(({ type, inputs }) => type !== ANCHOR_TYPE || inputs?.isDefault !== true)
        .map(({ urn, parent = urn }) => parseUrn(parseUrn(urn).types.includes("$") ? parent : urn).name);
    if (owners.length > 0)
        throw new PortcullisError({
            code: "InvalidConfiguration",
            problem: `Refused to destroy the stack, because it protects ${joinNames([...new Set(owners)])}. Nothing was changed.`,
            remedy: "If you mean it, first run `fleet up` with `deletionProtection: false`, and without Pulumi's option `protect`.",
        });
    if (guarded.length > 0) await runPulumi(["state", "unprotect", "--all", "--yes"]);
}
