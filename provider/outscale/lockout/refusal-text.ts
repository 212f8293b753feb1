/** Formats the error for a change of OUTSCALE's API access rules that is refused because it would lock someone out. */
import { formatField, formatManualLine, LINE_WIDTH, MAX_NAMES } from "../../shared/access/table";
import { joinNamesTruncated, joinNames } from "../../shared/text/join-names";
import { escapeControls } from "../../shared/text/escape-controls";
import { wrapText } from "../../shared/text/wrap";
import type { AccessDecision, AccessRule, Identity } from "./access-decision";
import { nameArgument, spellArgument } from "../../shared/text/naming";

/** A caller that must keep access, but that the rules after a change would no longer admit. */
export interface Lockout {
    readonly identity: Identity;
    /** The access decision for the identity after the change. */
    readonly after: AccessDecision;
}

export interface RefusedChange {
    /** The refused step, such as "delete the rule aar-…"; absent if the whole update is refused. */
    readonly action?: string;
    readonly lockouts: readonly Lockout[];
    /** The subset of `lockouts` in which only the identity's certificate from the last deployment is refused. */
    readonly previousLockouts?: readonly Lockout[];
    /** The rules that would remain after the change. */
    readonly remaining: readonly AccessRule[];
    /** The argument to suggest for accepting old and new certificates side by side, if there is one. */
    readonly overlapArgument?: string;
    /** A sentence that tells the user what is unaffected, such as "Nothing was changed." */
    readonly assurance: string;
    /** Whether the resource was removed from the program, so that the user can no longer edit its `protect`. */
    readonly isUndeclared?: boolean;
    /** AccountMfa's clients, if they are protected because its program has no `protect`. */
    readonly protectedByDefault?: readonly string[] | undefined;
    /** The value of `allowLockout` that confirms the change, if one does. */
    readonly token?: string;
    /** What to add to `inUse` once the new certificates are in use, in words. */
    readonly confirmations?: readonly string[];
}

const WIDTH_AFTER_PREFIX = LINE_WIDTH - "error: ".length;
/** Longer lists end in "and N more". */
const MAX_RULES = 6;
const MAX_REASONS = 4;
const MAX_CRITERIA = 4;

export function formatRefusal(change: RefusedChange): { problem: string; remedy: string } {
    const { lockouts, previousLockouts = [], remaining, assurance, action } = change;
    const isCertain = lockouts.some(({ after }) => after.verdict === "refused" || after.rules.length === 0);
    const names = listNames(lockouts);
    const width = action === undefined ? LINE_WIDTH : WIDTH_AFTER_PREFIX;
    const headline = `This change ${isCertain ? "would" : "might"} lock out ${joinNamesTruncated(names, MAX_NAMES)}.`;
    const currentLockouts = lockouts.filter((lockout) => !previousLockouts.includes(lockout));
    const oneLine = `${headline} ${assurance}`;
    const fitsOneLine = oneLine.length <= width;
    const problem = [
        ...(fitsOneLine ? [oneLine] : [...wrapText(headline, width), ...wrapText(assurance, LINE_WIDTH)]),
        ...formatField("What was refused:", action === undefined ? [] : [action]),
        ...formatField("What would remain:", formatRules(remaining)),
        ...formatField("The reason:", listReasons(currentLockouts)),
    ];
    const remedy = [
        ...formatField("To fix it:", [
            ...suggestFixes(currentLockouts),
            ...suggestOverlap(change),
            ...(change.confirmations ?? []),
        ]),
        ...formatField("If you mean it:", suggestOverride(change, names)),
        formatManualLine(),
    ];
    return { problem: problem.join("\n"), remedy: remedy.join("\n") };
}

function listNames(lockouts: readonly Lockout[]): readonly string[] {
    return [...new Set(lockouts.map(({ identity }) => escapeControls(identity.name)))];
}

function formatNameOrThem(names: readonly string[]): string {
    return names.length === 1 ? joinNames(names) : "them";
}

function formatRules(rules: readonly AccessRule[]): readonly string[] {
    if (rules.length === 0) return ["no rule at all: nobody would have access"];
    return withOmittedCount(rules.slice(0, MAX_RULES).map(formatRule), rules.length);
}

/** Appends "and N more" if only some of `total` entries are shown. */
function withOmittedCount(shown: readonly string[], total: number, prefix = "and "): readonly string[] {
    return total > shown.length ? [...shown, `${prefix}${total - shown.length} more`] : shown;
}

function formatCriterion(entries: readonly string[], separator: string): string {
    return withOmittedCount(entries.slice(0, MAX_CRITERIA), entries.length, "").join(separator);
}

function formatRule({ id, description, authorities, cns, ipRanges }: AccessRule): string {
    const addresses = formatCriterion(ipRanges, ", ");
    const certificates = cns.length > 0 ? `certificate ${formatCriterion(cns, " or ")}` : "certificates";
    const fromAddresses = addresses === "" ? "" : ` from ${addresses}`;
    const callers = authorities.length === 0 ? addresses : `${certificates}${fromAddresses}`;
    const name = description === undefined || description === "" ? id.replaceAll('"', "") : description;
    return escapeControls(`${callers} (${name})`);
}

/** Lists certificate problems (`fault`) and reasons for undetermined verdicts. The listed rules show the rest. */
function listReasons(lockouts: readonly Lockout[]): readonly string[] {
    const verdicts = lockouts.flatMap(({ after }) => after.rules);
    const messages = verdicts.flatMap(
        ({ verdict, reason, fault }) => fault ?? (verdict === "undetermined" ? reason : []),
    );
    const unique = new Set(messages.map((reason) => escapeControls(reason.replace(/\.$/, ""))));
    return withOmittedCount([...unique].slice(0, MAX_REASONS), unique.size);
}

function suggestFixes(lockouts: readonly Lockout[]): readonly string[] {
    if (lockouts.length === 0) return [];
    const who = formatNameOrThem(listNames(lockouts));
    const sources = new Set(lockouts.map(({ identity }) => ` from ${identity.sourceIp ?? "anywhere"}`));
    const [sharedSource = ""] = sources.size === 1 ? sources : [];
    const suggestion = `keep a rule that admits ${who}${sharedSource}`;
    const verdicts = lockouts.flatMap(({ after }) => after.rules);
    if (verdicts.every(({ fault }) => fault === undefined)) return [suggestion];
    return [`${suggestion}, or give ${who} a certificate that a remaining rule accepts`];
}

function suggestOverlap({ previousLockouts = [], overlapArgument: argument }: RefusedChange): string[] {
    const names = listNames(previousLockouts);
    if (names.length === 0) return [];
    const withArgument = argument === undefined ? "" : `, with ${argument}`;
    const owners = joinNamesTruncated(names, MAX_NAMES);
    const advice =
        names.length === 1
            ? `certificate of ${owners} until the new one is in use`
            : `certificates of ${owners} until the new ones are in use`;
    return [`keep admitting the current ${advice}${withArgument}`];
}

export function formatLockoutOverride(token: string): string {
    return `set ${nameArgument("allowLockout", `"${token}"`)}`;
}

function suggestUnprotecting(
    { lockouts, protectedByDefault }: RefusedChange,
    names: readonly string[],
): string {
    if (protectedByDefault === undefined)
        return `leave ${formatNameOrThem(names)} out of ${nameArgument("protect")}`;
    const others = protectedByDefault
        .filter((name) => !lockouts.some(({ identity }) => identity.name === name))
        .map((name) => `{ ${spellArgument("client")}: ${JSON.stringify(name)} }`);
    return others.length > MAX_NAMES
        ? `list all other clients in ${nameArgument("protect")}, as in ${nameArgument("protect", `[${String(others[0])}]`)}`
        : `set ${nameArgument("protect", `[${others.join(", ")}]`)}`;
}

/** Explains how to remove the protection on purpose. Not offered if no rule would remain: nobody could deploy. */
function suggestOverride(change: RefusedChange, names: readonly string[]): string[] {
    const { remaining, isUndeclared, token } = change;
    if (remaining.length === 0) return [];
    if (token !== undefined) return [formatLockoutOverride(token)];
    const unprotect = suggestUnprotecting(change, names);
    if (isUndeclared) return [`declare the resource again, ${unprotect}, run \`pulumi up\`, then remove it`];
    const hasAddressOnlyRule = remaining.some(({ authorities }) => authorities.length === 0);
    // A `pending` rule is partly unknown in a preview, so it may yet turn out to require a certificate.
    if (remaining.every(({ authorities, pending }) => authorities.length === 0 && pending !== true))
        return [`${unprotect}, and deploy from an address that keeps access`];
    return [
        hasAddressOnlyRule
            ? unprotect
            : `${unprotect}, and set ${nameArgument("operator")} to a client that keeps access`,
    ];
}
