/** Defines DNS records, and answers lookups of subnets and instance types, for the fake `aws` plugin that tests use. */
import type { Properties } from "../values";
import type { ResourceType } from "./resource-type";

export const DNS_TYPES: Readonly<Record<string, ResourceType>> = {
    "aws:route53/record:Record": {
        inputs: ["zoneId", "name", "type", "aliases", "allowOverwrite"],
        replaceOnChanges: ["zoneId", "name"],
        create: ({ inputs: { zoneId, name, type } }) => ({
            id: [zoneId, name, type].map(String).join("_"),
            outputs: { fqdn: name },
        }),
    },
};

/** The last character of a subnet's id decides its zone: "a" and "1" are in zone a, "b" and "2" in zone b. */
export function describeSubnet({ id, availabilityZone, vpcId }: Properties, region: string): Properties {
    const letter = String(id)
        .slice(-1)
        .replace(/\d/, (digit) => "jabcdefghi".charAt(Number(digit)));
    return {
        id,
        availabilityZone: availabilityZone ?? `${region}${letter}`,
        vpcId: vpcId ?? "vpc-0a1b2c3d4e5f60718",
    };
}

/** Every zone offers every type. */
export function listOfferings(types: readonly string[], zones: readonly string[]): Properties {
    return {
        instanceTypes: zones.flatMap(() => types),
        locations: zones.flatMap((zone) => types.map(() => zone)),
    };
}
