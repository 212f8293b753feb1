/** Reads the ingress of security groups, whether it is written in the group or as rules of their own. */
import {
    findName,
    grantInputs,
    toHolder,
    toNamedHolder,
    type Grant,
    type Holder,
    type Reader,
} from "../../shared/grants/grant";
import { createFactKind, type Fact } from "../../shared/grants/kinds";
import {
    findHidden,
    toList,
    toProperties,
    toText,
    type Properties,
    type Resource,
    type Stack,
} from "../../shared/grants/stack";
import { containsRange, getPrefixLength, isRange, parseRange } from "../../shared/ranges";

const GROUP = /^aws:ec2\/(defaultS|s)ecurityGroup:/;
const PROTOCOLS = new Map(
    Object.entries({ "-1": "all", "1": "icmp", "6": "tcp", "17": "udp", "58": "icmpv6" }),
);

interface Opening extends Fact {
    readonly protocol: string;
    readonly from: number;
    readonly to: number;
    readonly source: string;
}

function readOpenings(value: unknown): Opening[] {
    const { sources, protocol: given, fromPort = -1, toPort = -1 } = toProperties(value);
    const protocol = PROTOCOLS.get(toText(given)) ?? toText(given).toLowerCase();
    const [from, to] = [Number(fromPort), Number(toPort)];
    const ports =
        from === to ? ` ${from}` : protocol.startsWith("icmp") ? ` ${from}/${to}` : ` ${from}-${to}`;
    const traffic = protocol === "all" ? "all traffic" : protocol + (from === -1 ? "" : ports);
    return toList(sources)
        .map(toText)
        .map((source) => ({
            how: `${traffic} from ${source}`,
            isOpen: isRange(source) && getPrefixLength(parseRange(source)) <= 1,
            terms: isRange(source) ? [source] : [],
            protocol,
            from,
            to,
            source,
        }));
}

const INGRESS = createFactKind(readOpenings, (wide, narrow) => {
    const hasPorts = /^(tcp|udp)$/.test(wide.protocol)
        ? wide.from <= narrow.from && wide.to >= narrow.to
        : wide.from === -1 || (wide.from === narrow.from && wide.to === narrow.to);
    const hasSource =
        wide.source === narrow.source ||
        ([wide.source, narrow.source].every(isRange) &&
            containsRange(parseRange(wide.source), parseRange(narrow.source)));
    return hasSource && (wide.protocol === "all" || (wide.protocol === narrow.protocol && hasPorts));
});

const RANGES = ["cidrBlocks", "ipv6CidrBlocks", "prefixListIds", "cidrIpv4", "cidrIpv6", "prefixListId"];
const GROUPS = ["securityGroups", "sourceSecurityGroupId", "referencedSecurityGroupId"];

/** @param property the input that has the rule, unless the rule is the whole resource */
function readRule(
    holder: Holder,
    from: Resource,
    stack: Stack,
    rule: Properties,
    property?: string,
): Grant[] {
    const groups = GROUPS.flatMap((key) => stack.resolve(from, property ?? key, GROUP, rule[key] ?? []));
    const sources = [
        ...RANGES.flatMap((key) => toList(rule[key])),
        ...groups.map(({ value, resource }) =>
            resource ? `security group ${findName(resource).name}` : value,
        ),
        ...(rule.self === true ? [holder.label] : toList(findHidden(rule.self))),
    ];
    const { ipProtocol, protocol = ipProtocol, fromPort, toPort } = rule;
    const value = { sources, protocol, fromPort, toPort };
    const hidden = Object.keys(rule).find(
        (key) => findHidden(rule[key]) && from.changed?.includes(key) !== false,
    );
    return grantInputs(holder, from)(INGRESS, property ?? hidden ?? "protocol", value);
}

export const readIngress: Reader = (resource, stack) => {
    const { type, inputs } = resource;
    if (!type.includes("ecurityGroup")) return undefined;
    if (GROUP.test(type)) {
        const holder = toHolder("AWS", "security group", resource);
        return toList(inputs.ingress).flatMap((rule) =>
            typeof rule === "object"
                ? readRule(holder, resource, stack, toProperties(rule), "ingress")
                : grantInputs(holder, resource)(INGRESS, "ingress", rule),
        );
    }
    if (!/^aws:(ec2\/securityGroup|vpc\/securityGroup(In|E)gress)Rule:/.test(type)) return undefined;
    if (inputs.type === "egress" || type.includes("Egress")) return [];
    return stack
        .resolve(resource, "securityGroupId", GROUP)
        .flatMap((named) =>
            readRule(toNamedHolder("AWS", "security group", resource, named), resource, stack, inputs),
        );
};
