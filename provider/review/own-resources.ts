/** Tells this package's resources from others, and reads what they do without printing a table themselves. */
import { COMPONENT_TYPES, GATE_TYPES } from "../catalogue";
import { parseUrn } from "../engine/engine-names";
import type { Row } from "../shared/access/result";
import { BY_KEY_ALONE } from "../shared/access/table";
import { toList, toProperties, toText, type Properties, type Resource } from "../shared/grants/stack";
import { ANY_IPV4, coversRange, isRange, parseRange } from "../shared/ranges";
import type { Change, PlannedStacks } from "./plan-stacks";

/** Returns the last part of one of this package's types. */
export function parseOwnType(type: string): string | undefined {
    return /^(?:portcullis:\w+|pulumi-nodejs:dynamic\/(?:outscale|pki|vault|shared|aws|cloudhsm)):(\w+)$/.exec(
        type,
    )?.[1];
}

function isComponentType(type: string): boolean {
    return Object.hasOwn(COMPONENT_TYPES, parseOwnType(type) ?? "");
}

export function isComponentUrn(urn: string): boolean {
    return isComponentType(parseUrn(urn).types.split("$").at(-1) ?? "");
}

/**
 * Returns the URN of the component that has declared a resource, or "" if a plan without unchanged resources only shows
 * that there is one. A program can give its own resource such a parent, but would not name it after the component.
 */
export function findComponent(resource: Resource, { before, after }: PlannedStacks): string | undefined {
    if (!parseUrn(resource.urn).types.split("$").slice(0, -1).some(isComponentType)) return undefined;
    for (let urn = resource.parent; urn; urn = (after.get(urn) ?? before.get(urn))?.parent) {
        if (isComponentUrn(urn)) return resource.name.startsWith(parseUrn(urn).name) ? urn : undefined;
    }
    return "";
}

/** No code of a gate runs once the program has dropped it. Each `effect` completes "Removing it". */
export function listRemovedGates(changes: readonly Change[]) {
    return changes.flatMap(({ op, resource: { type: fullType, name } }) => {
        const type = parseOwnType(fullType) ?? "";
        const removal = GATE_TYPES.get(type)?.removal;
        if (removal === undefined || (op !== "delete" && op !== "retain")) return [];
        return {
            type,
            name,
            effect: op === "retain" ? "leaves access as it is, but previews no longer check it" : removal,
        };
    });
}

function describeRule(rule: Properties) {
    const [ranges, cas, names] = [rule.ipRanges, rule.caIds, rule.cns].map((list) =>
        toList(list).map(toText).join(", "),
    );
    return {
        who: ranges || "any address",
        how: cas ? `with a certificate of ${cas}${names ? ` for ${names}` : ""}` : BY_KEY_ALONE,
    };
}

/** Leaves out the ranges that a rule of the stack still admits in the same way, as after a rename. */
function listLostByRule({ type, provider, inputs }: Resource, { after }: PlannedStacks): readonly Row[] {
    const listRanges = (rule: Properties) => toList(rule.ipRanges).map(toText);
    const open = after.resources
        .filter((other) => other.type === type && other.provider === provider)
        .filter((other) => [BY_KEY_ALONE, describeRule(inputs).how].includes(describeRule(other.inputs).how))
        .flatMap((other) => (listRanges(other.inputs).length === 0 ? ANY_IPV4 : listRanges(other.inputs)))
        .filter(isRange)
        .map(parseRange);
    const isLost = (range = ANY_IPV4): boolean => !isRange(range) || !coversRange(open, parseRange(range));
    const ipRanges = listRanges(inputs).filter((range) => isLost(range));
    const hasLoss = listRanges(inputs).length === 0 ? isLost() : ipRanges.length > 0;
    return hasLoss ? [{ sign: "-", ...describeRule({ ...inputs, ipRanges }) }] : [];
}

/** Reads a change of one of OUTSCALE's resources outside AccountMfa. A rule that stays or comes prints its own table. */
export function readOutscaleChange(
    { op, before, after, resource }: Change,
    stacks: PlannedStacks,
): readonly Row[] {
    const { inputs, outputs, name } = resource;
    const toggle = (isOn: (side: Properties) => boolean, row: Omit<Row, "sign">): Row[] => {
        const [was, is] = [before, after].map((side) => side !== undefined && isOn(side.inputs));
        return was === is ? [] : [{ sign: is ? "+" : "-", ...row }];
    };
    switch (parseOwnType(resource.type) ?? "") {
        case "ApiAccessRule":
            return op === "delete" ? listLostByRule(resource, stacks) : [];
        case "RetiredApiAccessRule": {
            const rules =
                op === "delete" ? toList(outputs.restores) : op === "create" ? [inputs.criteria] : [];
            return rules.map((rule) => ({
                sign: op === "delete" ? "+" : "-",
                ...describeRule(toProperties(rule)),
            }));
        }
        case "AccessKey":
            return toggle(({ state }) => state !== "INACTIVE", {
                who: inputs.userName === undefined ? "Pulumi's user" : `user ${toText(inputs.userName)}`,
                how: `has the access key "${name}"`,
            });
        case "ApiAccessPolicy":
            return toggle(
                ({ requireTrustedEnv, secureMode }) => requireTrustedEnv === true && secureMode !== true,
                {
                    who: "every access key",
                    how: "needs no certificate for calls that do not manage access",
                },
            );
        default:
            return [];
    }
}
