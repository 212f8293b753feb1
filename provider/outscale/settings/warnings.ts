/** Finds mistakes in OUTSCALE settings without calling the API, so that a preview can warn early. */
import { isSwitchedOff } from "../../shared/settings/switched-off";
import { PortcullisError } from "../../shared/errors";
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
