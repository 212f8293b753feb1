/**
 * Names the security group rules of ranges. A plain range is part of its rule's name. An output may be secret or
 * unknown, so its rule gets a number, and is found again by the range that it was deployed with.
 */
import * as pulumi from "@pulumi/pulumi";
import { valueIfKnown } from "../../../shared/arguments/plain-values";
import { createLabelAliases } from "../../../shared/children/labels";
import type { DeployedContext } from "../../../shared/children/context";
import { withMockFallback } from "../../../shared/pulumi/mock-fallback";
import type { DeployedChild } from "../../../shared/state/find-deployment";

type Ranges = pulumi.Input<pulumi.Input<string>[]>;

export interface RangeRule {
    /** The rule's resource name, without the component's prefix. */
    readonly suffix: string;
    readonly cidr: pulumi.Input<string>;
    readonly aliases: NonNullable<pulumi.ResourceOptions["aliases"]>;
}

export interface RangeList {
    readonly property: string;
    /** What the suffixes of this argument's rules begin with. */
    readonly prefix: string;
    readonly cidrs: Ranges;
}

const NUMBER_MARK = "output#";

export function namePlainRanges(context: DeployedContext, list: RangeList): RangeRule[] {
    const ranges = Object.fromEntries(listPlain(list).map((cidr) => [`${list.prefix}${cidr}`, cidr]));
    return addAliases(context, list, ranges, (child) => isNumbered(list, child));
}

/** A range that a preview does not know takes the place of a deployed rule, which then shows as changed, not deleted. */
export async function nameOutputRanges(context: DeployedContext, list: RangeList): Promise<RangeRule[]> {
    const { prefix } = list;
    const children = await context.readChildren();
    const deployed = children.filter(
        ({ suffix, outputs: { cidrIpv4 } }) =>
            suffix.startsWith(prefix) &&
            Boolean(cidrIpv4) &&
            !listPlain(list).some((cidr) => cidr === cidrIpv4 || suffix === `${prefix}${cidr}`),
    );
    const outputs = await listOutputs(list, Math.max(1, deployed.length));
    const values: unknown[] = await Promise.all(outputs.map((cidr) => valueIfKnown(cidr)));
    const spare = deployed.filter((child) => !values.includes(child.outputs.cidrIpv4));
    const ranges: Record<string, pulumi.Output<string>> = {};
    // A new range never reuses a deployed name, so its rule exists before the old one is deleted.
    const findFreeSuffix = (number = 1): string => {
        const suffix = `${prefix}${NUMBER_MARK}${number}`;
        const isTaken = suffix in ranges || children.some((child) => child.suffix === suffix);
        return isTaken ? findFreeSuffix(number + 1) : suffix;
    };
    for (const [index, cidr] of outputs.entries()) {
        const value = values[index];
        const former =
            value === undefined ? spare.shift() : deployed.find((child) => child.outputs.cidrIpv4 === value);
        const isSecret = value !== undefined && (await pulumi.isSecret(cidr));
        ranges[former && (!isSecret || isNumbered(list, former)) ? former.suffix : findFreeSuffix()] = cidr;
    }
    return addAliases(context, list, ranges, ({ urn }) => deployed.some((child) => child.urn === urn));
}

function listPlain({ cidrs }: RangeList): string[] {
    return Array.isArray(cidrs) ? cidrs.filter((cidr) => typeof cidr === "string") : [];
}

/** @param assumedLength of a list that a preview does not know */
async function listOutputs({ cidrs }: RangeList, assumedLength: number): Promise<pulumi.Output<string>[]> {
    if (Array.isArray(cidrs))
        return cidrs.filter((cidr) => typeof cidr !== "string").map((cidr) => pulumi.output(cidr));
    const list = withMockFallback(pulumi.output(cidrs), []);
    const length = (await valueIfKnown(list))?.length ?? assumedLength;
    return Array.from({ length }, (_item, index) => list.apply((items) => String(items[index])));
}

function isNumbered({ prefix }: RangeList, { suffix }: DeployedChild): boolean {
    return suffix.startsWith(`${prefix}${NUMBER_MARK}`);
}

/** AWS refuses a second rule for a range, so one whose name changes must keep its deployed rule. */
function addAliases(
    context: DeployedContext,
    { property }: RangeList,
    values: Readonly<Record<string, pulumi.Input<string>>>,
    isCandidate: (child: DeployedChild) => boolean,
): RangeRule[] {
    const readValue = (child: DeployedChild): unknown => isCandidate(child) && child.outputs.cidrIpv4;
    const getAliases = createLabelAliases(context, { property, values, readValue });
    return Object.entries(values).map(([suffix, cidr]) => ({ suffix, cidr, aliases: getAliases(suffix) }));
}
