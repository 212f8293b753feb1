/** Defines the limits of VaultCluster's subnets, zone and ranges. Inbound ranges contain only private addresses. */
import { z } from "zod";
import {
    coversRange,
    formatFirstAddress,
    isRange,
    parseRange,
    type AddressRange,
} from "../../../../provider/shared/ranges";
import { checkedText, textField } from "../../../shared/arguments/fields";
import { refuseIf } from "../../../shared/arguments/rules";
import { schemaFor } from "../../../shared/arguments/schema";
import { PRIVATE_RANGES } from "../../../shared/aws/vpc-network";
import type { SourcesArgs, SubnetArgs } from "../args";
import { getZoneRegion } from "../placement";
import { noDuplicates } from "../schema-rules";
import { spellArgument } from "../../../../provider/shared/text/naming";

export const egressField = z.array(checkedText(findCidrProblem)).check(noDuplicates);

const privateCidrField = checkedText(
    (cidr) => findCidrProblem(cidr) ?? findPublicAddresses(parseRange(cidr)),
);

export const sourcesSchema = schemaFor<SourcesArgs>()
    .fields({
        cidrs: z.array(privateCidrField).check(noDuplicates).default([]),
        securityGroups: z.record(z.string(), z.unknown()).check(noDuplicates).default({}),
    })
    .check(
        refuseIf(
            ({ cidrs, securityGroups }) => cidrs.length + Object.keys(securityGroups).length === 0,
            "",
            `Must not be empty: nobody could connect. Give cidrs or ${spellArgument("securityGroups")}.`,
        ),
    );

export const subnetSchema = schemaFor<SubnetArgs>().fields({
    availabilityZone: checkedText((zone) =>
        getZoneRegion(zone) === undefined
            ? `Invalid availability zone "${zone}". Use the form "eu-west-3a". Local zones and zone ids are not supported.`
            : undefined,
    ),
});

export const networkFields = {
    subnetIds: z
        .array(textField(/./, 'Give the id of a subnet, for example "subnet-0a1b2c3d4e5f60711".'))
        .check(noDuplicates),
    clients: sourcesSchema,
    assumeReachable: z
        .array(
            textField(
                (text) => /^[a-z0-9.-]+$/.test(text) || isRange(text),
                'Give a service, a host or a range as the network check names it, for example "kms", "mirror.example.org" or "192.168.0.0/16".',
            ),
        )
        .default([]),
    // AWS's API writes the id with this prefix.
    privateZoneId: textField(
        /^(?:\/hostedzone\/)?[\w-]+$/,
        'Give the id of a hosted zone, for example "Z0123456789ABCDEFGHIJ", not its name.',
    ),
};

function findPublicAddresses(range: AddressRange): string | undefined {
    if (coversRange(PRIVATE_RANGES, range)) return undefined;
    const isEveryAddress = range.last - range.first === 0xffff_ffffn;
    return `${isEveryAddress ? "This is every address" : "This includes public addresses"}, but the cluster cannot be reached from the Internet. Give the clients' private network, for example "10.0.0.0/16", or their security group.`;
}

function findCidrProblem(cidr: string): string | undefined {
    if (!isRange(cidr) || !cidr.includes("/")) {
        return `Invalid network "${cidr}". Use the form "10.0.0.0/16", or "10.0.0.7/32" for a single address.`;
    }
    const range = parseRange(cidr);
    // An IPv4-mapped IPv6 range parses as family 4, so the text is checked for a colon too.
    if (range.family === 6 || cidr.includes(":")) {
        return `${range.last - range.first > 1n << 120n ? "This is every IPv6 address" : "This is an IPv6 network"}, but the load balancer and the nodes only have private IPv4 addresses. Give an IPv4 network.`;
    }
    if (cidr.startsWith(`${formatFirstAddress(range)}/`)) return undefined;
    // The corrected range would give a secret away: only the value itself is masked.
    return `"${cidr}" does not begin with the first address of its network. Set the host bits to zero, as in "10.0.0.0/16", or use /32 for a single address.`;
}
