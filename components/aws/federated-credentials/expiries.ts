/** Lists what expires in a FederatedCredentials. */
import { SHORT_KEY_LENGTH } from "../../../provider/shared/access/alternatives";
import type { Expiry } from "../../../provider/shared/access/gate";
import { EXPIRED_SAML_STEP } from "../../../provider/shared/access/stored/record";
import { summarizeMetadata } from "./saml-metadata";
import { nameArgument } from "../../../provider/shared/text/naming";

/**
 * Lists the dates in the SAML metadata. AWS does not enforce them, but an identity provider usually changes its key by
 * then, and AWS refuses the new key until it has the new metadata.
 */
export function listExpiries(name: string, metadata: string, formerMetadata: string | undefined): Expiry[] {
    const { certificates = [], validUntil } = summarizeMetadata(metadata) ?? {};
    const formerCertificates = (summarizeMetadata(formerMetadata ?? "")?.certificates ?? []).filter(
        (former) => !certificates.some(({ keyId }) => keyId === former.keyId),
    );
    const toExpiry = ({ keyId, notAfter }: (typeof certificates)[number], renewal: string): Expiry => ({
        what: `the SAML signing certificate of "${name}" (key ${keyId.slice(0, SHORT_KEY_LENGTH)})`,
        mentions: name,
        at: notAfter,
        renewal,
    });
    const former = nameArgument("saml.formerMetadata");
    const addStep = `Add a new certificate at the identity provider, and deploy its new metadata with the old in ${former} before it signs with the new key.`;
    const removeStep = `Switch the identity provider to its new key, then remove ${former} and deploy.`;
    const expiries = [
        ...certificates.map((each) => ({ ...toExpiry(each, addStep), afterExpiry: EXPIRED_SAML_STEP })),
        ...formerCertificates.map((each) => toExpiry(each, removeStep)),
    ];
    if (validUntil === undefined) return expiries;
    const renewal = "Download the metadata again from the identity provider, and deploy it.";
    return [...expiries, { what: `the SAML metadata of "${name}"`, mentions: name, at: validUntil, renewal }];
}
