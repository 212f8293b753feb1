/** SshCertificates under mocks: what a refused `destroy` leaves whole. */
import { expect, test } from "@jest/globals";
import type { SshCertificatesArgs } from "../../../../../components/ssh/ssh-certificates/args";
import { SshCertificates } from "../../../../../components/ssh/ssh-certificates/ssh-certificates";
import { childrenWith } from "../../../../support/shared/components/children";

/** Of the curve P-256, as KMS gives it: SubjectPublicKeyInfo in base64. */
const PUBLIC_KEY =
    "MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEaxfR8uEsQkf4vOblY6RA8ncDfYEt6zOg9KE5RdiYwpZP40Li/hp/m47n60p8D54WK84zV2sxXs7LtkBoN79R9Q==";

const declare = (args: Partial<SshCertificatesArgs> = {}) =>
    childrenWith(
        (opts) =>
            new SshCertificates(
                "cluster",
                {
                    authorities: ["2026"],
                    principals: ["ec2-user"],
                    callers: { master: "master" },
                    vpc: { subnetIds: ["subnet-1"], securityGroupIds: ["sg-1"] },
                    ...args,
                },
                opts,
            ),
        {
            outputs: ({ name }) => ({ arn: `arn:${name}`, name: `${name}-1` }),
            functions: {
                "aws:index/getCallerIdentity:getCallerIdentity": { accountId: "123456789012" },
                "aws:index/getPartition:getPartition": { partition: "aws", dnsSuffix: "amazonaws.com" },
                "aws:index/getRegion:getRegion": { region: "eu-west-3" },
                "aws:kms/getPublicKey:getPublicKey": { publicKey: PUBLIC_KEY },
            },
        },
    );

test("protects the record of the workers, and the pass, which all the rest goes after", async () => {
    const found = await declare();
    // An authority's key is not among them: the program drops it when another one has taken its place.
    expect(found.filter(({ isProtected }) => isProtected).map(({ name }) => name)).toEqual([
        "cluster-workers",
        "cluster-reconcile-target",
        "cluster-access",
    ]);
    expect(found.find(({ name }) => name === "cluster-reconcile-target")?.dependsOn).toEqual([
        "cluster-reconcile-permission",
        expect.stringMatching(/^cluster-verified-/),
        "cluster-trust-network-policy",
        "cluster-signer-function",
        "cluster-caller-master",
        "cluster-instances-target",
        "cluster-instances-mapping",
    ]);
});

test("records who gets in only once the workers are verified and the signer has changed", async () => {
    const record = (await declare()).find(({ name }) => name === "cluster-access");
    expect(record?.dependsOn).toEqual(
        expect.arrayContaining([expect.stringMatching(/^cluster-verified-/), "cluster-signer-function"]),
    );
});

test("protects nothing where that is not wanted", async () => {
    const found = await declare({ deletionProtection: false });
    expect(found.filter(({ isProtected }) => isProtected)).toEqual([]);
});
