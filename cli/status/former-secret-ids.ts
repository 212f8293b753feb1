/** Finds the secret ids that VaultPki has replaced, and that still sign in. */
import { z } from "zod";
import type { StateDetails } from "../../provider/engine/state/exported-state";
import { parseComponentUrn } from "../../provider/engine/state/stored-resources";
import { formatDestroyCommand, readGeneration, secretIdsOutputSchema } from "../../provider/vault/secret-ids";
import type { ListChildren } from "./gates";
import type { Finding } from "./report";

const newestSchema = z.object({
    backend: z.string(),
    roleName: z.string(),
    wrappingAccessor: z.string(),
    metadata: z.string(),
});

/** @param liveFindings Vault's own list takes precedence over what the last update has recorded */
export function findFormerSecretIds(
    { components, outputs }: StateDetails,
    listChildren: ListChildren,
    liveFindings: readonly Finding[],
    now: Date,
): readonly Finding[] {
    return components.flatMap((urn) => {
        const { type, name: component = "" } = parseComponentUrn(urn) ?? {};
        if (type !== "VaultPki") return [];
        const { secretIds, namespace } = outputs.get(urn) ?? {};
        const records = Object.values(secretIdsOutputSchema.safeParse(secretIds).data ?? {});
        const live = liveFindings.find((each) => each.component === component && each.secretIds)?.secretIds;
        return listChildren(urn).flatMap((child): Finding[] => {
            const newest = newestSchema.safeParse(child.outputs).data;
            if (newest === undefined || child.isPendingDelete) return [];
            const base = { component, topic: "secret-ids" };
            const path = `auth/${newest.backend}/role/${newest.roleName}`;
            const listed = live?.[path];
            const ids =
                records.find((each) => each?.path === path)?.ids ??
                listed?.map((accessor) => ({ accessor, end: undefined }));
            if (ids === undefined) {
                if (readGeneration(newest.metadata) === "1") return [];
                const text = `The state does not say which former secret ids of the AppRole ${newest.roleName} still sign in.`;
                return [{ ...base, state: "unknown", text, remedy: "Run `pulumi up`, which records them." }];
            }
            const role = { path, namespace: typeof namespace === "string" ? namespace : "" };
            return ids
                .filter(
                    ({ accessor }) =>
                        accessor !== newest.wrappingAccessor && (listed?.includes(accessor) ?? true),
                )
                .filter(({ end }) => end === undefined || Date.parse(end) > now.getTime())
                .map(({ accessor }) => ({
                    ...base,
                    state: "attention",
                    text: `A former secret id of the AppRole ${newest.roleName} ${listed ? "still signs in" : "still signed in at the last update"}.`,
                    remedy: `Once its clients have the newest, run \`${formatDestroyCommand(role, accessor)}\`. The next \`pulumi up\` records that.`,
                }));
        });
    });
}
