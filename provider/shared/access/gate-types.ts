/** Lists the classes that decide who gets in. */

export interface GateType {
    /** Whether it stores who gets in as an AccessRecord. Releases up to 0.2.0 stored none. */
    readonly hasRecord: boolean;
    /** What its removal opens or closes. It completes "Removing it". */
    readonly removal: string;
}

export const GATE_TYPES: ReadonlyMap<string, GateType> = new Map(
    Object.entries({
        AccountMfa: {
            hasRecord: false,
            removal:
                "opens the account: its default rules return, so an access key alone gets in from any address",
        },
        FederatedCredentials: {
            hasRecord: true,
            removal: "closes this sign-in to AWS for everybody, and lifts its guard against long-lived keys",
        },
        HsmCluster: { hasRecord: true, removal: "deletes the HSMs, and closes them to every client" },
        QuorumPolicy: {
            hasRecord: false,
            removal: "leaves the approvers and the quorum in the HSMs, where no preview checks them any more",
        },
        SshCertificates: { hasRecord: true, removal: "closes the workers to all of its certificates" },
        SshKeyRotation: {
            hasRecord: true,
            removal:
                "closes the secret to its readers, and the workers to its key, unless a user has no other key",
        },
        VaultAccess: { hasRecord: true, removal: "closes Vault to all of its people and workloads" },
        VaultCluster: {
            hasRecord: true,
            removal: "deletes the nodes with their data, and closes Vault to everybody",
        },
        VaultInitialization: {
            hasRecord: false,
            removal: "leaves Vault open to today's administrators, whom no preview checks any more",
        },
        VaultPki: {
            hasRecord: true,
            removal: "closes Vault to its AppRoles, and ends the signing of certificates",
        },
    }),
);
