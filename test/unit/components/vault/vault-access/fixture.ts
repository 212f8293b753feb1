/** Holds the arguments of a VaultAccess for one group of people and one workload. */
export const ACCESS = {
    address: "https://vault.example.org:8200",
    oidc: {
        issuer: "https://login.example.org",
        clientId: "vault",
        clientSecret: "purple-monkey",
        mfa: { values: ["mfa"] },
    },
    groups: { platform: { administrators: true } },
    workloads: {
        main: {
            issuer: "https://oidc.example.org/main",
            roles: { shop: { namespace: "shop", serviceAccount: "api", policies: ["shop"] } },
        },
    },
};
