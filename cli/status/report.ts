/** Defines the report of `portcullis status`, which `--json` prints as it is, and derives the exit code from it. */
import type { LiveMode } from "../../provider/outscale/stored-access/gate";

export type State = "ok" | "attention" | "unknown";

export interface Period {
    readonly now: Date;
    /** What expires until this time needs attention. */
    readonly until: Date;
}

export interface ExpiryReport {
    readonly component: string;
    readonly what: string;
    /** Set if `what` has the component's name. */
    readonly namesComponent?: true;
    /** When it stops working, ISO 8601 in UTC. */
    readonly at: string;
    /** The step that works at the time of the report. */
    readonly renewal: string;
    /** "handover": its holder may not have its successor yet. "replaced": nobody should depend on it, but it works. */
    readonly kind: "current" | "handover" | "replaced";
    readonly isExpired: boolean;
    readonly state: Exclude<State, "unknown">;
}

export interface EntryReport {
    readonly who: string;
    readonly how: string;
    /** The group's name at the identity provider, if `who` is its label. */
    readonly group?: string | undefined;
    /** Empty if it has none. Absent if getting in is all that the gate grants. */
    readonly rights?: readonly string[] | undefined;
    /** Rights that the program did not give. */
    readonly otherRights?: readonly string[] | undefined;
    readonly limits?: readonly string[] | undefined;
    /** When it can no longer sign in: ISO 8601, "never" or "unknown". */
    readonly expires: string;
    /** How long that lasts which a sign-in gives. */
    readonly lifetime?: string | undefined;
}

export interface AccessReport {
    readonly component: string;
    readonly id: string;
    readonly title: string;
    /** Who gets in at the time of the report, and how. */
    readonly entries: readonly EntryReport[];
    /** What no reader of a state can know. It does not affect the state of the stack. */
    readonly unchecked: readonly string[];
}

export interface GateReport extends AccessReport {
    /** False if others may get in too. A finding then says why they are not known. */
    readonly isComplete: boolean;
    /** The part of `unchecked` that the screen shows without `--details`. */
    readonly briefUnchecked: readonly string[];
    readonly recovery: string;
    /** The same in about one line. */
    readonly briefRecovery: string;
}

/** Anything other than an expiry that was checked, or could not be checked. */
export interface Finding {
    readonly component: string;
    readonly topic: string;
    readonly state: State;
    readonly text: string;
    readonly remedy?: string | undefined;
    /** The time of the event in question, such as the newest snapshot, ISO 8601. */
    readonly at?: string | undefined;
    /** All differences that `--live` found, if `text` has only the first few. */
    readonly differences?: readonly string[] | undefined;
    /** What others own beside the stack's objects, and additions that only take access away. It does not affect `state`. */
    readonly additions?: readonly string[] | undefined;
    /** The parts that were left out, each with the reason. They do not affect `state`. */
    readonly unchecked?: readonly string[] | undefined;
    /** The accessors that Vault lists, by the AppRole's path. No report has them. */
    readonly secretIds?: Readonly<Record<string, readonly string[]>>;
    /** The modes of OUTSCALE accounts, each with the URNs of its resources. No report has them. */
    readonly modes?: readonly (LiveMode & { readonly urns: readonly string[] })[] | undefined;
}

export interface StackReport {
    /** `<project>/<stack>`, or the name of a fleet's account. */
    readonly stack: string;
    readonly state: State;
    /** The time of the report, ISO 8601. */
    readonly at: string;
    /** What expires until this time needs attention, ISO 8601. */
    readonly until: string;
    /** The earliest first. */
    readonly expiries: readonly ExpiryReport[];
    readonly gates: readonly GateReport[];
    /** The ways in beside the gates, such as recovery shares. They affect neither `state` nor the metrics. */
    readonly otherAccess: readonly AccessReport[];
    readonly findings: readonly Finding[];
    /** What the components' last updates have noted or warned of about the program, if anything. It does not affect `state`. */
    readonly warnings?: readonly Pick<Finding, "component" | "text">[];
}

/** Returns the expiries that call for a step, now or later. The end of a replaced credential calls for none. */
export function listDeadlines({ expiries }: StackReport): readonly ExpiryReport[] {
    return expiries.filter(({ kind, state }) => kind === "current" || state === "attention");
}

/** The codes up to 12 are errors of other commands. */
export const EXIT_CODES: Readonly<Record<State, number>> = { ok: 0, attention: 20, unknown: 21 };

export function findWorstState(items: readonly { readonly state: State }[]): State {
    const has = (wanted: State): boolean => items.some(({ state }) => state === wanted);
    if (has("attention")) return "attention";
    return has("unknown") ? "unknown" : "ok";
}

/** @param allowedUnknown the components whose unknown findings do not change the exit code */
export function chooseExitCode(
    reports: readonly StackReport[],
    allowedUnknown: readonly string[] = [],
): number {
    const counted = reports.flatMap(({ expiries, findings }) => [
        ...expiries,
        ...findings.filter(
            ({ state, component }) => state !== "unknown" || !allowedUnknown.includes(component),
        ),
    ]);
    return EXIT_CODES[findWorstState(counted)];
}
