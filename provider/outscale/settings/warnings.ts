/** Finds mistakes in OUTSCALE settings and IP ranges without calling the API, so that a preview can warn early. */
import { isSwitchedOff } from "../../shared/settings/switched-off";
import { PortcullisError } from "../../shared/errors";
import { isRange, getNetworkAddress, parseRange } from "../../shared/ranges";
import { AmbiguousProfile } from "./default-profile";
import { findRegionProblem } from "./region";
import { createSettingResolvers } from "./resolve";
import type { SettingSources } from "./settings";

const UP_WILL_FAIL = "The preview still works, but `pulumi up` will fail.";

/**
 * Returns a warning, free of secrets, for each setting that `pulumi up` would reject. In CI, only the region is
 * checked, because runners that preview pull requests often have no keys or certificate files.
 */
export function findSettingsWarnings(sources: SettingSources): readonly string[] {
    const isCi = !isSwitchedOff(sources.environment.CI);
    const warnings: string[] = [];
    const warnOnError = <T>(work: () => T): T | undefined => {
        try {
            return work();
        } catch (error) {
            if (!(error instanceof PortcullisError)) throw error;
            // Only the provider knows whether the stack already has an account.
            if (error instanceof AmbiguousProfile) return undefined;
            if (!isCi) warnings.push(`${error.message} ${UP_WILL_FAIL}`);
            return undefined;
        }
    };
    const resolvers = warnOnError(() => createSettingResolvers(sources));
    if (resolvers === undefined) return warnings;
    // Each resolver is a function that reads one setting, and throws if the setting is missing or invalid.
    warnOnError(resolvers.keys);
    const location = warnOnError(resolvers.location);
    const regionProblem = location && findRegionProblem(location);
    if (regionProblem !== undefined) warnings.push(regionProblem);
    warnOnError(resolvers.caCertificates);
    warnOnError(resolvers.certificate);
    return warnings;
}

/**
 * Returns a warning for each CIDR range with host bits set, such as `192.0.2.7/24`: it looks like one address but
 * covers many. `property` is the name of the list in the program, for example `backupIpRanges`.
 */
export function findRangeWarnings(property: string, ranges: readonly unknown[]): readonly string[] {
    return ranges.flatMap((range, index) => {
        if (typeof range !== "string") return [];
        const [address = "", prefix] = range.split("/");
        // Invalid ranges are reported by input validation.
        if (prefix === undefined || !isRange(range)) return [];
        const { first, last } = parseRange(range);
        if (first === last || parseRange(address).first === first) return [];
        const actualRange = `${getNetworkAddress(range)}/${prefix}, ${formatCount(last - first + 1n)} addresses`;
        const singleAddress = `${address}/${address.includes(":") ? "128" : "32"}`;
        return [
            `${property}[${index.toString()}]: ${range} is ${actualRange}. For one address, write ${singleAddress}.`,
        ];
    });
}

/** Formats a count of addresses. From 2^32 upwards, the count is written as a power of two. */
function formatCount(count: bigint): string {
    return count < 1n << 32n ? count.toLocaleString("en") : `2^${(count.toString(2).length - 1).toString()}`;
}
