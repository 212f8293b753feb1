import { readFileSync } from "node:fs";
import { VaultCluster } from "pulumi-portcullis/vault";

const cluster = new VaultCluster("vault", {
    mode: "ha", // five nodes, four of them spot instances
    binary: { path: "/usr/bin/bao" },
    serverName: "vault.example.org",
    vpcId: "vpc-0a1b2c3d4e5f60718",
    subnets: ["a", "b", "c"].map((zone) => ({
        id: `subnet-of-${zone}`,
        availabilityZone: `eu-west-3${zone}`,
    })),
    clients: { cidrs: ["10.0.0.0/16"] },
    instanceTypes: ["m7i-flex.large", "m6i.large", "m6a.large", "m5.large"],
    image: { owner: "123456789012", name: "*hardened-ubuntu-*" },
    tls: {
        certificate: readFileSync("vault.pem", "utf8"),
        privateKey: readFileSync("vault-key.pem", "utf8"),
        authorities: readFileSync("root-ca.pem", "utf8"),
    },
});
/** Point the DNS record for `serverName` at this name. */
export const loadBalancer = cluster.loadBalancerDnsName;
