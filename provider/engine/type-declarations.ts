/** Declares, for every resource type, its outputs and the properties that are encrypted in state. */

export interface TypeDeclaration {
    /** The properties that the provider fills in. */
    readonly outputs: readonly string[];
    /** The inputs and outputs that are always encrypted in state. */
    readonly secrets: readonly string[];
    /** The inputs that the provider prints in previews, and so must hide if they are secret. Default: none. */
    readonly printed?: readonly string[];
    /** The input that marks a cloud object as owned by this stack. It defaults to `<project>/<stack> <name>`. */
    readonly labelInput?: string;
    /** The outputs that an in-place update leaves unchanged, unless its diff names them. Default: none. */
    readonly stable?: readonly string[];
}

/** The secret inputs of every resource that calls OUTSCALE's API. */
const outscaleApiSecrets = ["clientCertificates"];

/**
 * The resource types by token. Never rename or remove a token or a property: users' state stores them.
 *
 * Some stored names are terse. `found` is what existed before the resource was created. `restores` is the rule that
 * destroy recreates. `probe` is the credentials for a test call. `ownEnd` is the expiry of the provider's own key.
 * `cns` is common names. `since` is when the key was created or adopted. `answered` maps certificates to their CSRs.
 */
export const RESOURCE_TYPES = {
    "outscale:Ca": {
        outputs: ["caId", "fingerprint"],
        secrets: outscaleApiSecrets,
        labelInput: "description",
        stable: ["caId", "fingerprint"],
    },
    "outscale:ApiAccessRule": {
        // The lists are outputs too, so that they have a value even if the program omits them.
        outputs: ["ruleId", "caIds", "cns", "ipRanges"],
        secrets: outscaleApiSecrets,
        labelInput: "description",
        stable: ["ruleId", "caIds", "cns", "ipRanges"],
    },
    "outscale:ApiAccessRuleRecord": { outputs: ["found"], secrets: outscaleApiSecrets },
    "outscale:RetiredApiAccessRule": { outputs: ["restores"], secrets: outscaleApiSecrets },
    "outscale:ApiAccessPlan": { outputs: [], secrets: [...outscaleApiSecrets, "formerCertificates"] },
    "outscale:ApiAccessProof": {
        outputs: ["provenAt", "conclusive", "otherRules"],
        secrets: ["probe", ...outscaleApiSecrets],
    },
    "outscale:AccessKey": {
        outputs: ["accessKeyId", "secretKey", "expirationDate", "since", "previous"],
        secrets: ["secretKey", ...outscaleApiSecrets],
        labelInput: "tag",
    },
    "outscale:KeyAudit": {
        outputs: ["found", "blocking", "blockingRules", "dates", "ownEnd"],
        secrets: outscaleApiSecrets,
    },
    "outscale:ApiAccessPolicy": {
        outputs: ["found", "maxAccessKeyExpiration", "requireTrustedEnv"],
        secrets: ["probe", ...outscaleApiSecrets],
    },
    "outscale:SdkProfile": {
        outputs: ["path", "region", "digest", "driftedKeys", "found"],
        secrets: ["secretKey", "clientCertificate", "digest", "found"],
    },
    "pki:CertificateAuthority": {
        outputs: ["certificatePem", "privateKeyPem", "notBefore", "notAfter", "fingerprintSha1"],
        secrets: ["privateKeyPem"],
    },
    "pki:ClientCertificate": {
        outputs: [
            "certificatePem",
            "privateKeyPem",
            "credentials",
            "notBefore",
            "notAfter",
            "fingerprintSha1",
            "serialNumber",
        ],
        secrets: ["privateKeyPem", "authorityPrivateKeyPem", "credentials"],
    },
    "pki:CertificateRequest": {
        outputs: ["requestPem", "privateKeyPem", "previous"],
        secrets: ["privateKeyPem", "previous"],
    },
    "pki:SignedCertificates": { outputs: ["certificates", "answered", "notAfter"], secrets: [] },
    "pki:TrustRecord": { outputs: [], secrets: [] },
    "pki:Pkcs12Bundle": { outputs: ["pkcs12"], secrets: ["privateKeyPem", "password", "pkcs12"] },
    "vault:VaultInitialization": {
        outputs: [
            "clusterName",
            "clusterId",
            "encryptedShares",
            "pgpFingerprints",
            "shareSecrets",
            "shareStep",
            "shareChange",
            "formerShares",
            "condition",
            "drifted",
        ],
        secrets: ["encryptedShares", "shareChange", "formerShares", "unfinished", "development"],
        printed: ["administrators", "node", "protect"],
        labelInput: "owner",
    },
    "vault:TlsFilesCheck": { outputs: [], secrets: [] },
    "vault:NodeRelease": { outputs: ["clusterId"], secrets: [] },
    "shared:AccessRecord": { outputs: [], secrets: ["secretAccess", "history"] },
    "shared:Refusal": { outputs: [], secrets: [] },
    "aws:CliProfile": {
        outputs: ["configFile", "credentialProcess", "digest", "driftedKeys", "found"],
        secrets: ["digest", "found"],
    },
    "cloudhsm:QuorumPolicy": {
        outputs: ["pending", "isSettled", "hsmSerials"],
        secrets: [],
        printed: ["approvers", "protect"],
    },
    "cloudhsm:ApprovedOperation": {
        outputs: ["digest", "doneAt", "approvedBy", "entry", "hsmSerials"],
        secrets: [],
    },
} as const satisfies Readonly<Record<string, TypeDeclaration>>;

/** The token of a resource type: `<module>:<Type>`. */
export type TypeToken = keyof typeof RESOURCE_TYPES;

/** Returns the inputs with the type's `labelInput`, if it has one, defaulting to `label`. */
export function withDefaultLabel(
    { labelInput }: TypeDeclaration,
    inputs: Readonly<Record<string, unknown>>,
    label: string,
): Readonly<Record<string, unknown>> {
    return labelInput === undefined ? inputs : { ...inputs, [labelInput]: inputs[labelInput] ?? label };
}
