/** Reviews a change of a component's gates: what to show, what to warn about, and whether to refuse it as a lock-out. */
import { canonicalJson } from "../canonical-json";
import type { PortcullisError } from "../errors";
import { joinNames } from "../text/join-names";
import {
    compareGates,
    countRegular,
    listLockedOutPeople,
    listReduced,
    losesEverybody,
    takesAway,
    type GateChange,
    type ListPeople,
} from "./compare";
import { findAffectedDeployers, type Deployer, type LastDeployer } from "./deployer";
import { type Entry, listValidEntries, isFullyKnown, type Gate } from "./gate";
import { formatVictims, lockoutError, undecidedError, type Lockout } from "./lockout-error";
import { keepsWholeWay, type GateEntries, checkProtection, type Protection } from "./protect";
import { describeGateChange, formatItems, formatNames, formatUnprotectedWarning } from "./text";
import { computeLockoutToken, confirmsLosses, formatConfirmedRemovals, type Removal } from "./removals";
import { toCaller, toRule } from "./entry-rights";
import { isRange } from "../ranges";
import { listMistakenSubjects } from "./subjects/mistakes";
import { movesPipeline } from "./subjects/moves";
import type { AccessResult, Warning } from "./result";
import { CONFIRMED_LOCKOUT } from "./table";
import { nameArgument } from "../text/naming";

export interface ReviewRequest {
    /** The gates of the last finished deployment. Empty if there was none. */
    readonly deployed: readonly Gate[];
    readonly planned: readonly Gate[];
    /** Who may get in besides `deployed`, after a deployment that did not finish. They never count as survivors. */
    readonly unsettled?: readonly Gate[];
    /** Names those who are protected without an item in `protect`. Default: nobody. */
    readonly listPeople?: ListPeople | undefined;
    /** Completes "To fix it:" if some of them are locked out. Default: the gate's own advice. */
    readonly peopleFix?: string | undefined;
    /** What else needs a confirmation, such as what an adoption removes. Default: nothing. */
    readonly removals?: readonly Removal[] | undefined;
    /** Whether `allowLockout` may also confirm another review of the same run. Default: false. */
    readonly isPartial?: boolean;
    /** The known items of the `protect` argument. */
    readonly protect: readonly string[];
    /** Whether `protect` has further items, which are not known yet. Default: false. */
    readonly hasUnknownItem?: boolean;
    /** The items of the last deployment. One that leaves the list and loses access at once gets a warning. */
    readonly lastProtect?: readonly string[];
    /** How Pulumi itself gets in. That way is protected, and so is the one of the last finished update. */
    readonly deployer?: Deployer | undefined;
    readonly lastDeployer?: LastDeployer | undefined;
    /** What a refusal says if a part of the update has gone ahead of this review. Default: "Nothing was changed". */
    readonly outcome?: string | undefined;
    /** Whether an update is running, in which a value that is unknown now stays so. Default: false. */
    readonly isUpdate?: boolean;
    /** Whether an earlier review of the same change, before all rights were known, was confirmed. Default: false. */
    readonly wasConfirmed?: boolean;
    /** The items of `protect` and `lastProtect` that are secret, and must not be printed. */
    readonly secretItems?: readonly string[];
    /** How many finished deployments have changed the secret entries. Default: 0. */
    readonly secretRevision?: number | undefined;
    /** The `allowLockout` argument. */
    readonly allowLockout: string | undefined;
    readonly now: Date;
}

export interface AccessReview {
    readonly changes: readonly GateChange[];
    /** One for each gate, and a last one with the warnings. */
    readonly results: readonly AccessResult[];
    /** The error that must fail the run, if the change is a lock-out. */
    readonly refusal: PortcullisError | undefined;
    /** Whether a lock-out passes by `allowLockout`. Other checks may then pass it too. */
    readonly isConfirmed: boolean;
}

export function reviewAccess(change: ReviewRequest): AccessReview {
    const { deployed, planned, protect, allowLockout, now, secretRevision = 0, unsettled = [] } = change;
    const changes = compareGates(deployed, planned, now);
    const decisions = changes.map((gateChange) => decideGate(gateChange, change));
    const unmatched = protect
        .filter(
            (item) =>
                planned.every(isFullyKnown) && decisions.every(({ related }) => !related.includes(item)),
        )
        .map((item) => hideItem(item, change));
    const lockouts = decisions.flatMap(({ refused }) => refused ?? []);
    const toConfirm = decisions.filter(({ needsToken }) => needsToken).map((decision) => decision.change);
    const removals = [
        ...changes.flatMap((gateChange) => listMistakenSubjects(gateChange, secretRevision)),
        ...(change.removals ?? []),
    ].filter(
        ({ items, deployer }) => items.length > 0 && (deployer === undefined || mayDeploy(deployer, change)),
    );
    const confirmed = removals.filter((removal) => confirmsLosses(allowLockout, removal, secretRevision));
    const unconfirmed = removals.filter((removal) => !confirmed.includes(removal));
    const isConfirmed = decisions.some((decision) => decision.isConfirmed);
    const isTokenUnused =
        change.isPartial !== true &&
        confirmed.length === 0 &&
        allowLockout !== undefined &&
        planned.every(isFullyKnown) &&
        !isConfirmed;
    const tables = changes.map((gateChange) => {
        const uncertain = unsettled.find(({ id }) => id === gateChange.gate.id);
        const result = describeGateChange(gateChange, listValidEntries(uncertain, now));
        if (change.hasUnknownItem !== true) return result;
        return { ...result, unknown: [...(result.unknown ?? []), `an item of ${nameArgument("protect")}`] };
    });
    const warnings = [
        ...decisions.flatMap((decision) => decision.warnings),
        ...formatConfirmedRemovals(confirmed),
        ...(isTokenUnused ? [{ text: describeUnusedToken(), isStanding: true } as const] : []),
    ];
    const review = { changes, results: [...tables, { warnings }], isConfirmed };
    if (lockouts.length + unmatched.length + unconfirmed.length === 0)
        return { ...review, refusal: refuseUndecided(change, decisions) };
    const { isPartial, outcome = "Nothing was changed" } = change;
    const token = computeLockoutToken(
        [...toConfirm, ...removals],
        secretRevision,
        isPartial ? allowLockout : "",
    );
    const refusal = lockoutError({ lockouts, unmatched, removals: unconfirmed, changes, token, outcome });
    return { ...review, refusal };
}

function mayDeploy(identity: string, { deployer, lastDeployer }: ReviewRequest): boolean {
    return deployer?.isUnknown === true || [deployer?.current, lastDeployer?.identity].includes(identity);
}

/** A value that is unknown in an update stays so, and then must not decide whether somebody is locked out. */
function refuseUndecided(
    change: ReviewRequest,
    decisions: readonly GateDecision[],
): PortcullisError | undefined {
    const { isUpdate = false, hasUnknownItem = false, deployed, planned } = change;
    if (!isUpdate) return undefined;
    const lockout = decisions.find(({ undecided }) => undecided)?.undecided;
    if (lockout) return undecidedError(formatVictims(lockout), lockout.change.gate);
    const gate = deployed.find((each) => hasUnknownItem && takesAway([each], planned));
    return (
        gate && undecidedError("somebody", { ...gate, unknown: [`an item of ${nameArgument("protect")}`] })
    );
}

export function passesUnconfirmed(change: ReviewRequest): boolean {
    const { refusal, isConfirmed } = reviewAccess(change);
    return refusal === undefined && !isConfirmed;
}

/** A leftover value would confirm the same loss again, once that access has come back. */
export function describeUnusedToken(): string {
    return `${nameArgument("allowLockout")} is set, but confirms no lock-out in this change. Remove it.`;
}

interface GateDecision {
    readonly change: GateChange;
    /** The items of `protect` that the gate admits, before or after the change. */
    readonly related: readonly string[];
    readonly isConfirmed: boolean;
    readonly needsToken: boolean;
    readonly refused: Lockout | undefined;
    /** A lock-out that an unknown value may still avert. */
    readonly undecided: Lockout | undefined;
    readonly warnings: readonly Warning[];
}

function decideGate(change: GateChange, request: ReviewRequest): GateDecision {
    const { gate, before, after } = change;
    const { deployer } = request;
    const entries: GateEntries = {
        before: before.map(toCaller),
        after: after.map(toRule),
        protectBy: gate.protectBy ?? [],
        addresses: request.protect.filter(isRange),
    };
    const results = new Map(request.protect.map((item) => [item, checkProtection(item, entries)]));
    const listItems = (wanted: Protection): readonly string[] =>
        [...results].filter(([, result]) => result === wanted).map(([item]) => hideItem(item, request));
    const affected = deployer ? findAffectedDeployers(change, deployer, request.lastDeployer) : [];
    const people = request.listPeople ? listLockedOutPeople(change, request.listPeople) : [];
    const deployers = affected.filter(({ isLockedOut }) => isLockedOut);
    const [replaced, removed] = [[...listItems("replaced"), ...people], listItems("removed")];
    const isTotal = losesEverybody(change);
    const isMove = isTotal && deployer !== undefined && movesPipeline(change);
    const isDeployerKnown = deployer?.isUnknown !== true && deployer?.isUnanswered !== true;
    const isProtected = deployers.length + replaced.length + removed.length > 0;
    const found = {
        change,
        deployers,
        // Whoever deploys from elsewhere can undo a move that turns out to be wrong.
        isTotal: isTotal && !(isMove && isDeployerKnown && !isProtected),
        doubt:
            isMove && !isDeployerKnown
                ? `whether Pulumi itself uses this access, directly or to assume another role. ${deployer.source} does not rule that out`
                : undefined,
        replaced,
        removed,
        fix: people.length > 0 ? request.peopleFix : undefined,
    };
    const isConfirmable = found.isTotal || found.replaced.length + found.deployers.length > 0;
    const { allowLockout, secretRevision = 0, wasConfirmed = false } = request;
    const isConfirmed =
        isConfirmable && (wasConfirmed || confirmsLosses(allowLockout, change, secretRevision));
    // Nothing confirms the loss of an item of `protect` that is not admitted at all: the next run would refuse it.
    const lockout = isConfirmed ? { ...found, isTotal: false, replaced: [], deployers: [] } : found;
    const isLockout = (isConfirmable && !isConfirmed) || found.removed.length > 0;
    const kept = request.protect.filter((item) => results.get(item) === "kept");
    const unprotected = (request.hasUnknownItem === true ? [] : (request.lastProtect ?? []))
        .filter((item) => !request.protect.includes(item) && keepsWholeWay(item, entries) === false)
        .map((item) => hideItem(item, request));
    const narrowing = formatNarrowingWarning(change, entries, kept, request);
    const reduced = narrowing.length > 0 ? [] : affected.filter(({ isLockedOut }) => !isLockedOut);
    return {
        change,
        related: request.protect.filter((item) => results.get(item) !== "unrelated"),
        isConfirmed,
        needsToken: isConfirmable && isFullyKnown(gate),
        refused: isLockout && isFullyKnown(gate) ? lockout : undefined,
        undecided: isLockout && !isFullyKnown(gate) ? lockout : undefined,
        warnings: [
            ...(isConfirmed ? [formatConfirmation(found)] : []),
            ...(isLockout && !isFullyKnown(gate) ? [formatUndecidedWarning(lockout)] : []),
            ...[
                ...narrowing,
                ...reduced.map(
                    ({ name, reason }) =>
                        `This change takes some access to ${gate.title} from ${name}. Check that what remains is enough to deploy: ${reason}.`,
                ),
                ...formatNoRightsWarning(change),
                ...formatUnprotectedWarning(unprotected, gate.title),
            ].map((text) => ({ text })),
        ],
    };
}

function hideItem(item: string, { secretItems = [] }: ReviewRequest): string {
    return secretItems.includes(item) ? "[secret]" : item;
}

/** Returns whether there are secret entries today, and a deployment changes them, which raises their revision. */
export function changesSecretEntries({
    deployed,
    planned,
}: Pick<ReviewRequest, "deployed" | "planned">): boolean {
    const describeSecrets = (gates: readonly Gate[]): string =>
        gates
            .flatMap(({ id, entries }) =>
                entries
                    .filter(({ isSecret }) => isSecret === true)
                    .map(({ conditions }) => canonicalJson([id, conditions])),
            )
            .sort()
            .join("\n");
    const before = describeSecrets(deployed);
    return before !== "" && before !== describeSecrets(planned);
}

function formatConfirmation(lockout: Lockout): Warning {
    const { gate } = lockout.change;
    const who = formatVictims({ ...lockout, removed: [] });
    return {
        kind: "confirmedLockout",
        text: `${CONFIRMED_LOCKOUT}: this change removes the current access to ${gate.title} for ${who}. Remove ${nameArgument("allowLockout")} after this deployment.`,
    };
}

function formatUndecidedWarning(lockout: Lockout): Warning {
    const { gate } = lockout.change;
    const who = formatVictims(lockout);
    return {
        kind: "unknown",
        text: `This change might lock ${who} out of ${gate.title}: it depends on ${joinNames(gate.unknown ?? [])}, which the preview does not know yet. \`pulumi up\` checks that before it changes any access, and refuses a lock-out.`,
    };
}

/** Warns about the protected items that keep no whole way in, or if nothing is protected and nobody keeps one. */
function formatNarrowingWarning(
    change: GateChange,
    entries: GateEntries,
    keptItems: readonly string[],
    request: ReviewRequest,
): readonly string[] {
    const { gate, before, lost } = change;
    const reduced = listReduced(change);
    if (lost.length + reduced.length === 0) return [];
    const results = keptItems.map((item) => keepsWholeWay(item, entries));
    const items = keptItems
        .filter((_item, index) => results[index] === false)
        .map((item) => hideItem(item, request));
    const format = (who: string): string =>
        `This change reduces access for ${who} to ${gate.title}. Before you deploy, check that what remains is enough: the table shows what is lost.`;
    if (items.length > 0) return [format(formatItems(items))];
    const keepsWholeEntry =
        results.includes(true) || countRegular([...lost, ...reduced]) < countRegular(before);
    return keepsWholeEntry || countRegular(reduced) === 0 ? [] : [format(formatNames(reduced))];
}

/** A role without a policy is a way in only if something else attaches one, which no check can know. */
function formatNoRightsWarning(change: GateChange): readonly string[] {
    const affected = new Set([...change.lost, ...listReduced(change)]);
    const whole = change.before.filter((entry) => entry.isAuxiliary !== true && !affected.has(entry));
    const hasRights = ({ role }: Entry): boolean => role?.rights?.length !== 0;
    if (whole.length === 0 || whole.some(hasRights) || ![...affected].some(hasRights)) return [];
    return [
        `This change may lock everybody out of ${change.gate.title}. It leaves access unchanged only for ${formatNames(whole)}, for whom the program declares no policy that allows anything. Before you deploy, check that a policy is attached elsewhere.`,
    ];
}
