/** Defines VaultPki's record of the secret ids that sign in as an AppRole, which `portcullis status` reads. */
import { z } from "zod";
import { tryParseJson } from "../shared/json";

const secretIdsSchema = z.object({
    /** The role's API path. */
    path: z.string(),
    /** `end` is when a former one expires, and `generation` is in its metadata. Either may be unknown. */
    ids: z.array(
        z.object({ accessor: z.string(), end: z.string().optional(), generation: z.string().optional() }),
    ),
});
export type SecretIds = z.output<typeof secretIdsSchema>;

/** The component's output `secretIds`, by the AppRole's argument. Releases up to 0.6.0 did not record it. */
export const secretIdsOutputSchema = z.record(z.string(), secretIdsSchema.optional()).optional();

/** @param metadata the JSON text in a secret id's state */
export function readGeneration(metadata: unknown): string | undefined {
    return z.object({ generation: z.string() }).safeParse(tryParseJson(String(metadata))).data?.generation;
}

/** The root namespace is "". */
export function formatDestroyCommand(
    { namespace, path }: Record<"namespace" | "path", string>,
    accessor: string,
): string {
    return `bao write ${namespace && `-namespace=${namespace} `}${path}/secret-id-accessor/destroy secret_id_accessor=${accessor}`;
}
