/** The inputs that refuse an output without a value. Written by `npm run reference` from their tags. */
export const RESOURCE_LIMITS: Readonly<Record<string, readonly string[]>> = {
    "outscale:AccessKey": ["expirationDate", "lifetime", "state", "userName"],
    "outscale:ApiAccessPlan": ["protect"],
    "outscale:ApiAccessPolicy": ["maxAccessKeyExpiration", "requireTrustedEnv", "secureMode"],
    "outscale:ApiAccessProof": ["plan", "protect"],
    "outscale:ApiAccessRule": ["caIds", "cns", "holders", "ipRanges", "plan", "protect"],
    "outscale:Ca": ["plan", "protect"],
    "pki:CertificateAuthority": ["pathLength", "privateKeyFile", "validity"],
    "pki:CertificateRequest": ["permittedDnsDomains", "privateKeyFile"],
    "pki:ClientCertificate": ["csrPem", "validity"],
    "cloudhsm:QuorumPolicy": ["protect"],
    "outscale:RetiredApiAccessRule": ["plan", "protect"],
    "vault:VaultInitialization": ["administrators", "pgpKeys", "protect", "recoveryThreshold"],
};
