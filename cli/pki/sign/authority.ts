/** Reads the certificate, and opens the key, of the authority that signs. */
import { decodeCertificates } from "../../../provider/pki/x509/file-formats";
import { findLowest } from "../../../provider/pki/x509/issuance";
import { parseCertificate } from "../../../provider/pki/x509/parsed-certificate";
import { invalidInput } from "../../../provider/shared/errors";
import { readText } from "../../shared/files";
import { openSigner, type KeyFlags } from "../signing/signing-key";
import type { Signer } from "./create-certificate";
import { LIMITS } from "../../../provider/shared/input/limits";
import { argumentNames, nameProperty } from "../../../provider/shared/text/naming";

/** Reads a PEM, DER or PKCS#7 file, and returns its certificate as PEM. Of a chain, it returns the lowest one. */
export async function readCertificate(path: string, flag: string): Promise<string> {
    const text = await readText(path, flag, LIMITS.pem);
    return argumentNames.run({ [flag]: `${flag} ${path}` }, () =>
        findLowest(decodeCertificates(text, flag), flag),
    );
}

/** Opens the signing key, and checks that it matches the issuer's certificate. */
export async function openIssuerSigner(flags: KeyFlags, issuerPem: string): Promise<Signer> {
    const signer = await openSigner(flags);
    if (signer.publicKey.equals(parseCertificate(issuerPem).publicKey)) return signer;
    throw invalidInput(
        flags.key === undefined ? "--pkcs11-uri" : "--key",
        `The key does not match the certificate of ${nameProperty("--ca")}.`,
        "Use the key and the certificate of the same CA.",
    );
}
