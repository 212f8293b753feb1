/** Which networks may be let in: what is refused, with its remedy, and that nothing public ever passes. */
import { describe, expect, test } from "@jest/globals";
import * as fc from "fast-check";
import { sourcesSchema } from "../../../../../../components/vault/vault-cluster/resources/network-schema";
import { findFaults } from "../parse";

const findClientFaults = (cidrs: readonly unknown[]) => findFaults({ clients: { cidrs } });
const refusal = (cidr: unknown): string | undefined =>
    sourcesSchema.safeParse({ cidrs: [cidr] }).error?.issues[0]?.message;

test.each(["10.0.0.0/8", "10.20.0.0/16", "172.16.0.0/12", "192.168.7.9/32", "100.64.0.0/10"])(
    "%s may be let in",
    (cidr) => {
        expect(refusal(cidr)).toBeUndefined();
    },
);

const NETWORK = 'Give the clients\' private network, for example "10.0.0.0/16", or their security group.';
const PUBLIC = `This includes public addresses, but the cluster cannot be reached from the Internet. ${NETWORK}`;

describe("refused", () => {
    test.each<[unknown, string]>([
        [
            "0.0.0.0/0",
            `This is every address, but the cluster cannot be reached from the Internet. ${NETWORK}`,
        ],
        ["0.0.0.0/1", PUBLIC],
        ["128.0.0.0/1", PUBLIC],
        ["8.0.0.0/6", PUBLIC],
        ["172.0.0.0/8", PUBLIC],
        ["203.0.113.0/24", PUBLIC],
        ["192.168.0.0/15", PUBLIC],
        [
            "::/0",
            "This is every IPv6 address, but the load balancer and the nodes only have private IPv4 addresses. Give an IPv4 network.",
        ],
        [
            "fd00::/8",
            "This is an IPv6 network, but the load balancer and the nodes only have private IPv4 addresses. Give an IPv4 network.",
        ],
        [
            "::ffff:10.0.0.0/104",
            "This is an IPv6 network, but the load balancer and the nodes only have private IPv4 addresses. Give an IPv4 network.",
        ],
        [
            "10.0.0.7",
            'Invalid network "10.0.0.7". Use the form "10.0.0.0/16", or "10.0.0.7/32" for a single address.',
        ],
        [
            "10.0.0.0/33",
            'Invalid network "10.0.0.0/33". Use the form "10.0.0.0/16", or "10.0.0.7/32" for a single address.',
        ],
        [
            "10.0.0.7/16",
            '"10.0.0.7/16" does not begin with the first address of its network. Set the host bits to zero, as in "10.0.0.0/16", or use /32 for a single address.',
        ],
        [10, "It is not text. Put it in quotes."],
    ])("%s", (cidr, reason) => {
        expect(findClientFaults(["10.1.0.0/16", cidr])).toEqual([{ property: "clients.cidrs[1]", reason }]);
    });

    test("one that stands there twice", () => {
        expect(findClientFaults(["10.1.0.0/16", "10.1.0.0/16"])).toEqual([
            { property: "clients.cidrs", reason: "Contains a duplicate. List each only once." },
        ]);
    });
});

test("what nodes may call is any IPv4 network, well written", () => {
    expect(findFaults({ egressCidrs: ["0.0.0.0/0", "203.0.113.0/24"] })).toEqual([]);
    expect(findFaults({ egressCidrs: ["everywhere"] })).toHaveLength(1);
});

/** Decided here with no help of the code under test. */
function isPrivate([a, b]: readonly number[]): boolean {
    if (a === undefined || b === undefined) return false;
    return (
        a === 10 ||
        (a === 172 && b >= 16 && b < 32) ||
        (a === 192 && b === 168) ||
        (a === 100 && b >= 64 && b < 128)
    );
}

test("a network that is let in holds no public address", async () => {
    const byte = fc.integer({ min: 0, max: 255 });
    const first = fc.oneof(fc.constantFrom(10, 100, 172, 192), byte);
    await fc.assert(
        fc.property(first, byte, byte, byte, fc.integer({ min: 0, max: 32 }), (a, b, c, d, prefix) => {
            const size = 2 ** (32 - prefix);
            const start = Math.floor((((a * 256 + b) * 256 + c) * 256 + d) / size) * size;
            const bytes = (address: number) => [24, 16, 8, 0].map((shift) => (address / 2 ** shift) & 255);
            const cidr = `${bytes(start).join(".")}/${prefix}`;
            const ends = [start, start + size - 1, start + Math.floor(size / 2)].map(bytes);
            // A private block is at least a /12 in a first byte of its own: its ends and middle tell.
            expect(refusal(cidr) === undefined).toBe(prefix >= 8 && ends.every(isPrivate));
        }),
        { numRuns: 2_000 },
    );
});
