/** Prints AccountMfa's warnings about provider settings, unexpectedly wide address ranges and unmanaged rules. */
import { hasTestingMocks } from "../../../provider/engine/classes/engine";
import { readStackSetting } from "../../../provider/engine/classes/plugin";
import * as pulumi from "@pulumi/pulumi";
import { filterUnknownRules } from "../../../provider/outscale/lockout/protection";
import { findRangeWarnings, collectSettingsWarnings } from "../../../provider/outscale/settings";
import { maskArguments } from "../../../provider/shared/text/mask-arguments";
import { listResolvedSecrets } from "../../shared/arguments/secret-values";
import { warn } from "../../shared/warn";
import type { AccountMfaArgs } from "./args";
import type { RawSavedOutputs } from "./saved-outputs";
import type { AccountSettings } from "./schema";

/** Warns in previews about problems that can be found without credentials or API calls. */
export function warnAboutSettings(
    { backupIpRanges = [] }: AccountSettings,
    component: pulumi.Resource,
): void {
    if (!pulumi.runtime.isDryRun()) return;
    // The stack's settings apply neither to an explicit provider nor to the mocks' account.
    const hasOwnSettings =
        hasTestingMocks() || component.getProvider("portcullis:index:AccountMfa") !== undefined;
    for (const message of hasOwnSettings ? [] : collectSettingsWarnings(readStackSetting))
        warn(message, component);
    pulumi.output(backupIpRanges).apply(async (ranges) => {
        for (const message of findRangeWarnings("backupIpRanges", ranges))
            warn(maskArguments(message, await listResolvedSecrets(component)), component);
    });
}

/** Warns about API access rules that the program does not manage, except those in `knownRules`. */
export function warnAboutOtherRules(
    otherRules: pulumi.Output<unknown>,
    knownRules: NonNullable<AccountMfaArgs["knownRules"]>,
    component: pulumi.Resource,
): void {
    pulumi
        .all([otherRules, pulumi.output(knownRules)])
        .apply(([rules, knownIds]: readonly [unknown, string[]]) => {
            // In unit tests with Pulumi's mocks, the output may not be a list.
            const descriptions = Array.isArray(rules) ? rules.map(String) : [];
            const unexpected = filterUnknownRules(descriptions, knownIds);
            if (unexpected.length === 0) return;
            const message =
                `The account has rules that this program does not manage, and they let callers in too: ${unexpected.join("; ")}. ` +
                "Delete those you do not want, and list the others in `knownRules`.";
            warn(message, component);
        });
}

/**
 * Warns about the access keys that stop working. The lock-out check only covers rules and certificates.
 * @returns the names of the active keys, to save for the next run
 */
export function trackActiveKeys(
    { accessKeys }: AccountSettings,
    savedOutputs: Promise<RawSavedOutputs | undefined>,
    component: pulumi.Resource,
): pulumi.Output<string[]> {
    const states = pulumi.all(Object.values(accessKeys).map(({ state }) => state));
    return states.apply(async (known) => {
        const active = Object.keys(accessKeys).filter((_name, index) => known[index] !== "INACTIVE");
        const saved = [(await savedOutputs)?.activeKeys ?? []].flat().map(String);
        for (const name of saved.filter((each) => !active.includes(each)))
            warn(`The access key "${name}" stops working. No check can know who still uses it.`, component);
        return active.sort();
    });
}
