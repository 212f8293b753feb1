/** Reads the certificates of a file that a setting, a flag or an environment variable names. */
import { rejectSetting } from "../shared/settings/reject";
import { splitBundle, withoutTrustedBlocks } from "./x509/file-formats";
import { withLeafFirst } from "./x509/issuance";
import { PortcullisError } from "../shared/errors";
import { findCertificateBlocks, decodeCertificatePem } from "./x509/pem";

/**
 * Returns PEM for Node's TLS. The file may also hold a private key, which is left out.
 * @param kind "client" for a certificate with its chain, which is then put first
 * @throws PortcullisError `InvalidConfiguration`, which names the setting and never quotes the file
 */
export function readSettingCertificates(name: string, content: string, kind: "client" | "trusted"): string {
    try {
        const pems =
            kind === "client"
                ? splitBundle(withoutTrustedBlocks(content), { isLocal: true, isPlainOnly: true })
                : splitBundle(content, { isLocal: true });
        // Node would silently drop a malformed certificate, and all after it.
        for (const block of pems.flatMap(findCertificateBlocks)) decodeCertificatePem(block);
        return (kind === "client" ? withLeafFirst(pems) : pems).join("");
    } catch (error) {
        if (!(error instanceof PortcullisError)) throw error;
        return rejectSetting(name, `Cannot read the certificates in ${name}. ${error.problem}`, error.remedy);
    }
}
