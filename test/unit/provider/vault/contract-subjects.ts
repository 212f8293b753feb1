/** The resources of Vault, for the test of every resource type. */
import { normalisePgpKey } from "../../../../provider/vault/initialization/pgp";
import { derivePublicKeyPem } from "../../../../provider/vault/nodes/tls-files";
import type { TypeToken } from "../../../../provider/catalogue";
import type { Holders } from "../../../support/shared/holders";
import { HOLDER_A, HOLDER_B, HOLDER_C } from "../../../support/pki/pgp-keys";
import { SERVER_NAME, type TlsFixture } from "../../../support/vault/cluster/cluster-arguments";
import type { Subject } from "../engine/contract-subject";

/** What they are made of is asked for when a test runs, since it is made before the first. */
export const vaultSubjects = (
    given: () => { readonly holders: Holders; readonly tls: TlsFixture },
): Readonly<Record<Extract<TypeToken, `vault:${string}`>, Subject>> => ({
    "vault:VaultInitialization": {
        inputs: () => ({
            address: "https://vault.example.internal:8200",
            serverName: "vault.example.internal",
            caCertificatePem: given().holders.authorities.a.certificatePem,
            product: "openbao",
            nodes: 5,
            owner: "project/stack vault",
            recoveryShares: 3,
            recoveryThreshold: 2,
            shareGeneration: 1,
            pgpKeys: [HOLDER_A, HOLDER_B, HOLDER_C].map(({ armored }) => normalisePgpKey(armored)),
            administrators: [
                { name: "alice", certificatePem: given().holders.alice.certificatePem },
                {
                    name: "team",
                    authorityPem: given().holders.authorities.a.certificatePem,
                    commonNames: ["bob"],
                },
            ],
            autopilot: { deadServerLastContactThreshold: "5m", minQuorum: 3 },
            node: {
                authorityPem: given().holders.authorities.a.certificatePem,
                dnsNames: ["vault.example.internal"],
            },
            adopt: false,
            protect: ["alice"],
            allowLockout: "from-00000000",
        }),
        outputs: () => ({ clusterName: "c", clusterId: "i", condition: "ready", drifted: [] }),
        ignored: ["adopt", "protect", "allowLockout"],
        replacing: [],
    },
    "vault:NodeRelease": {
        inputs: () => ({
            cluster: "vault",
            nodes: 5,
            image: "ubuntu (ami-1)",
            program: "2.6.2",
            content: "0",
            architecture: "x86_64",
            instanceTypes: ["m6i.large"],
            rolling: true,
            region: "eu-west-3",
            providerRegion: "eu-west-3",
            settings: { volumeSize: "20" },
            refreshes: 1,
            snapshot: {
                folder: "snapshots",
                address: "https://vault.example.internal:8200",
                serverName: "vault.example.internal",
                caCertificatePem: given().tls.authorities,
            },
        }),
        outputs: () => ({ clusterId: "" }),
        ignored: [],
        replacing: [],
    },
    "vault:TlsFilesCheck": {
        inputs: () => ({
            serverName: SERVER_NAME,
            certificate: given().tls.certificate,
            publicKey: derivePublicKeyPem(given().tls.privateKey),
            authorities: given().tls.authorities,
        }),
        outputs: () => ({}),
        ignored: [],
        replacing: [],
    },
});
