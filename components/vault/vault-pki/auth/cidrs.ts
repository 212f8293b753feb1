/** Validates the CIDR ranges that an AppRole is bound to, and formats them the way Vault returns them. */
import {
    parseRange,
    type AddressRange,
    formatCidr,
    formatFirstAddress,
    getPrefixLength,
} from "../../../../provider/shared/ranges";
import { invalidInput, PortcullisError } from "../../../../provider/shared/errors";

export interface BoundCidrs {
    /** The ranges for secret ids, all with a prefix length. */
    readonly forSecretIds: readonly string[];
    /** The ranges for tokens. Single addresses have no prefix length, because Vault strips it. */
    readonly forTokens: readonly string[];
}

/**
 * The addresses from which the drill's role may sign in: loopback only. The range is a /31 because Vault drops the
 * prefix length of a /32, and Pulumi's Vault provider then warns of an invalid CIDR.
 */
export const DRILL_CIDRS = ["127.0.0.0/31"];

/** The shortest allowed prefix by IP version: a whole private IPv4 network, or one organisation's IPv6 allocation. */
const MIN_PREFIX_LENGTH = { 4: 8, 6: 32 } as const;

/** @throws PortcullisError `InvalidInput` if a range is malformed or too broad */
export function normalizeBoundCidrs(texts: readonly string[], property: string): BoundCidrs {
    const ranges = texts.map((text) => parseNarrowRange(text, property));
    return {
        forSecretIds: ranges.map(formatCidr),
        forTokens: ranges.map((range) =>
            range.first === range.last ? formatFirstAddress(range) : formatCidr(range),
        ),
    };
}

function parseNarrowRange(text: string, property: string): AddressRange {
    const range = parseRangeArgument(text, property);
    const minLength = MIN_PREFIX_LENGTH[range.family];
    if (getPrefixLength(range) >= minLength) return range;
    throw invalidInput(
        property,
        `${text} is too broad: the limit is /${minLength}.`,
        "Give the networks that the clients connect from, as Vault sees them.",
    );
}

function parseRangeArgument(text: string, property: string): AddressRange {
    try {
        return parseRange(text);
    } catch (error) {
        if (!(error instanceof PortcullisError)) throw error;
        throw invalidInput(property, error.problem, error.remedy);
    }
}
