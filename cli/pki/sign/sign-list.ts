/** Implements `portcullis sign crl`, which starts or continues an authority's revocation list. */
import { isIssuedBy, isSameAuthority } from "../../../provider/pki/x509/issuance";
import { parseCertificate, type ParsedCertificate } from "../../../provider/pki/x509/parsed-certificate";
import { encodePem } from "../../../provider/pki/x509/pem";
import {
    formatSerialNumber,
    LIST_LABEL,
    parseRevocationList,
    readSerialNumber,
    type RevocationList,
} from "../../../provider/pki/x509/revocation-list";
import { getBareProblem, PortcullisError } from "../../../provider/shared/errors";
import { invalidFlagError } from "../../shared/files";
import { printJson } from "../../shared/json";
import { formatFacts } from "../../shared/terminal/facts";
import { confirmSigning } from "../../shared/terminal/questions";
import type { KeyFlags } from "../signing/signing-key";
import { locatePage } from "../../../provider/shared/manual";
import { openIssuerSigner, readCertificate } from "./authority";
import { formatKeyFingerprint } from "./certificate-template";
import { printMachineDate } from "./clock";
import { copyListFile, readListFile, replaceListFile } from "./list-file";
import { buildListTemplate, createList, type ListTemplate } from "./list-template";
import type { SigningFlags } from "./sign";
import { formatSubject } from "./subject";

export interface ListFlags extends KeyFlags, Pick<SigningFlags, "out" | "validity" | "yes" | "json"> {
    readonly ca: string;
    readonly revoke?: readonly string[];
    readonly revokeSerial?: readonly string[];
}

/** The subjects of the certificates to revoke, by serial number. */
type Revocations = ReadonlyMap<bigint, string>;

export async function signList(flags: ListFlags): Promise<void> {
    const authorityPem = await readCertificate(flags.ca, "--ca");
    const authority = parseCertificate(authorityPem);
    const revocations = await readRevocations(flags, authority);
    const before = await readListFile(flags.out);
    const previous = before === undefined ? undefined : parsePrevious(before, flags.out);
    const revoke = [...revocations.keys()];
    const now = new Date();
    const template = buildListTemplate({
        authority,
        previous,
        revoke,
        validityMs: flags.validity,
        now,
    });
    const signer = await openIssuerSigner(flags, authorityPem);
    printMachineDate(now);
    process.stderr.write(`About to sign:\n${formatSummary(template, previous, revocations)}`);
    // Either clock may be the wrong one, so the list is continued, and also kept.
    const isFromFuture = previous !== undefined && previous.thisUpdate > now;
    if (isFromFuture)
        process.stderr.write(
            `Warning: the previous CRL is dated in the future, on ${previous.thisUpdate.toISOString()}. Continue only if you are sure that this machine's date is right.\n`,
        );
    await confirmSigning(flags.yes === true);
    const der = await createList(template, signer);
    if (isFromFuture)
        process.stderr.write(`Kept the previous CRL as ${await copyListFile(flags.out, previous)}.\n`);
    const wasDer = previous !== undefined && before?.startsWith(previous.der.toString("latin1")) === true;
    await replaceListFile(flags.out, before, wasDer ? der : encodePem(LIST_LABEL, der));
    const nextUpdate = template.nextUpdate.toISOString();
    if (flags.json === true) {
        const revoked = [...template.entries.keys()].map(formatSerialNumber);
        printJson({ list: flags.out, number: String(template.number), nextUpdate, revoked });
    }
    process.stderr.write(
        `Wrote ${flags.out}. Publish it, and sign the next CRL before ${nextUpdate.slice(0, 10)}.\n`,
    );
}

function parsePrevious(content: string, path: string): RevocationList {
    try {
        return parseRevocationList(content, "--out");
    } catch (error) {
        if (!(error instanceof PortcullisError)) throw error;
        const problem = `The file ${path} cannot be read as a CRL, and is not overwritten. ${getBareProblem(error)}`;
        throw invalidFlagError("--out", problem, "Give the CA's last CRL, or a new file for its first one.");
    }
}

async function readRevocations(
    { revoke = [], revokeSerial = [] }: ListFlags,
    authority: ParsedCertificate,
): Promise<Revocations> {
    const revocations = new Map(revokeSerial.map((text) => [parseSerialNumber(text), "subject unknown"]));
    for (const path of revoke) {
        const certificate = parseCertificate(await readCertificate(path, "--revoke"));
        if (isSameAuthority(certificate, authority)) {
            const remedy = `Revoke it with the CA that issued it. For a root, remove it from the trust stores instead: see ${locatePage("docs/emergency/leaked.md")}.`;
            throw invalidFlagError(
                "--revoke",
                `${path} is the CA in --ca, which cannot revoke itself.`,
                remedy,
            );
        }
        if (!isIssuedBy(certificate, authority)) {
            const problem = `${path} was not signed with the key of --ca. Its issuer is ${formatSubject(certificate.issuer)}.`;
            throw invalidFlagError(
                "--revoke",
                problem,
                "Revoke it with that CA, or in Vault if Vault issued it.",
            );
        }
        revocations.set(readSerialNumber(certificate), formatSubject(certificate.subject));
    }
    return revocations;
}

function parseSerialNumber(text: string): bigint {
    // Windows copies an invisible U+200E with a serial number.
    const digits = text.replace(/[:\s\u200E]|(?<=\w)-/g, "").replace(/^(?:serial=|0x)/i, "");
    if (/^[0-9a-f]{1,42}$/i.test(digits)) return BigInt(`0x${digits}`);
    const problem = `${JSON.stringify(text.slice(0, 80))} is not a serial number.`;
    throw invalidFlagError(
        "--revoke-serial",
        problem,
        "Give it in hexadecimal, as `openssl x509 -serial` prints it.",
    );
}

function formatSummary(
    template: ListTemplate,
    previous: RevocationList | undefined,
    revocations: Revocations,
): string {
    const { authority, number, thisUpdate, nextUpdate } = template;
    const isShort = nextUpdate.getTime() - thisUpdate.getTime() < 86_400_000;
    const history =
        previous === undefined
            ? "none. If this CA has a CRL already, stop, and give that file as --out"
            : `number ${previous.number}; its revocations (${previous.entries.size}) stay`;
    const rows = [...revocations].map(([serialNumber, subject]): [string, string] => [
        previous?.entries.has(serialNumber) === true ? "already revoked" : "revokes",
        `${formatSerialNumber(serialNumber)} (${subject})`,
    ]);
    return formatFacts([
        ["CRL", `number ${number}`],
        ["issuer", formatSubject(authority.subject)],
        ["its key", formatKeyFingerprint(authority.publicKey)],
        ["previous CRL", history],
        ...(rows.length > 0 ? rows : [["revokes", "nothing new"] as const]),
        ["valid from", thisUpdate.toISOString()],
        [
            "valid until",
            `${nextUpdate.toISOString()}${isShort ? ' (LESS THAN A DAY: in --validity, "m" is minutes)' : ""}`,
        ],
    ]);
}
