/** Describes when the credentials of Vault's administrators end, and the steps that renew them without a lock-out. */
import { parseCertificate, type ParsedCertificate } from "../../pki/x509/parsed-certificate";
import type { Expiry } from "../../shared/access/gate";
import { joinNames } from "../../shared/text/join-names";
import type { Administrator } from "./administrators";

/** The administrator `<name>-next` holds the next certificate of `<name>`, and counts as `<name>` in `protect`. */
export const NEXT_SUFFIX = "-next";

export function describeAdministratorExpiry(
    vault: string,
    administrator: Administrator,
    all: readonly Administrator[],
): Expiry {
    const { name, commonNames } = administrator;
    const kind = commonNames === undefined ? "certificate" : "authority";
    const { notAfter, x509 } = parseCredential(administrator);
    const shared = {
        what: `the ${kind} of the administrator "${name}" of ${vault}`,
        at: notAfter.toISOString(),
        fingerprint: x509.fingerprint256,
        hasOwnStep: true,
    };
    const handover = formatHandover(administrator, all);
    if (handover !== undefined) return { ...shared, kind: "handover", renewal: handover };
    const partner = getPartnerName(name);
    const place = all.some((other) => other.name === partner) ? ", in place of the earlier one" : "";
    const certify =
        commonNames === undefined ? "" : `, and give ${joinNames(commonNames)} certificates from it`;
    return {
        ...shared,
        renewal: `Add the new ${kind} to \`administrators\` as "${partner}"${place}, and run \`pulumi up\` while the old one works. Keep the old one until the new one has signed in.`,
        afterExpiry: `Replace the ${kind} of "${name}" in \`administrators\` with a new one${certify}. Run \`pulumi up\` as an administrator who can still sign in. If there is none, use the recovery shares: see "Nobody can sign in" in docs/vault-recovery.md. If the server's certificate has expired too, renew that first.`,
    };
}

/** Returns the step that retires an administrator's credential, or undefined if it has no successor. */
export function formatHandover(
    administrator: Administrator,
    all: readonly Administrator[],
): string | undefined {
    const { name } = administrator;
    const successor = all.find((other) => other.name === getPartnerName(name));
    if (successor === undefined) return undefined;
    const gainMs =
        parseCredential(successor).notAfter.getTime() - parseCredential(administrator).notAfter.getTime();
    const isNext = name.endsWith(NEXT_SUFFIX);
    if (gainMs < 0 || (gainMs === 0 && isNext)) return undefined;
    const delivery =
        successor.commonNames === undefined
            ? `Have its holder sign in with the certificate of "${successor.name}"`
            : `Have ${joinNames(successor.commonNames)} sign in with certificates from the authority of "${successor.name}"`;
    // The plain name stays, because clients such as the Vault provider name its role.
    const edit = isNext
        ? `remove "${name}" from \`administrators\``
        : `remove "${name}" from \`administrators\`, rename "${successor.name}" to "${name}"`;
    return `${delivery}, and Pulumi too if it uses the old one. Then ${edit}, and run \`pulumi up\`. Until then, the old one gets in too.`;
}

/** `protect` refuses to lose an administrator, unless the successor has this name. */
function getPartnerName(name: string): string {
    return name.endsWith(NEXT_SUFFIX) ? name.slice(0, -NEXT_SUFFIX.length) : name + NEXT_SUFFIX;
}

export function parseCredential({ certificatePem, authorityPem }: Administrator): ParsedCertificate {
    return parseCertificate(certificatePem ?? authorityPem ?? "");
}
