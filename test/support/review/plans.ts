/** Writes the plan that Pulumi would print for a change between two lists of resources, and reviews it. */
import { isDeepStrictEqual } from "node:util";
import { UNKNOWN_STRING } from "../../../provider/engine/unknown-sentinels";
import { parsePlanText } from "../../../provider/review/plan-text";
import { reviewPlan } from "../../../provider/review/review-plan";
import { decideVerdict } from "../../../provider/review/verdict";

export const UNKNOWN = UNKNOWN_STRING;
export const ACCOUNT = "arn:aws:iam::123456789012";
const PREFIX = "urn:pulumi:prod::shop::";

export interface Declared {
    readonly urn: string;
    readonly type: string;
    readonly inputs: Readonly<Record<string, unknown>>;
    readonly [field: string]: unknown;
}

/** @param type may leave out its last part, as in `aws:iam/role` */
export function declare(
    type: string,
    name: string,
    inputs: Declared["inputs"] = {},
    more: object = {},
): Declared {
    const whole =
        type.split(":").length > 2
            ? type
            : type.replace(
                  /\/(.)(\w+)$/,
                  (all, first: string, rest: string) => `${all}:${first.toUpperCase()}${rest}`,
              );
    return { urn: `${PREFIX}${whole}::${name}`, type: whole, custom: true, inputs, ...more };
}

export function declareChild(parent: Declared, ...args: Parameters<typeof declare>): Declared {
    const child = declare(...args);
    return { ...child, parent: parent.urn, urn: child.urn.replace(PREFIX, `${PREFIX}${parent.type}$`) };
}

export function listSteps(before: readonly Declared[], after: readonly Declared[]): object[] {
    const store = (resource: Declared) => {
        const name = resource.urn.split("::").at(-1) ?? "";
        return {
            id: name,
            outputs: { arn: `${ACCOUNT}:${/(\w+):\w+$/.exec(resource.type)?.[1] ?? ""}/${name}` },
            ...resource,
        };
    };
    const [stored, kept] = [
        new Map(before.map((each) => [each.urn, each])),
        new Set(after.map(({ urn }) => urn)),
    ];
    const steps = after.map((newState) => {
        const { urn, inputs } = newState;
        const last = stored.get(urn);
        if (last === undefined) return { op: "create", urn, newState };
        const diffReasons = Object.keys({ ...last.inputs, ...inputs }).filter(
            (key) => !isDeepStrictEqual(last.inputs[key], inputs[key]),
        );
        return {
            op: diffReasons.length === 0 ? "same" : "update",
            urn,
            oldState: store(last),
            newState,
            diffReasons,
        };
    });
    return [
        ...steps,
        ...before.flatMap((last) =>
            kept.has(last.urn) ? [] : { op: "delete", urn: last.urn, oldState: store(last) },
        ),
    ];
}

export function reviewText(text: string) {
    const plan = parsePlanText(text);
    if (plan === undefined) throw new Error("That is no plan.");
    const review = reviewPlan(plan);
    const rows = review.tables.flatMap((table) =>
        table.rows.map(({ sign, who, how }) => `${sign} ${who}: ${how}`),
    );
    return { ...review, ...decideVerdict(review), rows };
}

export function reviewSteps(steps: readonly object[], more: object = {}) {
    return reviewText(JSON.stringify({ steps, changeSummary: {}, ...more }));
}

export function review(before: readonly Declared[], after: readonly Declared[], more: object = {}) {
    return reviewSteps(listSteps(before, after), more);
}

/** Returns the rows, and then what was not read. */
export function listLines(before: readonly Declared[], after: readonly Declared[]): string[] {
    const { rows, unread } = review(before, after);
    return [...rows, ...unread.map((text) => `? ${text}`)];
}

export function toDocument(...statements: readonly object[]): string {
    return JSON.stringify({
        Version: "2012-10-17",
        Statement: statements.map((each) => ({ Effect: "Allow", ...each })),
    });
}
