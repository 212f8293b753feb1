/** Compares the access keys of a live OUTSCALE account with the states and dates that a program has given them. */
import { z } from "zod";
import type { ExportedResource } from "../../../provider/engine/state/exported-state";
import {
    listKeysIfUserExists,
    listVisibleKeys,
    type OwnedKey,
} from "../../../provider/outscale/access-key/account-keys";
import { describeSettings, findRevivals } from "../../../provider/outscale/access-key/adoption";
import { ENDED_KEY_ADVICE } from "../../../provider/outscale/access-key/drift";
import { computeExpirationDate } from "../../../provider/outscale/access-key/timing";
import type { OutscaleApi } from "../../../provider/outscale/api/client";
import { isPermissionDenied } from "../../../provider/outscale/api/errors";
import { isSameInstant } from "../../../provider/outscale/dates";
import { accountRecordSchema, ownedKeySchema } from "../../../provider/outscale/policy/account-record";
import { groupBy } from "../../../provider/shared/group-by";
import { parseAll } from "./deployed";
import { changed, judgeObservations, type Observation, type Observations } from "./drift";
import type { Verdict } from "./probe";

const keySchema = ownedKeySchema.omit({ tag: true }).extend({
    since: z.string(),
    lifetime: z.string().optional(),
    previous: z.object({ accessKeyId: z.string(), expirationDate: z.string().optional() }).optional(),
});
const auditSchema = z.object({ found: accountRecordSchema, dates: z.record(z.string(), z.string()) });

interface DeclaredKey extends OwnedKey {
    /** Whether the program only says by when the key ends, as for a previous key and those in `expire`. */
    readonly mayEndSooner?: true;
}

export function listDeclaredKeys(resources: readonly ExportedResource[]): readonly DeclaredKey[] {
    const limited = { state: "ACTIVE", mayEndSooner: true } as const;
    return [
        ...parseAll(resources, "outscale:AccessKey", keySchema).flatMap(({ previous, ...key }) => [
            { ...key, expirationDate: computeExpirationDate(key, key.since) },
            ...(previous === undefined ? [] : [{ ...previous, userName: key.userName, ...limited }]),
        ]),
        ...parseAll(resources, "outscale:KeyAudit", auditSchema).flatMap(({ found, dates }) =>
            found.keys
                .filter(({ accessKeyId }) => accessKeyId in dates)
                .map((key) => ({ ...key, expirationDate: dates[key.accessKeyId], ...limited })),
        ),
    ];
}

/** @param assertAccount throws if the client belongs to another account, where every key would seem deleted */
export async function compareKeys(
    api: OutscaleApi,
    declared: readonly DeclaredKey[],
    assertAccount: () => Promise<void>,
): Promise<Verdict> {
    const pairs: (readonly [DeclaredKey, OwnedKey | undefined])[] = [];
    const unchecked: Observation[] = [];
    for (const group of groupBy(declared, ({ userName = "" }) => userName).values()) {
        const { keys, gap } = await readKeys(api, group);
        for (const key of group) {
            const live = keys.find(({ accessKeyId }) => accessKeyId === key.accessKeyId);
            if (live === undefined && gap !== undefined)
                unchecked.push({ kind: "unchecked", text: `the access key ${key.accessKeyId}: ${gap}` });
            else pairs.push([key, live]);
        }
    }
    if (pairs.length > 0 && pairs.every(([, live]) => live === undefined)) await assertAccount();
    const differences = pairs.flatMap(([key, live]) => compareKey(key, live));
    return judgeObservations([...differences, ...unchecked], "The declared access keys are as deployed.");
}

/** Reads the keys of one user. `gap` says why some may be missing. */
async function readKeys(
    api: OutscaleApi,
    wanted: readonly OwnedKey[],
): Promise<{ readonly keys: readonly OwnedKey[]; readonly gap?: string }> {
    const userName = wanted[0]?.userName;
    let keys: readonly OwnedKey[] = [];
    try {
        keys = await listKeysIfUserExists(api, userName);
        const hasAll = wanted.every(({ accessKeyId }) => keys.some((key) => key.accessKeyId === accessKeyId));
        if (userName !== undefined || hasAll) return { keys };
        // Without a name, the API lists the caller's keys, and the caller may not be who deployed.
        const { keys: all, caller } = await listVisibleKeys(api);
        return { keys: all, ...(caller !== undefined && { gap: "only the root user can see its own keys" }) };
    } catch (error) {
        // A named user is only looked up after another error.
        if (!isPermissionDenied(error) || (userName !== undefined && error.call === "ReadUsers")) throw error;
        return { keys, gap: `${error.call} is denied` };
    }
}

function compareKey(key: DeclaredKey, live: OwnedKey | undefined): Observations {
    const { accessKeyId, userName, expirationDate = "", mayEndSooner } = key;
    const subject = `The access key ${accessKeyId}`;
    if (live === undefined) return mayEndSooner ? [] : [changed(`${subject} was deleted.`)];
    const text = `${subject} is ${describeSettings(live)}; declared: ${describeSettings(key)}.`;
    if (!mayEndSooner) {
        const isSame = key.state === live.state && isSameInstant(key.expirationDate, live.expirationDate);
        const undo = findRevivals(live, key).length > 0 ? ENDED_KEY_ADVICE : "Run `pulumi up`.";
        return isSame ? [] : [changed(text, undo)];
    }
    // No update sets the date of an earlier key, or of one in `expire`, a second time.
    const user = userName === undefined ? "" : ` --UserName ${userName}`;
    const command = `octl iaas api UpdateAccessKey --AccessKeyId ${accessKeyId} --State ${live.state} --ExpirationDate ${expirationDate}${user}`;
    return findRevivals(key, live).length === 0 ? [] : [changed(text, `Run \`${command}\`.`)];
}
