/** Signs revocation lists for tests, as `portcullis sign crl` does. */
import { buildListTemplate, createList } from "../../../cli/pki/sign/list-template";
import { parseCertificate } from "../../../provider/pki/x509/parsed-certificate";
import { parseRevocationList, readSerialNumber } from "../../../provider/pki/x509/revocation-list";
import { signerOf, type Rung } from "./tiers";

/** @param revoke certificates in PEM, or serial numbers */
export async function signList(
    authority: Rung,
    revoke: readonly (string | bigint)[] = [],
    previous?: string,
    now = new Date(),
): Promise<string> {
    const template = buildListTemplate({
        authority: parseCertificate(authority.pem),
        previous: previous === undefined ? undefined : parseRevocationList(previous, "list"),
        revoke: revoke.map((item) =>
            typeof item === "bigint" ? item : readSerialNumber(parseCertificate(item)),
        ),
        now,
    });
    return (await createList(template, signerOf(authority.key))).toString("base64");
}
