/** Says who must get a new certificate, and finds the changes that end an earlier one before its holder has switched. */
import { z } from "zod";
import { parseValidItems } from "../../engine/declarations";
import { formatConfirmation } from "../../pki/clients/earlier";
import {
    findDeadline,
    groupByHolder,
    hasExpired,
    listPossiblyUsed,
    type CertificateList,
    type ListedCertificate,
} from "../../pki/clients/history";
import { shortenSerial } from "../../pki/valid-certificates";
import type { AccessResult } from "../../shared/access/result";
import {
    formatField,
    formatParagraph,
    formatSection,
    LINE_WIDTH,
    MAX_NAMES,
} from "../../shared/access/table";
import { ANY_IPV4 } from "../../shared/ranges";
import { joinNamesTruncated } from "../../shared/text/join-names";
import { wrapText } from "../../shared/text/wrap";
import { formatLockoutOverride } from "../lockout/refusal-text";
import { asArray } from "../plan/api-access-plan";
import { admitsFrom, type CertificateRule } from "./admission";
import type { UpdatedList } from "./update-list";
import { HAND_OUT } from "../../shared/text/log-entries";
import { nameArgument, quoteArgument } from "../../shared/text/naming";

const HANDOVER_HEADING = `${HAND_OUT}, from the output ${quoteArgument("certificates")}, to:`;
const ALL_SERIALS = "`portcullis status --details` lists them all.";

/** Returns undefined if the update issues nothing. */
export function describeHandovers(
    { list, recipients, given }: UpdatedList,
    now: Date,
): AccessResult | undefined {
    const rows = [...groupByHolder(list)].flatMap(([who, history]) => {
        const [current, earlier] = [history.at(-1), findDeadline(history, now)];
        if (current === undefined || !recipients.has(who) || current.inUse === true) return [];
        return earlier === undefined && given.has(who)
            ? []
            : [{ who, earlier, serial: current.serialNumber }];
    });
    if (rows.length === 0) return undefined;
    const toConfirm = rows.filter(({ earlier }) => earlier !== undefined);
    const values = toConfirm
        .filter(({ serial }) => serial !== "")
        .map(({ who, serial }) => `  ${who}: ${formatConfirmation(serial)}`);
    const confirmation =
        values.length < toConfirm.length
            ? formatParagraph(`\`pulumi up\` prints the serial numbers to add to ${nameArgument("inUse")}.`)
            : [
                  ...formatParagraph("Confirm each once it is in use, or at once if only Pulumi uses it:"),
                  ...values.slice(0, MAX_NAMES),
                  ...(values.length > MAX_NAMES
                      ? [`  and ${values.length - MAX_NAMES} more: ${ALL_SERIALS}`]
                      : []),
              ];
    const sharedDay = findSharedDeadline(
        toConfirm.flatMap(({ earlier }) => earlier ?? []),
        now,
    );
    const entries = rows.map(({ who, earlier }) => ({ who, how: formatDeadline(earlier, sharedDay, now) }));
    return {
        notes: [...formatSection(HANDOVER_HEADING, entries), ...(toConfirm.length === 0 ? [] : confirmation)],
    };
}

function formatDeadline(
    earlier: ListedCertificate | undefined,
    sharedDay: string | undefined,
    now: Date,
): string {
    if (earlier === undefined) return "before their first call";
    const day = earlier.notAfter.slice(0, 10);
    if (hasExpired(earlier, now)) return `now: the earlier one expired on ${day}`;
    if (earlier.isRefused === true) return "now: no rule admits the earlier one";
    return sharedDay !== undefined && day >= sharedDay
        ? `before ${sharedDay}, when the first of theirs expires`
        : `before ${day}, when the earlier one expires`;
}

const MAX_DEADLINES = 4;

/** Clients who joined on different days have different deadlines. The later ones share the earliest among them. */
function findSharedDeadline(earlier: CertificateList, now: Date): string | undefined {
    const working = earlier.filter((item) => item.isRefused !== true && !hasExpired(item, now));
    const days = [...new Set(working.map(({ notAfter }) => notAfter.slice(0, 10)))].sort();
    return days.length > MAX_DEADLINES ? days[MAX_DEADLINES - 1] : undefined;
}

const identitySchema = z.object({ name: z.string(), sourceIp: z.string().default(ANY_IPV4) });

/** A protected client's certificate that is not confirmed, although the update ends earlier ones. */
export interface UnconfirmedLoss extends ListedCertificate {
    /** The serial numbers of those. */
    readonly lost: readonly string[];
}

/** Finds the protected clients who may use a certificate that only the rules `before` admit. */
export function findUnconfirmedLosses(
    { list, rules }: UpdatedList,
    before: readonly CertificateRule[],
    protect: unknown,
    now: Date,
): readonly UnconfirmedLoss[] {
    const histories = groupByHolder(list);
    return asArray(protect).flatMap((item) => {
        const identity = identitySchema.safeParse(item).data;
        const history = identity && histories.get(identity.name);
        if (identity === undefined || history === undefined) return [];
        const isLost = (earlier: ListedCertificate): boolean =>
            !hasExpired(earlier, now) &&
            admitsFrom(before, earlier, identity.sourceIp) &&
            !admitsFrom(rules, earlier, identity.sourceIp);
        const lost = listPossiblyUsed(history).filter(isLost);
        // Confirming any later certificate will do, and one that this update issues cannot be in use yet.
        const later = lost.slice(-1).flatMap((last) => history.slice(history.indexOf(last) + 1));
        const next =
            later.findLast(
                (each) => each.serialNumber !== "" && admitsFrom(before, each, identity.sourceIp),
            ) ?? later.at(-1);
        return next ? [{ ...next, lost: lost.map(({ serialNumber }) => serialNumber) }] : [];
    });
}

/**
 * Finds the same for the clients outside `protect`, where a rule `before` admits any common name. The default of
 * `onlyClients` narrows such a rule, although the program asks for no change.
 */
export function findUnlistedNames(
    certificates: UpdatedList,
    before: readonly CertificateRule[],
    protect: unknown,
    now: Date,
): readonly UnconfirmedLoss[] {
    const widen = (rules: readonly CertificateRule[]) =>
        rules.filter(({ issuers }) => issuers.length > 0).map((rule) => ({ ...rule, ipRanges: [] }));
    const protectedNames = parseValidItems(identitySchema, protect).map(({ name }) => name);
    const others = certificates.list
        .filter(({ holder, status }) => status === "current" && !protectedNames.includes(holder))
        .map(({ holder }) => ({ name: holder }));
    const open = widen(before).filter(({ cns }) => cns.length === 0);
    return findUnconfirmedLosses({ ...certificates, rules: widen(certificates.rules) }, open, others, now);
}

export function formatUnconfirmedLosses(successors: CertificateList, token: string): string {
    const names = joinNamesTruncated(
        successors.map(({ holder }) => holder),
        MAX_NAMES,
    );
    const serials = successors.map(
        ({ holder, serialNumber }) =>
            `${serialNumber === "" ? "the new serial number" : `"${shortenSerial(serialNumber)}"`} (${holder})`,
    );
    return [
        ...wrapText(`This change might lock out ${names}. Their access has not changed.`, LINE_WIDTH),
        ...formatField("The reason:", [
            `their earlier certificates stop working, and ${nameArgument("inUse")} does not confirm that they use the new ones`,
        ]),
        ...formatField("To fix it:", [
            `hand out the new certificates, and add ${joinNamesTruncated(serials, MAX_NAMES)} to ${nameArgument("inUse")}`,
            ...(serials.length > MAX_NAMES ? [ALL_SERIALS] : []),
        ]),
        ...formatField("If you mean it:", [formatLockoutOverride(token)]),
    ].join("\n");
}
