/** Reads the `roots` argument of TrustBundle, and decides which certificates to refuse or warn about. */
import { invalidInput } from "../../../provider/shared/errors";
import { parseBundle } from "../../../provider/pki/x509/issuance";
import { checkTrustedRoots, listRootWarnings } from "../../../provider/pki/chains/trusted-roots";
import { checkBundleSize } from "../bundle-size";
import { nameArgument } from "../../../provider/shared/text/naming";

/**
 * Returns each certificate once, in canonical PEM, without any other text.
 * @throws PortcullisError `InvalidInput`, which quotes nothing of the text but a certificate's common name
 */
export function parseRoots(input: unknown, now: Date) {
    if (typeof input !== "string" || input.trim() === "") {
        const remedy = `Give the PEM text of at least one root certificate. An OfflineAuthority has none until it is signed: use its ${nameArgument("whenSigned")}.`;
        throw invalidInput("roots", "The value is empty, or is not text.", remedy);
    }
    const pem = checkTrustedRoots(input, now).join("");
    checkBundleSize(pem);
    return { pem, warnings: listRootWarnings(parseBundle(pem), now, { isForAnyClient: true }) };
}
