/** Warns about arguments of CertIssuers that are unwise, or that only work with a setting of an existing cert-manager. */
import type * as pulumi from "@pulumi/pulumi";
import { warnAboutBundle } from "../../pki/certificate-warnings";
import { warn } from "../../shared/pulumi/warn";
import { findSignPathRisk } from "../api/vault-paths";
import { AMBIENT_FLAG } from "./cert-manager-settings";
import { mapInput } from "./inputs";
import { listAmbientIssuers, type ParsedIssuersArgs } from "./schema";
import { spellArgument } from "../../../provider/shared/text/naming";

export function warnAboutIssuers(component: pulumi.ComponentResource, args: ParsedIssuersArgs): void {
    warnAboutBundle(component, "letsEncrypt.caBundle", args.letsEncrypt?.caBundle);
    for (const [label, { caBundle, path }] of Object.entries(args.vault)) {
        warnAboutBundle(component, `vault["${label}"].caBundle`, caBundle);
        mapInput(path, (text) => {
            const risk = findSignPathRisk(text);
            if (risk !== undefined)
                warn(
                    `${spellArgument(`vault["${label}"].path`)}: ${risk} To limit that, use "<mount>/sign/<role>".`,
                    component,
                );
        });
    }
    for (const property of listAmbientIssuers(args))
        warn(
            `${spellArgument(property)}: This Issuer needs cert-manager's flag ${AMBIENT_FLAG}, with which Issuers in every namespace get the controller's permissions on AWS. Use irsa, or remove namespace.`,
            component,
        );
    if (args.enableListenerSets && args.certManager.existingVersion !== undefined)
        warn(
            `${spellArgument("enableListenerSets")}: An existing cert-manager has its own settings. Remove ${spellArgument("enableListenerSets")}, and set gatewayAPI.enableListenerSet and the feature gate ListenerSets in cert-manager's configuration.`,
            component,
        );
}

/** Warns of zones whose only common parent is a public suffix, such as "org" or "co.uk", which is nobody's hosted zone. */
export async function warnAboutZones(
    component: pulumi.ComponentResource,
    { letsEncrypt }: ParsedIssuersArgs,
): Promise<void> {
    const { zones = [], followCnames } = letsEncrypt ?? {};
    if (followCnames === true || zones.length < 2) return;
    // Despite its name, this function returns the domain below the public suffix.
    const { getPublicSuffix } = await import("tough-cookie");
    const domains = new Set(
        zones.map((zone) => getPublicSuffix(zone, { allowSpecialUseDomain: true }) ?? zone),
    );
    if (domains.size > 1)
        warn(
            `${spellArgument("letsEncrypt.zones")}: No hosted zone contains ${[...domains].join(" and ")}, so hosts outside ${spellArgument("hostedZoneId")} get no certificate. Point their _acme-challenge names into a hosted zone for challenges with CNAME records, and set ${spellArgument("followCnames")}: true. Or use an issuer of your own for them.`,
            component,
        );
}
