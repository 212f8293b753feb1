/** Runs `portcullis access explain`: prints who may call the OUTSCALE API, from an account, a state or a preview. */
import { styleText } from "node:util";
import { PortcullisError } from "../../../provider/shared/errors";
import { withUserAgent } from "../../../provider/shared/https/user-agent";
import { createOutscaleApi, type OutscaleApi } from "../../../provider/outscale/api/client";
import { identifyAccount, isRealAccountId } from "../../../provider/outscale/binding/verify-account";
import { readAccountName } from "../../../provider/outscale/stored-access/account-name";
import { explainAccess, type AccountSnapshot } from "../explain/explain";
import { applyPreview } from "../explain/planned-account";
import { checkStateAccount, readAccount, verifySameAccount } from "../explain/read-account";
import { LOG_READER_USER_AGENT, readCallLog } from "../explain/read-calls";
import { parsePreview, type PreviewStep } from "../explain/read-preview";
import { explainRecentCalls } from "../explain/recent-calls";
import { isOutscaleResource, readState, type StateAccess } from "../explain/read-state";
import type { AccessReport, AccountName } from "../explain/report";
import { LIMITS } from "../../../provider/shared/input/limits";
import { joinNamesTruncated } from "../../../provider/shared/text/join-names";
import { parseExportedState, type ExportedResource } from "../../../provider/engine/state/exported-state";
import { resolveAccountSettings, type AccountFlags } from "./account-settings";
import { describeFile, invalidFlagError, readText } from "../../shared/files";
import { withWaitIndicator } from "../../shared/terminal/waiting";
import { readAuthorities, readIdentities, refuseDuplicateNames } from "./identities";
import { parseAtOption } from "./at-option";
import { serializeReportChunks } from "./json";
import { parseLogOptions, type LogFlags } from "./log-options";
import { renderReport, type TextOptions } from "./text";
import { explainCertificates } from "../explain/certificates";

export interface ExplainFlags extends AccountFlags, LogFlags {
    readonly state?: string;
    readonly live?: true;
    readonly preview?: string;
    readonly provider?: string;
    readonly identity?: readonly string[];
    readonly identities?: string;
    readonly authority?: readonly string[];
    readonly at?: string;
    readonly json?: true;
    readonly details?: true;
    readonly requireAdmitted?: true;
}

export async function runExplain(flags: ExplainFlags): Promise<void> {
    const report = await (flags.recentCalls === undefined
        ? buildReport(flags)
        : withUserAgent(LOG_READER_USER_AGENT, () => buildReport(flags)));
    if (flags.json === true) for (const chunk of serializeReportChunks(report)) process.stdout.write(chunk);
    else {
        const options: TextOptions = {
            width: process.stdout.columns,
            isDetailed: flags.details,
            paint: (colour, text) => styleText(colour, text, { stream: process.stdout }),
        };
        process.stdout.write(renderReport(report, options));
    }
    if (flags.requireAdmitted === true) assertAllAdmitted(report);
}

async function buildReport(flags: ExplainFlags): Promise<AccessReport> {
    const evaluationTime = flags.at === undefined ? new Date() : parseAtOption(flags.at);
    const logQuery = parseLogOptions(flags, new Date());
    refuseConflictingFlags(flags);
    const flagIdentities = await readIdentities(flags.identity ?? [], flags.identities);
    const flagAuthorityPems = await readAuthorities(flags.authority ?? []);
    const state = flags.state === undefined ? undefined : await loadState(flags.state);
    const identities = [...(state?.identities ?? []), ...flagIdentities];
    refuseDuplicateNames(identities);
    const { snapshot, liveAccount, account, api: liveApi } = await loadAccount(flags, state);
    const authorityPems = [...(state?.authorityPems ?? []), ...flagAuthorityPems];
    const listed = state && explainCertificates(state.resources, snapshot, authorityPems, evaluationTime);
    // `unread` holds messages about the identities and CA certificates in the state that could not be read.
    const notes = [...snapshot.notes, ...(state?.unread ?? []), ...(listed?.notes ?? [])];
    const report = {
        ...explainAccess({ ...snapshot, notes }, { identities, authorityPems }, evaluationTime),
        account,
        ...(listed && { certificates: listed.certificates }),
    };
    if (logQuery === undefined) return report;
    const api = liveApi ?? createOutscaleApi(await resolveAccountSettings(flags, state?.outputs));
    const warnings = await withWaitIndicator("Checking the account", () =>
        checkStateAccount(api, state?.outputs ?? []),
    );
    for (const warning of warnings) process.stderr.write(`warning: ${warning}\n`);
    const log = await withWaitIndicator("Reading the API log", () => readCallLog(api, logQuery));
    return { ...report, recentCalls: explainRecentCalls(log, snapshot, liveAccount) };
}

function refuseConflictingFlags({ state, preview, provider }: ExplainFlags): void {
    if (state === "-" && preview === "-") {
        const problem = "--state and --preview cannot both read standard input.";
        throw invalidFlagError("--preview", problem, "Save one of them in a file.");
    }
    if (provider !== undefined && preview === undefined)
        throw invalidFlagError("--provider", "--provider only applies to a preview.", "Add --preview.");
}

interface LoadedState extends StateAccess {
    readonly resources: readonly ExportedResource[];
    /** The outputs of its OUTSCALE resources. */
    readonly outputs: readonly object[];
    readonly account: AccountName;
}

interface LoadedAccount {
    readonly account: AccountName;
    readonly snapshot: AccountSnapshot;
    readonly liveAccount?: AccountSnapshot;
    readonly api?: OutscaleApi;
}

async function loadState(path: string): Promise<LoadedState> {
    const file = nameInput(path);
    const state = parseExportedState(await readText(path, "--state", LIMITS.state), file);
    return {
        ...readState(state, file),
        resources: state.resources,
        outputs: state.resources.filter(isOutscaleResource).map(({ outputs }) => outputs),
        account: { ...readAccountName(state.resources), keySource: null },
    };
}

/** Returns the rules to report on (`snapshot`), and the account as it is today, unless a state replaces it. */
async function loadAccount(flags: ExplainFlags, state: LoadedState | undefined): Promise<LoadedAccount> {
    const { preview: path, live } = flags;
    if (state !== undefined && live !== true && path === undefined)
        return { snapshot: state.snapshot, account: state.account };
    const steps = path === undefined ? [] : await loadPreview(path, flags.provider);
    const previewed = steps.map(({ old }) => old?.outputs ?? {});
    const settings = await resolveAccountSettings(flags, [...previewed, ...(state?.outputs ?? [])]);
    const api = createOutscaleApi(settings);
    const liveAccount = await withWaitIndicator("Reading the account", async () => {
        await verifySameAccount(api, previewed);
        return readAccount(api, settings);
    });
    const snapshot = path === undefined ? liveAccount : applyPreview(liveAccount, steps, nameInput(path));
    const id = await identifyAccount(api);
    const { region, keySource = null } = api.origin;
    return {
        snapshot,
        liveAccount,
        api,
        account: { id: isRealAccountId(id) ? id : null, region, keySource },
    };
}

async function loadPreview(path: string, provider: string | undefined): Promise<readonly PreviewStep[]> {
    const text = await readText(path, "--preview", LIMITS.state);
    return parsePreview(text, describeFile(path, "--preview"), provider);
}

function nameInput(path: string): string {
    return path === "-" ? "standard input" : path;
}

function assertAllAdmitted({ identities }: AccessReport): void {
    if (identities.length === 0) {
        const remedy = "Set the identities with --identity or --identities.";
        throw new PortcullisError({ code: "ProofFailed", problem: "No identities to check.", remedy });
    }
    const notAdmitted = identities.filter(({ verdict }) => verdict !== "admitted");
    if (notAdmitted.length === 0) return;
    const names = notAdmitted.map(({ name, verdict }) => `"${name}" (${verdict})`);
    throw new PortcullisError({
        code: "ProofFailed",
        problem: `Not every identity is admitted: ${joinNamesTruncated(names, 10)}.`,
        remedy: "The report shows which rule refuses whom, and why. Change that rule, or the identity's certificate or address.",
    });
}
