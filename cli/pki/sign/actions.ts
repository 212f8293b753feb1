/**
 * Implements `portcullis sign csr`, which signs a certificate request, and `portcullis sign root`, which creates a CA.
 */
import {
    BACKDATE_MS,
    computeKeyIdentifier,
    loadX509Library,
    buildX509Name,
} from "../../../provider/pki/x509/certificates";
import type { KeyAlgorithm } from "../../../provider/pki/x509/keys";
import { nameSchema } from "../../../provider/pki/fields";
import { checkSignedCertificates, throwIfProblems } from "../../../provider/pki/offline/check-signed";
import {
    DEFAULT_VALIDITY_MS,
    buildCertificateTemplate,
    validateNewCertificate,
    type CsrSigningOptions,
} from "./certificate-template";
import { formatListAddress } from "../../../provider/pki/offline/list-address";
import { openIssuerSigner } from "./authority";
import type { Tier } from "../../../provider/pki/offline/tiers";
import { readText, invalidFlagError } from "../../shared/files";
import { openOrCreateSigner, type KeyFlags } from "../signing/signing-key";
import { assertNoOutputFile, confirmAndSign, type SigningFlags } from "./sign";
import { decodeCertificates } from "../../../provider/pki/x509/file-formats";
import { findLowest } from "../../../provider/pki/x509/issuance";
import { checkDraft } from "./check-draft";
import { escapeMultiline } from "../../../provider/shared/text/escape-controls";
import { LIMITS } from "../../../provider/shared/input/limits";

export interface CsrFlags extends KeyFlags, SigningFlags {
    readonly csr: string;
    readonly tier: Exclude<Tier, "root">;
    readonly ca: string;
}

export interface RootFlags extends KeyFlags, SigningFlags {
    readonly commonName: string;
    readonly organization?: string;
    readonly country?: string;
    readonly keyAlgorithm: KeyAlgorithm;
}

export async function signCsr(flags: CsrFlags): Promise<void> {
    assertNoOutputFile(flags.out);
    if (flags.tier === "server" && (flags.permittedDns ?? flags.permittedIp) !== undefined) {
        throw invalidFlagError(
            flags.permittedDns === undefined ? "--permitted-ip" : "--permitted-dns",
            "A server certificate cannot have name constraints.",
            "Remove --permitted-dns and --permitted-ip, or correct --tier.",
        );
    }
    const csrPem = await readText(flags.csr, "--csr", LIMITS.pem);
    const authorities = decodeCertificates(await readText(flags.ca, "--ca", LIMITS.pem), "--ca");
    const options: CsrSigningOptions = {
        tier: flags.tier,
        csrPem,
        issuerPem: findLowest(authorities, "--ca"),
        validityMs: flags.validity,
        permittedDnsDomains: flags.permittedDns,
        permittedIpRanges: flags.permittedIp,
        listFolder: flags.crlUrl,
        now: new Date(),
    };
    const template = buildCertificateTemplate(options);
    for (const warning of await checkDraft(template, options.issuerPem, authorities, options.now))
        process.stderr.write(`Warning: ${escapeMultiline(warning)}\n`);
    // Open the key first, so that an unusable key is reported before the user is asked to confirm.
    const signer = await openIssuerSigner(flags, options.issuerPem);
    await confirmAndSign(template, signer, flags, (pem) => {
        validateNewCertificate(pem, options);
    });
}

export async function signRoot(flags: RootFlags): Promise<void> {
    assertNoOutputFile(flags.out);
    for (const [flag, value] of [
        ["--common-name", flags.commonName],
        ["--organization", flags.organization],
    ] as const) {
        const parsed = nameSchema("name").optional().safeParse(value);
        if (!parsed.success)
            throw invalidFlagError(flag, `Invalid ${flag}.`, parsed.error.issues[0]?.message ?? "");
    }
    if (flags.country !== undefined && !/^[A-Z]{2}$/.test(flags.country)) {
        throw invalidFlagError(
            "--country",
            "Invalid --country.",
            'Use two capital letters, for example "FR".',
        );
    }
    if (flags.permittedDns === undefined && flags.permittedIp !== undefined) {
        throw invalidFlagError(
            "--permitted-ip",
            "IP ranges have no effect without DNS domains.",
            "Set the permitted domains too: --permitted-dns.",
        );
    }
    const now = new Date();
    const signer = await openOrCreateSigner(flags, flags.keyAlgorithm);
    const notice = signer.created ? `Created the key ${flags.key ?? ""}.` : "Using the existing key.";
    process.stderr.write(`${notice}\n`);
    const template = {
        tier: "root" as const,
        subject: Buffer.from(buildX509Name(await loadX509Library(), flags).toArrayBuffer()),
        publicKey: signer.publicKey,
        permittedDnsDomains: flags.permittedDns,
        permittedIpRanges: flags.permittedIp,
        crlUrl: flags.crlUrl && formatListAddress(flags.crlUrl, computeKeyIdentifier(signer.publicKey)),
        notBefore: new Date(now.getTime() - BACKDATE_MS),
        notAfter: new Date(now.getTime() + (flags.validity ?? DEFAULT_VALIDITY_MS.root)),
    };
    await confirmAndSign(template, signer, flags, (pem) => {
        throwIfProblems(
            checkSignedCertificates([{ tier: "root", property: "the new certificate", pem }], now),
        );
    });
}
