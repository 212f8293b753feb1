/** Shows the certificate to be signed, asks for confirmation, signs it, and writes it to a new file. */
import { existsSync } from "node:fs";
import { printMachineDate } from "./clock";
import { createCertificate, type CertificateTemplate, type Signer } from "./create-certificate";
import { writeNewFile } from "../../../provider/shared/files/new-file";
import { adviseOnFile, errorCode } from "../../../provider/shared/error-code";
import { parseCertificate } from "../../../provider/pki/x509/parsed-certificate";
import { invalidFlagError } from "../../shared/files";
import { printJson } from "../../shared/json";
import { formatCertificateSummary } from "./summary";
import { confirmSigning } from "../../shared/terminal/questions";

/** The flags that `sign csr` and `sign root` share. */
export interface SigningFlags {
    readonly out: string;
    /** How long the certificate is valid, in milliseconds. */
    readonly validity?: number;
    readonly permittedDns?: readonly string[];
    readonly permittedIp?: readonly string[];
    /** The folder of revocation lists, normalised. */
    readonly crlUrl?: string;
    readonly yes?: true;
    readonly json?: true;
}

/** Throws if the output file exists. Call this before prompting for a passphrase. */
export function assertNoOutputFile(outputPath: string): void {
    if (existsSync(outputPath)) throw fileExistsError(outputPath);
}

function fileExistsError(outputPath: string) {
    return invalidFlagError(
        "--out",
        `The file ${outputPath} already exists, and is not overwritten.`,
        "Choose another file.",
    );
}

/**
 * Signs and writes the certificate once the operator confirms.
 *
 * @param validate throws if the signed certificate is invalid; runs before the file is written
 */
export async function confirmAndSign(
    template: CertificateTemplate,
    signer: Signer,
    flags: SigningFlags,
    validate: (pem: string) => void,
): Promise<void> {
    printMachineDate(new Date());
    process.stderr.write(`About to sign:\n${formatCertificateSummary(template)}`);
    await confirmSigning(flags.yes === true);
    const pem = await createCertificate(template, signer);
    validate(pem);
    const written = await writeNewFile(flags.out, pem, 0o644).catch((error: unknown) => {
        const problem = `The file ${flags.out} cannot be written (${errorCode(error)}).`;
        throw invalidFlagError("--out", problem, adviseOnFile(error));
    });
    if (!written) throw fileExistsError(flags.out);
    const { fingerprint256: sha256 } = parseCertificate(pem).x509;
    if (flags.json === true) {
        printJson({ certificate: flags.out, sha256, notAfter: template.notAfter.toISOString() });
    }
    process.stderr.write(`Wrote ${flags.out} (SHA-256 ${sha256}).\n`);
}
