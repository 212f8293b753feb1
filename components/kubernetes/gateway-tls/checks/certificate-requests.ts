/** Checks what cert-manager will request for each certificate of a Gateway against what its issuer signs. */
import { knownEntries } from "../../../shared/arguments/rules";
import {
    checkIssuerAllowsHost,
    describeIssuer,
    isVaultIssuer,
    needsCommonName,
    type Issuer,
} from "../../api/issuer";
import { isHostName } from "../../api/names";
import {
    allowsKey,
    formatKey,
    getDefaultKey,
    getRequiredKey,
    isKeyTypeAssumed,
    type KeySpec,
} from "../../api/private-keys";
import { resolveCommonName, resolveDnsNames, resolveKey } from "../certificates";
import { getIssuer, type SecretPlan } from "../secrets";
import { MAX_COMMON_NAME_BYTES } from "./certificate-schema";
import type { KnownSettings } from "./gateway-schema";
import { nameArgument, spellArgument } from "../../../../provider/shared/text/naming";

/** Each part is read on demand, so that an unknown value only delays the checks that need it. */
export interface CertificateRequest {
    readonly secretName: string;
    readonly issuer: Issuer;
    readonly readDnsNames: () => readonly string[];
    readonly readCommonName: () => string | undefined;
    readonly readKey: () => KeySpec;
    /** The arguments to name in messages. */
    readonly paths: Readonly<Record<"key" | "commonName" | "issuer", string>>;
}

export interface Problem {
    readonly property: string;
    readonly reason: string;
    /** Whether the issuer is known to reject the request. Any other problem is a warning. */
    readonly isFatal: boolean;
    /** Whether the problem rests on a default of Vault's roles, which the issuer's `limits` can confirm or correct. */
    readonly isAssumed?: true;
}

type RequestCheck = (request: CertificateRequest) => Problem | undefined;

export function listRequests(
    args: KnownSettings,
    { uses, declared }: SecretPlan,
): readonly CertificateRequest[] {
    return knownEntries(declared).map(([secretName, certificate]) => {
        const issuer = getIssuer(args, certificate);
        const path = `certificates["${secretName}"]`;
        const issuerPath = certificate.issuer === undefined ? "issuer" : `${path}.issuer`;
        const readDnsNames = () => resolveDnsNames(secretName, certificate, uses);
        return {
            secretName,
            issuer,
            readDnsNames,
            readCommonName: () => resolveCommonName(certificate, issuer, readDnsNames()),
            readKey: () => resolveKey(certificate, issuer),
            paths: {
                issuer: issuerPath,
                key:
                    "keyAlgorithm" in certificate
                        ? `${path}.keyAlgorithm`
                        : `${issuerPath}.certificateDefaults.keyAlgorithm`,
                commonName: `${path}.commonName`,
            },
        };
    });
}

const checkKey: RequestCheck = ({ issuer, readKey, paths }) => {
    const [key, required] = [readKey(), getRequiredKey(issuer)];
    if (required !== undefined && !allowsKey(issuer, key)) {
        const size = required.size === undefined ? "" : ` of at least ${required.size} bits`;
        const reason = `The key would be ${formatKey(key)}, but the ${describeIssuer(issuer)} only signs ${required.algorithm} keys${size}. Remove the key settings to get a key that the issuer accepts.`;
        return { property: paths.key, reason, isFatal: true };
    }
    if (required?.algorithm === "Ed25519") {
        const reason = `The ${describeIssuer(issuer)} only signs Ed25519 keys, and browsers cannot connect to a server with one. If browsers use this Gateway, allow EC or RSA keys in the role.`;
        return { property: `${paths.issuer}.limits.keyType`, reason, isFatal: false };
    }
    const expected = getDefaultKey(issuer).algorithm;
    if (!isKeyTypeAssumed(issuer) || key.algorithm === expected) return undefined;
    const reason = `The key is ${formatKey(key)}, but the role of the ${describeIssuer(issuer)} may only sign ${expected} keys. Set the issuer's ${spellArgument("limits.keyType")} to the role's key_type.`;
    return { property: paths.key, reason, isFatal: false, isAssumed: true };
};

const checkMissingCommonName: RequestCheck = ({ secretName, issuer, readCommonName, paths }) => {
    const isFatal = issuer.limits?.requireCommonName === true;
    if (!(isFatal || needsCommonName(issuer)) || (readCommonName() ?? "") !== "") return undefined;
    const reason = `The certificate in "${secretName}" would have no common name, which the ${describeIssuer(issuer)} ${isFatal ? "requires" : "probably requires"}. Declare it in ${nameArgument("certificates")}, with a ${spellArgument("commonName")} of at most ${MAX_COMMON_NAME_BYTES} bytes in the issuer's domains. If the role has require_cn=false, set ${spellArgument("limits.requireCommonName")}: false.`;
    return { property: paths.issuer, reason, isFatal, isAssumed: true };
};

/** A common name that is one of the DNS names is checked with them, and one that is too long is refused already. */
const checkExtraCommonName: RequestCheck = ({ issuer, readCommonName, readDnsNames, paths }) => {
    const [name = "", property] = [readCommonName(), paths.commonName];
    if (name === "" || Buffer.byteLength(name) > MAX_COMMON_NAME_BYTES || readDnsNames().includes(name))
        return undefined;
    if (!isHostName(name.toLowerCase())) {
        const reason =
            "The common name is not a host name, which Vault roles and ACME issuers require. Remove it: clients ignore it.";
        return { property, reason, isFatal: issuer.type === "acme" || issuer.limits?.domains !== undefined };
    }
    const refusal = checkIssuerAllowsHost(issuer, name);
    if (refusal !== undefined) return { property, reason: refusal, isFatal: true };
    if (isVaultIssuer(issuer)) return undefined;
    const reason = `"${name}" is not among the certificate's DNS names, and ACME issuers reject that. Add it there, or remove it.${issuer.type === "acme" ? "" : ' If the issuer is Vault, set its type to "vault".'}`;
    return { property, reason, isFatal: issuer.type === "acme" };
};

const checkAssumedBareDomains: RequestCheck = ({ issuer, readDnsNames, readCommonName, paths }) => {
    if (!isVaultIssuer(issuer) || issuer.limits?.allowBareDomains !== undefined) return undefined;
    const withDefault = { ...issuer, limits: { ...issuer.limits, allowBareDomains: false } };
    const name = [...readDnsNames(), readCommonName()].find(
        (host) => host && checkIssuerAllowsHost(withDefault, host) !== undefined,
    );
    if (name === undefined) return undefined;
    const reason = `By default, a Vault role does not sign the bare domain "${name}". Set ${spellArgument("limits.allowBareDomains")} to the role's allow_bare_domains.`;
    return { property: paths.issuer, reason, isFatal: false, isAssumed: true };
};

export const REQUEST_CHECKS = [
    checkKey,
    checkMissingCommonName,
    checkExtraCommonName,
    checkAssumedBareDomains,
];
