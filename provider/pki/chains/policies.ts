/** Checks the certificate policies of a path, as far as an authority requires one (RFC 5280, 4.2.1.11). */
import { decodeOid, parseChildren, requireElement } from "../x509/der";
import { EXTENSION, type ParsedCertificate } from "../x509/parsed-certificate";

const ANY_POLICY = "2.5.29.32.0";

/** Returns after how many further certificates a path needs a policy, or undefined if it needs none. */
export function readRequiredPolicyDepth({ extensions }: ParsedCertificate): number | undefined {
    const constraints = extensions.get(EXTENSION.policyConstraints);
    // Tag 0x80 marks requireExplicitPolicy.
    const depth = constraints && parseChildren(constraints.value).find(({ tag }) => tag === 0x80);
    return depth?.content.reduce((value, octet) => value * 256 + octet, 0);
}

/**
 * Mappings are not followed: in a path that has one, any policy will do.
 * @param path the leaf first, without the trusted certificate
 */
export function lacksRequiredPolicy(path: readonly ParsedCertificate[]): boolean {
    if (!path.some((certificate, index) => (readRequiredPolicyDepth(certificate) ?? Infinity) <= index))
        return false;
    const lists = path.map(readPolicies);
    if (path.some(({ extensions }) => extensions.has(EXTENSION.policyMappings)))
        return lists.some(({ length }) => length === 0);
    return !lists
        .flat()
        .some((policy) => lists.every((list) => list.includes(policy) || list.includes(ANY_POLICY)));
}

function readPolicies({ extensions }: ParsedCertificate): readonly string[] {
    const extension = extensions.get(EXTENSION.certificatePolicies);
    const policies = extension === undefined ? [] : parseChildren(extension.value);
    return policies.map(({ raw }) => decodeOid(requireElement(parseChildren(raw)[0]).content));
}
