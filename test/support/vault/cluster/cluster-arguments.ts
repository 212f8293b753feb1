/** A cluster as tests declare it, with the values of the reference, and the TLS files of its nodes. */
import type { SubnetArgs, VaultClusterArgs } from "../../../../components/vault/vault-cluster/args";
import {
    alternativeNames,
    CLIENT_AUTH,
    currentAuthority,
    SERVER_AUTH,
    type Wishes,
} from "../../pki/certificates";

export const CLUSTER = "example-vault";
export const SERVER_NAME = "vault.priv.cloud.example.org";

export interface TlsFixture {
    readonly certificate: string;
    readonly privateKey: string;
    readonly authorities: string;
}

/** Files that serve, or that fail to in the ways that are wished; valid today unless the wishes say otherwise. */
export async function tlsFiles(wishes: Wishes = {}, ofRoot: Wishes = {}): Promise<TlsFixture> {
    const authority = await currentAuthority("Example root", ofRoot);
    const { certificatePem: certificate, privateKeyPem: privateKey } = await authority.issue(SERVER_NAME, {
        extendedKeyUsage: [SERVER_AUTH, CLIENT_AUTH],
        extra: [alternativeNames(SERVER_NAME)],
        ...wishes,
    });
    return { certificate, privateKey, authorities: authority.certificatePem };
}

/** Arguments in order: five nodes on three types in three zones. */
export function clusterArgs(tls: VaultClusterArgs["tls"]): VaultClusterArgs & { subnets: SubnetArgs[] } {
    return {
        mode: "ha",
        binary: { path: "/usr/bin/bao" },
        serverName: SERVER_NAME,
        vpcId: "vpc-0a1b2c3d4e5f60718",
        subnets: ["a", "b", "c"].map((zone) => ({
            id: `subnet-${zone}`,
            availabilityZone: `eu-west-3${zone}`,
        })),
        clients: { cidrs: ["10.0.0.0/16"] },
        instanceTypes: ["m6i.large", "m5.large", "c6i.large"],
        image: { owner: "123456789012", name: "hardened-ubuntu-24.04-*" },
        tls,
    };
}
