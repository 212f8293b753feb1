/** Tells the operator where a change of the recovery shares stands, and what comes next. */
import type { VaultInitializationState } from "../initialization/state";
import { parsePgpKey, readPgpName } from "../initialization/pgp";
import { toWarnings, type Message, type Row } from "../../shared/access/result";
import { locatePage } from "../../shared/manual";
import { nameArgument, nameOutput, quoteArgument } from "../../shared/text/naming";
import type { ShareSet } from "./model";
import { buildRequest, getLiveShares, hasDelivery, isSameDelivery, type ShareInputs } from "./share-sets";

const SEE_GUIDE = `See ${locatePage("docs/reference/topics/recovery-shares.md")}.`;
const COMMANDS = { openbao: "bao operator rotate-keys", vault: "vault operator rekey" };

export function describeUnknownShares(): string {
    return `The recovery shares were replaced outside this stack, so its outputs have none. To get new ones, list today's holders in ${nameArgument("pgpKeys")}, and raise ${nameArgument("shareGeneration")}. ${SEE_GUIDE}`;
}

export const SHARES_TITLE = "Vault's recovery";

/** @param keys the PGP keys, old and new, whose names may be printed */
export function describeStart(
    live: ShareSet,
    inputs: ShareInputs,
    keys: readonly string[],
): readonly Message[] {
    const { recipients, threshold } = buildRequest(inputs);
    const leaving = live.holders.filter((holder) => !recipients.includes(holder));
    const joining = recipients.filter((holder) => !live.holders.includes(holder));
    const remaining = live.holders.length - leaving.length;
    const names = new Map(keys.map((key) => [parsePgpKey(key).fingerprint, readPgpName(key)]));
    const toRow = (sign: Row["sign"], holder: string): Row => ({
        sign,
        caller: holder,
        who: names.get(holder) ?? "a holder",
        how: `a share, for the PGP key ${holder}`,
    });
    const rows = [
        ...leaving.map((holder) => toRow("-", holder)),
        ...joining.map((holder) => toRow("+", holder)),
    ];
    if (threshold < live.threshold)
        rows.push({
            sign: "+",
            who: `any ${threshold} holders`,
            how: `a root token, which needs ${live.threshold} today`,
        });
    const shortfall = `${live.threshold} of today's holders must consent, but only ${remaining} would remain. So ${live.threshold - remaining} of those who leave must consent too: nothing else can replace the shares.`;
    return [
        { title: SHARES_TITLE, rows, unchanged: remaining },
        `This update starts to replace the recovery shares with ${recipients.length} new ones, of which a recovery needs ${threshold}.`,
        `Next, today's holders consent. Their shares stay live until the new ones are verified. ${SEE_GUIDE}`,
        toWarnings(leaving.length > 0 && remaining < live.threshold ? [shortfall] : []),
    ];
}

export function describeHoldersStep(state: VaultInitializationState): string {
    const command = `${COMMANDS[state.product]} -target=recovery`;
    const step =
        state.shareStep === "consent"
            ? `The new recovery shares need consent. ${getLiveShares(state).threshold} of today's holders submit their share with \`${command}\`.`
            : `The new recovery shares need verification. ${buildRequest(state).threshold} of the new holders submit their new share with \`${command} -verify\`. From then on, those in ${nameOutput("encryptedShares")} no longer work.`;
    return `${step} The output ${quoteArgument("shareChange")} has what the holders need. When they are done, run \`pulumi up\`. ${SEE_GUIDE}`;
}

/** Says how the last change ended. Returns undefined if there was none. */
export function describeOutcome(
    recorded: ShareSet,
    live: ShareSet,
    { wasStarted, isCancelled }: { readonly wasStarted: boolean; readonly isCancelled: boolean },
): string | undefined {
    if (!isSameDelivery(recorded, live))
        return hasDelivery(live)
            ? "The new recovery shares are live, and the old ones no longer work. Save a snapshot now: restoring an older one brings the old shares back."
            : `The cluster's recovery shares differ from those that this stack recorded. The recorded ones are now in ${quoteArgument("formerShares")}.`;
    if (isCancelled)
        return "The unfinished change of the recovery shares was cancelled. The shares are unchanged.";
    if (!wasStarted) return undefined;
    return "The server has dropped the change of the recovery shares, as it does when the active node changes. The shares are unchanged, and any new ones from that attempt are useless.";
}
