/** Prints the warnings about the certificates in a component's arguments. */
import * as pulumi from "@pulumi/pulumi";
import { warn } from "../shared/pulumi/warn";
import { listRegisteredTrust } from "./stack-trust";
import { tryReadBundle, withoutTrustedBlocks } from "../../provider/pki/x509/file-formats";
import { parseCertificate, type ParsedCertificate } from "../../provider/pki/x509/parsed-certificate";
import { includesCertificate } from "../../provider/pki/x509/issuance";
import { listRootWarnings, type CertificateWarning } from "../../provider/pki/chains/trusted-roots";
import { nameProperty } from "../../provider/shared/text/naming";

/** An OfflineAuthority warns about its roots itself, so the components that use them need not. */
export function isDeclaredRoot(certificate: ParsedCertificate): boolean {
    return listRegisteredTrust().some(({ roots }) => includesCertificate(roots, certificate));
}

export function warnAboutCertificates(
    component: pulumi.Resource,
    property: string,
    warnings: readonly CertificateWarning[],
): void {
    for (const { certificate, message } of warnings)
        if (!isDeclaredRoot(certificate)) warn(`${nameProperty(property)}: ${message}`, component);
}

/** Warns about the expired and the skipped certificates of a bundle, once it is known. */
export function warnAboutBundle(
    component: pulumi.Resource,
    property: string,
    bundle: pulumi.Input<string | undefined>,
): void {
    pulumi.output(bundle).apply((content) => {
        if (typeof content === "string" && withoutTrustedBlocks(content) !== content)
            warn(
                `${nameProperty(property)}: Vault skips a TRUSTED CERTIFICATE. Remove it, or convert it with \`openssl x509\`.`,
                component,
            );
        const roots = tryReadBundle(content).map((pem) => parseCertificate(pem));
        warnAboutCertificates(component, property, listRootWarnings(roots, new Date()));
    });
}
