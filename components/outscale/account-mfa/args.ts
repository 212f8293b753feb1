/** Defines the arguments of the AccountMfa component. */
import type * as pulumi from "@pulumi/pulumi";
import type { AccessKeyArgs } from "../../../provider/outscale/classes/access-key";
import type {
    PresentedCertificateArgs,
    ProtectedIdentityArgs,
} from "../../../provider/outscale/classes/shared";
import type { RuleCriteriaArgs } from "../../../provider/outscale/classes/retired-api-access-rule";
import type { KeyFileArgs } from "../../../provider/pki/classes/certificate-authority";
import type { SdkProfileArgs } from "../../../provider/outscale/classes/sdk-profile";
import type { Pkcs12BundleArgs } from "../../../provider/pki/classes/pkcs12-bundle";
import type { KeyAlgorithm } from "../../../provider/pki/x509/keys";
import type { LockoutArgs } from "../../shared/access/args";

/** A CA that the component creates. Each rotation creates a new, numbered generation of it. */
export interface MadeAuthorityArgs {
    /** Common name of the subject, at most 64 characters. Default: "<project> <stack> <name> <generation>". */
    commonName?: pulumi.Input<string>; // @lockout guarded @noGain
    /** Organization of the subject, at most 64 characters. Default: none. */
    organization?: pulumi.Input<string>; // @omissible @lockout guarded @noGain
    /**
     * "RSA-2048", "RSA-3072", "RSA-4096", "EC-P256" or "EC-P384". Default: "RSA-4096". An existing generation keeps its
     * algorithm and subject: a change is refused for the current generation, and applies from the next one on.
     */
    keyAlgorithm?: pulumi.Input<KeyAlgorithm>; // @omissible @lockout guarded @noGain
    /**
     * Validity of each certificate: an integer with s, m, h or d, such as "8h"; at most "36500d". Default: "3650d", from
     * the next renewal on.
     */
    validity?: pulumi.Input<string>; // @lockout guarded
    /**
     * How long before expiry `pulumi up` renews the certificate, with the same key. A duration shorter than `validity`.
     * Default: half of `validity` if that is at least "730d", otherwise "30d".
     */
    renewBefore?: pulumi.Input<string>; // @omissible @lockout guarded @noGain
    /**
     * Keeps each generation's key in an encrypted file and out of state. The path must contain `{generation}`, which is
     * replaced. Default: the key is kept in state. See `KeyFileArgs`.
     *
     * @remedy Give { path: "authority-{generation}.pem", passphraseVariable: "KEY_PASSPHRASE" }, or leave it out.
     */
    privateKeyFile?: KeyFileArgs;
    /**
     * The current generation's number. Raise it by one to rotate to a new key. The previous generation stays accepted,
     * so that clients can switch over; any older generation is dropped. Default: 1.
     */
    generation?: number; // @lockout entry
    /**
     * Whether the previous generation is still accepted. Default: true. Set it to false once the clients use their
     * new certificates: that issues nothing. Set it to true again together with the next `generation`.
     */
    keepPrevious?: boolean; // @lockout entry
}

/** A CA that exists already. */
export interface GivenAuthorityArgs {
    /**
     * Self-signed certificates, one PEM each, by a label of your own. All are accepted. To rotate, add the new one, and
     * later remove the old one.
     */
    certificates: Record<string, pulumi.Input<string>>; // @lockout entry
    /**
     * The label of the issuing certificate. Default: the certificate that matches `privateKeyPem`. Required to choose
     * among several certificates if the key is in `privateKeyFile`.
     */
    issuer?: string; // @lockout entry @noGain It chooses among the CAs that are accepted already.
    /**
     * The issuer's private key, unencrypted PEM; encrypted in state. If neither this nor `privateKeyFile` is set, every
     * client must provide its own certificate.
     * @secret
     */
    privateKeyPem?: pulumi.Input<string>; // @lockout guarded
    /** An encrypted file with the issuer's private key, only needed for issuing. Overrides `privateKeyPem`. */
    privateKeyFile?: KeyFileArgs;
}

/** A client whose certificate the component issues. */
export interface IssuedClientArgs {
    /** Common name of the subject, at most 64 characters. Rules compare it exactly. Default: the client's name. */
    commonName?: pulumi.Input<string>; // @lockout entry
    /**
     * A CSR (PEM) for a key that never leaves its smart card or HSM. Only its public key is used.
     * Default: a key is generated.
     */
    csrPem?: pulumi.Input<string>; // @lockout guarded
    /**
     * "RSA-2048", "RSA-3072", "RSA-4096", "EC-P256" or "EC-P384". Default: "RSA-4096". Cannot be combined with
     * `csrPem`.
     */
    keyAlgorithm?: pulumi.Input<KeyAlgorithm>; // @omissible @lockout guarded @noGain
    /**
     * Validity of each certificate: a whole number with s, m, h or d, such as "8h", at most "36500d". Shorter if the
     * CA expires sooner. Default: "365d".
     */
    validity?: pulumi.Input<string>; // @lockout guarded
    /**
     * How long before expiry `pulumi up` issues a new certificate, provided that the new one would expire later. A
     * duration shorter than `validity`. Default: "30d".
     */
    renewBefore?: pulumi.Input<string>; // @omissible @lockout guarded @noGain
}

/** A client with a certificate of its own. */
export interface GivenClientArgs {
    /** Exactly one certificate (PEM), issued by an accepted CA. */
    certificatePem: pulumi.Input<string>; // @lockout entry
    /**
     * The private key, unencrypted PEM; encrypted in state. Required for `operator`. Returned in `certificates`.
     * @secret
     */
    privateKeyPem?: pulumi.Input<string>; // @lockout guarded
}

/** A rule that admits holders of a certificate. All its criteria must match. */
export interface CertificateRuleArgs {
    /** Subject common names, compared exactly. Default: those of `clients`, or any with `onlyClients: false`. */
    cns?: pulumi.Input<pulumi.Input<string>[]>; // @lockout entry
    /** Addresses or CIDR ranges. Default: any. */
    ipRanges?: pulumi.Input<pulumi.Input<string>[]>; // @lockout entry
    /** The rule's description. Default: `<project>/<stack> <name>-rule-<rule>-<authority>`. */
    description?: pulumi.Input<string>; // @neutral
}

/** A client of the component that no change may lock out. */
export interface ProtectedClientArgs {
    /** The client's name in `clients`. */
    client: string;
    /** The address or CIDR range that the client calls from. Default: any IPv4 address. */
    sourceIp?: pulumi.Input<string>;
}

/** An access key of your own. */
export interface KeyPairArgs {
    accessKeyId: pulumi.Input<string>;
    /**
     * Encrypted in state.
     * @secret
     */
    secretKey: pulumi.Input<string>;
}

/** A profile of OUTSCALE's tools, on the machine that runs the deployment; see `outscale.SdkProfile`. */
export interface ProfileArgs extends Pick<
    SdkProfileArgs,
    "client" | "path" | "region" | "endpoint" | "adopt"
> {
    /**
     * The name in `clients` of the client whose certificate the profile presents. Its private key must be available.
     *
     * @remedy Give the name in clients of the client whose certificate the profile presents.
     */
    holder: string; // @neutral
    /**
     * The access key that signs the profile's requests: a name in `accessKeys`, or a key of your own.
     *
     * @remedy Give the name in accessKeys of the key that it signs with, or { accessKeyId, secretKey }.
     */
    accessKey: string | KeyPairArgs; // @neutral
}

/** A PKCS#12 file of a client, for browsers and Cockpit v2; see `pki.Pkcs12Bundle`. */
export type BundleArgs = Pick<Pkcs12BundleArgs, "password" | "encryption" | "friendlyName" | "iterations">;

/** The account's policy for access keys, under which every one of them expires. */
export interface TrustedSessionArgs {
    /**
     * Maximum lifetime of every access key of the account, for example "90d". Every key of the root user and of every
     * EIM user must expire within it.
     *
     * @remedy Give the maximum lifetime of access keys, for example "90d".
     */
    maxAccessKeyExpiration: pulumi.Input<string>; // @lockout guarded @sample "70d"
    /**
     * Expiration dates for access keys that were created elsewhere, by access key id: a date ("2027-01-31"), or a
     * duration ("60d"). Once two thirds of a duration have passed, `pulumi up` extends the key by starting it again.
     * Use a duration for the key that the provider itself uses. Expired keys are refused. Default: none.
     */
    expire?: pulumi.Input<Record<string, pulumi.Input<string>>>; // @omissible @lockout guarded @sample "70d"
    /** Ids of access keys that were created elsewhere and are to be deleted. Default: none. */
    remove?: pulumi.Input<pulumi.Input<string>[]>; // @omissible @lockout guarded @noGain A deleted key does not return.
}

/** The arguments of AccountMfa: who has access to the account, and who must never be locked out. */
export interface AccountMfaArgs extends LockoutArgs {
    /**
     * The CA that issues the accepted certificates. The component creates one, unless you give your own in
     * `certificates`.
     */
    authority?: MadeAuthorityArgs | GivenAuthorityArgs;
    /**
     * The clients, by name. Each gets a certificate, or has one of its own. Default: none, and no CA either, so that
     * `addresses` or `keepDefaultRule` is required.
     */
    clients?: Record<string, IssuedClientArgs | GivenClientArgs>;
    /**
     * Addresses or CIDR ranges from which an access key works without a certificate, by a name for each rule. They are
     * checked as `backupIpRanges` are. Default: none.
     */
    addresses?: Record<string, pulumi.Input<pulumi.Input<string>[]>>; // @lockout guarded
    /**
     * Rules for holders of certificates, by name. Each is created once for each accepted CA (`certificate-1`).
     * Default: one rule, `certificate`, for every client.
     */
    rules?: Record<string, CertificateRuleArgs>;
    /**
     * Whether rules without `cns` only admit the clients in `clients`, by their common names. A client removed from
     * `clients` then loses access by the end of that deployment. If false, any certificate from the CA is admitted
     * until it expires; previews name the removed clients that still have access. If the deployed rules admit every
     * certificate of a CA of your own, set it explicitly for one deployment. Default: true.
     */
    onlyClients?: boolean; // @lockout entry
    /**
     * Addresses or CIDR ranges that are admitted without a certificate, in case certificates fail. Addresses for
     * documentation, such as 192.0.2.10, are refused for a real account. Removing the argument needs `allowLockout`,
     * unless there are `addresses`, and so does a range wider than a /8, or than a /16 of IPv6. Default: none.
     */
    backupIpRanges?: pulumi.Input<pulumi.Input<string>[]>; // @lockout entry @sample "192.0.2.0/24"
    /**
     * The identities that no change may lock out. Default: every client, from any IPv4 address, and `addresses`. A name
     * must mean the same identity in every deployment.
     */
    protect?: (ProtectedClientArgs | ProtectedIdentityArgs)[]; // @lockout none @noGain
    /**
     * Confirms rollouts: the serial numbers (or their last 8 digits) of new certificates, and the ids of new access
     * keys, that their holders now use. Updates and `portcullis status` print the values. A change that
     * invalidates a protected client's earlier certificate is refused until the new one is confirmed. Default: none.
     */
    inUse?: pulumi.Input<pulumi.Input<string>[]>; // @neutral
    /**
     * The certificate that Pulumi presents once the rules require one, and that it tests the rules with: the name of a
     * client whose private key is available, or a separate certificate. Default: a client with a private key that
     * `rules` admit, if possible from any address. Ties go to the previous operator, then a client in `protect`, then a
     * client named "operator", then alphabetical order. If no client has a private key, Pulumi presents only the
     * certificate in the provider's configuration.
     *
     * @eventual
     */
    operator?: string | PresentedCertificateArgs; // @lockout guarded @noGain
    /** Keep the rule that admits every address: an access key and its secret are then still enough. Default: false. */
    keepDefaultRule?: boolean; // @omissible @lockout entry
    /** Keep the rule that admits Cockpit (OUTSCALE's web console), on accounts that have one. Default: false. */
    keepCockpitRule?: boolean; // @omissible @lockout entry
    /**
     * Criteria that identify the rule that admits every address, if there are several. Default: `ipRanges` 0.0.0.0/0,
     * without CA or common name. Your own criteria replace all of these.
     * @omissible @lockout entry @noGain Only `keepDefaultRule` brings a deleted rule back.
     */
    defaultRule?: RuleCriteriaArgs;
    /**
     * Ids (`aar-…`) of rules that the component does not manage and that may stay. Any other unmanaged rule causes a
     * warning, because it admits callers too. Default: none.
     */
    knownRules?: pulumi.Input<pulumi.Input<string>[]>; // @omissible @lockout entry @noGain
    /** Access keys to create, by name; see `outscale.AccessKey`. Default: none. */
    accessKeys?: Record<string, Omit<AccessKeyArgs, "clientCertificates" | "plan" | "inUse">>; // @omissible
    /** Profiles to write, by name, after the last lock-out check (which covers clients in `protect`). Default: none. */
    profiles?: Record<string, ProfileArgs>; // @omissible
    /** PKCS#12 bundles to create, by the name of the client, whose private key must be available. Default: none. */
    bundles?: Record<string, BundleArgs>; // @omissible
    /**
     * Turns on the trusted session, as the last step. If keys or rules would prevent that, they are listed before the
     * account is changed, and already by a preview with credentials. Without `secureMode`, it cannot be combined with
     * `addresses`, `backupIpRanges`, `keepDefaultRule` or `keepCockpitRule`: remove those in the same change. Destroy
     * relaxes the policy first. Removing this argument relaxes the policy at the end of that deployment, so wait for
     * the next deployment to add rules without a certificate, or keys that never expire. Default: off, and an account
     * whose session was turned on elsewhere is refused.
     */
    trustedSession?: TrustedSessionArgs;
    /**
     * Makes every access key expire, as `trustedSession` does, but waives no certificate and allows any rule. Default:
     * off.
     */
    expiringKeys?: TrustedSessionArgs; // @lockout guarded @noGain Keys only end sooner. When it goes, their dates stay.
    /**
     * Whether only trusted access keys work: those that expire, and were made in Cockpit after multi-factor sign-in. It
     * is the last step, includes the trusted session, and needs `expiringKeys` or `trustedSession`. Default: a mode that
     * was turned on elsewhere stays on, and the component's own is turned off.
     */
    secureMode?: boolean; // @lockout guarded @noGain Its rows come from the live account's keys.
    /** Whether `destroy` and removing the component are refused. Either would open the account again. Default: true. */
    deletionProtection?: boolean; // @neutral
}
