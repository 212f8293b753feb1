/**
 * Builds and checks the one file that holds a profile's client certificate and private key, because some OUTSCALE
 * clients do not accept two files. It is a `Companion`: written next to the profile file, and deleted with the profile.
 */
import { readFileBytesAsync } from "../../shared/input/file-text";
import { locateCompanion } from "../../shared/files/companions";
import { expandHome, type FileLocation } from "../../shared/files/location";
import type { Companion } from "../../shared/files/store";
import { InputRefused, LIMITS } from "../../shared/input/limits";

export function buildCertificateFile(
    profileFile: FileLocation,
    profile: string,
    pair: { readonly certificatePem: string; readonly privateKeyPem: string },
): Companion {
    const content = `${pair.certificatePem.trim()}\n${pair.privateKeyPem.trim()}\n`;
    return { ...locateCertificateFile(profileFile, profile), content };
}

export function locateCertificateFile(
    profileFile: FileLocation,
    profile: string,
): Omit<Companion, "content"> {
    return locateCompanion(profileFile, profile, "pem");
}

/** Returns a message if the user's certificate file is not PEM in UTF-8. A missing file is not reported. */
export async function findCertificateFileProblem(file: string): Promise<string | undefined> {
    const path = expandHome(file);
    const readResult = await readFileBytesAsync(path, LIMITS.pem).catch((error: unknown) => error);
    if (!Buffer.isBuffer(readResult))
        return readResult instanceof InputRefused ? readResult.message : undefined;
    if (/-----BEGIN CERTIFICATE-----\r?\n/.test(readResult.toString())) return undefined;
    return `${path} contains no PEM certificate in UTF-8, the only form that OUTSCALE's clients read. Convert DER, PKCS#7 and PKCS#12 with openssl. Save what Windows PowerShell wrote as UTF-8.`;
}
