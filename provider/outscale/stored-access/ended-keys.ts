/** Finds the OUTSCALE access keys in a stack's state that somebody else has ended, or that the secure mode shuts out. */
import { z } from "zod";
import type { ExportedResource } from "../../engine/state/exported-state";
import { parseResources } from "../../engine/state/stored-resources";
import { sortBy } from "../../shared/group-by";
import { nameArgument } from "../../shared/text/naming";
import { isKeyValid } from "../access-key/account-keys";
import { ADOPTED_KEY_REMEDY } from "../access-key/drift";
import { ownedKeySchema } from "../policy/account-record";
import { SECURE_MODE_EFFECT } from "../policy/trusted-session";
import { readStoredPolicy } from "./gate";
import { listStoredKeys, toLabel } from "./key-gate";
import { groupByAccount } from "./read-accounts";

const keySchema = z.object({
    accessKeyId: z.string(),
    state: ownedKeySchema.shape.state.catch("ACTIVE"),
    expirationDate: z.string().optional().catch(undefined),
    gone: z.boolean().optional(),
    isEnded: z.boolean().optional(),
    found: z.unknown().optional(),
});

export interface EndedKey {
    readonly component: string;
    readonly text: string;
    /** Absent if the program does not declare the key. */
    readonly remedy?: string;
}

export function listEndedKeys(all: readonly ExportedResource[], now: Date): readonly EndedKey[] {
    const current = all.filter(({ isPendingDelete }) => !isPendingDelete);
    const switchedOff = new Set<unknown>(current.filter(({ inputs }) => inputs?.state === "INACTIVE"));
    const modeRemedy = `Remove it from the program, and run \`pulumi up\`. If its holder needs a key, make one in Cockpit, and declare it with ${nameArgument("adoptId")} under another name.`;
    return groupByAccount(current).flatMap(({ owner, resources }) => {
        const isSecure = readStoredPolicy(resources)?.secureMode === true;
        const ended = parseResources(resources, "outscale:AccessKey", keySchema).parsed.filter(
            ({ resource, state }) => (state.gone ?? state.isEnded) === true && !switchedOff.has(resource),
        );
        const shutOut = (isSecure ? (listStoredKeys(resources)?.keys ?? []) : [])
            .filter(({ key }) => isKeyValid(key, now) && key.isTrusted === false)
            .filter(({ key }) => !ended.some(({ state }) => state.accessKeyId === key.accessKeyId));
        const keys: EndedKey[] = [
            ...ended.map(({ resource, state: key }) => {
                const subject = `The access key "${toLabel(resource.name, owner)}" (${key.accessKeyId})`;
                const works = key.gone !== true && isKeyValid(key, now);
                const how = key.gone ? "deleted" : key.state === "INACTIVE" ? "deactivated" : "shortened";
                // The mark outlasts a change back by hand, until an update drops it.
                const text = works
                    ? `${subject} was ended or shortened by somebody else, but works ${key.expirationDate === undefined ? "again" : `until ${key.expirationDate}`}.`
                    : `${subject} was ended: somebody has ${how} it.`;
                const replacement = works
                    ? "Run `pulumi up`, which never extends it. After its end, an update replaces it."
                    : "Run `pulumi up`, which replaces it, and hand out the new key.";
                const remedy = key.found === undefined ? replacement : ADOPTED_KEY_REMEDY;
                return { component: owner.name, text, remedy: isSecure ? modeRemedy : remedy };
            }),
            ...shutOut.map(({ key: { accessKeyId }, name }) => ({
                component: owner.name,
                text: `The access key ${name === undefined ? accessKeyId : `"${toLabel(name, owner)}" (${accessKeyId})`} does not work: in the secure mode, ${SECURE_MODE_EFFECT}.`,
                ...(name !== undefined && { remedy: modeRemedy }),
            })),
        ];
        return sortBy(keys, ({ text }) => [text]);
    });
}
