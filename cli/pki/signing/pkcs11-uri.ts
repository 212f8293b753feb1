/** Validates a PKCS#11 key URI (RFC 7512), and extracts the path of the PIN file from it. */
import { unescape } from "node:querystring";
import { invalidFlagError } from "../../shared/files";

const FLAG = "--pkcs11-uri";

/**
 * Returns the URI without its `pin-source` attribute, and the path that the attribute names.
 *
 * @throws PortcullisError `InvalidInput` if the text is not a PKCS#11 URI, or contains the PIN itself
 */
export function parsePkcs11Uri(text: string): { uri: string; pinFile: string | undefined } {
    if (!text.startsWith("pkcs11:"))
        throw invalidFlagError(
            FLAG,
            "The key's URI does not begin with pkcs11:.",
            `Give ${FLAG} in the form "pkcs11:token=…;object=…" (RFC 7512).`,
        );
    if (/pin-value/i.test(text)) {
        throw invalidFlagError(
            FLAG,
            "The key's URI contains the PIN, which every user of this machine could read.",
            "Remove pin-value, and enter the PIN when asked, or put it in a file: pin-source=file:PATH.",
        );
    }
    // The RFC puts `pin-source` in the query, but libp11 also accepts it in the path.
    const pinSourceMatch = /(?<=[:;?&])pin-source=([^;?&]*)[;&]?/.exec(text);
    if (pinSourceMatch === null) return { uri: text, pinFile: undefined };
    const pinFile = unescape(pinSourceMatch[1] ?? "").replace(/^file:(?:\/\/(?=\/))?/, "");
    // Remove the attribute, and any separator that is left before the query or at the end.
    const uri = text
        .replace(pinSourceMatch[0], "")
        .replace(/;(?=\?)/, "")
        .replace(/[;?&]$/, "");
    return { uri, pinFile };
}
