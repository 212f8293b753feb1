/** Reviews the plan of any stack: who gains and loses access, and what could not be read (docs/adr/0115). */
import { readIdentity, readUnattached } from "../aws/access/identities";
import { readIngress } from "../aws/access/ingress";
import { readResourcePolicy } from "../aws/access/resource-policies";
import { readGateway } from "../kubernetes/gateways";
import { countRows, formatTable, type Row, type Table } from "../shared/access/result";
import { OPEN_TO_STRANGERS } from "../shared/access/table";
import { compareStacks } from "../shared/grants/compare";
import { namePlace, type Difference } from "../shared/grants/grant";
import { toText } from "../shared/grants/stack";
import { groupBy, sortBy } from "../shared/group-by";
import { memoize, memoizeWeak } from "../shared/memo";
import { sanitizeLine } from "../shared/text/one-line";
import { readHolder, readUnheld } from "../vault/access/holders";
import { readPkiRole } from "../vault/access/pki-roles";
import { sortMessages, toViolation } from "./messages";
import { findComponent, listRemovedGates, parseOwnType, readOutscaleChange } from "./own-resources";
import { compareOutputs, toStacks, type PlannedStacks } from "./plan-stacks";
import type { Plan } from "./plan-text";
import { describeEmptied } from "./shared-objects";
import { describeUnread } from "./unread";

export type PlanReview = ReturnType<typeof reviewPlan>;

const NO_REASON =
    "The preview failed. Run `pulumi preview` to see why: the plan of Pulumi 3.281 has no policy violations.";

export function reviewPlan(plan: Plan) {
    const stacks = toStacks(plan.steps);
    const messages = sortMessages(plan.messages);
    const sides = [stacks.before, stacks.after];
    const readers = [
        readUnattached(sides),
        readIdentity,
        readIngress,
        readResourcePolicy,
        readHolder,
        readUnheld(sides),
        readPkiRole,
        readGateway,
    ];
    const { differences, read } = compareStacks(stacks, readers);
    const isSaid = createSaidTest(stacks, messages.tables);
    const found = differences.filter((difference) => !isSaid(difference));
    const outside = stacks.changes.filter(({ resource }) => !isKept(findComponent(resource, stacks), stacks));
    const rows = [
        ...found.flatMap(({ sign, how, grant: { holder } }) =>
            sign === "?" ? [] : { place: holder.place, sign, who: holder.label, how, caller: holder.key },
        ),
        ...stacks.changes
            .filter(({ resource }) => findComponent(resource, stacks) === undefined)
            .flatMap((change) =>
                readOutscaleChange(change, stacks).map((row) => ({
                    ...row,
                    place: namePlace("OUTSCALE", change.resource),
                })),
            ),
    ];
    const violations = plan.violations.map(toViolation);
    const hasFailed =
        messages.hasFailed ||
        plan.summary === undefined ||
        violations.some(({ level }) => level === "mandatory");
    const unread = [
        ...(hasFailed ? ["the preview stopped early, so its plan lacks steps"] : []),
        ...found.flatMap(({ sign, how, grant }) => (sign === "?" ? `${grant.holder.label}: ${how}` : [])),
        ...outside
            .filter(
                ({ resource }) =>
                    resource.isCustom === true &&
                    !stacks.emptied.has(resource) &&
                    parseOwnType(resource.type) === undefined,
            )
            .flatMap((change) => describeUnread(change, read.has(change.resource.urn)) ?? []),
    ];
    const isSilent = messages.errors.length + messages.refusals.length + violations.length === 0;
    const sameSteps = plan.steps.filter(({ op }) => op === "same").length;
    return {
        ...messages,
        hasFailed,
        warnings: [
            ...[...stacks.emptied].map((pair) => ({
                text: sanitizeLine(describeEmptied(pair)),
                kind: undefined,
            })),
            ...messages.warnings,
        ],
        errors: hasFailed && isSilent ? [NO_REASON] : messages.errors,
        violations,
        tables: new Array<Table>().concat(messages.tables, toTables(rows)),
        openings: found
            .filter(({ isOpen }) => isOpen)
            .map(({ how, grant: { holder } }) =>
                sanitizeLine(`${OPEN_TO_STRANGERS} at ${holder.place}: ${holder.label}: ${how}`),
            ),
        /** What may change access, and has no row. */
        unread: [...new Set(unread.map(sanitizeLine))],
        removedGates: listRemovedGates(stacks.changes),
        changes: stacks.changes,
        outputs: compareOutputs(plan.stackStep),
        summary: plan.summary ?? {},
        project: plan.steps[0]?.urn.split("::")[1],
        /** Whether unchanged resources are missing, which tell who has an edited policy. */
        lacksSames: Number(plan.summary?.same ?? 0) > sameSteps,
    };
}

function isKept(component: string | undefined, { changes }: PlannedStacks): boolean {
    return component !== undefined && !listDeleted(changes).has(component);
}

const listDeleted = memoizeWeak(
    (changes: PlannedStacks["changes"]) =>
        new Set(changes.flatMap(({ op, resource }) => (op === "delete" ? resource.urn : []))),
);

/**
 * A component's table says in its own words what its children do, and names what it does not know. A difference that its
 * table and its record lack comes from elsewhere, such as a transform, and keeps its row.
 */
function createSaidTest(
    stacks: PlannedStacks,
    tables: readonly (Table & { readonly urn: string })[],
): (difference: Difference) => boolean {
    const withRows = tables.filter(({ rows }) => rows.length > 0);
    const records = [...stacks.before.resources, ...stacks.after.resources].filter(({ type }) =>
        type.endsWith(":AccessRecord"),
    );
    const readWords = memoize((component) => {
        const texts = withRows.flatMap(({ urn, text }) =>
            component === "" || urn === component ? text : [],
        );
        const recorded = records.flatMap(({ parent, inputs }) =>
            component === "" || parent === component ? toText(inputs.access) : [],
        );
        return texts.length === 0 ? "" : [...texts, ...recorded].join("\n");
    });
    return ({ sign, terms = [], grant: { from, through = [] } }) => {
        const component = findComponent(through.at(-1) ?? from, stacks);
        if (component === undefined || !isKept(component, stacks)) return false;
        if (sign === "?") return findComponent(from, stacks) === component;
        const words = readWords(component);
        return words !== "" && terms.every((term) => words.includes(term));
    };
}

function toTables(all: readonly (Row & { readonly place: string })[]): readonly Table[] {
    const sorted = sortBy(all, ({ place, sign, who }) => [place, sign === "-" ? "0" : "1", who]);
    return [...groupBy(sorted, ({ place }) => place)].map(([title, rows]) => ({
        text: formatTable({ title, rows }) ?? "",
        rows: rows.map(({ sign, who, how }) => ({ sign, who, how })),
        ...countRows(rows),
    }));
}
