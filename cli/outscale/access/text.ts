/** Renders the report of `portcullis access explain` as text for the terminal. */
import { SECURE_MODE_EFFECT } from "../../../provider/outscale/policy/trusted-session";
import type {
    AccessReport,
    AccessSource,
    CertificateReport,
    CertificateSummary,
    KeyReport,
    Loss,
    PolicyReport,
    RuleReport,
} from "../explain/report";
import { formatAccount } from "../../../provider/outscale/binding/account-heading";
import { joinNamesTruncated } from "../../../provider/shared/text/join-names";
import { formatColumns, type StyledCell } from "../../shared/terminal/columns";
import { buildCallerRows, CALL_LOG_NOTE } from "./calls-text";
import { isVerdictLabel, formatVerdict, buildSummaryRows } from "./summary";
import { shortenSerial } from "../../../provider/pki/valid-certificates";

const DEFAULT_WIDTH = 110;

/** Limits on the items that are listed individually. Items beyond a limit are only counted. */
interface Limits {
    /** Maximum number of names in one row, and of similar rows in one section. */
    readonly names: number;
    /** Maximum number of different reasons listed for one rule and one verdict, such as "refused". */
    readonly reasons: number;
}

const BRIEF_LIMITS: Limits = { names: 10, reasons: 3 };
const NO_LIMITS: Limits = { names: Infinity, reasons: Infinity };

export interface TextOptions {
    /** The terminal's width in characters; absent if the output is not a terminal. */
    readonly width?: number | undefined;
    /** Whether to list every name and reason, however many there are. */
    readonly isDetailed?: boolean | undefined;
    /** Colours a verdict (default: no colour). */
    readonly paint?: ((colour: VerdictColour, text: string) => string) | undefined;
}

export type VerdictColour = "green" | "yellow" | "red";

export function renderReport(report: AccessReport, options: TextOptions = {}): string {
    const { width = DEFAULT_WIDTH, isDetailed = false, paint = (_colour, text) => text } = options;
    const paintVerdict = (verdict: string): StyledCell => ({
        text: verdict,
        style: (text) => paint(VERDICT_COLOURS[verdict] ?? "yellow", text),
    });
    const limits = isDetailed ? NO_LIMITS : BRIEF_LIMITS;
    const labelsById = new Map([
        ...report.rules.map(({ id }, index): [string, string] => [id, `R${index + 1}`]),
        ...report.authorities.map(({ id }, index): [string, string] => [id, `A${index + 1}`]),
    ]);
    const formatIds: FormatIds = (ids) => {
        const labels = ids.map((id) => labelsById.get(id) ?? id);
        return labels.length === 0 ? "-" : joinNamesTruncated(labels, limits.names);
    };
    const context: RenderContext = { formatIds, paintVerdict, limits, width };
    const renderTable = (title: string, rows: Rows) => renderSection(title, formatColumns(rows, 2, width));
    const summary = buildSummaryRows(report, formatIds, limits.names).map(([label = "", ...cells]) => [
        isVerdictLabel(label) ? paintVerdict(label) : label,
        ...cells,
    ]);
    const { recentCalls } = report;
    const notes = [...report.notes, ...(recentCalls ? [CALL_LOG_NOTE] : [])].map((note) => ["-", note]);
    const callerRows =
        recentCalls &&
        buildCallerRows(recentCalls, formatIds, limits.names).map(([label, text]) => [
            paintVerdict(label),
            text,
        ]);
    // Without identities, "nobody would lose access" would seem to speak of the callers in the log.
    const isCallsOnly = recentCalls !== undefined && report.identities.length === 0;
    const sections = [
        formatColumns(
            [[formatHeadline(report.source)], ...buildAccountRows(report), [`Checked for ${report.at}.`]],
            0,
            width,
        ),
        ...(summary.length === 0 ? [] : [renderTable("SUMMARY", summary)]),
        ...(callerRows ? [renderTable("RECENT CALLS", callerRows)] : []),
        ...(isCallsOnly ? [] : [renderTable("IDENTITIES", buildIdentityRows(report, context))]),
        ...buildCertificateTables(report, context).map(([title, rows]) => renderTable(title, rows)),
        renderSection("ACCESS RULES", renderRules(report, context)),
        ...(isCallsOnly
            ? []
            : [
                  renderTable("CERTIFICATE AUTHORITIES", buildAuthorityRows(report, context)),
                  renderTable("ACCESS KEYS", buildKeyRows(report)),
                  renderTable("IF REMOVED", buildRemovalRows(report, context)),
                  renderTable("TRUSTED SESSION", buildTrustedSessionRows(report.policy, limits)),
              ]),
        ...(notes.length === 0 ? [] : [renderTable("NOTES", notes)]),
    ];
    return `${sections.map((lines) => lines.join("\n")).join("\n\n")}\n`;
}

/** Formats rule and CA ids as their short labels in the report: R1, R2, A1 and so on. */
type FormatIds = (ids: readonly string[]) => string;
type Rows = readonly (readonly (string | StyledCell)[])[];

interface RenderContext {
    readonly formatIds: FormatIds;
    readonly paintVerdict: (verdict: string) => StyledCell;
    readonly limits: Limits;
    readonly width: number;
}

const VERDICT_COLOURS: Readonly<Record<string, VerdictColour>> = {
    admitted: "green",
    ok: "green",
    refused: "red",
};

function renderSection(title: string, lines: readonly string[]): readonly string[] {
    return [title, ...(lines.length === 0 ? ["  none"] : lines)];
}

function formatHeadline(source: AccessSource): string {
    switch (source.kind) {
        case "account":
            return `The OUTSCALE account at ${source.endpoint} (${source.region})`;
        case "state":
            return `The OUTSCALE account of the stack ${source.stack ?? "(unnamed)"}, according to ${source.file}`;
        case "preview":
            return `The OUTSCALE account after the update that is previewed in ${source.file}`;
    }
}

const STATUS_LABELS = { current: "not protected", earlier: "replaced", removed: "client removed" };

/** Leaves out the current certificates of the identities, which have their own section. */
function buildCertificateTables(
    { certificates = [], identities }: AccessReport,
    context: RenderContext,
): readonly (readonly [string, Rows])[] {
    const names = new Set(identities.map(({ name }) => name));
    const others = certificates.filter(({ holder, status }) => status !== "current" || !names.has(holder));
    const undetermined = others
        .filter(({ by }) => by.length === 0)
        .map((item) => ({ ...item, by: item.undetermined }));
    return Object.entries({
        "OTHER CERTIFICATES THAT ARE STILL ADMITTED": buildCertificateRows(others, context),
        "REFUSED, UNLESS A CA WITHOUT A KNOWN CERTIFICATE IS THEIRS": buildCertificateRows(
            undetermined,
            context,
        ),
    }).filter(([, rows]) => rows.length > 0);
}

function buildCertificateRows(
    certificates: readonly CertificateReport[],
    { formatIds, limits }: RenderContext,
): Rows {
    const rows = certificates
        .filter(({ by }) => by.length > 0)
        .map(({ holder, status, serialNumber, notAfter, by }) => [
            holder,
            shortenSerial(serialNumber ?? "-"),
            STATUS_LABELS[status],
            `until ${notAfter.slice(0, 10)}, by ${formatIds(by)}`,
        ]);
    const omitted = rows.length - limits.names;
    return omitted > 0
        ? [...rows.slice(0, limits.names), [`and ${omitted} more`, "", "", "see --details"]]
        : rows;
}

function buildAccountRows({ account }: AccessReport): Rows {
    if (account === undefined || (account.id ?? account.region) === null) return [];
    const { id, region, keySource } = account;
    const origin = region === null ? undefined : { region, keySource: keySource ?? undefined };
    return [[`(${formatAccount(id ?? "unknown", origin)})`]];
}

function buildIdentityRows(report: AccessReport, { formatIds, paintVerdict }: RenderContext): Rows {
    if (report.identities.length === 0) return [];
    return [
        ["NAME", "VERDICT", "BY", "FROM", "CERTIFICATE"],
        ...report.identities.map((identity) => [
            identity.name,
            paintVerdict(formatVerdict(identity)),
            formatIds(identity.by),
            identity.sourceIp ?? "any IPv4 address",
            identity.certificate === null ? "none" : formatCertificate(identity.certificate),
        ]),
    ];
}

function formatCertificate({ commonName, notAfter }: CertificateSummary): string {
    return `CN ${commonName ?? "(none)"}, until ${notAfter.slice(0, 10)}`;
}

function renderRules(report: AccessReport, context: RenderContext): readonly string[] {
    const { formatIds, paintVerdict, limits, width } = context;
    return report.rules.flatMap(({ id, summary, verdicts }) => {
        const rows = buildVerdictRows(verdicts, limits).map(([verdict, text]) => [
            paintVerdict(verdict),
            text,
        ]);
        return [...formatColumns([[formatIds([id]), summary]], 2, width), ...formatColumns(rows, 6, width)];
    });
}

/** Returns one row for each verdict and reason. A verdict with too many different reasons gets one row with a count. */
function buildVerdictRows(
    verdicts: RuleReport["verdicts"],
    { names: maxNames, reasons: maxReasons }: Limits,
): readonly (readonly [verdict: string, text: string])[] {
    return (["admitted", "undetermined", "refused"] as const).flatMap((verdict) => {
        const matching = verdicts.filter((entry) => entry.verdict === verdict);
        const byReason = Map.groupBy(matching, ({ reason }) => reason);
        if (byReason.size > maxReasons)
            return [[verdict, `${matching.length} identities, for different reasons`]];
        return [...byReason].map(([reason, group]): [string, string] => {
            const names = group.map(({ identity }) => identity);
            return [verdict, `${joinNamesTruncated(names, maxNames)}: ${reason}`];
        });
    });
}

function buildAuthorityRows(report: AccessReport, { formatIds }: RenderContext): Rows {
    return report.authorities.map(({ id, description, certificate, rules: ruleIds }) => {
        const details = [
            `named by ${formatIds(ruleIds)}`,
            certificate === null ? "certificate not known" : formatCertificate(certificate),
            ...(description === "" ? [] : [JSON.stringify(description)]),
        ];
        return [formatIds([id]), id, details.join("; ")];
    });
}

function buildKeyRows({ keys, at }: AccessReport): Rows {
    if (keys === null) return [["not known"]];
    return keys.map((key) => [key.id, formatOwner(key), key.state, formatExpiry(key, at)]);
}

function formatOwner({ user }: KeyReport): string {
    return user === null ? "root user" : `EIM user ${user}`;
}

function formatExpiry({ expiresAt }: KeyReport, at: string): string {
    if (expiresAt === null) return "never expires";
    return `${Date.parse(expiresAt) <= Date.parse(at) ? "expired" : "expires"} ${expiresAt}`;
}

function buildRemovalRows(report: AccessReport, { formatIds, limits }: RenderContext): Rows {
    const redundantRules = report.rules.filter((rule) => rule.without.length === 0 && !rule.isLast);
    // If there are many rules whose removal affects nobody, those rules share one row after the other rules.
    const groupedRules = redundantRules.length > limits.names ? redundantRules : [];
    const separateRules = report.rules.filter((rule) => !groupedRules.includes(rule));
    const rows = separateRules.map(({ id, without: losses, isLast }) => {
        const note = isLast ? "; it is the last rule, which the API refuses to delete" : "";
        return [`rule ${formatIds([id])}`, formatLosses(losses, limits) + note];
    });
    if (groupedRules.length > 0) {
        const labels = formatIds(groupedRules.map(({ id }) => id));
        rows.push(["another rule", `${formatLosses([], limits)} (${labels})`]);
    }
    for (const { id, without: losses, rules: ruleIds } of report.authorities) {
        const note = ruleIds.length === 0 ? "; no rule names it" : "";
        rows.push([`CA ${formatIds([id])}`, formatLosses(losses, limits) + note]);
    }
    for (const key of report.keys ?? []) rows.push([`key ${key.id}`, formatKeyRemoval(key)]);
    return rows;
}

function formatLosses(losses: readonly Loss[], limits: Limits): string {
    const formatEffect = (effect: Loss["effect"], consequence: string): readonly string[] => {
        const names = losses.filter((loss) => loss.effect === effect).map(({ identity }) => identity);
        const nameList = joinNamesTruncated(names, limits.names);
        return nameList === "" ? [] : [`${nameList} ${consequence}`];
    };
    const clauses = [
        ...formatEffect("lockedOut", "would no longer be admitted"),
        ...formatEffect("narrowed", "would be admitted from fewer addresses"),
        ...formatEffect("uncertain", "might lose access"),
    ];
    return clauses.length === 0 ? "nobody would lose access" : clauses.join("; ");
}

function formatKeyRemoval(key: KeyReport): string {
    const left = key.isLastUsable ? "would have no usable key left" : "has another usable key";
    const effect = key.isUsable ? `the ${formatOwner(key)} ${left}` : "no effect: the key is not usable";
    return key.isCalling ? `${effect}; this command uses it` : effect;
}

/** Describes the trusted session, an OUTSCALE mode in which most calls need no client certificate. */
function buildTrustedSessionRows(policy: PolicyReport | null, limits: Limits): Rows {
    if (policy === null) return [["not known"]];
    const { requireTrustedEnv, maxAccessKeyExpirationSeconds: seconds, blockers, losses } = policy;
    const lifetime =
        seconds === 0
            ? "no maximum lifetime of access keys"
            : `access keys expire after at most ${seconds} seconds`;
    return [
        [`${requireTrustedEnv ? "on" : "off"}; ${lifetime}`],
        ...(policy.secureMode ? [[`secure mode: ${SECURE_MODE_EFFECT}`]] : []),
        ...blockers
            .slice(0, limits.names)
            .map((blocker) => [`${requireTrustedEnv ? "violated by" : "blocked by"}: ${blocker}`]),
        ...(blockers.length > limits.names ? [[`and ${blockers.length - limits.names} more`]] : []),
        ...(losses.length === 0
            ? []
            : [[`without the rules that name no CA: ${formatLosses(losses, limits)}`]]),
    ];
}
