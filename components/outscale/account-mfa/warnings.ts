/** Prints AccountMfa's warnings about settings, unmanaged rules and keys. */
import { hasTestingMocks, isInlineProgram } from "../../../provider/engine/classes/engine";
import { readStackSetting } from "../../../provider/engine/classes/plugin";
import * as pulumi from "@pulumi/pulumi";
import { filterUnknownRules } from "../../../provider/outscale/lockout/protection";
import { collectSettingsWarnings } from "../../../provider/outscale/settings";
import { computeKeyIdentifier } from "../../../provider/pki/x509/certificates";
import { tryParseCertificate } from "../../../provider/pki/x509/parsed-certificate";
import { joinNamesTruncated } from "../../../provider/shared/text/join-names";
import { warn, warnNow } from "../../shared/pulumi/warn";
import { locatePage } from "../../../provider/shared/manual";
import type { AccountMfaArgs } from "./args";
import { isAuthorityManaged } from "./rules";
import type { AccountSettings } from "./schema";
import type { Setup } from "./setup";
import { nameArgument } from "../../../provider/shared/text/naming";

export function warnAboutAccount(
    { args, parent, operator }: Setup,
    otherRules: pulumi.Output<unknown>,
): void {
    warnAboutOtherRules(otherRules, args.knownRules ?? [], parent);
    warnAboutSettings(parent);
    if (operator.refusedName === undefined) return;
    const message = `Pulumi would present the certificate of "${operator.refusedName}", which no rule admits. Add its common name to a rule's ${nameArgument("cns")}, or \`pulumi up\` only works from an address that needs no certificate.`;
    warn(message, parent);
}

/** Warns in previews about problems that can be found without credentials or API calls. */
function warnAboutSettings(component: pulumi.Resource): void {
    if (!pulumi.runtime.isDryRun()) return;
    // The stack's settings apply neither to an explicit provider nor to the mocks' account.
    const hasOwnSettings =
        hasTestingMocks() || component.getProvider("portcullis:index:AccountMfa") !== undefined;
    // An inline program sees neither the environment nor the folder of its providers.
    if (hasOwnSettings || isInlineProgram()) return;
    for (const message of collectSettingsWarnings(readStackSetting)) warnNow(message, component);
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
                `The account has rules that this program does not manage, and they admit callers too: ${unexpected.join("; ")}. ` +
                `Delete those you do not want, and list the others in ${nameArgument("knownRules")}.`;
            warn(message, component);
        });
}

/** Returns the names of the active keys, by which `status` knows whether the update has finished. */
export function trackActiveKeys({ accessKeys }: AccountSettings): pulumi.Output<string[]> {
    const states = pulumi.all(Object.values(accessKeys).map(({ state }) => state));
    return states.apply((known) =>
        Object.keys(accessKeys)
            .filter((_name, index) => known[index] !== "INACTIVE")
            .sort(),
    );
}

/**
 * Warns if a client keeps its own key, as on a card, while an accepted authority's key is or was in the
 * stack. Such an authority stays exposed after its key has moved to a file, because earlier states keep the key.
 * @returns the exposed authorities, to save for the next run: generations by number, others by key identifier
 */
export function trackExposedAuthorities(setup: Setup): pulumi.Output<string[]> {
    const { args, clients, parent, savedOutputs } = setup;
    const { accepted, issuer } = setup.authorities;
    if (issuer === undefined) return pulumi.output([]);
    const isMade = isAuthorityManaged(args);
    const ids = accepted.map(({ label, certificatePem }) =>
        isMade ? label : certificatePem.apply(readKeyId),
    );
    const idsWithKey = isMade ? ids : [issuer.certificatePem.apply(readKeyId)];
    const isInStack = issuer.privateKeyPem !== undefined;
    const holders = clients
        .filter(({ privateKeyPem }) => privateKeyPem === undefined)
        .map(({ name }) => name);
    const warnHolders = (problem: string, remedy: string): void => {
        if (holders.length === 0) return;
        const risk = `can issue a certificate for ${joinNamesTruncated(holders, 5)}, without their smart card or key`;
        warn(`${problem} ${risk}. ${remedy} See ${locatePage("docs/start/outscale-production.md")}.`, parent);
    };
    if (isInStack)
        warnHolders(
            `The CA's private key is in the state${isMade ? "" : " or the configuration"}. Anyone who can decrypt it`,
            isMade
                ? `Set ${nameArgument("authority.privateKeyFile")}. On a deployed stack, also raise ${nameArgument("authority.generation")}.`
                : `Replace ${nameArgument("authority.privateKeyPem")} with ${nameArgument("authority.privateKeyFile")}. On a deployed stack, do so with a new CA.`,
        );
    return pulumi
        .output({ all: ids, inStack: isInStack ? idsWithKey : [] })
        .apply(async ({ all, inStack }) => {
            const saved: unknown[] = [(await savedOutputs)?.exposedAuthorities ?? []].flat();
            const exposed = all.filter((id) => inStack.includes(id) || saved.includes(id));
            for (const [index, { label }] of accepted.entries()) {
                if (isInStack || !saved.includes(all[index])) continue;
                const begin =
                    index > 0
                        ? ""
                        : isMade
                          ? `Raise ${nameArgument("authority.generation")}. `
                          : "Add a new CA. ";
                const end = isMade
                    ? `set ${nameArgument("authority.keepPrevious", "false")}`
                    : `remove "${label}" from ${nameArgument("authority.certificates")}`;
                warnHolders(
                    `The CA "${label}" is still accepted, and its private key was in the state${isMade ? "" : " or the configuration"}. Anyone who can decrypt an earlier copy`,
                    `${begin}Once everyone uses a certificate from the new CA, ${end}.`,
                );
            }
            return exposed.sort();
        });
}

/** Returns "" for an invalid certificate, which the provider reports. */
function readKeyId(pem: unknown): string {
    const certificate = typeof pem === "string" ? tryParseCertificate(pem) : undefined;
    return certificate === undefined ? "" : computeKeyIdentifier(certificate.publicKey);
}
