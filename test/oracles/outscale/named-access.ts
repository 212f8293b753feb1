/** Holds that everybody who gets in was named by the last output, and that nobody gets in who was reported as out. */
import { findRuleIds, namesCaller, parseTables, type Row, type Tables } from "./access-tables";
import { describeCaller, findMatchingRules, getsIn, type Access, type Caller } from "./callers";

/** The account after a step. */
export interface Observation {
    readonly access: Access;
    readonly admitted: readonly Caller[];
}

/** What a step printed, and what kind of run it was. */
export interface Statement {
    /** `deployment`: a successful full `up`. `partial`: a successful one with targets. `preview`: a successful full one. */
    readonly kind: "deployment" | "partial" | "preview" | "other preview" | "other";
    readonly output: string;
    /** The stack's output `otherRules` afterwards. */
    readonly otherRules: readonly string[];
}

/** What the outputs have reported so far. */
export class NamedAccess {
    /** An account comes open to everybody, which needs no report. */
    private rows: readonly Row[] = [{ who: "everybody (0.0.0.0/0)", how: "" }];
    private foreignRules: readonly string[] = [];
    /** Rules that were made or changed by hand since the last deployment. */
    private excusedRules: readonly string[] = [];
    private isChangedByHand = false;

    /** Until the next deployment, nobody has to name those whom this rule admits. */
    excuseRule(ruleId: string): void {
        this.excusedRules = [...this.excusedRules, ruleId];
        this.isChangedByHand = true;
    }

    /** Takes in what a step printed, and returns what is untrue or missing in it. */
    check(statement: Statement, before: Observation, after: Observation): readonly string[] {
        const tables = parseTables(statement.output);
        const { kind } = statement;
        const isSilent =
            kind === "deployment" && !tables.isComplete && !this.isChangedByHand && differ(before, after);
        this.remember(statement, tables);
        const faults = [
            ...report("gets in, and no output named them", this.findUnnamed(this.rows, after)),
            ...(isSilent ? ["this `up` changed who gets in, and printed no table"] : []),
        ];
        if (kind === "deployment" || kind === "partial") {
            faults.push(...report("is listed as lost, and gets in", this.findNotRefused(tables, after)));
        }
        if (kind === "preview" && tables.isComplete) {
            const all = [...tables.opens, ...tables.still, ...tables.noLonger];
            const unnamed = this.findUnnamed(all, after, tables.foreignRules);
            faults.push(...report("gets in, and the preview's table leaves them out", unnamed));
        }
        return faults;
    }

    private remember({ kind, otherRules }: Statement, tables: Tables): void {
        // A preview tells of what may come, which excuses nothing that is.
        if (kind === "preview" || kind === "other preview") return;
        const staying = [...tables.opens, ...tables.still];
        const foreign = [...tables.foreignRules, ...findRuleIds(otherRules.join())];
        if (kind === "deployment") {
            this.excusedRules = [];
            this.isChangedByHand = false;
        }
        this.foreignRules = kind === "deployment" ? foreign : [...this.foreignRules, ...foreign];
        this.rows =
            kind === "deployment" && tables.isComplete
                ? staying
                : [...this.rows, ...staying, ...tables.opening, ...tables.reopened];
    }

    private findUnnamed(
        rows: readonly Row[],
        { access, admitted }: Observation,
        moreRules: readonly string[] = [],
    ): readonly Caller[] {
        const named = [...this.foreignRules, ...this.excusedRules, ...moreRules];
        return admitted
            .filter((caller) => !rows.some((row) => namesCaller(row, caller)))
            .filter((caller) => !findMatchingRules(access, caller).some((id) => named.includes(id)));
    }

    /** A caller who loses one way in may keep another that the same table lists; but no way is left to a dropped authority. */
    private findNotRefused({ opens, still, noLonger }: Tables, after: Observation): readonly Caller[] {
        const authorities = noLonger.filter(({ who }) => who.endsWith(" issued"));
        const isNamedBy = (rows: readonly Row[]) => (caller: Caller) =>
            rows.some((row) => namesCaller(row, caller));
        return [
            ...this.findUnnamed([...opens, ...still], after).filter(isNamedBy(noLonger)),
            ...this.findUnnamed([], after).filter(isNamedBy(authorities)),
        ];
    }
}

/** Whether somebody gets in, with any of their certificates, on one side and not on the other. */
function differ(before: Observation, after: Observation): boolean {
    const isIn = ({ admitted }: Observation, { address, certificate }: Caller): boolean =>
        getsIn(admitted, { address }) ||
        admitted.some((each) => each.address === address && each.certificate?.name === certificate?.name);
    return (
        before.admitted.some((caller) => !isIn(after, caller)) ||
        after.admitted.some((caller) => !isIn(before, caller))
    );
}

function report(problem: string, [first, ...others]: readonly Caller[]): readonly string[] {
    if (first === undefined) return [];
    return [`${describeCaller(first)} ${problem}${others.length > 0 ? ` (and ${others.length} more)` : ""}`];
}
