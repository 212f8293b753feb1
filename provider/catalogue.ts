/**
 * Lists the package's components and resources. It imports nothing, so that programs, commands and policies can read it
 * without loading any implementation. `npm run reference` checks it against the classes.
 */

interface Entry {
    /** Set if it is a gate: what its removal opens or closes. It completes "Removing it". */
    readonly removal?: string;
}

interface ComponentEntry extends Entry {
    /** The file in `sdk/` that exports it. */
    readonly module: "index" | "aws" | "cloudhsm" | "kubernetes" | "vault";
    /** Marks a gate that is no GateComponent, and so stores no AccessRecord. */
    readonly hasOwnCheck?: true;
}

export interface TypeDeclaration extends Entry {
    /** The service that it calls, or "files" if it writes any. This decides its client. */
    readonly uses: "nothing" | "files" | "outscale" | "vault" | "vaultOnDemand" | "cloudhsm";
    /** Whether the policy `access-is-protected` requires its input `protect`, or an ApiAccessPlan that supplies it. */
    readonly needsProtect?: true;
    /** The properties that the provider fills in. */
    readonly outputs: readonly string[];
    /** The inputs and outputs that are always encrypted in state. */
    readonly secrets: readonly string[];
    /** The inputs that the provider prints in previews, and so must hide if they are secret. Default: none. */
    readonly printed?: readonly string[];
    /** The input that marks a cloud object as owned by this stack. It defaults to `<project>/<stack> <name>`. */
    readonly labelInput?: string;
    /** Whether AccountMfa hides its diffs. If all of a detailed diff is hidden, Pulumi prints the old inputs instead. */
    readonly omitsDetailedDiff?: true;
    /** The outputs that an in-place update leaves unchanged, unless its diff names them. Default: none. */
    readonly stable?: readonly string[];
}

export const COMPONENT_TYPES = {
    AccountMfa: {
        module: "index",
        hasOwnCheck: true,
        removal: "opens the account: its default rules return, so an access key alone works from any address",
    },
    CertIssuers: { module: "kubernetes" },
    DevelopmentVault: { module: "vault" },
    FederatedCredentials: {
        module: "aws",
        removal: "disables this AWS sign-in for everybody, and lifts any guard against long-lived keys",
    },
    GatewayTls: { module: "kubernetes" },
    HsmCluster: { module: "cloudhsm", removal: "deletes the HSMs, so every client loses access" },
    OfflineAuthority: { module: "vault" },
    ProductionVault: { module: "vault" },
    SshCertificates: { module: "aws", removal: "makes its hosts reject all of its SSH certificates" },
    SshKeyRotation: {
        module: "aws",
        removal:
            "revokes its readers' access to the secret, and removes its key from the hosts, unless a user has no other key",
    },
    TrustBundle: { module: "kubernetes" },
    VaultAccess: { module: "vault", removal: "locks all of its people and workloads out of Vault" },
    VaultBackup: { module: "kubernetes" },
    VaultCluster: {
        module: "vault",
        removal: "deletes the nodes with their data, so nobody can use Vault",
    },
    VaultMonitoring: { module: "kubernetes" },
    VaultPki: {
        module: "vault",
        removal: "locks its AppRoles out of Vault, and stops issuing certificates",
    },
} as const satisfies Readonly<Record<string, ComponentEntry>>;

/** What the resources that call OUTSCALE's API have in common, and those of them that can lock a caller out. */
const OUTSCALE = { uses: "outscale", secrets: ["clientCertificates"] } as const;
const OUTSCALE_ACCESS = { ...OUTSCALE, needsProtect: true } as const;

/**
 * The resource types by token. Never rename or remove a token or a property: users' state stores them.
 *
 * Some stored names are terse. `found` is what existed before the resource was created. `restores` is the rule that
 * destroy recreates. `probe` is the credentials for a test call. `ownEnd` is the expiry of the provider's own key.
 * `cns` is common names. `since` is when the key was created or adopted. `answered` maps certificates to their CSRs.
 */
export const RESOURCE_TYPES = {
    "outscale:Ca": {
        ...OUTSCALE_ACCESS,
        outputs: ["caId", "fingerprint"],
        labelInput: "description",
        stable: ["caId", "fingerprint"],
    },
    "outscale:ApiAccessRule": {
        ...OUTSCALE_ACCESS,
        // The lists are outputs too, so that they have a value even if the program omits them.
        outputs: ["ruleId", "caIds", "cns", "ipRanges"],
        labelInput: "description",
        stable: ["ruleId", "caIds", "cns", "ipRanges"],
    },
    "outscale:ApiAccessRuleRecord": { ...OUTSCALE, outputs: ["found"], omitsDetailedDiff: true },
    "outscale:RetiredApiAccessRule": { ...OUTSCALE_ACCESS, outputs: ["restores"], omitsDetailedDiff: true },
    "outscale:ApiAccessPlan": {
        ...OUTSCALE_ACCESS,
        outputs: [],
        omitsDetailedDiff: true,
        secrets: [...OUTSCALE.secrets, "formerCertificates"],
    },
    "outscale:ApiAccessProof": {
        ...OUTSCALE_ACCESS,
        outputs: ["provenAt", "conclusive", "otherRules"],
        omitsDetailedDiff: true,
        secrets: ["probe", ...OUTSCALE.secrets],
    },
    "outscale:AccessKey": {
        ...OUTSCALE,
        outputs: ["accessKeyId", "secretKey", "expirationDate", "since", "previous"],
        secrets: ["secretKey", ...OUTSCALE.secrets],
        labelInput: "tag",
    },
    "outscale:KeyAudit": { ...OUTSCALE, outputs: ["found", "blocking", "blockingRules", "dates", "ownEnd"] },
    "outscale:ApiAccessPolicy": {
        ...OUTSCALE,
        outputs: ["found", "maxAccessKeyExpiration", "requireTrustedEnv"],
        secrets: ["probe", ...OUTSCALE.secrets],
    },
    "outscale:SdkProfile": {
        uses: "files",
        outputs: ["path", "region", "digest", "driftedKeys", "found"],
        secrets: ["secretKey", "clientCertificate", "digest", "found"],
    },
    "pki:CertificateAuthority": {
        // It never recreates a CA that an AccountMfa still uses.
        uses: "outscale",
        outputs: ["certificatePem", "privateKeyPem", "notBefore", "notAfter", "fingerprintSha1"],
        secrets: ["privateKeyPem"],
    },
    "pki:ClientCertificate": {
        uses: "nothing",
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
        printed: ["commonName"],
    },
    "pki:CertificateRequest": {
        uses: "nothing",
        outputs: ["requestPem", "privateKeyPem", "previous"],
        secrets: ["privateKeyPem", "previous"],
    },
    "pki:SignedCertificates": {
        uses: "nothing",
        outputs: ["certificates", "answered", "notAfter"],
        secrets: [],
    },
    "pki:TrustRecord": { uses: "nothing", outputs: [], secrets: [] },
    "pki:Pkcs12Bundle": {
        uses: "nothing",
        outputs: ["pkcs12"],
        secrets: ["privateKeyPem", "password", "pkcs12"],
    },
    "vault:VaultInitialization": {
        uses: "vault",
        needsProtect: true,
        removal: "lets today's administrators keep their access to Vault, but previews no longer check it",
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
        printed: ["administrators", "node", "protect", "pgpKeys"],
        labelInput: "owner",
    },
    "vault:TlsFilesCheck": { uses: "nothing", outputs: [], secrets: [] },
    "vault:NodeRelease": { uses: "vaultOnDemand", outputs: ["clusterId"], secrets: [] },
    "shared:AccessRecord": { uses: "nothing", outputs: [], secrets: ["secretAccess", "history"] },
    "shared:LeftoverCheck": { uses: "nothing", outputs: [], secrets: [] },
    "shared:Refusal": { uses: "nothing", outputs: [], secrets: [] },
    "shared:StateLookup": { uses: "nothing", outputs: ["holdings"], secrets: [] },
    "aws:CliProfile": {
        uses: "files",
        outputs: ["configFile", "credentialProcess", "digest", "driftedKeys", "found"],
        secrets: ["digest", "found"],
    },
    "cloudhsm:QuorumPolicy": {
        uses: "cloudhsm",
        needsProtect: true,
        removal: "leaves the approvers and the quorum in the HSMs, but previews no longer check them",
        outputs: ["pending", "isSettled", "hsmSerials"],
        secrets: [],
        printed: ["approvers", "protect"],
    },
    "cloudhsm:ApprovedOperation": {
        uses: "cloudhsm",
        outputs: ["digest", "doneAt", "approvedBy", "entry", "hsmSerials"],
        secrets: [],
    },
} as const satisfies Readonly<Record<string, TypeDeclaration>>;

/** The token of a resource type: `<module>:<Type>`. */
export type TypeToken = keyof typeof RESOURCE_TYPES;

type Catalogue = typeof COMPONENT_TYPES & typeof RESOURCE_TYPES;
/** The names and tokens whose entries match. A table with these keys does not compile until it has a new entry too. */
export type KeysWith<Match> = {
    [Key in keyof Catalogue]: Catalogue[Key] extends Match ? Key : never;
}[keyof Catalogue];
export type GateKey = KeysWith<{ removal: string }>;

export const COMPONENTS = new Map<string, ComponentEntry>(Object.entries(COMPONENT_TYPES));

/** The components and resources that decide who gets in, by the name of their class. */
export const GATE_TYPES = new Map(
    Object.entries<ComponentEntry | TypeDeclaration>({ ...COMPONENT_TYPES, ...RESOURCE_TYPES })
        .filter(([, { removal }]) => removal !== undefined)
        .map(([key, entry]) => [key.slice(key.indexOf(":") + 1), entry]),
);

/** Returns the inputs with the type's `labelInput`, if it has one, defaulting to `label`. */
export function withDefaultLabel(
    { labelInput }: TypeDeclaration,
    inputs: Readonly<Record<string, unknown>>,
    label: string,
): Readonly<Record<string, unknown>> {
    return labelInput === undefined ? inputs : { ...inputs, [labelInput]: inputs[labelInput] ?? label };
}
