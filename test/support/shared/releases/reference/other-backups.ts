/** Declares snapshot jobs with the features that no program of examples/reference has. */
import { readFileSync } from "node:fs";
import { VaultBackup } from "pulumi-portcullis/kubernetes";

const vault = { address: "https://vault.example.org:8200", caBundle: readFileSync("root-ca.pem", "utf8") };

new VaultBackup("drilled", {
    bucketName: "example-vault-backup",
    region: "eu-west-3",
    namespace: "vault",
    podIdentity: { clusterName: "platform" },
    vault,
    auth: { jwt: { mount: "kubernetes-jwt", role: "snapshot" } },
    objectLock: { mode: "GOVERNANCE", days: 7 },
    copyTo: { region: "eu-west-1" },
    drill: {
        image: "docker.io/openbao/openbao:2.6.2",
        seal: { kmsKeyArn: "arn:aws:kms:eu-west-3:123456789012:key/0a1b2c3d" },
        auth: { appRole: { secretName: "vault-drill" } },
        egressCidrs: ["10.0.0.0/16"],
    },
    alerts: {},
});
new VaultBackup("elsewhere", {
    bucketName: "backups",
    existingBucket: { endpoint: "https://s3.example.org", secretName: "s3-keys" },
    region: "us-east-1",
    namespace: "openbao",
    vault,
    auth: { kubernetes: { role: "snapshot" } },
});
