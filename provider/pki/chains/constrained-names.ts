/** Compares all names of a certificate with the name constraints of an authority above it (RFC 5280, 4.2.1.10). */
import { decodeDnsName, NAME_TAG, parseGeneralNames } from "../offline/general-names";
import {
    isInSubtree,
    type NameConstraints,
    readNameConstraints,
    findDisallowedNames,
} from "../offline/name-constraints";
import { decodeString, parseChildren, TAG, type DerElement } from "../x509/der";
import { EXTENSION, type ParsedCertificate } from "../x509/parsed-certificate";
import { sequence } from "../x509/der-writer";

/**
 * Returns the DNS names, IP addresses, e-mail addresses and URIs that the authority does not allow. For the last two,
 * OpenSSL takes a constraint without a leading dot for one host, and Go for a whole domain. Only OpenSSL also checks an
 * e-mail address in the subject.
 */
export function findNamesOutside(
    { extensions, x509, subject }: ParsedCertificate,
    authority: ParsedCertificate,
    verifier: "go" | "openssl",
): readonly string[] {
    const constraints = readNameConstraints(authority);
    if (constraints === undefined) return [];
    const names = extensions.get(EXTENSION.subjectAltName)?.value ?? sequence();
    const inSubject =
        verifier === "go" || subject.length <= 2 ? [] : (x509.subject.match(/(?<=^emailAddress=).+/gm) ?? []);
    const others = [
        ...parseChildren(names).map((element) => [element.tag, decodeDnsName(element)] as const),
        ...inSubject.map((address) => [NAME_TAG.email, address.toLowerCase()] as const),
    ].filter(([tag, name]) => {
        if (tag !== NAME_TAG.email && tag !== NAME_TAG.uri) return false;
        const host = URL.canParse(name) ? new URL(name).hostname : name.replace(/.*@/, "");
        return !isAllowed(constraints, tag, (subtree) => {
            const base = decodeDnsName(subtree);
            return (
                name === base ||
                (verifier === "go" || base.startsWith(".") ? isInSubtree(host, base) : host === base)
            );
        });
    });
    return [...findDisallowedNames(constraints, parseGeneralNames(names)), ...others.map(([, name]) => name)];
}

export function isSubjectAllowed(
    { subject, issuer }: ParsedCertificate,
    authority: ParsedCertificate,
): boolean {
    const constraints = readNameConstraints(authority);
    if (constraints?.hasDirectoryNames !== true || subject.equals(issuer)) return true;
    const parts = splitName(subject);
    return (
        parts.length === 0 ||
        isAllowed(constraints, NAME_TAG.directory, ({ content }) =>
            splitName(content).every((part, index) => part === parts[index]),
        )
    );
}

function isAllowed(
    { permitted, excluded }: NameConstraints,
    type: number,
    contains: (subtree: DerElement) => boolean,
): boolean {
    const hasType = ({ tag }: DerElement): boolean => tag === type;
    const subtrees = permitted.filter(hasType);
    return (subtrees.length === 0 || subtrees.some(contains)) && !excluded.filter(hasType).some(contains);
}

/** Returns the parts of a distinguished name in a form that ignores case, spacing and the type of string. */
function splitName(name: Buffer): readonly string[] {
    const normalise = (field: DerElement): string =>
        (decodeString(field) ?? field.content.toString("hex")).trim().replaceAll(/\s+/g, " ").toLowerCase();
    return parseChildren(name).map((part) =>
        JSON.stringify(parseChildren(part.raw, TAG.set).map(({ raw }) => parseChildren(raw).map(normalise))),
    );
}
