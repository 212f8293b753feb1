/** Reads who got in at a component's last finished deployment, and who may get in after one that did not finish. */
import { z } from "zod";
import { parseUrn } from "../../../provider/engine/engine-names";
import { type Attempt, identifyChild, findUnsettled } from "../../../provider/shared/access/attempt";
import {
    markSecretEntries,
    accessSchema,
    type Access,
    type Gate,
} from "../../../provider/shared/access/gate";
import { settingSchema } from "../../../provider/shared/access/unchecked";
import { canonicalJson } from "../../../provider/shared/canonical-json";
import { PortcullisError } from "../../../provider/shared/errors";
import { tryParseJson } from "../../../provider/shared/json";
import { RECORD_SUFFIX, type DeployedChild } from "../state/find-deployment";
import type { Baseline } from "./attempt";
import { shellQuote } from "../../../provider/shared/text/shell-quote";

const historySchema = z.object({
    /** Only release 0.4.0 reads this. It is passed on as it is, so that an upgrade does not change the record. */
    previous: z.record(z.string(), z.string()),
    /** The items of `protect` that are not secret. */
    protect: z.array(z.string()),
    settings: z.record(z.string(), settingSchema),
});
export type History = z.output<typeof historySchema>;

const recordSchema = z.object({
    access: accessSchema,
    secretAccess: accessSchema.nullish(),
    secretRevision: z.number().nullish(),
    attempt: z.number().nullish(),
    history: z.string().transform(tryParseJson).pipe(historySchema).nullish(),
});

export interface RecordContent {
    readonly access: Access;
    readonly secretAccess: Access | undefined;
    readonly secretRevision: number;
    readonly attempt: number;
    /** As JSON. Undefined if a preview does not know all of it. */
    readonly history: string | undefined;
}

export interface StoredAccess extends Omit<Baseline, "deployed">, History {
    /** Undefined if there is none that could be written again as it is. */
    readonly record: RecordContent | undefined;
    readonly recorded: readonly Gate[] | undefined;
    readonly secretRevision: number;
}

export function readStoredAccess(
    children: readonly DeployedChild[],
    attempt: Attempt | undefined,
): StoredAccess {
    const child = children.find(
        ({ type, suffix }) => suffix === RECORD_SUFFIX && type.endsWith("shared:AccessRecord"),
    );
    const record = child && parseRecord(child);
    // Where the state shows nothing, the engine may still have handed over the last attempt.
    const attempted = children.length === 0 ? (attempt?.secretGates ?? attempt?.gates)?.planned : undefined;
    const recordedNumber = record?.attempt ?? 0;
    const childIds = new Set(children.map(identifyChild));
    const recorded = (record?.secretAccess ?? record?.access)?.gates ?? attempted;
    // The plugin of 0.3.0 encrypted the secrets in `access`, but did not mark the entries that have them.
    const hasUnmarkedSecrets = child?.secretNames?.includes("access") === true && !record?.history;
    const secretRevision = record?.secretRevision ?? 0;
    return {
        record: record?.history
            ? {
                  access: record.access,
                  secretAccess: record.secretAccess ?? undefined,
                  secretRevision,
                  attempt: recordedNumber,
                  history: canonicalJson(record.history),
              }
            : undefined,
        recorded: recorded && markSecretEntries(recorded, () => hasUnmarkedSecrets),
        unsettled:
            attempt && attempted === undefined ? findUnsettled(attempt, recordedNumber, childIds) : undefined,
        children,
        attempt,
        recordedNumber,
        secretRevision,
        ...(record?.history ?? { previous: {}, protect: [], settings: {} }),
    };
}

function parseRecord({ urn, outputs }: DeployedChild): z.output<typeof recordSchema> {
    const record = recordSchema.safeParse(outputs).data;
    if (record !== undefined) return record;
    throw new PortcullisError({
        code: "InvalidConfiguration",
        problem: `The resource "${parseUrn(urn).name}", which stores who has access, cannot be read, so this change cannot be checked for lock-outs. Nothing was changed.`,
        remedy: `If a newer release of Portcullis wrote it, use that release. Otherwise restore the state from a backup, or run \`pulumi state delete --force --target-dependents ${shellQuote(urn)}\` and deploy the unchanged program.`,
    });
}
