/** Refuses `keyOptions` with which sshd would admit nobody, and warns of doubtful ones. */
import type * as pulumi from "@pulumi/pulumi";
import { UNKNOWN } from "../../../provider/engine/resource";
import { joinNames } from "../../../provider/shared/text/join-names";
import { throwIfFailures } from "../../../provider/shared/invalid-args";
import { spellArgument } from "../../../provider/shared/text/naming";
import type { Context } from "../../shared/children/context";
import { resolvePlanned } from "../../shared/arguments/planned-values";
import { warnNow, warn } from "../../shared/pulumi/warn";
import { hasDeployedOptions } from "./deployed-access";
import { parseKeyOptions } from "./key-options";

/** Messages quote parts of the options, which masking a secret as a whole would miss. */
const HIDDEN_DETAILS = "The value is secret. For details, preview it as plain text, with made-up values.";

/**
 * Options that are already deployed only get warnings, so that they do not hold up other changes.
 * @throws PortcullisError `InvalidInput` if sshd would admit nobody with new options
 */
export async function checkKeyOptions(
    context: Omit<Context, "tags">,
    input: pulumi.Input<string>,
): Promise<void> {
    const { all: keyOptions, hasSecrets } = await resolvePlanned(input);
    if (keyOptions === UNKNOWN) return;
    const isDeployed = hasDeployedOptions(await context.readChildren(), keyOptions);
    const { problems, warnings, expiresAt, unknownNames, cancelled } = parseKeyOptions(keyOptions);
    const hasExpired = expiresAt !== undefined && Date.parse(expiresAt) <= new Date().getTime();
    const hide = (texts: readonly string[], summary = ""): readonly string[] =>
        hasSecrets && texts.length > 0 ? [`${summary}${HIDDEN_DETAILS}`] : texts;
    const reasons = hide([
        ...problems,
        ...(hasExpired ? [`expiry-time was reached at ${expiresAt}. Set a later time, or remove it.`] : []),
    ]).map((problem) => `Nobody can log in with these options: ${problem}`);
    const order = `a later restrict turns off ${joinNames(cancelled)} again. Put restrict first, or remove what it turns off.`;
    if (cancelled.length > 0)
        reasons.push(...hide([order]).map((text) => `This would lock out some clients: ${text}`));
    const failures = reasons.map((reason) => ({ property: "keyOptions", reason }));
    if (!isDeployed) throwIfFailures("SshKeyRotation", context.name, failures);
    const unknown = unknownNames.map(
        (option) =>
            `"${option}" is not a known option. If the workers' sshd does not know it either, it rejects the key.`,
    );
    const doubts = hide([...warnings, ...unknown], "sshd may reject or ignore some of the options. ");
    for (const reason of reasons) warnNow(`${spellArgument("keyOptions")}: ${reason}`, context.parent);
    for (const doubt of doubts) warn(`${spellArgument("keyOptions")}: ${doubt}`, context.parent);
}
